#include "cli/backup/key_restore.h"

#include <algorithm>

#include "base/fail_stop.h"
#include "io/loop/clocks.h"
#include "types/counter.h"
#include "types/register.h"

namespace meridian::cli {
namespace {

constexpr std::int64_t kRestoredStepMax = std::int64_t{1} << 53;  // What one increment may add.

using CallCommands = std::vector<client::CallCommand>;

// A value, a member, a field or a counter, as the backup shows it now.
struct Saved {
  api::OnKey on;
  bool is_counter = false;
  std::vector<Bytes> values{};
  std::vector<std::uint64_t> expires_in_ms{};  // of each value
  std::uint64_t whole_ends_in_ms = 0;          // its set, map or counter
  types::CounterValue sum{};
};

std::vector<Saved> SavedIn(const Session& session, const topology::Namespace& space,
                           const PartitionCopy& copy) {
  const std::uint64_t now_ms = EpochMilliseconds(io::Now().wall);
  std::vector<Saved> all;
  for (const auto& [storage_key, row] : copy.rows) {
    const crdt::RowKey key = OrStop(crdt::ParseStorageKey(storage_key));
    const std::optional<crdt::Element> name = crdt::ParseElement(key.element);
    if (!name || key.space != space.id || (!session.key.empty() && key.key != session.key))
      continue;
    const auto life_row = copy.rows.find(StorageKey(key.With(crdt::LifeElement(name->kind))));
    types::KeyView view(space.policy, now_ms);
    if (life_row != copy.rows.end()) view.SetLife(name->kind, life_row->second);
    const api::OnKey on{space.name, key.key, {}, Bytes(types::CounterOf(key.element, name->owner))};
    const bool goes_on = !all.empty() && all.back().is_counter && all.back().on.key == on.key &&
                         all.back().on.element == on.element;
    if (!goes_on) all.push_back({on, name->IsCell(), {}, {}, view.TtlMsOf(name->kind)});
    if (name->IsCell()) {
      all.back().sum.Add(view, *name, row);
      continue;
    }
    all.back().values = types::ReadRegister(view, key.element, row).values;
    for (const Bytes& value : all.back().values)
      all.back().expires_in_ms.push_back(types::TtlMsOfValue(view, key.element, row, value));
  }
  for (Saved& saved : all) {
    if (const auto sum = saved.sum.Value()) saved.values = {std::to_string(*sum)};
  }
  std::erase_if(all, [](const Saved& saved) { return saved.values.empty(); });
  return all;
}

void AddWritesOf(const Saved& saved, const api::ClientAnswer& present, CallCommands& writes) {
  if (saved.is_counter) {
    const crdt::Cell difference{0, *saved.sum.Value(), 0,
                                present.values.empty() ? 0 : std::stoll(present.values[0])};
    std::int64_t left = difference.Value();
    do {
      const std::int64_t step = std::clamp(left, -kRestoredStepMax, kRestoredStepMax);
      writes.emplace_back(api::Increment{saved.on, step});
      left -= step;
    } while (left != 0);
    return;
  }
  for (std::size_t i = 0; i < saved.values.size(); ++i)
    writes.emplace_back(
        api::Put{saved.on, saved.values[i], present.context, saved.expires_in_ms[i]});
}

// Whether it is to be written. Counts it either way.
bool IsToBeWritten(const Saved& saved, const api::ClientAnswer& present, KeyRules rules,
                   KeysRestored& figures) {
  if (std::ranges::is_permutation(present.values, saved.values)) return ++figures.equal, false;
  if (present.values.empty() && !rules.fills) return ++figures.left_deleted, false;
  if (!present.values.empty() && !rules.overwrites) return ++figures.left_different, false;
  return ++figures.written, true;
}

Result<std::vector<api::ClientAnswer>> AllOrFailure(std::vector<api::ClientAnswer> answers) {
  for (const api::ClientAnswer& answer : answers) {
    if (answer.status > api::Status::kNotFound) return Fail(ErrorCode::kIo, answer.message);
  }
  return answers;
}

}  // namespace

Result<Done> RestoreKeys(const Session& session, const api::NamespaceMatch& space,
                         const PartitionCopy& copy, KeyRules rules, KeysRestored& figures) {
  const std::vector<Saved> all = SavedIn(session, space.saved, copy);
  CallCommands reads, writes, ends;
  for (const Saved& saved : all) {
    reads.push_back(saved.is_counter ? api::KeyCommand(api::GetCounter{saved.on})
                                     : api::Get{saved.on});
  }
  const auto present = AllOrFailure(session.client->DoAll(reads, session.call.timeout));
  if (!present) return present.failure();
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (!IsToBeWritten(all[i], (*present)[i], rules, figures)) continue;
    if (all[i].values.size() > 1 && space.target.policy == crdt::Policy::kLww)
      ++figures.lost_siblings;
    AddWritesOf(all[i], (*present)[i], writes);
    if (!(*present)[i].values.empty() || all[i].whole_ends_in_ms == 0) continue;
    ends.emplace_back(api::Expire{{space.target.name, all[i].on.key},
                                  all[i].whole_ends_in_ms,
                                  api::EndRule::kIfNone,
                                  crdt::KindOf(all[i].on.element),
                                  /*if_empty=*/true});
  }
  for (const CallCommands* const commands : {&ends, &writes}) {
    std::vector<api::ClientAnswer> answers = session.client->DoAll(*commands, session.call.timeout);
    for (const api::ClientAnswer& answer : answers)
      figures.may_have_written |= answer.maybe || answer.status == api::Status::kOk;
    if (const auto done = AllOrFailure(std::move(answers)); !done) return done.failure();
  }
  return Done{};
}

}  // namespace meridian::cli
