#include "cli/backup/surplus.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

#include "api/pages.h"
#include "base/hash.h"
#include "crdt/kind_traits.h"

namespace meridian::cli {
namespace {

// This bounds the pages that are in memory together.
constexpr std::size_t kListingsAtOnce = 64;

// The kind is no seed, because for short keys a small seed acts like a change of the key.
std::uint64_t HashOfKind(ByteView key, api::Kind kind) {
  return HashOf(Bytes(key) + static_cast<char>(kind));
}

// Returns an empty page for an answer that has none.
template <class Page>
Result<Page> PageInAnswer(const api::ClientAnswer& answer) {
  if (answer.status == api::Status::kForbidden)
    return Fail(ErrorCode::kInvalidArgument, answer.message);
  if (answer.status > api::Status::kNotFound) return Fail(ErrorCode::kIo, answer.message);
  return answer.values.empty() ? Page{} : Decode<Page>(answer.values[0]);
}

api::OnKey WholeKeyIn(const RestoreTarget& target, const Bytes& key) {
  api::OnKey on{target.space.target.name, key};
  on.options.keeps_halves_apart = true;
  return on;
}

// A listing of keys would read the whole namespace for one of them.
Result<api::KeyPage> PageOfOneKey(const RestoreTarget& target) {
  api::OnKey on = WholeKeyIn(target, target.session.key);
  api::ListedKey listed{on.key, {}};
  const auto ask = [&](const api::KeyCommand& read) {
    return target.lock.DoAll(target.session, {read}).front();
  };
  for (const api::Kind kind : crdt::kCollections) {
    api::List list{on, kind, {}, {}, {}, 1};
    Result<api::ElementPage> page = api::ElementPage{};
    do {
      list.after = page->next;
      page = PageInAnswer<api::ElementPage>(ask(list));
      if (!page) return page.failure();
    } while (page->elements.empty() && !page->next.empty());
    if (!page->elements.empty()) listed.kinds.push_back(kind);
  }
  const api::ClientAnswer value = ask(api::Get{on});
  on.element = crdt::CounterElement();
  const api::ClientAnswer count = ask(api::GetCounter{on});
  for (const api::ClientAnswer* const answer : {&value, &count}) {
    if (answer->status > api::Status::kNotFound) return Fail(ErrorCode::kIo, answer->message);
  }
  if (!value.values.empty()) listed.kinds.push_back(api::Kind::kRegister);
  if (!count.values.empty()) listed.kinds.push_back(api::Kind::kCounter);
  return api::KeyPage{{std::move(listed)}, {}};
}

Result<api::KeyPage> PageOfKeys(const RestoreTarget& target, const api::ListKeys& list) {
  if (!target.session.key.empty()) return PageOfOneKey(target);
  return PageInAnswer<api::KeyPage>(target.lock.DoAll(target.session, {list}).front());
}

// Compares the listings of collections with their saved entries.
class EntryComparison {
 public:
  explicit EntryComparison(const std::vector<SavedValue>& saved) {
    std::set<std::pair<Bytes, api::Kind>> met;
    for (const SavedValue& one : saved) {
      const api::Kind kind = crdt::KindOf(one.on.element);
      if (!crdt::IsCollection(kind)) continue;
      // A half without values is listed so that RestoreKeys takes it away.
      halves_.emplace(one.on.key, one.on.element, one.is_counter);
      if (one.is_sum) halves_.emplace(one.on.key, one.on.element, true);
      if (!met.emplace(one.on.key, kind).second) continue;
      lists_.push_back({{one.on.space, one.on.key}, kind});
      lists_.back().options.keeps_halves_apart = true;
    }
  }

  SurplusEntries Run(KeyBatch& batch) && {
    while (!lists_.empty()) {
      const auto first =
          lists_.end() - static_cast<std::ptrdiff_t>(std::min(lists_.size(), kListingsAtOnce));
      std::vector<api::List> asked(first, lists_.end());
      lists_.erase(first, lists_.end());
      const CallAnswers answers = batch.Read({asked.begin(), asked.end()});
      for (std::size_t i = 0; i < asked.size(); ++i) {
        const Result<api::ElementPage> page = PageInAnswer<api::ElementPage>(answers[i]);
        if (page) Compare(std::move(asked[i]), *page);
        if (!page) batch.NoteFailure(asked[i].key, answers[i], page.error().message);
      }
    }
    return std::move(surplus_);
  }

 private:
  void Compare(api::List list, const api::ElementPage& page) {
    for (const api::ListedElement& entry : page.elements) {
      const api::Clear clear{{list.space, list.key, {}, crdt::ElementOfName(list.kind, entry.name)},
                             list.kind};
      const bool has_value = halves_.contains({list.key, clear.element, false});
      const bool has_count = halves_.contains({list.key, clear.element, true});
      if (!has_value && !has_count) {
        surplus_.added.emplace_back(clear);
      } else if (crdt::HasValues(list.kind) &&
                 ((entry.count && !has_count) || (!entry.values.empty() && !has_value))) {
        surplus_.mixed.emplace_back(clear);
      }
    }
    list.after = page.next;
    if (!list.after.empty()) lists_.push_back(std::move(list));
  }

  std::set<std::tuple<Bytes, Bytes, bool>> halves_;  // a key, an element, and whether it counts
  std::vector<api::List> lists_;                     // These have pages left.
  SurplusEntries surplus_;
};

}  // namespace

void SavedKinds::Add(const std::vector<SavedValue>& values) {
  const auto add = [this](const Bytes& key, api::Kind kind) {
    const std::uint64_t hash = HashOfKind(key, kind);
    if (hashes_.empty() || hashes_.back() != hash) hashes_.push_back(hash);
  };
  for (const SavedValue& one : values) {
    if (one.values.empty()) continue;
    add(one.on.key, crdt::KindOf(one.on.element));
    if (one.is_sum && one.on.element.empty()) add(one.on.key, api::Kind::kCounter);
  }
}

void SavedKinds::Seal() {
  std::ranges::sort(hashes_);
}

bool SavedKinds::Has(ByteView key, api::Kind kind) const {
  return std::ranges::binary_search(hashes_, HashOfKind(key, kind));
}

bool SavedKinds::Has(ByteView key) const {
  return std::ranges::any_of(crdt::kKindTraits,
                             [&](const crdt::KindTraits& row) { return Has(key, row.kind); });
}

Result<KindsByKey> RemoveSurplusKeys(const RestoreTarget& target, const SavedKinds& saved,
                                     const Bytes& prefix,
                                     const std::function<bool(const Bytes& key)>& may_remove) {
  KindsByKey of_saved_keys;
  api::ListKeys list{target.space.target.name, prefix};
  do {
    Result<api::KeyPage> page = PageOfKeys(target, list);
    if (!page) return page.failure();
    KindsByKey of_new_keys;
    for (api::ListedKey& listed : page->keys) {
      std::erase_if(listed.kinds, [&](api::Kind kind) { return saved.Has(listed.key, kind); });
      if (listed.kinds.empty() || !may_remove(listed.key)) continue;
      (saved.Has(listed.key) ? of_saved_keys : of_new_keys)[listed.key] = std::move(listed.kinds);
    }
    KeyBatch batch(target);
    RemoveKinds(target, of_new_keys, batch);
    const Result<Done> done = batch.Report([](const Bytes&) { return KeyChange::kDelete; });
    if (!done) return done.failure();
    list.after = std::move(page->next);
  } while (!list.after.empty());
  return of_saved_keys;
}

void RemoveKinds(const RestoreTarget& target, const KindsByKey& kinds, KeyBatch& batch) {
  CallCommands deletions;
  for (const auto& [key, of_key] : kinds) {
    for (const api::Kind kind : of_key) {
      const api::OnKey on = WholeKeyIn(target, key);
      deletions.emplace_back(kind == api::Kind::kRegister ? api::KeyCommand(api::Delete{on})
                                                          : api::Clear{on, kind});
    }
  }
  while (!deletions.empty()) {
    const CallAnswers answers = batch.Write(deletions);
    CallCommands further;
    for (std::size_t i = 0; i < answers.size(); ++i) {
      const auto* const clear = api::WriteIn<api::Clear>(std::get<api::KeyCommand>(deletions[i]));
      if (clear == nullptr || batch.HasFailed(clear->key)) continue;
      api::Clear rest = *clear;
      rest.after = PageInAnswer<api::Cleared>(answers[i])->next;
      if (!rest.after.empty()) further.emplace_back(std::move(rest));
    }
    deletions = std::move(further);
  }
}

SurplusEntries SurplusEntriesOf(const std::vector<SavedValue>& saved, KeyBatch& batch) {
  return EntryComparison(saved).Run(batch);
}

}  // namespace meridian::cli
