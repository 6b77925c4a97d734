// What Redis clients read after `meridian restore --namespace`.

#include <gmock/gmock.h>

#include <string>

#include "process/redis_ports.h"

namespace meridian::process_tests {
namespace {

struct RestoredValue {
  const char* saved;
  const char* since;
  const char* question;
  const char* reply;
};

constexpr RestoredValue kRestoredValues[] = {
    {"set stock 100", "decrby stock 60", "get stock", "100"},
    {"incrby visits 100", "set visits 7", "get visits", "100"},
    {"set both 5\nincrby both 95", "set both 7", "get both", "100"},
    {"set again 100", "del again\nincr again", "get again", "100"},
    {"hincrby user points 100", "hset user points 7", "hget user points", "100"},
    {"hset shop stock 100", "hincrby shop stock -60", "hget shop stock", "100"},
    {"set name ada", "expire name 500", "ttl name", "-1"},
    {"sadd tags a", "sadd tags b\nexpire tags 500", "ttl tags", "-1"},
    {"incr hits", "expire hits 500", "ttl hits", "-1"},
    {"hset login a 1\nexpire login 9000", "expire login 500", "expire login 8000 gt", "0"},
    {"set kept a ex 9000", "persist kept", "ttl kept", "-1"},
    {"incrby text 100", "set text many", "get text", "100"},
    {"set mixed 10\nincrby mixed 5", "set mixed many", "get mixed", "15"},
    {"hset page n 10\nhincrby page n 5", "hset page n many", "hget page n", "15"},
    {"incr window\nexpire window 9000", "set window 50\nincr window", "persist window", "1"},
    {"set pair 1 ex 9000\nincr pair", "persist pair\nincr pair", "persist pair", "1"},
    {"pfadd seen a b c", "pfadd seen d e f g h i j k l m n o p", "pfcount seen", "16"},
    {"pfadd covered a b c", "set covered oops", "pfcount covered", "3"},
    {"pfadd daily a\nexpire daily 9000", "expire daily 500", "expire daily 8000 gt", "0"},
    {"set price 10\nincrbyfloat price 0.5", "incrbyfloat price 1.25", "get price", "10.5"},
    {"set whole 10", "incrbyfloat whole 0.5", "get whole", "10"},
    {"incrby paid 10", "incrbyfloat paid -0.5", "get paid", "10"},
    {"set timed 10\nincr timed", "expire timed 500", "ttl timed", "-1"},
    {"hincrbyfloat bill net 2.5", "hincrbyfloat bill net 1", "hget bill net", "2.5"},
    {"hincrby quota n 5\nhexpire quota 9000 fields 1 n", "hset quota n 1",
     "hpersist quota fields 1 n", "1"},
    {"zadd best gt 9 ada", "zadd best gt 12 ada", "zscore best ada", "9"},
    {"incr gone", "del gone", "exists gone", "0"},
};

TEST(RestoredValuesTest, NumbersAndTtlsAreThoseOfTheBackup) {
  RedisPorts ports;
  ASSERT_TRUE(ports.cluster.Up());
  const auto meridian = [&](const std::string& line) {
    const auto ended =
        ports.cluster.Shell("cd " + ports.cluster.directory() + " && meridian " + line);
    EXPECT_EQ(ended.code, 0) << line << '\n' << ended.output;
    return ended.output;
  };
  const auto send = [&](const char* lines) {
    ports.Redis(1, "<<END\n" + std::string(lines) + "\nEND");
  };
  for (const RestoredValue& value : kRestoredValues) send(value.saved);
  meridian("backup saved -r us-east");
  for (const RestoredValue& value : kRestoredValues) send(value.since);

  EXPECT_THAT(meridian("restore saved -n packages"), testing::HasSubstr(" 1 deleted since"));
  for (const RestoredValue& value : kRestoredValues) {
    EXPECT_EQ(ports.Redis(2, value.question), std::string(value.reply) + '\n') << value.question;
  }
  EXPECT_EQ(ports.Redis(2, "scard tags"), "2\n");
  EXPECT_THAT(meridian("restore saved -n packages"), testing::ContainsRegex("(^|\n)0 rewritten"));
  meridian("restore saved -n packages --undelete");
  EXPECT_EQ(ports.Redis(2, "get gone"), "1\n");
}

TEST(RestoredValuesTest, ALargeDeletedSetComesBackWithItsTtl) {
  RedisPorts ports;
  ASSERT_TRUE(ports.cluster.Up());
  const std::string meridian = "cd " + ports.cluster.directory() + " && meridian ";
  ASSERT_EQ(ports.Redis(1, "sadd large $(seq 5000)"), "5000\n");
  ASSERT_EQ(ports.Redis(1, "expire large 9000"), "1\n");
  ASSERT_EQ(ports.cluster.Shell(meridian + "backup saved -r us-east").code, 0);
  ASSERT_EQ(ports.Redis(1, "del large"), "1\n");
  const auto restored = ports.cluster.Shell(meridian + "restore saved -n packages --undelete");
  EXPECT_EQ(restored.code, 0) << restored.output;
  EXPECT_EQ(ports.Redis(2, "scard large"), "5000\n");
  EXPECT_EQ(ports.Redis(2, "persist large"), "1\n");
}

}  // namespace
}  // namespace meridian::process_tests
