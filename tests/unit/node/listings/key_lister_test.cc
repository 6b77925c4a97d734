#include "node/listings/key_lister.h"

#include <set>

#include "support/ring_fixture.h"

namespace meridian::node {
namespace {

using namespace meridian::test;  // NOLINT: the tests' own words

// The other primaries hold nothing, and say so.
class KeyListerTest : public NodeFixture {
 protected:
  api::KeyPage PageAfter(const Bytes& after, std::uint32_t limit, const Bytes& prefix = {}) {
    Serve(At(1s), api::ListKeys{"default", prefix, after, limit});
    for (int turns = 0; turns < 50; ++turns) {
      if (const auto answer = Answer()) return *Decode<api::KeyPage>(answer->values.at(0));
      const auto asked = Sent<local::ReadRange>(last);
      for (const auto& [to, ask] : asked) {
        node->Receive(At(1s), {to, Node(1), local::Pack(local::RangeRead{ask.id, {}, true, {}})});
      }
      if (asked.empty()) {
        MakeDurable(At(1s));
      } else {
        End();
      }
    }
    ADD_FAILURE() << "no answer";
    return {};
  }
  void Put(const Bytes& key, Bytes element) {
    api::OnKey on{"default", key, {}, std::move(element)};
    on.options.level = api::Level::kOne;
    Serve(At(1s), api::Put{on, "", {}});
    MakeDurable(At(1s));
  }
  std::vector<Bytes> MyKeys(std::size_t count) const {
    const topology::Ring ring(topology, Node(1));
    std::vector<Bytes> keys;
    for (int i = 0; keys.size() < count; ++i) {
      const crdt::RowKey key = Key("key" + std::to_string(i), kEverywhere, {1});
      if (ring.IsMine(ring.PartitionOfToken(kEverywhere, key.token()))) keys.push_back(key.key);
    }
    return keys;
  }
};

TEST_F(KeyListerTest, PagesTogetherHaveEveryKeyOnce) {
  const std::vector<Bytes> keys = MyKeys(7);
  for (const Bytes& key : keys) Put(key, {});
  std::multiset<Bytes> listed;
  Bytes after;
  do {
    const api::KeyPage page = PageAfter(after, 2);
    EXPECT_LE(page.keys.size(), 2U);
    for (const api::ListedKey& key : page.keys) listed.insert(key.key);
    after = page.next;
  } while (!after.empty());
  EXPECT_EQ(listed, std::multiset<Bytes>(keys.begin(), keys.end()));
}

TEST_F(KeyListerTest, SaysWhatAKeyHasAndKeepsToThePrefix) {
  const std::vector<Bytes> keys = MyKeys(2);
  Put(keys[0], {});
  Put(keys[0], api::MemberElement("a"));
  Put(keys[0], api::MemberElement("b"));
  Put(keys[1], api::FieldElement("f"));
  const api::KeyPage page = PageAfter({}, 10, keys[0]);
  ASSERT_EQ(page.keys.size(), 1U);
  EXPECT_EQ(page.keys[0].key, keys[0]);
  EXPECT_EQ(page.keys[0].kinds, (std::vector<api::Kind>{api::Kind::kRegister, api::Kind::kSet}));
}

}  // namespace
}  // namespace meridian::node
