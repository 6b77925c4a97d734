#include "io/security/credentials.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "api/token_id.h"
#include "base/base64url.h"
#include "io/scratch_directory.h"
#include "io/security/authority.h"
#include "io/security/hmac_signer.h"
#include "io/security/live_credentials.h"
#include "io/security/ring_keys.h"

namespace meridian::io {
namespace {

constexpr std::int64_t kNow = 1'800'000'000;

class AuthorityTest : public testing::Test {
 protected:
  Credentials Node(const std::string& name, const std::string& region = "us-east") {
    const auto made = authority.ForProcess(region, {"shop", name, {"localhost", "::1"}}, Days(30));
    EXPECT_TRUE(made) << made.error().message;
    return *made;
  }
  Credentials Client(const std::string& holder) {
    return *authority.ForClient({holder, api::Role::kWrite, {"carts"}, kNow + 60}, kNow);
  }

  Authority authority = *NewAuthority("shop", {"us-east", "eu-west"});
};

TEST_F(AuthorityTest, WhatItMakesReadsBackAsItWas) {
  const Credentials node = Node("us-east-1");
  const auto read = ParseCredentials("for people\n" + FormatCredentials(node));
  ASSERT_TRUE(read) << read.error().message;
  EXPECT_EQ(*read, node);
  EXPECT_EQ(read->name, "us-east-1");
  EXPECT_EQ(read->system, "shop");
  const Credentials client = Client("web");
  const auto read_client = ParseCredentials(FormatCredentials(client));
  ASSERT_TRUE(read_client) << read_client.error().message;
  EXPECT_EQ(*read_client, client);
  EXPECT_FALSE(read_client->IsOfProcess());
  const auto again = ParseAuthority(FormatAuthority(authority));
  ASSERT_TRUE(again) << again.error().message;
  EXPECT_EQ(FormatAuthority(*again), FormatAuthority(authority));
}

TEST_F(AuthorityTest, WhatIsMissingIsSaid) {
  Credentials node = Node("us-east-1");
  node.ring_secrets.clear();
  const auto read = ParseCredentials(FormatCredentials(node));
  ASSERT_FALSE(read);
  EXPECT_NE(read.error().message.find("ring"), std::string::npos) << read.error().message;
  EXPECT_FALSE(ParseCredentials(""));
  const std::string whole = FormatCredentials(Node("us-east-1"));
  EXPECT_FALSE(ParseCredentials(whole.substr(0, whole.size() / 2)));
  EXPECT_FALSE(ParseAuthority(whole));
}

TEST_F(AuthorityTest, RegionsShareNoSecretOfTheirRings) {
  EXPECT_NE(Node("us-east-1").ring_secrets, Node("eu-west-1", "eu-west").ring_secrets);
  EXPECT_EQ(Node("us-east-1").ring_secrets, Node("us-east-2").ring_secrets);
  EXPECT_EQ(Node("us-east-1").signing_secrets, Node("eu-west-1", "eu-west").signing_secrets);
}

// Whoever has the files of one step can work with those who have the files of the next.
TEST_F(AuthorityTest, NeighbouringStepsOfAReplacementKnowEachOther) {
  constexpr ProcessId kOther{{1}, Role::kNode, 2};
  for (int step = 0; step < 6; ++step) {
    const Credentials before = Node("us-east-1");
    const Credentials client = Client("web");
    ASSERT_TRUE(authority.Advance());
    const Credentials after = Node("us-east-1");
    RingKeys of_before(before.ring_secrets, "us-east-1");
    RingKeys of_after(after.ring_secrets, "us-east-2");
    of_before.SetProcesses({{kOther, "us-east-2"}});
    EXPECT_EQ(of_before.WhoHas(of_after.own().public_key), kOther) << step;
    TokenChecker checker("shop", after.token_keys);
    EXPECT_TRUE(checker.Check(client.token, kNow)) << step;
    const auto trusts = [](const Credentials& one, const Credentials& other) {
      return std::ranges::find(one.authorities, other.authorities.front()) != one.authorities.end();
    };
    EXPECT_TRUE(trusts(before, after) && trusts(after, before)) << step;
  }
}

TEST_F(AuthorityTest, ARotationReplacesEverySecret) {
  const Credentials before = Node("us-east-1");
  for (int step = 0; step < 3; ++step) ASSERT_TRUE(authority.Advance());
  const Credentials after = Node("us-east-1");
  EXPECT_NE(before.ring_secrets, after.ring_secrets);
  EXPECT_NE(before.signing_secrets.front(), after.signing_secrets.front());
  EXPECT_NE(before.token_keys, after.token_keys);
  EXPECT_NE(before.authorities, after.authorities);
  EXPECT_EQ(after.ring_secrets.size(), 1U);
}

TEST_F(AuthorityTest, ASignatureOutlivesOneRotationButNotTwo) {
  HmacSigner signer(Node("us-east-1").signing_secrets.front());
  const std::uint64_t signature = signer.Sign("context");
  for (int step = 1; step <= 6; ++step) {
    ASSERT_TRUE(authority.Advance());
    signer.Use(Node("us-east-1").signing_secrets);
    EXPECT_EQ(signer.HasSigned("context", signature), step < 6) << step;
    EXPECT_EQ(signer.Sign("context") == signature, step < 2) << step;
  }
}

class AccessTokenTest : public AuthorityTest {
 protected:
  Result<api::Grant> Check(const std::string& token, std::int64_t now = kNow) {
    return TokenChecker("shop", {authority.token_keys.front().public_key}).Check(token, now);
  }
};

TEST_F(AccessTokenTest, GrantsWhatItWasMadeFor) {
  const auto grant = Check(Client("web").token);
  ASSERT_TRUE(grant) << grant.error().message;
  EXPECT_EQ(*grant, (api::Grant{"web", api::Role::kWrite, {"carts"}, kNow + 60, grant->token_id}));
  EXPECT_TRUE(api::IsTokenId(grant->token_id));
}

TEST_F(AccessTokenTest, HasItsOwnIdAndKeepsItWhenSignedAgain) {
  const api::Grant grant = *Check(Client("web").token);
  EXPECT_NE(Check(Client("web").token)->token_id, grant.token_id);
  EXPECT_EQ(Check(authority.ForClient(grant, kNow + 1)->token)->token_id, grant.token_id);
}

TEST_F(AccessTokenTest, OneOfThePreviousReleaseGetsAnIdThatAllItsCopiesShare) {
  const auto id_of = [](const std::string& claims) {
    const std::string all = R"({"iss":"shop","role":"read","exp":9,)" + claims + '}';
    return ReadAccessToken(ToBase64Url("{}") + '.' + ToBase64Url(all) + ".AAAA")->token_id;
  };
  const std::string id = id_of(R"("sub":"web","iat":1)");
  EXPECT_EQ(id, api::TokenIdFrom(R"({"exp":9,"iss":"shop","role":"read","sub":"web"})"));
  EXPECT_EQ(id_of(R"("sub":"web","iat":2)"), id);
  EXPECT_NE(id_of(R"("sub":"app","iat":1)"), id);
}

TEST_F(AccessTokenTest, EndsAndSaysWhose) {
  TokenChecker checker("shop", {authority.token_keys.front().public_key});
  const std::string token = Client("web").token;
  EXPECT_TRUE(checker.Check(token, kNow + 59));
  const auto late = checker.Check(token, kNow + 60);  // though it is remembered
  ASSERT_FALSE(late);
  EXPECT_NE(late.error().message.find("web"), std::string::npos);
}

TEST_F(AccessTokenTest, NothingInItCanBeChanged) {
  const std::string token = Client("web").token;
  // The last letter has bits that stand for nothing.
  for (std::size_t i = 0; i + 1 < token.size(); ++i) {
    std::string other = token;
    other[i] = other[i] == 'A' ? 'B' : 'A';
    EXPECT_FALSE(Check(other)) << i;
  }
}

TEST_F(AccessTokenTest, OtherSystemsAndAlgorithmsAreNotBelieved) {
  const Authority other = *NewAuthority("shop", {"us-east"});
  EXPECT_FALSE(Check(other.ForClient({"web", api::Role::kAdmin, {}, kNow + 60}, kNow)->token));
  const std::string token = Client("web").token;
  const std::string unsigned_one = ToBase64Url(R"({"alg":"none"})") + token.substr(token.find('.'));
  EXPECT_FALSE(Check(unsigned_one));
  const auto named = MintAccessToken("else", {"web", api::Role::kAdmin, {}, kNow + 60},
                                     authority.token_keys.front().private_key, kNow);
  EXPECT_FALSE(Check(*named)) << "signed with the same key, for another system";
  for (const char* const none : {"", ".", "..", "a.b.c", "x"}) EXPECT_FALSE(Check(none)) << none;
}

class LiveCredentialsTest : public AuthorityTest {
 protected:
  void Write(const Credentials& credentials) {
    std::ofstream(path_) << FormatCredentials(credentials);
    std::filesystem::permissions(
        path_, std::filesystem::perms::owner_read | std::filesystem::perms::owner_write);
  }

  test::ScratchDirectory scratch_;
  std::string path_ = scratch_ / "us-east-1.keys";
};

TEST_F(LiveCredentialsTest, TakesUpWhatIsGoodAndKeepsWhatItHasOtherwise) {
  Write(Node("us-east-1"));
  const auto live = LiveCredentials::Open(path_);
  ASSERT_TRUE(live) << live.error().message;
  EXPECT_FALSE(*(*live)->Refresh()) << "nothing has changed";
  const TlsContext before = (*live)->tls(TlsPeer::kClient);
  Write(Node("us-east-2"));
  EXPECT_FALSE((*live)->Refresh()) << "that is another's";
  std::ofstream(path_) << "half a file";
  EXPECT_FALSE((*live)->Refresh());
  EXPECT_EQ((*live)->tls(TlsPeer::kClient), before);
  Write(Node("us-east-1"));
  const auto changed = (*live)->Refresh();
  ASSERT_TRUE(changed) << changed.error().message;
  EXPECT_TRUE(*changed);
  EXPECT_NE((*live)->tls(TlsPeer::kClient), before);
}

TEST_F(LiveCredentialsTest, AClientsFileStartsNoProcess) {
  Write(Client("web"));
  EXPECT_FALSE(LiveCredentials::Open(path_));
}

}  // namespace
}  // namespace meridian::io
