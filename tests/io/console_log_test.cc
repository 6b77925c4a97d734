#include "io/process/console_log.h"

#include <gtest/gtest.h>

namespace meridian::io {
namespace {

TEST(ConsoleLogTest, AnEventIsOneLineWithItsTimeSeverityAndProcess) {
  testing::internal::CaptureStderr();
  ConsoleLog("us-east-1").Write(Severity::kWarning, "peer {} is\ndown\033[2J\xff");
  const std::string line = testing::internal::GetCapturedStderr();
  EXPECT_TRUE(line.ends_with("Z warning us-east-1: peer {} is\\ndown\\x1b[2J\\xff\n")) << line;
  EXPECT_EQ(line.find('T'), 10U) << line;
}

}  // namespace
}  // namespace meridian::io
