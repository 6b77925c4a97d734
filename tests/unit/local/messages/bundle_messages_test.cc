#include "local/messages/bundle_messages.h"

#include <gtest/gtest.h>

#include "support/local_node.h"

namespace meridian::local {
namespace {

Outgoing To(std::uint32_t node, Bytes body, BatchId after = {}) {
  Outgoing outgoing;
  outgoing.message = {NodeOf(1), NodeOf(node), std::move(body)};
  outgoing.after = after;
  return outgoing;
}

Bytes Answer(std::uint64_t id, std::size_t bytes = 1) {
  return Pack(Forwarded{id, Bytes(bytes, 'a')});
}

std::vector<Bytes> BodiesAfterBundling(std::vector<Outgoing> messages) {
  BundleByPeer(messages);
  std::vector<Bytes> bodies;
  bodies.reserve(messages.size());
  for (const Outgoing& outgoing : messages) bodies.push_back(outgoing.message.body);
  return bodies;
}

TEST(BundleTest, JoinsWhatGoesToOnePeer) {
  EXPECT_EQ(BodiesAfterBundling({To(2, Answer(1)), To(3, Answer(2)), To(2, Answer(3))}),
            (std::vector{Pack(Bundle{{Answer(1), Answer(3)}}), Answer(2)}));
}

TEST(BundleTest, WhatWaitsForASyncStaysApartFromWhatDoesNot) {
  EXPECT_EQ(BodiesAfterBundling({To(2, Answer(1)), To(2, Answer(2), {4})}),
            (std::vector{Answer(1), Answer(2)}));
}

TEST(BundleTest, NothingOvertakesAMessageThatIsNotBundled) {
  for (const Bytes& between : {Pack(Ping{7}), Answer(2, 1 << 20)}) {
    EXPECT_EQ(BodiesAfterBundling({To(2, Answer(1)), To(2, between), To(2, Answer(3))}),
              (std::vector{Answer(1), between, Answer(3)}));
  }
}

TEST(BundleTest, IsAsUrgentAsItsMostUrgentMessage) {
  std::vector<Outgoing> messages{To(2, Answer(1)), To(2, Answer(2))};
  messages[0].message.may_wait = true;
  BundleByPeer(messages);
  EXPECT_FALSE(messages.at(0).message.may_wait);
}

TEST(BundleTest, OneWithinAnotherIsRefused) {
  const Bytes inner = Pack(Bundle{{Answer(1)}});
  const Bytes outer = static_cast<char>(Bundle::kNumber) + Encode(std::vector{inner});
  EXPECT_TRUE(UnpackIf<Bundle>(inner));
  EXPECT_FALSE(UnpackIf<Bundle>(outer));
}

}  // namespace
}  // namespace meridian::local
