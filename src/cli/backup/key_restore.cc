#include "cli/backup/key_restore.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "api/pages.h"
#include "api/typed_steps.h"
#include "cli/backup/large_increments.h"
#include "cli/backup/saved_values.h"
#include "crdt/kind_traits.h"
#include "crdt/types/cell.h"
#include "io/loop/clocks.h"
#include "types/register.h"
#include "types/string.h"

namespace meridian::cli {
namespace {

constexpr std::uint64_t kRestoreClockSlackMs = 2000;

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
  return crdt::HasScores(crdt::KindOf(saved.on.element));
}

Bytes MemberOf(const SavedValue& saved) {
  return crdt::ParseElement(saved.on.element).value_or(crdt::Element{}).name;
}

api::KeyCommand PresentReadOf(const SavedValue& saved) {
  if (saved.is_counter) return api::GetCounter{saved.on};
  if (!IsScore(saved)) return api::Get{saved.on};
  const Bytes member = MemberOf(saved);
  return api::List{
      {saved.on.space, saved.on.key}, crdt::KindOf(saved.on.element), member, member + '\0', {}, 1};
}

// Makes the listing of one member look like the read of a value.
void UnwrapScore(api::ClientAnswer& listed) {
  auto page = Decode<api::ElementPage>(listed.values.empty() ? Bytes() : listed.values[0]);
  listed = {};
  if (page && !page->elements.empty()) listed.values = std::move(page->elements[0].values);
}

// Maxima only rise, so what is present stays. What it lacks of the saved ones has been deleted.
void MergePresentMaxima(SavedValue& saved, api::ClientAnswer& present) {
  if (!crdt::HasMaxima(crdt::KindOf(saved.on.element)) || present.values.empty()) return;
  types::MergeMaxima(saved.values[0], present.values[0]);
  if (saved.values != present.values) present.values.clear();
}

// The result stays within 64 bits.
std::int64_t MissingAmount(const SavedValue& saved, const api::ClientAnswer& present) {
  return crdt::Cell{0, NumberIn(saved.values), 0, NumberIn(present.values)}.Value();
}

// Sums stop at the ends of 64 bits. So a difference is exact only if it is small, and the counter
// is not at such an end.
bool IsOutOfReach(const SavedValue& saved, const api::ClientAnswer& present) {
  if (!saved.is_counter || present.values.empty()) return false;
  if (!IsOneInteger(present.values)) return true;  // No plain increment takes a fraction away.
  const std::int64_t missing = MissingAmount(saved, present);
  const std::int64_t count = NumberIn(present.values);
  return missing != 0 && (!FitsOneIncrement(missing) || count == INT64_MAX || count == INT64_MIN);
}

struct RestoreWrites {
  CallCommands ttls;  // These come first, so that nothing is written without its TTL.
  CallCommands values;
  std::vector<api::Increment> large_amounts;
};

void AddWritesOf(const SavedValue& saved, const api::ClientAnswer& present, RestoreWrites& all) {
  CallCommands& writes = all.values;
  // A plain put would leave the increments of the present score.
  if (IsScore(saved) && !present.values.empty()) {
    writes.emplace_back(api::SetScoreStep(saved.on, MemberOf(saved), saved.values[0]));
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
  // Adding 0 creates the counter of a large amount, with the TTL that has been prepared for it.
  const std::int64_t missing = MissingAmount(saved, present);
  writes.emplace_back(api::Increment{saved.on, FitsOneIncrement(missing) ? missing : 0});
  if (!FitsOneIncrement(missing)) all.large_amounts.push_back({saved.on, missing});
}

// Restores the values of one namespace among some whole keys.
class PartitionRestore {
 public:
  PartitionRestore(const RestoreTarget& target, const WholeKeys& rows, KeyRules rules)
      : target_(target),
        space_(target.space),
        rules_(rules),
        figures_(target.figures),
        batch_(target),
        began_ms_(EpochMilliseconds(io::Now().wall)),
        saved_(SavedValuesIn(rows, space_.saved, target.session.key, began_ms_)) {}

  Result<Done> Run() {
    if (saved_.empty()) return Done{};
    CallCommands added = IsExact() ? MakeRoom() : CallCommands();
    ReadPresent();
    if (!rules_.adds) LeaveOutCounters();
    if (ClearCountersOutOfReach()) ReadPresent();
    RestoreWrites writes;
    for (std::size_t i = 0; i < saved_.size(); ++i) {
      if (!saved_[i].values.empty() && !batch_.HasFailed(saved_[i].on.key)) Plan(i, writes);
    }
    batch_.Write(writes.ttls);
    DropFailed(writes.values);
    AddRemainders(std::move(writes.large_amounts), writes.values, batch_.Write(writes.values));
    // These come last, so that no collection is empty in between.
    DropFailed(added);
    batch_.Write(added);
    if (rules_.overwrites) RestoreWholeTtls();
    return batch_.Report([this](const Bytes& key) {
      return existing_.contains(key) ? KeyChange::kRewrite : KeyChange::kBringBack;
    });
  }

 private:
  using Place = std::pair<Bytes, Bytes>;  // a key and an element

  static const Bytes& KeyOf(const client::CallCommand& command) {
    return api::OnKeyOf(std::get<api::KeyCommand>(command)).key;
  }

  bool IsExact() const { return rules_.surplus_kinds != nullptr; }

  void DropFailed(CallCommands& writes) const {
    std::erase_if(writes,
                  [&](const client::CallCommand& write) { return batch_.HasFailed(KeyOf(write)); });
  }

  // Removes what is in the way of the saved values. Returns the deletions of the other entries
  // that the backup lacks.
  CallCommands MakeRoom() {
    KindsByKey kinds;
    for (const SavedValue& saved : saved_) {
      const auto surplus = rules_.surplus_kinds->find(saved.on.key);
      if (surplus != rules_.surplus_kinds->end()) kinds.insert(*surplus);
    }
    RemoveKinds(target_, kinds, batch_);
    SurplusEntries entries = SurplusEntriesOf(saved_, batch_);
    batch_.Write(entries.mixed);
    for (const auto& [key, of_key] : kinds) existing_.insert(key);
    for (const client::CallCommand& deletion : entries.added) existing_.insert(KeyOf(deletion));
    return std::move(entries.added);
  }

  void ReadPresent() {
    CallCommands reads;
    reads.reserve(saved_.size());
    for (const SavedValue& saved : saved_) reads.emplace_back(PresentReadOf(saved));
    present_ = batch_.Read(reads);
    for (std::size_t i = 0; i < saved_.size(); ++i) {
      if (IsScore(saved_[i])) UnwrapScore(present_[i]);
      if (!present_[i].values.empty()) existing_.insert(saved_[i].on.key);
      if (!IsExact()) MergePresentMaxima(saved_[i], present_[i]);
    }
  }

  void LeaveOutCounters() {
    for (std::size_t i = 0; i < saved_.size(); ++i) {
      if (!saved_[i].is_counter || present_[i].values == saved_[i].values) continue;
      const bool stays_deleted = present_[i].values.empty() && !Fills(i) && !HasNewHalf(i);
      if (!stays_deleted) batch_.NoteFailure(saved_[i].on.key, {}, "its counter could count twice");
    }
  }

  // Returns the places of the fields that were saved as a count without a TTL, and have one now. No
  // increment takes that away, whereas the put of a saved value does.
  std::set<std::size_t> CountersWithNewTtl() {
    std::vector<std::size_t> places;
    CallCommands reads;
    for (std::size_t i = 0; i < saved_.size(); ++i) {
      const SavedValue& saved = saved_[i];
      if (!saved.is_counter || saved.on.element == crdt::CounterElement() || !saved.other_half ||
          saved.values.empty() || !saved_[*saved.other_half].values.empty() ||
          present_[i].values.empty() || !present_[*saved.other_half].values.empty()) {
        continue;
      }
      places.push_back(i);
      reads.emplace_back(api::Get{{saved.on.space, saved.on.key, {}, saved.on.element}});
    }
    const CallAnswers fields = batch_.Read(reads);
    std::set<std::size_t> timed;
    for (std::size_t i = 0; i < places.size(); ++i) {
      if (fields[i].expires_in_ms != 0) timed.insert(places[i]);
    }
    return timed;
  }

  // Such a counter is deleted and written anew, and so is the value that is read together with it.
  // In a namespace that only grows, all amounts have one sign, so their sum is exact anyway.
  bool ClearCountersOutOfReach() {
    if (!rules_.overwrites || space_.target.grow_only) return false;
    const std::set<std::size_t> timed = CountersWithNewTtl();
    CallCommands clears;
    for (std::size_t i = 0; i < saved_.size(); ++i) {
      const api::OnKey& on = saved_[i].on;
      if (batch_.HasFailed(on.key)) continue;
      if (!timed.contains(i) && !IsOutOfReach(saved_[i], present_[i])) continue;
      clears.emplace_back(api::Clear{on, crdt::KindOf(on.element)});
      cleared_.emplace(on.key, on.element);
    }
    batch_.Write(clears);
    return !clears.empty();
  }

  // Adds the large amounts whose counters the writes have created.
  void AddRemainders(std::vector<api::Increment> amounts, const CallCommands& writes,
                     const CallAnswers& written) {
    if (amounts.empty() || target_.is_preview) return;
    std::set<Place> created;
    for (std::size_t i = 0; i < writes.size(); ++i) {
      const auto* const first = api::WriteIn<api::Increment>(std::get<api::KeyCommand>(writes[i]));
      if (first != nullptr && written[i].status == api::Status::kOk)
        created.emplace(first->key, first->element);
    }
    std::erase_if(amounts, [&](const api::Increment& amount) {
      return !created.contains({amount.key, amount.element});
    });
    const CallAnswers added = AddLargeAmounts(target_.session, target_.lock, amounts);
    for (std::size_t i = 0; i < added.size(); ++i) {
      if (added[i].status == api::Status::kOk) continue;
      batch_.NoteFailure(
          amounts[i].key, added[i],
          "its counter may hold only a part of the saved number: " + added[i].message);
    }
  }

  bool Fills(std::size_t i) const {
    const auto is_cleared = [&](std::size_t at) {
      return cleared_.contains({saved_[at].on.key, saved_[at].on.element});
    };
    return rules_.fills || is_cleared(i) || is_cleared(saved_[i].other_half.value_or(i));
  }

  // The present TTL was read after `began_ms_`, from which the saved one counts.
  bool HasWrongTtl(std::uint64_t present_ttl_ms, std::uint64_t saved_ttl_ms) const {
    const bool is_later =
        present_ttl_ms == 0 || present_ttl_ms > saved_ttl_ms + kRestoreClockSlackMs;
    if (IsExact() && saved_ttl_ms != 0 && is_later) return true;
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
    // A count of 0 adds nothing to a value, but it can have replaced one.
    if (half.is_counter)
      return !IsOneInteger(present) || NumberIn(present) != NumberIn(half.values) ||
             present_[i].values.empty();
    // SET deletes the counter, so a text in its place is a new value and no addition.
    return types::AddsCounter(present.front()) || present_[i].values.empty();
  }

  // Both halves of a number must get the saved TTL, or neither.
  bool IsHalfRewritten(std::size_t i) const {
    if (!saved_[i].other_half || !rules_.overwrites) return false;
    const std::size_t half = *saved_[i].other_half;
    return HasNewHalf(i) ||
           (Fills(half) && present_[half].values.empty() && !saved_[half].values.empty());
  }

  void Plan(std::size_t i, RestoreWrites& writes) {
    const SavedValue& saved = saved_[i];
    const api::ClientAnswer& present = present_[i];
    const bool has_new_half = HasNewHalf(i);
    const bool has_extra_half = has_new_half && saved_[*saved.other_half].values.empty();
    const bool is_equal =
        std::ranges::is_permutation(present.values, saved.values) &&
        (saved.is_counter || !HasWrongTtl(present.expires_in_ms, ShortestTtl(saved.ttl_ms)));
    const bool is_deleted = present.values.empty() && !has_new_half;
    if (is_equal && !has_extra_half && !IsHalfRewritten(i)) return void(++figures_.equal);
    if (is_deleted && !Fills(i)) return void(++figures_.left_deleted);
    if (!is_deleted && !rules_.overwrites) return void(++figures_.left_different);
    batch_.CountWritten(saved.on.key);
    if (saved.values.size() > 1 && space_.target.policy == crdt::Policy::kLww) {
      ++figures_.lost_siblings;
    }
    if (!is_equal || !saved.is_counter) AddWritesOf(saved, present, writes);
    if (has_extra_half) AddWritesOf(saved_[*saved.other_half], present_[*saved.other_half], writes);
    if (saved.whole_ttl_ms == 0) return;
    const api::OnKey whole{space_.target.name, saved.on.key, saved.on.options};
    const api::Kind kind = crdt::KindOf(saved.on.element);
    // Each of these requests may scan all that was deleted of the key.
    if (present.values.empty()) {
      if (!given_ttls_.emplace(whole.key, kind).second) return;
      writes.ttls.emplace_back(
          api::Expire{whole, saved.whole_ttl_ms, api::EndRule::kIfNone, kind, /*if_empty=*/true});
    } else if (kind == api::Kind::kCounter) {
      writes.ttls.emplace_back(api::Expire{whole, saved.whole_ttl_ms, api::EndRule::kAlways, kind});
    }
  }

  // Lengthens the TTL of each set, map or counter that would expire sooner than in the backup. An
  // exact restore shortens it too.
  void RestoreWholeTtls() {
    std::set<std::pair<Bytes, api::Kind>> met;
    std::vector<api::Expire> wanted;
    CallCommands reads, writes;
    const api::EndRule rule = IsExact() ? api::EndRule::kAlways : api::EndRule::kIfLater;
    for (const SavedValue& saved : saved_) {
      const api::Kind kind = crdt::KindOf(saved.on.element);
      if (kind == api::Kind::kRegister || saved.values.empty()) continue;
      if (batch_.IsUnserved(saved.on.key) || !met.emplace(saved.on.key, kind).second) continue;
      const api::OnKey whole{space_.target.name, saved.on.key, saved.on.options};
      wanted.push_back({whole, saved.whole_ttl_ms, rule, kind});
      reads.push_back(kind == api::Kind::kCounter ? api::KeyCommand(api::GetCounter{saved.on})
                                                  : api::List{whole, kind, {}, {}, {}, 1});
    }
    const CallAnswers present = batch_.Read(reads);
    for (std::size_t i = 0; i < wanted.size(); ++i) {
      if (HasWrongTtl(present[i].expires_in_ms, wanted[i].expires_in_ms)) {
        writes.emplace_back(wanted[i]);
      }
    }
    for (const api::ClientAnswer& answer : batch_.Write(writes)) {
      if (answer.status == api::Status::kOk) figures_.written += answer.values.size();
    }
  }

  const RestoreTarget& target_;
  const api::NamespaceMatch& space_;
  const KeyRules rules_;
  KeysRestored& figures_;
  KeyBatch batch_;
  const std::uint64_t began_ms_;
  std::vector<SavedValue> saved_;
  std::set<std::pair<Bytes, api::Kind>> given_ttls_;
  CallAnswers present_;  // It has the same indexes as `saved_`.
  std::set<Place> cleared_;
  std::set<Bytes> existing_;  // Something of these keys was there.
};

}  // namespace

Result<Done> RestoreKeys(const RestoreTarget& target, const WholeKeys& rows, KeyRules rules) {
  return PartitionRestore(target, rows, rules).Run();
}

}  // namespace meridian::cli
