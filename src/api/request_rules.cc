#include "api/request_rules.h"

#include "api/home_backup.h"

#include <bit>
#include <cmath>

#include "api/global_quorum.h"
#include "api/missing_namespace.h"
#include "api/pages.h"
#include "api/region_rules.h"
#include "base/double_text.h"
#include "base/overloaded.h"
#include "crdt/kind_traits.h"

namespace meridian::api {
namespace {

constexpr std::int64_t kIncrementMax = std::int64_t{1} << 53;  // what JSON has exactly everywhere
constexpr std::size_t kElementOverhead = 3;  // what FieldElement puts around a name

std::optional<ClientAnswer> KeySizeObjection(std::size_t allowed, ByteView key) {
  if (key.size() <= allowed) return std::nullopt;
  return Refused(Status::kTooLarge, KeyTooLarge(key.size(), allowed));
}

// Each command of a transaction is judged by itself.
bool StoresNewData(const KeyCommand& command) {
  if (const auto* const write_if = WriteIn<WriteIf>(command)) return write_if->value.has_value();
  return WriteIn<Put>(command) != nullptr || WriteIn<Increment>(command) != nullptr;
}

std::size_t ValueBytesOf(const KeyCommand& command) {
  const auto* const write = std::get_if<WriteCommand>(&command);
  if (write == nullptr) return 0;
  if (const auto* const put = std::get_if<Put>(write)) return put->value.size();
  const auto* const write_if = std::get_if<WriteIf>(write);
  return write_if == nullptr || !write_if->value ? 0 : write_if->value->size();
}

using Objected = std::optional<ClientAnswer>;

Objected BadRequest(std::string message) {
  return Refused(Status::kBadRequest, std::move(message));
}

// Of what is read or written as one row.
Objected RowObjection(const OnKey& on, ByteView value, ByteView context) {
  const std::optional<crdt::Element> element = crdt::ParseElement(on.element);
  if (!element || element->IsCell())
    return BadRequest("the request names no value, member or field");
  if (crdt::HasOnlyNames(element->kind) && (!value.empty() || !context.empty())) {
    return BadRequest("a set member takes neither a value nor a context");
  }
  return std::nullopt;
}

std::uint64_t TtlMsIn(const KeyCommand& command) {
  if (const auto* const put = WriteIn<Put>(command)) return put->expires_in_ms;
  if (const auto* const write = WriteIn<WriteIf>(command)) return write->expires_in_ms;
  const auto* const expire = WriteIn<Expire>(command);
  return expire == nullptr ? 0 : expire->expires_in_ms;
}

// Added to the present time, a number without bounds would lie in the past.
Objected TtlObjection(std::uint64_t ttl_ms) {
  if (ttl_ms > INT64_MAX) return BadRequest("a TTL must be below 2^63 milliseconds");
  return std::nullopt;
}

Objected SortedSetObjection(const KeyCommand& command) {
  const auto* const expire = WriteIn<Expire>(command);
  const Kind kind = expire != nullptr ? expire->kind : crdt::KindOf(OnKeyOf(command).element);
  if (!crdt::HasScores(kind)) return std::nullopt;
  const auto* const put = WriteIn<Put>(command);
  if (put != nullptr && (!DoubleIn(put->value) || put->expires_in_ms != 0)) {
    return BadRequest("a member of a sorted set has a number as its value, and no TTL of its own");
  }
  return std::nullopt;
}

Objected PutObjection(const Put& put) {
  if (put.keeps_end && (put.expires_in_ms != 0 || !put.element.empty())) {
    return BadRequest("only a plain value can keep its TTL, and not together with a new TTL");
  }
  return RowObjection(put, put.value, put.context);
}

Objected ExpireObjection(const Expire& expire) {
  if (!expire.element.empty()) return BadRequest("the TTL of a member or field cannot be changed");
  return std::nullopt;
}

// Of several values that are shown side by side, none is the one whose end is meant.
bool TakesOneValue(const KeyCommand& command) {
  const auto* const write = std::get_if<WriteCommand>(&command);
  if (write == nullptr) return false;
  const auto* const put = std::get_if<Put>(write);
  const auto* const expire = std::get_if<Expire>(write);
  return (expire != nullptr && expire->kind == Kind::kRegister) ||
         (put != nullptr && put->keeps_end);
}

Objected CounterObjection(const OnKey& on) {
  const std::optional<crdt::Element> element = crdt::ParseElement(on.element);
  const bool names_counter = element && element->owner.empty() &&
                             (element->kind == Kind::kCounter || crdt::HasValues(element->kind));
  return names_counter ? std::nullopt : BadRequest("the request names no counter");
}

Objected WholeObjection(const OnKey& on, std::uint32_t limit) {
  if (!on.element.empty())
    return BadRequest("this operation applies to a whole key, not to a member or field");
  return PageObjection(limit);
}

// Whether a page of this list may have ended there (node/requests/element_lister.h).
bool IsPlaceIn(const List& list) {
  const auto start =
      list.reverse ? crdt::ElementBefore(list.after) : std::optional<Bytes>(list.after);
  const auto element = start ? crdt::ParseElement(*start) : std::nullopt;
  return element && element->kind == list.kind && element->owner.empty();
}

Objected ListObjection(const List& list) {
  if (auto objection = WholeObjection(list, list.limit)) return objection;
  if (list.after.empty() || IsPlaceIn(list)) return std::nullopt;
  return BadRequest(
      "invalid cursor: pass \"next\" from the previous page, and keep the same direction");
}

bool IsContributor(ByteView id) {
  const std::size_t dot = id.find('.');
  return dot != ByteView::npos && dot > 0 && dot + 1 < id.size() && id.size() <= kContributorMax &&
         id.substr(0, dot).find_first_not_of("0123456789") == ByteView::npos;
}

Objected IncrementObjection(const Increment& increment) {
  if (auto objection = CounterObjection(increment)) return objection;
  for (const std::int64_t amount : {increment.by, increment.total}) {
    if (amount >= -kIncrementMax && amount <= kIncrementMax) continue;
    return BadRequest("a counter can be changed by at most 2^53");
  }
  const Bytes& id = increment.contributor;
  if (id.empty()) return std::nullopt;
  if (!IsContributor(id)) {
    return BadRequest("an id has the form GENERATION.NAME, \"0.order-17\" for example, and " +
                      std::to_string(kContributorMax) +
                      " bytes at most; counter responses include the generation");
  }
  if (id.substr(0, id.find('.')) != std::to_string(crdt::GenerationOf(crdt::OwnerOf(id)))) {
    return BadRequest("a generation is the seconds since 1970, or 0, without leading zeros");
  }
  if (increment.nth == 0) return BadRequest("increments of a contributor are counted from 1");
  return std::nullopt;
}

Objected ClearObjection(const Clear& clear) {
  if (clear.element.empty()) return WholeObjection(clear, clear.limit);
  const std::optional<crdt::Element> element = crdt::ParseElement(clear.element);
  if (element && element->owner.empty() && element->kind == clear.kind) return std::nullopt;
  return BadRequest("the request names nothing that can be cleared");
}

bool SuitsOrdering(const RequestOptions& options) {
  return options.replicas == 0 &&
         (options.level == Level::kLocalQuorum || options.level == Level::kGlobalQuorum);
}

Objected WriteIfObjection(const WriteIf& write) {
  const std::optional<crdt::Element> element = crdt::ParseElement(write.element);
  if (!element || element->IsCell() ||
      (element->kind != Kind::kRegister && !crdt::HasValues(element->kind))) {
    return BadRequest("only values and fields support conditional writes");
  }
  if ((write.condition == Condition::kUnchanged) == write.context.empty()) {
    return BadRequest(
        "a context can only be combined with the condition that the value is unchanged");
  }
  if (!SuitsOrdering(write.options)) {
    return BadRequest(
        "a conditional write is always at local_quorum or global_quorum; leave w out");
  }
  return std::nullopt;
}

Objected TransactObjection(const Transact& transact) {
  if (transact.more_keys.size() > kPageMax) {
    return Refused(Status::kTooLarge, OverLimit("a transaction has at most 10,000 keys"));
  }
  if (!SuitsOrdering(transact.options) && !IsNearestRead(transact)) {
    return BadRequest("a transaction is always at local_quorum or global_quorum; leave w out");
  }
  return WholeObjection(transact, 1);
}

Objected ElementObjection(const KeyCommand& command) {
  return Visit(Overloaded{
                   [](const Get& get) { return RowObjection(get, {}, {}); },
                   [](const GetConflicts& get) { return RowObjection(get, {}, {}); },
                   [](const List& list) { return ListObjection(list); },
                   [](const GetCounter& get) { return CounterObjection(get); },
                   [](const Put& put) { return PutObjection(put); },
                   [](const Delete& erase) { return RowObjection(erase, {}, erase.context); },
                   [](const Increment& increment) { return IncrementObjection(increment); },
                   [](const Clear& clear) { return ClearObjection(clear); },
                   [](const WriteIf& write) { return WriteIfObjection(write); },
                   [](const Expire& expire) { return ExpireObjection(expire); },
                   [](const Transact& transact) { return TransactObjection(transact); },
               },
               command);
}

// The sender of the step may know of a newer topology than this node.
Objected HomeStepObjection(const topology::Ring& ring, const topology::Namespace* space) {
  const topology::Placement* const home =
      space == nullptr ? nullptr : ring.topology().HomeOf(*space);
  if (home == nullptr || !home->replicas.contains(ring.self().region)) {
    return Refused(Status::kUnavailable,
                   "region " + ring.region().name + " is not the home of this database");
  }
  return RegionObjection(ring, *space, {.reads = true});
}

Objected PlacementObjection(const topology::Ring& ring, const topology::Namespace& space) {
  const topology::Placement* placement = ring.topology().FindPlacement(space.placement);
  if (placement->IsHome()) return OnlyForRedis(space.name);
  if (placement->IsServedIn(ring.self().region)) return std::nullopt;
  return NotHeldHere(ring, space);
}

bool ReadsARange(const KeyCommand& command) {
  const auto* const read = std::get_if<ReadCommand>(&command);
  return read != nullptr &&
         (std::holds_alternative<List>(*read) || std::holds_alternative<GetCounter>(*read));
}

// Whether it would take something away that a namespace which only grows is to keep.
bool GoesDown(const KeyCommand& command) {
  const auto is_member = [](const OnKey& on) {
    const auto element = crdt::ParseElement(on.element);
    return element && crdt::IsCollection(element->kind) && !crdt::HasValues(element->kind);
  };
  return Visit(
      Overloaded{
          [](const Get&) { return false; }, [](const GetConflicts&) { return false; },
          [](const List&) { return false; }, [](const GetCounter&) { return false; },
          [&](const Put& put) { return put.expires_in_ms != 0 && is_member(put); },
          [&](const Delete& erase) { return is_member(erase); },
          [](const Increment& increment) { return increment.by < 0 || increment.total < 0; },
          [](const Clear&) { return true; }, [](const WriteIf&) { return false; },
          [](const Expire& expire) { return expire.kind != Kind::kRegister; },
          [](const Transact&) { return false; },  // each of its commands is judged
      },
      command);
}

// Only the namespace, the level and whether it writes can be objected to in such a step.
const Transact* PlainStepIn(const KeyCommand& command) {
  const auto* const step = WriteIn<Transact>(command);
  const bool is_plain = step != nullptr && step->ticket.empty() && step->element.empty() &&
                        step->options.replicas == 0 && step->more_keys.empty() &&
                        step->key.size() <= kLargestKeyBytes;
  return is_plain ? step : nullptr;
}

}  // namespace

ClientAnswer Refused(Status status, std::string message) {
  ClientAnswer answer;
  answer.status = status;
  answer.message = std::move(message);
  return answer;
}

CommandLimits LimitsIn(const topology::Ring& ring, std::uint64_t budget_bytes) {
  const topology::Limits& stated = ring.topology().limits;
  return {stated.key_bytes, stated.value_bytes, CommandLimits::GrowthAt(budget_bytes)};
}

std::size_t CarriedBytesOf(const KeyCommand& command) {
  const auto* const step = WriteIn<Transact>(command);
  return step != nullptr ? step->ProgramBytes() : ValueBytesOf(command);
}

std::optional<ClientAnswer> EmptyKeyObjection(const Bytes& key) {
  return key.empty() ? BadRequest("the key is empty; give one") : std::nullopt;
}

// A step of a restore is as large as the row that was saved.
std::optional<ClientAnswer> BudgetObjection(const CommandLimits& limits,
                                            const KeyCommand& command) {
  const auto* const step = WriteIn<Transact>(command);
  if (CarriedBytesOf(command) <= limits.word_bytes() ||
      (step != nullptr && IsHomeBackupStep(*step)))
    return std::nullopt;
  return Refused(Status::kTooLarge, limits.Exceeded("a command or transaction has at most " +
                                                    MebibytesText(limits.word_bytes())));
}

std::optional<ClientAnswer> SizeObjection(const topology::Limits& limits,
                                          const KeyCommand& command) {
  const std::size_t allowed = StoresNewData(command) ? limits.key_bytes : kLargestKeyBytes;
  if (auto objection = KeySizeObjection(allowed, OnKeyOf(command).key)) return objection;
  const std::size_t name_bytes = OnKeyOf(command).element.size();
  if (name_bytes > allowed + kElementOverhead) {
    return Refused(
        Status::kTooLarge,
        OverLimit("the name of the member or field is too long; at most " +
                      std::to_string(allowed) + " bytes are allowed",
                  allowed < kLargestKeyBytes ? "see limits.key_bytes in the topology" : ""));
  }
  const std::size_t bytes = ValueBytesOf(command);
  if (bytes <= limits.value_bytes) return std::nullopt;
  return Refused(Status::kTooLarge, ValueTooLarge(bytes, limits.value_bytes));
}

std::optional<ClientAnswer> PageObjection(std::uint32_t limit) {
  if (limit >= 1 && limit <= kPageMax) return std::nullopt;
  return Refused(Status::kBadRequest, "a page has 1 to " + std::to_string(kPageMax) +
                                          " entries, not " + std::to_string(limit));
}

std::optional<ClientAnswer> KeyObjection(const topology::Ring& ring, const std::string& space,
                                         const Bytes& key) {
  if (auto objection = KeySizeObjection(kLargestKeyBytes, key)) return objection;
  return SpaceObjection(ring, space);
}

std::optional<ClientAnswer> SpaceObjection(const topology::Ring& ring,
                                           const std::string& space_name) {
  const topology::Topology& topology = ring.topology();
  const topology::Namespace* space = topology.FindNamespace(space_name);
  if (space == nullptr) {
    return Refused(Status::kBadRequest, MissingNamespace(topology, space_name));
  }
  return PlacementObjection(ring, *space);
}

std::optional<ClientAnswer> ReadObjection(const topology::Ring& ring,
                                          const topology::Namespace& space, ByteView key) {
  if (auto objection = KeySizeObjection(kLargestKeyBytes, key)) return objection;
  if (auto objection = PlacementObjection(ring, space)) return objection;
  return RegionObjection(ring, space, {.reads = true});
}

std::optional<ClientAnswer> Objection(const topology::Ring& ring, const KeyCommand& command) {
  const topology::Topology& topology = ring.topology();
  const OnKey& on = OnKeyOf(command);
  if (auto objection = SizeObjection(topology.limits, command);
      objection && !HasHomeTicket(command))
    return objection;
  if (auto objection = TtlObjection(TtlMsIn(command))) return objection;
  if (auto objection = SortedSetObjection(command)) return objection;
  if (auto objection = ElementObjection(command)) return objection;
  const topology::Namespace* space = topology.FindNamespace(on.space);
  if (HasHomeTicket(command)) return HomeStepObjection(ring, space);
  if (space == nullptr) return KeyObjection(ring, on.space, on.key);
  if (auto objection = KeySizeObjection(kLargestKeyBytes, on.key)) return objection;
  if (auto objection = PlacementObjection(ring, *space)) return objection;
  if (space->grow_only && GoesDown(command)) {
    return Refused(
        Status::kBadRequest,
        "namespace '" + on.space +
            "' is grow_only: counters cannot be decremented, and set members cannot be removed");
  }
  if (TakesOneValue(command) && space->policy != topology::Policy::kLww) {
    return Refused(Status::kBadRequest,
                   "namespace '" + on.space +
                       "' has policy siblings, and a TTL belongs to a single value; read the key, "
                       "and write it with the context you get");
  }
  if (auto objection = RegionObjection(ring, *space, AccessOf(command))) return objection;
  const auto copies = [&] {
    return topology.FindPlacement(space->placement)->replicas.at(ring.self().region);
  };
  if (on.options.replicas != 0 && on.options.replicas > copies()) {
    return Refused(Status::kBadRequest, "asked for " + std::to_string(on.options.replicas) +
                                            " replicas, but a region has " +
                                            std::to_string(copies()) + " of this namespace");
  }
  if (IsAtGlobalQuorum(*space, command)) return GlobalQuorumObjection(ring, *space, command);
  if (on.options.level == Level::kEachQuorum && ReadsARange(command)) {
    return Refused(Status::kBadRequest,
                   "lists and counters are read in one region; ask each for its own");
  }
  if (on.options.level == Level::kEachQuorum && on.options.replicas != 0) {
    return Refused(Status::kBadRequest,
                   "each_quorum and a number of replicas are mutually exclusive");
  }
  const bool reads_everywhere = on.options.level == Level::kEachQuorum && !AccessOf(command).writes;
  return reads_everywhere ? AwayObjection(topology, *space) : std::nullopt;
}

void AcceptedStep::Remember(const KeyCommand& command, const topology::Namespace& space) {
  const Transact* const step = PlainStepIn(command);
  if (step == nullptr) return;
  space_ = &space;
  level_ = step->options.level;
  writes_ = step->writes;
}

const topology::Namespace* AcceptedStep::SpaceOfLike(const KeyCommand& command) const {
  const Transact* const step = space_ == nullptr ? nullptr : PlainStepIn(command);
  const bool is_like = step != nullptr && step->options.level == level_ &&
                       step->writes == writes_ && step->space == space_->name;
  return is_like ? space_ : nullptr;
}

// A transaction reads the sum back, so the size of an amount does not matter there. An increment of
// a score is judged like that of a field.
std::optional<ClientAnswer> ObjectionInTransaction(const topology::Ring& ring,
                                                   const KeyCommand& command) {
  const auto* const increment = WriteIn<Increment>(command);
  if (increment == nullptr) return Objection(ring, command);
  Increment judged = *increment;
  judged.by = judged.total = increment->by < 0 ? -1 : 1;
  if (crdt::HasScores(crdt::KindOf(judged.element))) {
    if (!std::isfinite(std::bit_cast<double>(increment->by))) {
      return BadRequest("a score increment must be finite");
    }
    judged.element.front() = FieldElement({}).front();
  }
  return Objection(ring, WriteCommand(std::move(judged)));
}

std::size_t ReplicasAsked(const RequestOptions& options, std::size_t primaries) {
  if (options.replicas != 0) return options.replicas;
  switch (options.level) {
    case Level::kOne: return 1;
    case Level::kAll: return primaries;
    case Level::kLocalQuorum:
    case Level::kGlobalQuorum:
    case Level::kEachQuorum: return primaries / 2 + 1;
  }
  return primaries;
}

}  // namespace meridian::api
