// Damaged bytes for the decoders of messages, tokens and stored values (fuzz/fuzzing.h). A new
// decoder is one line in Targets().

#include <string>
#include <vector>

#include "api/answer.h"
#include "api/client_layout.h"
#include "api/command.h"
#include "api/metrics.h"
#include "base/base64url.h"
#include "base/bytes.h"
#include "base/result.h"
#include "crdt/context_token.h"
#include "crdt/row_update.h"
#include "crdt/seen_vector.h"
#include "fuzz/fuzzing.h"
#include "local/hints/hint_store.h"
#include "local/messages/ring_message.h"
#include "local/replica/log_keys.h"
#include "wan/messages/messages.h"

namespace meridian::fuzz {
namespace {

constexpr Actor kActors[] = {Actor::Of({1}, {1}, 1), Actor::Of({2}, {1}, 7)};
const crdt::RowKey kKey{{1}, {2}, "user:1", "milk"};

std::vector<crdt::Row> Rows() {
  const auto put = [](const crdt::Row& row, crdt::Dot dot, std::optional<Bytes> value) {
    return crdt::Updated(row, {dot, {dot.sequence << 16}, std::move(value), {}, {}});
  };
  const crdt::Row one = put({}, {kActors[0], 300}, "milk");
  crdt::Row two = put(put(one, {kActors[1], 2}, std::nullopt), {kActors[1], 9}, "");
  two.versions[1].expires_ms = 1'700'000'000'000;
  return {crdt::Row{}, one, two};
}

std::vector<crdt::RowUpdate> RowUpdates() {
  return {{kKey, Rows()[1], {}}, {kKey, Rows()[2], {{kActors[0], 7}, {kActors[1], 1}}}};
}

std::vector<crdt::SeenVector> SeenVectors() {
  crdt::SeenVector seen;
  for (const Actor actor : kActors) seen.Add(actor, crdt::IntervalSet({1, 40}));
  seen.Add(kActors[0], crdt::IntervalSet({42, 57}));
  return {crdt::SeenVector{}, seen};
}

Bytes StorageKey(const crdt::RowKey& key) {
  return crdt::StorageKey(key);
}

// Its token is not in the bytes, so what is read must be a storage key in any case.
Result<Bytes> RowOfLog(ByteView value) {
  Result<Bytes> row = local::StorageKeyOfLog({kKey.placement, {2}}, value);
  if (row && !crdt::ParseStorageKey(*row)) Stop("StorageKeyOfLog", "gives no row's key", value);
  return row;
}

Bytes LogOfRow(const Bytes& storage_key) {
  return local::LogValue(storage_key);
}

std::vector<Bytes> StorageKeys() {
  return {crdt::StorageKey(kKey)};
}

// A token before it is signed, so that damage reaches what is behind the signature.
class HashSigner final : public Signer {
 public:
  std::uint64_t Sign(ByteView bytes) const override { return HashOf(bytes, 42); }
};

Result<crdt::ContextToken> OpenSigned(ByteView content) {
  Bytes sealed(content);
  EncodeTo(sealed, Fixed64{HashSigner().Sign(content)});
  return crdt::OpenToken(ToBase64Url(sealed), kKey, HashSigner());
}

Bytes ContentOf(const crdt::ContextToken& token) {
  Bytes sealed = FromBase64Url(crdt::SealToken(token, kKey, HashSigner())).value();
  sealed.resize(sealed.size() - sizeof(std::uint64_t));
  return sealed;
}

// What a client sends: any text at all. None but the untouched seed may open.
Result<crdt::ContextToken> OpenText(ByteView text) {
  return crdt::OpenToken(text, kKey, HashSigner());
}
Bytes TextOf(const crdt::ContextToken& token) {
  return crdt::SealToken(token, kKey, HashSigner());
}

std::vector<api::Command> Commands() {
  const api::OnKey on{"default", "user:1", {.level = api::Level::kAll, .timeout_ms = 1500}};
  return {api::Get{on},
          api::Put{on, Bytes(300, 'v'), "token"},
          api::GetStatus{},
          api::GetPartitionSizes{{{1}, {40}}},
          api::GetLayout{300},
          api::ApplyTopology{2, "epoch: 2"},
          api::PlanTopology{"epoch: 2"},
          api::BeginComparison{"eu-west", "default", "user:", true, 5000},
          api::GetComparison{7, 1000}};
}

std::vector<api::ClientAnswer> Answers() {
  api::ClientAnswer siblings;
  siblings.status = api::Status::kSiblings;
  siblings.values = {"one", "two", ""};
  siblings.context = "token";
  siblings.maybe = true;
  return {api::ClientAnswer{}, siblings};
}

std::vector<api::MetricSet> MetricSets() {
  api::Metric lag;
  lag.kind = api::MetricKind::kGauge;
  lag.name = "meridian_wan_lag_seconds";
  lag.help = "How far behind.";
  lag.labels = {{"from", "us-east"}, {"to", "eu-west"}};
  lag.value = -5;
  api::MetricSet two;
  two.metrics = {lag, lag};
  return {api::MetricSet{}, two};
}

std::vector<topology::View> Views() {
  topology::Topology topology;
  topology.partition_bits = 1;
  topology::Node node;
  node.id = {1};
  node.name = "r-1";
  topology::Region region;
  region.id = {1};
  region.name = "r";
  region.nodes = {node};
  topology.regions = {region};
  topology.placements = {{{1}, "all", {{RegionId{1}, 1}}}};
  const topology::View first = topology::FirstView(topology, "epoch: 1");
  topology::Layout next = first.layout;
  next.topology.epoch = {2};
  return {first, {2, topology::Stage::kStaging, next, first.layout}};
}

std::vector<api::ClientLayout> ClientLayouts() {
  const topology::Layout layout = Views()[0].layout;
  return {{4, layout.topology, layout.tables.at({1})}};
}

Result<api::ClientLayout> DecodeLayout(ByteView bytes) {
  return api::DecodeClientLayout(bytes, {1});
}

std::vector<local::RingMessage> ViewMessages() {
  return {local::PaxosCall{local::PaxosCallKind::kPromise, 4, {3, {2}}, {1, {1}}, "view"},
          local::ViewNotice{4, true, false},
          local::ViewRequest{4},
          local::ViewTold{Views()[1]},
          local::LayoutTold{Views()[0].layout},
          local::AllHeld{4},
          local::RegionReturn{true, 0},
          local::RegionStanding{{true, 0}, true, 5, 7, {{2}}},
          local::LoadingQuestion{300, true},
          local::LoadingAnswer{300, true, 7, 5, {{2}}},
          local::LoadingQuestion{300, true, {true, false, 0, true, false, {{4}, {5}}}},
          local::LoadingAnswer{300, true, 7, 5, {{2}}, {false, true, 300, false, true, {}}},
          local::FormatNotice{6, true, true, {{{"id", ""}}, {{"3/1/2", ""}}}},
          local::AdminDigests{{1}, {2}, {{3}}},
          local::AdminRecords{local::AdminSet::kHeldHomes, true, {{"3/1/2", ""}}},
          local::HandedOver{{2}, {7}, {1}},
          local::ClearedNodes{7, {{2}}},
          local::AbridgedCatchUpRequest{7, {{{{{1}, {2}}, SeenVectors()[1]}, {9}, true}}},
          local::MajorityRequest{7, {{1}, {2}}, SeenVectors()[1]},
          local::ReadCompleteElsewhere{{7, kKey, {{2}}, 2000}},
          local::LastWords{{{{2}, 300, 5}}},
          local::RegionMarks{300, {{{2}, 300}}},
          local::OrderCall{local::OrderCallKind::kPromise,
                           {{1}, 300},
                           {7, kActors[0]},
                           {kKey},
                           {Rows()[2]},
                           {{300, {7, kActors[0]}, {6, kActors[0]}, true, RowUpdates()}}},
          local::VoteCall{
              .kind = local::VoteCall::Kind::kAccept,
              .vote = {{7, kActors[0]}, {7, kActors[0]}, 3, crdt::EncodedRows(RowUpdates())}},
          local::VoteCall{.kind = local::VoteCall::Kind::kOffer,
                          .check = {.slots = {300}, .voters = {kActors[0]}}},
          local::BarrierCall{.kind = local::BarrierCall::Kind::kRows, .rows = RowUpdates()}};
}

local::FillRows FillAnswer(const crdt::PartitionSeen& seen) {
  const local::FillPage page{"to", seen.seen, {{{5}, {{kActors[0], 3}}}}, true};
  return {7, seen.key, RowUpdates(), page, seen.seen, true, true};
}

std::vector<local::RingMessage> RingMessages() {
  const crdt::PartitionSeen seen{{{1}, {2}}, SeenVectors()[1]};
  const local::LeafName leaf{seen.key, 1023};
  const local::Mend mend{"row", {5}, local::AuditCause::kContent, true};
  const local::RowPrint print{
      "row", {5}, true, Rows()[2].context, {{{kActors[0], 300}, {6}, true}}};
  return {local::Replicate{7, crdt::EncodedRows(RowUpdates()), {1000, 500}},
          local::ReplicateAck{{300}},
          local::ReadRow{7, kKey, true, {1000, 500}},
          local::RowRead{7, Rows()[2]},
          local::Forward{7, "request", 300, {1000, 500}},
          local::Forwarded{7, "answer"},
          local::SeenProbe{{{1}, {UINT64_MAX}}, 300},
          local::CatchUpRequest{7, {seen}},
          local::CatchUpRows{7, RowUpdates(), true},
          local::FeedOrder{5, 6},
          local::FeedRows{crdt::EncodedRows(RowUpdates())},
          local::SeenReport{5, 6, 7, {1, 2}, {seen}, 300, {seen.key}, 300, 300},
          local::LogRead{7, {seen}},
          local::LogRows{7, crdt::EncodedRows(RowUpdates()), 2, true},
          local::HeldRequest{7, seen.key, {kActors[0], 3}},
          local::HeldEverywhere{7},
          local::ForwardRefused{7, 300, 5},
          local::ReadElsewhere{7, kKey, {{1}, {2}}, 2000},
          local::RowElsewhere{7, {2}, Rows()[2]},
          local::LiveGossip{
              true, {{{2}, 300, 7, 3, 4, local::PeerState::kSuspect, true, {DiskRoom::kLow}}}},
          local::Ping{7},
          local::PingAck{7},
          local::PingFor{7, {3}},
          local::PingForDone{7, true},
          local::KeepHint{7, 2, RowUpdates(), {NodeId{2}, NodeId{5}}},
          local::HintRefused{7},
          local::HintRead{7, Rows()[2]},
          local::AuditRoots{7, {{seen.key, {8}}}},
          local::AuditBranches{7, {{seen.key, {{{1}, {2}}}}}},
          local::AuditLeaves{7, {{seen.key, 31, {{{1}, {2}}}}}},
          local::AuditDiffering{7, {leaf}},
          local::AuditList{7, {{leaf, "from"}}},
          local::AuditRows{
              7, {{{leaf, "from"}, "to", true, {print}}}, {{seen.key, seen.seen, seen.seen}}},
          local::AuditMend{{2}, {mend}},
          local::AuditRestore{{{mend, RowUpdates()[1]}}, {leaf}},
          local::RowDigest{7, {5}},
          local::FillRequest{7, seen.key, seen.seen, "after", true},
          FillAnswer(seen),
          local::DiskRequest{300, 5, 6},
          local::DiskKnown{300, 5, 6, true},
          local::IncarnationMark{5, 300},
          local::ReadRefused{7},
          local::ReadRange{7, {{1}, {2}}, "from", "to", true, 300, true, {}},
          local::RangeRead{7, {{"key", {}}}, true, {}},
          local::RootDigestRequest{7, seen.key},
          local::RootDigest{7, {5}, {6}},
          local::HandOn{seen},
          local::HeldHere{seen.key, {5}},
          local::CutQuestion{true, {seen}, 300},
          local::CutAnswer{{2}, true, {{seen.key, {5}}}, 300},
          local::Trimmed{7, {seen}}};
}

std::vector<local::RingMessage> GroupMessages() {
  const crdt::SeenVector seen = SeenVectors()[1];
  return {local::ForwardGroup{9, 300, {1000, 500}, {}, {{7, "request", 5, {}, {}, {seen}}}},
          local::ForwardedGroup{9, {{{7, "answer", {seen}}}}},
          local::Forwarded{7, "answer", {seen}}};
}

std::vector<local::RingMessage> RefillMessages() {
  const crdt::SeenVector seen = SeenVectors()[1];
  return {
      local::FillElsewhere{{}, {7, {{1}, {2}}, seen, "after"}},
      local::FilledElsewhere{{}, {.id = 7, .page = local::FillPage{"to", seen, {}, true, seen}}},
      local::CaughtUp{{2}, {5}},
      local::LineCall{
          7, {{1}, Role::kNode, 2}, {{2}, Role::kNode, 3}, {5}, true, 99, {{{{1}, {2}}, {}}}},
      local::JournalRead{7, {2}, {9, 40}, 100},
      local::JournalPage{7, {9, 42}, {{"cart", crdt::Kind::kSet, "milk"}}, false, true}};
}

std::vector<local::RingMessage> CopyMessages() {
  const crdt::PartitionSeen seen{{{1}, {2}}, SeenVectors()[1]};
  const local::LeafName leaf{seen.key, 1023};
  const local::Mend mend{"row", {5}, local::AuditCause::kContent, true};
  const local::RowPrint print{
      "row", {5}, true, Rows()[2].context, {{{kActors[0], 300}, {6}, true}}};
  return {
      local::CopyRead{7, {seen.key}, {seen.key}, {{seen.key, 31}}, {leaf}, {{leaf, "a"}}, {"b"}},
      local::CopyTold{7,
                      {{seen.key, {8}}},
                      {{seen.key, {{{1}, {2}}}}},
                      {{seen.key, 31, {{{1}, {2}}}}},
                      {{leaf, {5}}},
                      {{{leaf, "from"}, "to", true, {print}}},
                      {{seen.key, seen.seen, seen.seen}},
                      RowUpdates()},
      local::CopyMend{7, {{mend, RowUpdates()[1]}}}, local::CopyMended{7, {0, 300}}};
}

std::vector<wan::WanMessage> WanMessages() {
  const crdt::PartitionSeen seen{{{1}, {2}}, SeenVectors()[1]};
  return {wan::Batch{5, 6, crdt::EncodedRows(RowUpdates())},
          wan::BatchAck{5, {6, 7}},
          wan::HeldDotsRequest{{2}},
          wan::HeldDots{{{1}, {2}}, {seen}},
          wan::Heartbeat{1, 2, 3, {4}, 5},
          wan::RowRequest{{3}, 7, kKey, 2000},
          wan::RowAnswer{{3}, 7, Rows()[2]},
          wan::LayoutRequest{4},
          wan::LayoutAnswer{"layout"},
          wan::BatchPiece{5, 6, 70'000, 4, "piece"},
          wan::PiecesWanted{5, 6, 4},
          wan::Credit{300},
          wan::FillNotice{{2}},
          wan::RegionCutQuestion{{3}, {seen}},
          wan::RegionCutAnswer{{3}, {{seen.key, {5}}}, 300},
          wan::RegionTrimmed{{seen}},
          wan::RegionFillRequest{{1}, {2}, {7, seen.key, seen.seen, "after"}},
          wan::RegionFillRows{{2}, {1}, {7, seen.key, "rest"}},
          wan::RegionFillRequest{{1}, {2}, {.key = seen.key, .stream = {8, 9, true, {{3, {4}}}}}},
          wan::HeldDots{{}, {seen}, {{{}, {seen.key}}}},
          wan::RegionCaughtUp{{5}},
          wan::LinkState{true, {{{2}, Role::kGateway, 1}}},
          wan::Relayed{{{1}, Role::kGateway, 1}, {{2}, Role::kGateway, 1}, "body"},
          wan::RegionReport{true, false, 300, {{1}}, {{2}}},
          wan::RegionHandedOver{{7}, {1}},
          wan::Fragment{7, 1, 3, "ab"},
          wan::CompleteRowRequest{{{2}, 7, kKey, 2000}},
          wan::RegionLineCall{local::LineCall{
              7, {{1}, Role::kNode, 2}, {{2}, Role::kNode, 3}, {5}, true, 99, {{{{1}, {2}}, {}}}}}};
}

std::vector<wan::WanMessage> AuditMessages() {
  const crdt::PartitionSeen seen{{{1}, {2}}, SeenVectors()[1]};
  const local::LeafName leaf{seen.key, 1023};
  const local::Mend mend{"row", {5}, local::AuditCause::kContent, true};
  const local::RowPrint print{
      "row", {5}, true, Rows()[2].context, {{{kActors[0], 300}, {6}, true}}};
  return {
      wan::RootsRequest{7, {1}, 1, 2, {5}},
      wan::RootsAnswer{7, false, {{seen.key, {8}}}},
      wan::SumsRequest{7, {{seen.key, {{{1}, {2}}}}}, {{leaf, {5}}}},
      wan::SumsAnswer{7, {{seen.key, 31, {{{1}, {2}}}}}, {leaf}},
      wan::CopiesRequest{
          7, {{{leaf, "from"}, "to", {{8}}}}, {{mend, RowUpdates()[1]}}, {{{2}, {"row"}}}},
      wan::CopiesAnswer{7,
                        {{{leaf, "from"}, "to", {{8}}, {{1}, {2}}, {0, 1}, {{{print}, {0, 1}}}}},
                        {{{2}, {{seen.key, seen.seen, seen.seen}}}},
                        {"row"},
                        RowUpdates()}};
}

std::vector<local::Hint> Hints() {
  return {{}, {1'700'000'000'000, 2, Rows()[2], SeenVectors()[1], {NodeId{2}, NodeId{3}}}};
}

Bytes EncodeHint(const local::Hint& hint) {
  return EncodeVersioned(1, hint);
}

}  // namespace

std::vector<Target> Targets() {
  const crdt::Row row = Rows()[2];
  const std::vector<crdt::ContextToken> tokens = {
      {}, {row.context, row.MaxStamp(), {}}, {row.context, row.MaxStamp(), row.versions[0].dot}};
  return {
      Canonical("DecodeRow", crdt::DecodeRow, crdt::EncodeRow, Rows()),
      Canonical("DecodeRowUpdate", Decode<crdt::RowUpdate>, Encode<crdt::RowUpdate>, RowUpdates()),
      Canonical("DecodeSeenVector", Decode<crdt::SeenVector>, Encode<crdt::SeenVector>,
                SeenVectors()),
      Canonical("ParseStorageKey", crdt::ParseStorageKey, StorageKey, {kKey}),
      Canonical("StorageKeyOfLog", RowOfLog, LogOfRow, StorageKeys()),
      Canonical("DecodeHint", local::DecodeHint, EncodeHint, Hints()),
      Of("DecodeView", Decode<topology::View>, Encode<topology::View>, Views()),
      Of("DecodeClientLayout", DecodeLayout, Encode<api::ClientLayout>, ClientLayouts()),
      Canonical("OpenSignedToken", OpenSigned, ContentOf, tokens),
      Canonical("OpenToken", OpenText, TextOf, tokens),
      Canonical("DecodeCommand", api::DecodeCommand, api::EncodeCommand, Commands()),
      Of("DecodeAnswer", api::DecodeAnswer, api::EncodeAnswer, Answers()),
      Canonical("UnpackRingMessage", local::UnpackRingMessage, local::Pack, RingMessages()),
      Canonical("UnpackRingMessage of groups", local::UnpackRingMessage, local::Pack,
                GroupMessages()),
      Canonical("UnpackRingMessage of views", local::UnpackRingMessage, local::Pack,
                ViewMessages()),
      Canonical("UnpackRingMessage of copies", local::UnpackRingMessage, local::Pack,
                CopyMessages()),
      Canonical("UnpackRingMessage of refills", local::UnpackRingMessage, local::Pack,
                RefillMessages()),
      Canonical("UnpackWanMessage", wan::UnpackWanMessage, wan::Pack, WanMessages()),
      Canonical("UnpackWanMessage of audits", wan::UnpackWanMessage, wan::Pack, AuditMessages()),
      Of("DecodeMetrics", api::DecodeMetrics, api::EncodeMetrics, MetricSets()),
  };
}

}  // namespace meridian::fuzz
