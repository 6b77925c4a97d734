#include "cli/backup/key_restore.h"

#include <algorithm>
#include <set>
#include <utility>

#include "api/pages.h"
#include "cli/backup/saved_values.h"
#include "crdt/types/cell.h"
#include "io/loop/clocks.h"
#include "io/redis/ordered_step.h"

namespace meridian::cli {
namespace {

constexpr std::int64_t kRestoredStepMax = std::int64_t{1} << 53;  // What one increment may add.
constexpr std::uint64_t kRestoreClockSlackMs = 2000;

using CallCommands = std::vector<client::CallCommand>;
using CallAnswers = std::vector<api::ClientAnswer>;

std::int64_t NumberIn(const std::vector<Bytes>& counter) {
  return counter.empty() ? 0 : std::stoll(counter[0]);
}

// Returns 0 if none of them expires.
std::uint64_t ShortestTtl(const std::vector<std::uint64_t>& ttls_ms) {
  std::uint64_t shortest = 0;
  for (const std::uint64_t ttl : ttls_ms) {
    if (ttl != 0 && (shortest == 0 || ttl < shortest)) shortest = ttl;
  }
  return shortest;
}

bool IsScore(const SavedValue& saved) {
  return crdt::KindOf(saved.on.element) == api::Kind::kSortedSet;
}

Bytes MemberOf(const SavedValue& saved) {
  return crdt::ParseElement(saved.on.element).value_or(crdt::Element{}).name;
}

api::KeyCommand PresentReadOf(const SavedValue& saved) {
  if (saved.is_counter) return api::GetCounter{saved.on};
  if (!IsScore(saved)) return api::Get{saved.on};
  const Bytes member = MemberOf(saved);
  return api::List{
      {saved.on.space, saved.on.key}, api::Kind::kSortedSet, member, member + '\0', {}, 1};
}

// Makes the listing of one member look like the read of a value.
void UnwrapScore(api::ClientAnswer& listed) {
  auto page = Decode<api::ElementPage>(listed.values.empty() ? Bytes() : listed.values[0]);
  listed = {};
  if (page && !page->elements.empty()) listed.values = std::move(page->elements[0].values);
}

void AddWritesOf(const SavedValue& saved, const api::ClientAnswer& present, CallCommands& writes) {
  // Unlike a plain put, ZADD also deletes the increments of the present score.
  if (IsScore(saved) && !present.values.empty()) {
    writes.emplace_back(io::redis::OrderedStepOf(
        saved.on, {{"zadd", saved.on.key, saved.values[0], MemberOf(saved)}}));
    return;
  }
  if (!saved.is_counter) {
    if (saved.values.empty()) writes.emplace_back(api::Delete{saved.on, present.context});
    for (std::size_t i = 0; i < saved.values.size(); ++i) {
      writes.emplace_back(api::Put{saved.on, saved.values[i], present.context, saved.ttl_ms[i]});
    }
    return;
  }
  // A field's counter cannot be deleted without its register, so it is brought to 0 instead.
  if (saved.values.empty() && saved.on.element == crdt::CounterElement()) {
    writes.emplace_back(api::Clear{saved.on, api::Kind::kCounter});
    return;
  }
  std::int64_t left = crdt::Cell{0, NumberIn(saved.values), 0, NumberIn(present.values)}.Value();
  do {
    const std::int64_t step = std::clamp(left, -kRestoredStepMax, kRestoredStepMax);
    writes.emplace_back(api::Increment{saved.on, step});
    left -= step;
  } while (left != 0);
}

// Restores the values of one namespace among some whole keys.
class PartitionRestore {
 public:
  PartitionRestore(const Session& session, const api::NamespaceMatch& space, const WholeKeys& rows,
                   KeyRules rules, KeysRestored& figures)
      : session_(session),
        space_(space),
        rules_(rules),
        figures_(figures),
        began_ms_(EpochMilliseconds(io::Now().wall)),
        saved_(SavedValuesIn(rows, space.saved, session.key, began_ms_)) {}

  Result<Done> Run() {
    CallCommands reads, ttls, writes;
    for (const SavedValue& saved : saved_) reads.push_back(PresentReadOf(saved));
    Result<CallAnswers> present = Send(reads);
    if (!present) return present.failure();
    present_ = *std::move(present);
    for (std::size_t i = 0; i < saved_.size(); ++i) {
      if (IsScore(saved_[i])) UnwrapScore(present_[i]);
      if (!saved_[i].values.empty()) Plan(i, ttls, writes);
    }
    for (const CallCommands* const commands : {&ttls, &writes}) {
      if (const auto done = Send(*commands); !done) return done.failure();
    }
    return rules_.overwrites ? RestoreWholeTtls() : Done{};
  }

 private:
  Result<CallAnswers> Send(const CallCommands& commands) {
    CallAnswers answers = session_.client->DoAll(commands, session_.call.timeout);
    std::optional<std::string> failure;
    for (std::size_t i = 0; i < answers.size(); ++i) {
      const api::ClientAnswer& answer = answers[i];
      const auto& command = std::get<api::KeyCommand>(commands[i]);
      figures_.may_have_written |=
          api::IsWrite(command) && (answer.maybe || answer.status == api::Status::kOk);
      if (failure) continue;
      if (answer.status > api::Status::kNotFound) {
        failure = answer.message;
      } else if (api::WriteIn<api::Clear>(command) != nullptr && !answer.values.empty()) {
        const auto cleared = Decode<api::Cleared>(answer.values[0]);
        if (!cleared || !cleared->next.empty()) failure = "a counter was deleted only in part";
      } else if (api::WriteIn<api::Transact>(command) != nullptr) {
        const auto replies = io::redis::RepliesOfStep(answer);
        if (!replies || replies->front().IsError()) failure = "a score was refused";
      }
    }
    if (failure) return Fail(ErrorCode::kIo, *failure);
    return answers;
  }

  bool ExpiresSooner(std::uint64_t present_ttl_ms, std::uint64_t saved_ttl_ms) const {
    if (!rules_.overwrites || present_ttl_ms == 0) return false;
    const std::uint64_t now_ms = EpochMilliseconds(io::Now().wall);
    return saved_ttl_ms == 0 ||
           began_ms_ + saved_ttl_ms > now_ms + present_ttl_ms + kRestoreClockSlackMs;
  }

  // Whether the other half of a number has been written since, so that the number has changed.
  bool HasNewHalf(std::size_t i) const {
    if (!saved_[i].other_half) return false;
    const SavedValue& half = saved_[*saved_[i].other_half];
    const std::vector<Bytes>& present = present_[*saved_[i].other_half].values;
    if (present.empty() || present == half.values) return false;
    if (half.is_counter) return NumberIn(present) != NumberIn(half.values);
    // SET deletes the counter, so a text in its place is a new value and no addition.
    return IsOneInteger(present) || present_[i].values.empty();
  }

  // Both halves of a number must get the saved TTL, or neither.
  bool IsHalfRewritten(std::size_t i) const {
    if (!saved_[i].other_half || !rules_.overwrites) return false;
    const std::size_t half = *saved_[i].other_half;
    return HasNewHalf(i) ||
           (rules_.fills && present_[half].values.empty() && !saved_[half].values.empty());
  }

  void Plan(std::size_t i, CallCommands& ttls, CallCommands& writes) {
    const SavedValue& saved = saved_[i];
    const api::ClientAnswer& present = present_[i];
    const bool has_new_half = HasNewHalf(i);
    const bool has_extra_half = has_new_half && saved_[*saved.other_half].values.empty();
    const bool is_equal =
        std::ranges::is_permutation(present.values, saved.values) &&
        (saved.is_counter || !ExpiresSooner(present.expires_in_ms, ShortestTtl(saved.ttl_ms)));
    const bool is_deleted = present.values.empty() && !has_new_half;
    if (is_equal && !has_extra_half && !IsHalfRewritten(i)) return void(++figures_.equal);
    if (is_deleted && !rules_.fills) return void(++figures_.left_deleted);
    if (!is_deleted && !rules_.overwrites) return void(++figures_.left_different);
    ++figures_.written;
    if (saved.values.size() > 1 && space_.target.policy == crdt::Policy::kLww) {
      ++figures_.lost_siblings;
    }
    if (!is_equal || !saved.is_counter) AddWritesOf(saved, present, writes);
    if (has_extra_half) AddWritesOf(saved_[*saved.other_half], present_[*saved.other_half], writes);
    if (saved.whole_ttl_ms == 0) return;
    const api::OnKey whole{space_.target.name, saved.on.key};
    const api::Kind kind = crdt::KindOf(saved.on.element);
    // Each of these requests may scan all that was deleted of the key.
    if (present.values.empty()) {
      if (!given_ttls_.emplace(whole.key, kind).second) return;
      ttls.emplace_back(
          api::Expire{whole, saved.whole_ttl_ms, api::EndRule::kIfNone, kind, /*if_empty=*/true});
    } else if (kind == api::Kind::kCounter) {
      ttls.emplace_back(api::Expire{whole, saved.whole_ttl_ms, api::EndRule::kAlways, kind});
    }
  }

  // Lengthens the TTL of each set, map or counter that would expire sooner than in the backup.
  Result<Done> RestoreWholeTtls() {
    std::set<std::pair<Bytes, api::Kind>> met;
    std::vector<api::Expire> wanted;
    CallCommands reads, writes;
    for (const SavedValue& saved : saved_) {
      const api::Kind kind = crdt::KindOf(saved.on.element);
      if (kind == api::Kind::kRegister || saved.values.empty()) continue;
      if (!met.emplace(saved.on.key, kind).second) continue;
      const api::OnKey whole{space_.target.name, saved.on.key};
      wanted.push_back({whole, saved.whole_ttl_ms, api::EndRule::kIfLater, kind});
      reads.push_back(kind == api::Kind::kCounter ? api::KeyCommand(api::GetCounter{saved.on})
                                                  : api::List{whole, kind, {}, {}, {}, 1});
    }
    const Result<CallAnswers> present = Send(reads);
    if (!present) return present.failure();
    for (std::size_t i = 0; i < wanted.size(); ++i) {
      if (ExpiresSooner((*present)[i].expires_in_ms, wanted[i].expires_in_ms)) {
        writes.emplace_back(wanted[i]);
      }
    }
    const Result<CallAnswers> done = Send(writes);
    if (!done) return done.failure();
    for (const api::ClientAnswer& answer : *done) figures_.written += answer.values.size();
    return Done{};
  }

  const Session& session_;
  const api::NamespaceMatch& space_;
  const KeyRules rules_;
  KeysRestored& figures_;
  const std::uint64_t began_ms_;
  const std::vector<SavedValue> saved_;
  std::set<std::pair<Bytes, api::Kind>> given_ttls_;
  CallAnswers present_;  // It has the same indexes as `saved_`.
};

}  // namespace

Result<Done> RestoreKeys(const Session& session, const api::NamespaceMatch& space,
                         const WholeKeys& rows, KeyRules rules, KeysRestored& figures) {
  return PartitionRestore(session, space, rows, rules, figures).Run();
}

}  // namespace meridian::cli
