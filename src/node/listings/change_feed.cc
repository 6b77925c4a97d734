#include "node/listings/change_feed.h"

#include "api/request_rules.h"
#include "base/big_endian.h"
#include "base/check.h"
#include "base/fail_stop.h"
#include "crdt/kind_traits.h"
#include "local/coordinator/increments_beside.h"
#include "local/replica/partition_range.h"
#include "types/string.h"

namespace meridian::node {
namespace {

constexpr std::size_t kFeedReadersMax = 256;
constexpr std::uint32_t kChangesOfAPage = 500;
constexpr std::size_t kPlaceBytes = 10;  // of a storage key: placement and token
constexpr Duration kJournalPatience = std::chrono::milliseconds(500);
constexpr Duration kJournalsAgain = std::chrono::milliseconds(100);
constexpr Duration kListingTime = std::chrono::seconds(2);

api::ClientAnswer BeginAgain(const std::string& why) {
  return Refused(api::Status::kGone, why + "; begin again without a cursor, with all live keys");
}

// A counter is read without its value, because it has a line only while there are increments.
api::KeyCommand ReadOfChange(const std::string& space, const api::ChangedRow& row) {
  api::OnKey on{space, row.key, {.timeout_ms = 5000, .sloppy = false}, {}};
  on.options.keeps_halves_apart = row.kind == api::Kind::kCounter;
  if (row.is_whole) return api::List{on, row.kind, {}, {}, {}, 1};
  if (crdt::HasFields(row.kind)) return api::List{on, row.kind, row.name, row.name + '\0', {}, 1};
  if (crdt::HasOnlyNames(row.kind)) on.element = api::MemberElement(row.name);
  if (row.kind != api::Kind::kCounter) return api::Get{on};
  on.element = api::CounterElement();
  return api::GetCounter{on};
}

// A change of a key's value or of its counter may change the number that both show.
std::vector<api::ChangedRow> WithOtherHalves(const std::vector<api::ChangedRow>& rows) {
  std::set<api::ChangedRow> all(rows.begin(), rows.end());
  for (const api::ChangedRow& row : rows) {
    if (crdt::IsCollection(row.kind)) continue;
    all.insert({row.key, api::Kind::kRegister, {}});
    all.insert({row.key, api::Kind::kCounter, {}});
  }
  return {all.begin(), all.end()};
}

// Beside a text, the increments stay as they are.
void TakeNumberOfValue(api::ClientAnswer& counter, ByteView value_answer) {
  const Result<api::ClientAnswer> value = api::DecodeAnswer(value_answer);
  if (!value || value->status != api::Status::kOk || value->values.size() != 1) return;
  const std::optional<crdt::Amount> number = types::AmountIn(value->values.front());
  if (!number) return;
  counter.values = {types::TextOfAmount(*number)};
  counter.expires_in_ms = value->expires_in_ms;
}

// The page is followed by the answers for WithOtherHalves, in which a key's value precedes its
// counter. A counter that has not changed and has no increments is left out again.
void TellWholeNumbers(std::vector<Bytes>& answers) {
  api::ChangePage page = OrStop(Decode<api::ChangePage>(answers.front()));
  const std::vector<api::ChangedRow> changed = std::exchange(page.rows, {});
  std::vector<Bytes> told(1);
  std::size_t value_at = 0;
  std::size_t place = 0;
  for (api::ChangedRow& row : WithOtherHalves(changed)) {
    Bytes& answer = answers[++place];
    if (row.kind == api::Kind::kRegister) value_at = told.size();
    if (row.kind == api::Kind::kCounter) {
      Result<api::ClientAnswer> counter = api::DecodeAnswer(answer);
      const bool is_absent = counter && counter->status == api::Status::kNotFound;
      if (is_absent && !std::ranges::binary_search(changed, row)) continue;
      if (counter && counter->status == api::Status::kOk) {
        TakeNumberOfValue(*counter, told[value_at]);
        answer = api::EncodeAnswer(*counter);
      }
    }
    page.rows.push_back(std::move(row));
    told.push_back(std::move(answer));
  }
  told.front() = Encode(page);
  answers = std::move(told);
}

// After a change, a member that has left is asked only while it runs and the reader has not drained
// its journal.
template <class Places>
std::vector<NodeId> MembersToAsk(const topology::Ring& ring, const local::Liveness& liveness,
                                 const Places& places) {
  std::vector<NodeId> members = ring.Nodes();
  if (ring.stage() != topology::Stage::kStable) return members;
  std::erase_if(members, [&](NodeId member) {
    if (ring.HasNode(member)) return false;
    const bool is_up = member.value == ring.self().number || liveness.IsUp(member);
    return !is_up || std::ranges::none_of(places, [member](const auto& at) {
      return at.node == member && !at.is_drained;
    });
  });
  return members;
}

}  // namespace

ChangeFeed::NodePlace& ChangeFeed::Cursor::Of(NodeId node) {
  const auto at = std::ranges::find(nodes, node, &NodePlace::node);
  return at != nodes.end() ? *at : nodes.emplace_back(NodePlace{node});
}

ChangeFeed::Reads ChangeFeed::ReadsOf(const std::string& space, const api::ChangePage& page) const {
  const topology::Namespace* const found = ring_.topology().FindNamespace(space);
  const bool has_numbers = found != nullptr && local::JoinsIncrements(ring_, found->id);
  Reads reads{{}, has_numbers ? TellWholeNumbers : nullptr};
  for (const api::ChangedRow& row : has_numbers ? WithOtherHalves(page.rows) : page.rows)
    reads.commands.push_back(ReadOfChange(space, row));
  return reads;
}

void ChangeFeed::Start(Moment now, RequestTag tag, const api::ReadChanges& read) {
  const auto refuse = [&](api::ClientAnswer why) { ended_.push_back({tag, {}, std::move(why)}); };
  MERIDIAN_CHECK(ring_.topology().FindNamespace(read.space) != nullptr);
  const topology::Namespace& space = *ring_.topology().FindNamespace(read.space);
  if (space.changes_s == 0) {
    return refuse(Refused(
        api::Status::kBadRequest,
        "namespace '" + space.name + "' has no feed; give it `changes: 24h` in the topology"));
  }
  if (readers_.size() >= kFeedReadersMax)
    return refuse(Refused(api::Status::kOverloaded,
                          "too many change feed readers are waiting here; ask another node"));
  const Bytes first = read.from_now ? Bytes()
                                    : local::PartitionRange::Of({space.placement, {0}},
                                                                ring_.topology().partition_bits)
                                          .begin;
  Result<Cursor> cursor = read.after.empty() ? Cursor{ring_.self().region, space.id, {}, first}
                                             : Decode<Cursor>(read.after);
  if (!cursor || cursor->space != space.id ||
      (!cursor->listed_to.empty() && cursor->listed_to.size() < kPlaceBytes)) {
    return refuse(Refused(api::Status::kBadRequest, "invalid cursor for this namespace"));
  }
  if (cursor->region != ring_.self().region)
    return refuse(BeginAgain("this cursor belongs to another region"));
  const bool lists = !cursor->listed_to.empty() && !cursor->nodes.empty();
  const Duration wait =
      cursor->listed_to.empty() ? std::chrono::milliseconds(read.wait_ms) : kListingTime;
  Reader reader{tag, space, std::move(*cursor), now.monotonic + wait};
  lists ? ListOn(now, std::move(reader)) : AskJournals(now, std::move(reader));
}

void ChangeFeed::AskJournals(Moment now, Reader reader) {
  const std::vector<NodeId> nodes = MembersToAsk(ring_, liveness_, reader.cursor.nodes);
  const std::uint64_t id = tickets_.Next();
  const auto rows_max = static_cast<std::uint32_t>(
      reader.cursor.nodes.empty() ? 0 : kChangesOfAPage / nodes.size() + 1);
  reader.at_end.clear();
  for (const NodeId node : nodes) {
    const local::JournalRead read{id, reader.space.id, reader.cursor.Of(node).place, rows_max};
    // If the own journal is not in memory, this node is asked like any other.
    const bool is_self = node.value == ring_.self().number;
    std::optional<local::JournalPage> own;
    if (is_self && ReadGate().Try(turn_, [&] { own = journal_.Read(read); })) {
      if (own) Take(reader, node, *std::move(own));
    } else if (is_self || liveness_.IsUp(node)) {
      reader.silent.insert(node);
      turn_.Send(ring_.Process(node), Pack(read));
    }
  }
  if (reader.silent.empty()) return EndRound(now, std::move(reader));
  reader.next = now.monotonic + kJournalPatience;
  readers_.emplace(id, std::move(reader));
}

// Once a change of the ring is transitional, every write also goes to the nodes that stay.
void ChangeFeed::Take(Reader& reader, NodeId from, local::JournalPage page) const {
  const bool leaves = !ring_.HasNode(from);
  NodePlace& at = reader.cursor.Of(from);
  at = {from, page.end, at.has_gap || page.has_gap,
        leaves && !page.has_more && ring_.stage() != topology::Stage::kStaging};
  reader.has_more |= page.has_more;
  if (!page.has_more) reader.at_end.insert(from);
  for (api::ChangedRow& row : page.rows) reader.rows.insert(std::move(row));
}

void ChangeFeed::OnPage(Moment now, NodeId from, local::JournalPage page) {
  const auto at = readers_.find(page.id);
  if (at == readers_.end() || at->second.silent.erase(from) == 0) return;
  Take(at->second, from, std::move(page));
  if (at->second.silent.empty()) EndRound(now, std::move(readers_.extract(at).mapped()));
}

std::set<NodeId> ChangeFeed::BehindOf(const Reader& reader) const {
  std::set<NodeId> nodes;
  for (const NodeId member : MembersToAsk(ring_, liveness_, reader.cursor.nodes)) {
    if (!reader.at_end.contains(member)) nodes.insert(ring_.NodeOf(member));
  }
  return nodes;
}

bool ChangeFeed::HasMissed(Reader& reader) const {
  const topology::PreferenceList* const list = ring_.ListOf({reader.space.placement, {0}});
  const std::vector<NodeId> nodes = MembersToAsk(ring_, liveness_, reader.cursor.nodes);
  const auto is_gone = [&](const NodePlace& at) {
    return std::ranges::find(nodes, at.node) == nodes.end();
  };
  // The replicas of a row are on different nodes, so the shards of one count once.
  std::set<NodeId> gaps;
  for (const NodePlace& at : reader.cursor.nodes) {
    if (at.has_gap || (is_gone(at) && !at.is_drained)) gaps.insert(ring_.NodeOf(at.node));
  }
  if (list == nullptr || gaps.size() > list->primaries / 2) return true;
  if (!BehindOf(reader).empty()) return false;
  std::erase_if(reader.cursor.nodes, is_gone);
  for (NodePlace& at : reader.cursor.nodes) at.has_gap = false;
  return false;
}

void ChangeFeed::EndRound(Moment now, Reader reader) {
  reader.silent.clear();
  if (HasMissed(reader))
    return ended_.push_back(
        {reader.tag, {}, BeginAgain("not all changes since this cursor are kept")});
  if (!reader.cursor.listed_to.empty()) return ListOn(now, std::move(reader));
  if (!reader.rows.empty()) return End(reader);
  // Silence of a quorum is not "nothing has changed".
  if (BehindOf(reader).size() > ring_.ListOf({reader.space.placement, {0}})->primaries / 2) {
    return ended_.push_back(
        {reader.tag,
         {},
         Refused(api::Status::kUnavailable, "too few nodes report their changes; try again")});
  }
  if (now.monotonic >= reader.until) return End(reader);
  reader.next = now.monotonic + kJournalsAgain;
  readers_.emplace(tickets_.Next(), std::move(reader));
}

void ChangeFeed::ListOn(Moment now, Reader reader) {
  local::RangeOrder order;
  order.ticket = {tickets_.Next()};
  order.partition = ring_.PartitionOfToken(
      reader.space.placement, {ReadBigEndian<std::uint64_t>(reader.cursor.listed_to.substr(2))});
  const Bytes end = local::PartitionRange::Of(order.partition, ring_.topology().partition_bits).end;
  const topology::PreferenceList* const list = ring_.ListOf(order.partition);
  const bool is_last = order.partition.partition.value + 1U == ring_.topology().partitions();
  order.from = std::exchange(reader.cursor.listed_to, is_last ? Bytes() : end);
  order.to = local::EndOfListing(end, reader.space.id);
  order.wish = {local::SummaryWish::Kind::kOfKeys};
  order.rows_max = kChangesOfAPage / 2;
  order.r = list == nullptr ? 1 : list->primaries / 2 + 1;
  order.timeout = kListingTime;
  reader.next = kNever;
  reader.has_more = true;
  readers_.emplace(order.ticket.value, std::move(reader));
  coordinator_.ReadRange(now, std::move(order));
}

bool ChangeFeed::OnRange(Moment now, local::RangeOutcome& outcome) {
  auto found = readers_.extract(outcome.end.ticket.value);
  if (!found) return false;
  Reader& reader = found.mapped();
  if (outcome.end.status != local::OutcomeStatus::kDone) {
    ended_.push_back(
        {reader.tag, {}, Refused(api::Status::kUnavailable, "too few replicas answer; try again")});
    return true;
  }
  for (const local::StoredRow& stored : outcome.rows) {
    const Result<crdt::RowKey> key = crdt::ParseStorageKey(stored.key);
    const bool has_value = std::ranges::any_of(
        stored.row.versions, [](const auto& one) { return one.value.has_value(); });
    if (!key || key->space != reader.space.id || !has_value) continue;
    if (auto row = local::ChangedRowOf(*key)) reader.rows.insert(*std::move(row));
  }
  if (!outcome.next.empty()) reader.cursor.listed_to = outcome.next;
  const bool has_room = reader.rows.size() < kChangesOfAPage / 2 && now.monotonic < reader.until;
  has_room && !reader.cursor.listed_to.empty() ? ListOn(now, std::move(reader)) : End(reader);
  return true;
}

void ChangeFeed::End(const Reader& reader) {
  ended_.push_back(
      {reader.tag, reader.space.name,
       api::ChangePage{
           {reader.rows.begin(), reader.rows.end()}, Encode(reader.cursor), reader.has_more}});
}

void ChangeFeed::Leave() {
  for (auto& [id, reader] : readers_) reader.until = {};
}

void ChangeFeed::Tick(Moment now) {
  for (auto at = readers_.begin(); at != readers_.end();) {
    const auto due = at++;
    if (now.monotonic < due->second.next) continue;
    Reader reader = std::move(readers_.extract(due).mapped());
    reader.silent.empty() ? AskJournals(now, std::move(reader)) : EndRound(now, std::move(reader));
  }
}

Instant ChangeFeed::NextDeadline() const {
  Instant next = kNever;
  for (const auto& [id, reader] : readers_) next = std::min(next, reader.next);
  return next;
}

}  // namespace meridian::node
