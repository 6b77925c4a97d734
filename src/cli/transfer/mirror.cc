#include "cli/transfer/mirror.h"

#include <algorithm>
#include <iterator>

#include "base/glob.h"
#include "base/hash.h"

namespace meridian::cli {

namespace {

Result<bool> HasAnyKey(KeyStore& store, std::size_t shards, std::uint32_t database,
                       const Bytes& pattern) {
  for (std::size_t shard = 0; shard < shards; ++shard) {
    Bytes cursor = "0";
    do {
      Result<KeyPageOfStore> page = store.Scan(database, shard, cursor, pattern);
      if (!page) return page.failure();
      if (!page->keys.empty()) return true;
      cursor = std::move(page->cursor);
    } while (cursor != "0");
  }
  return false;
}

Result<Done> KeepKeysHeldBy(KeyStore& store, std::uint32_t database, std::vector<Bytes>& keys) {
  std::vector<CommandWords> questions;
  questions.reserve(keys.size());
  for (Bytes& key : keys) questions.push_back({"TYPE", std::move(key)});
  const Result<std::vector<ParsedReply>> types = store.Ask(database, questions);
  if (!types) return types.failure();
  keys.clear();
  for (std::size_t i = 0; i < questions.size(); ++i) {
    if ((*types)[i].text != "none") keys.push_back(std::move(questions[i][1]));
  }
  return Done{};
}

}  // namespace

bool Mirror::IsDistant(std::uint32_t database) const {
  const std::optional<std::uint32_t> at_target = options_.databases.at(database);
  return source_.IsDistant(database) || (at_target && target_.IsDistant(*at_target));
}

BatchSize& Mirror::BatchSizeOf(std::uint32_t database) {
  return batch_sizes_.try_emplace(database, IsDistant(database)).first->second;
}

std::size_t Mirror::keys_of_a_batch() const {
  std::size_t keys = 0;
  for (const auto& [database, size] : batch_sizes_) keys = std::max(keys, size.keys());
  return keys;
}

SyncSide Mirror::TargetOf(std::uint32_t database) {
  return {.store = &target_,
          .database = options_.databases.at(database).value(),
          .own = options_.has_consent ? nullptr : &own_};
}

// Only so many pages are read, because a pattern may match few keys.
Result<KeyPageOfStore> Mirror::ScanBatch(const ScanPosition& at) {
  static constexpr std::size_t kPagesOfABatchMax = 64;
  KeyStore& store = at.is_at_target ? target_ : source_;
  const std::uint32_t database = at.is_at_target ? TargetOf(at.database).database : at.database;
  const std::size_t wanted = IsDistant(at.database) ? BatchSizeOf(at.database).keys() : 0;
  KeyPageOfStore batch{at.cursor, {}};
  for (std::size_t pages = 0, bytes = 0; pages < kPagesOfABatchMax; ++pages) {
    Result<KeyPageOfStore> page = store.Scan(database, at.shard, batch.cursor, options_.pattern);
    if (!page) return page.failure();
    batch.cursor = std::move(page->cursor);
    bytes += BytesOf(page->keys);
    std::ranges::move(page->keys, std::back_inserter(batch.keys));
    if (batch.cursor == "0" || batch.keys.size() >= wanted || bytes >= BatchSize::kNameBytesMax)
      break;
  }
  if (options_.is_left_out) {
    std::erase_if(batch.keys,
                  [&](const Bytes& key) { return options_.is_left_out(at.database, key); });
  }
  std::ranges::sort(batch.keys);
  batch.keys.erase(std::ranges::unique(batch.keys).begin(), batch.keys.end());
  return batch;
}

// A target may be far larger than what is merged into it, so then the source is scanned instead.
Result<Done> Mirror::AddKeysAtRisk(std::uint32_t database, std::size_t count_max,
                                   std::map<KeyName, std::string>& found) {
  const std::uint32_t at_target = options_.databases.at(database).value();
  const Result<bool> has_keys = HasAnyKey(target_, target_state_.shards, at_target, "*");
  if (!has_keys) return has_keys.failure();
  const bool scans_source = options_.ignores_other_keys;
  const std::size_t shards = *has_keys ? (scans_source ? source_state_ : target_state_).shards : 0;
  for (ScanPosition at{database, !scans_source}; at.shard < shards && found.size() < count_max;
       at.shard += at.cursor == "0" ? 1U : 0U) {
    Result<KeyPageOfStore> page = ScanBatch(at);
    if (!page) return page.failure();
    std::vector<Bytes>& keys = page->keys;
    std::erase_if(keys, [&](const Bytes& key) { return TargetOf(database).Owns(key); });
    const Result<Done> kept = scans_source ? KeepKeysHeldBy(target_, at_target, keys) : Done{};
    Result<std::vector<KeyOutcome>> outcomes = kept ? SyncInto(database, keys) : kept.failure();
    if (!outcomes) return outcomes.failure();
    for (std::size_t i = 0; i < keys.size(); ++i) {
      KeyOutcome& outcome = (*outcomes)[i];
      if (outcome.needs_consent) found[{at_target, keys[i]}] = std::move(outcome.problem);
    }
    at.cursor = std::move(page->cursor);
  }
  return Done{};
}

Result<std::map<Mirror::KeyName, std::string>> Mirror::KeysAtRisk(std::size_t count_max) {
  std::map<KeyName, std::string> found;
  if (options_.has_consent) return found;
  const Result<StoreState> source = source_.Inspect();
  Result<Done> done = source ? BeginScan(*source) : source.failure();
  position_.reset();
  for (const std::uint32_t database : used_) {
    if (done && options_.databases.at(database)) done = AddKeysAtRisk(database, count_max, found);
  }
  if (!done) return done.failure();
  return found;
}

Result<std::vector<KeyOutcome>> Mirror::SyncInto(std::uint32_t database,
                                                 const std::vector<Bytes>& keys) {
  return SyncKeys({&source_, database, options_.is_followed}, TargetOf(database), keys,
                  options_.mode, BatchSizeOf(database), clock_);
}

Result<std::set<std::uint32_t>> Mirror::NewlyUsedDatabases() {
  std::set<std::uint32_t> found;
  for (const auto& [database, at_target] : options_.databases) {
    if (used_.contains(database)) continue;
    const Result<bool> is_used = options_.are_databases_named
                                     ? true
                                     : HasAnyKey(source_, source_state_.shards, database, "*");
    if (!is_used) return is_used.failure();
    if (*is_used) found.insert(database);
  }
  return found;
}

Result<std::vector<std::uint32_t>> Mirror::SkippedDatabases() {
  std::vector<std::uint32_t> skipped;
  for (const auto& [database, at_target] : options_.databases) {
    if (used_.contains(database) || !at_target || options_.ignores_other_keys) continue;
    const Result<bool> has_keys =
        HasAnyKey(target_, target_state_.shards, *at_target, options_.pattern);
    if (!has_keys && IsPermanent(has_keys.error())) continue;  // The token is for other namespaces.
    if (!has_keys) return has_keys.failure();
    if (*has_keys) skipped.push_back(database);
  }
  return skipped;
}

// After a restart or a failover, keys that have vanished were more likely lost than deleted. The
// target then holds their only copy.
Result<Done> Mirror::GuardAgainstLoss(const StoreState& source) {
  static constexpr std::size_t kLostKeysIgnored = 10;
  static constexpr std::size_t kKeysPerLostKey = 20;
  const bool has_changed = trusted_history_ && *trusted_history_ != source.history;
  for (const std::uint32_t database : used_) {
    const std::optional<std::uint32_t> at_target = options_.databases.at(database);
    if (!has_changed || !at_target || options_.mode != SyncMode::kReplace ||
        options_.ignores_other_keys)
      continue;
    std::size_t held = 0;
    std::size_t lost = 0;
    for (ScanPosition at{database, true}; at.shard < target_state_.shards;
         at.shard += at.cursor == "0" ? 1U : 0U) {
      Result<KeyPageOfStore> page = ScanBatch(at);
      const auto missing = page ? KeysMissingInSource(database, page->keys) : page.failure();
      if (!missing) return missing.failure();
      held += page->keys.size();
      lost += missing->size();
      at.cursor = std::move(page->cursor);
    }
    if (lost > kLostKeysIgnored && lost * kKeysPerLostKey > held) {
      return Fail(ErrorCode::kCorrupt, "after a restart or failover, the source lacks " +
                                           std::to_string(lost) + " of the " +
                                           std::to_string(held) +
                                           " keys of the copy, so the copy is left as it is");
    }
  }
  trusted_history_ = source.history;
  return Done{};
}

bool Mirror::TargetHas(const KeyName& key) {
  const auto pair = options_.databases.find(key.first);
  if (pair == options_.databases.end() || !pair->second) return false;
  const Result<std::vector<ParsedReply>> type = target_.Ask(*pair->second, {{"TYPE", key.second}});
  return type && !type->front().IsError() && type->front().text != "none";
}

Result<Done> Mirror::BeginScan(StoreState source) {
  position_.reset();
  if (const Result<Done> guarded = GuardAgainstLoss(source); !guarded) return guarded.failure();
  const Result<StoreState> target = target_.Inspect();
  if (!target) return target.failure();
  source_state_ = std::move(source);
  target_state_ = *target;
  Result<std::set<std::uint32_t>> found = NewlyUsedDatabases();
  if (!found) return found.failure();
  used_.merge(*found);
  problems_.clear();
  streams_.clear();
  problems_dropped_ = keys_scanned_ = 0;
  if (!used_.empty()) position_ = {*used_.begin()};
  return Done{};
}

std::string Mirror::ResumeMark() const {
  if (!source_state_.shows_restarts || !target_state_.shows_restarts) return {};
  std::string all = source_state_.identity + target_state_.identity;
  for (const std::uint32_t database : used_) all += ' ' + std::to_string(database);
  return std::to_string(
      HashOf(all, 2U * static_cast<unsigned>(options_.mode) + options_.ignores_other_keys));
}

Result<std::string> Mirror::Doubt() {
  for (const bool is_source : {true, false}) {
    const Result<StoreState> state = (is_source ? source_ : target_).Inspect();
    if (!state) return state.failure();
    const StoreState& before = is_source ? source_state_ : target_state_;
    const std::string side = is_source ? "the source" : "the target";
    if (!state->is_settled || !before.is_settled) return side + " is moving slots";
    if (state->disruptions != before.disruptions) return side + " was unavailable";
    if (*state != before) return side + " has restarted, or has moved slots or databases";
  }
  const Result<std::set<std::uint32_t>> found = NewlyUsedDatabases();
  if (!found) return found.failure();
  return found->empty() ? std::string() : "the source has begun to use another database";
}

void Mirror::NoteProblem(KeyName key, std::string problem) {
  if (problem.empty()) {
    problems_.erase(key);
  } else if (problems_.size() < kProblemsKept || problems_.contains(key)) {
    problems_[std::move(key)] = std::move(problem);
  } else {
    ++problems_dropped_;
  }
}

Result<std::size_t> Mirror::Sync(std::uint32_t database, const std::vector<Bytes>& keys) {
  const std::optional<std::uint32_t> at_target = options_.databases.at(database);
  if (!at_target) {
    const Result<std::vector<Bytes>> gone = KeysMissingInSource(database, keys);
    if (!gone) return gone.failure();
    for (const Bytes& key : keys)
      NoteProblem({database, key}, "its database has no counterpart at the target");
    for (const Bytes& key : *gone) NoteProblem({database, key}, {});
    return std::size_t{0};
  }
  may_have_written_ = may_have_written_ || (options_.mode != SyncMode::kVerify && !keys.empty());
  Result<std::vector<KeyOutcome>> outcomes = SyncInto(database, keys);
  if (!outcomes) return outcomes.failure();
  std::size_t equal = 0;
  for (std::size_t i = 0; i < keys.size(); ++i) {
    KeyOutcome& outcome = (*outcomes)[i];
    if (outcome.has_changed && outcome.problem.empty()) ++keys_changed_;
    if (outcome.is_in_source && outcome.problem.empty()) {
      ++equal;
      witness_ = {database, keys[i]};
    }
    if (options_.is_followed && outcome.is_stream && outcome.problem.empty()) {
      streams_.emplace(database, keys[i]);
    } else if (!streams_.empty()) {
      streams_.erase({database, keys[i]});
    }
    NoteProblem({database, keys[i]}, std::move(outcome.problem));
  }
  return equal;
}

// A key that the source refuses to tell about counts as missing, and its sync names the refusal.
Result<std::vector<Bytes>> Mirror::KeysMissingInSource(std::uint32_t database,
                                                       std::vector<Bytes> keys) {
  std::vector<CommandWords> questions;
  questions.reserve(keys.size());
  for (const Bytes& key : keys) questions.push_back({"TYPE", key});
  const Result<std::vector<ParsedReply>> types = source_.Ask(database, questions);
  if (!types) return types.failure();
  const bool is_copied = options_.databases.at(database).has_value();
  std::vector<Bytes> missing;
  for (std::size_t i = 0; i < keys.size(); ++i) {
    const ParsedReply& type = (*types)[i];
    if (type.IsError() ? is_copied : type.text == "none") missing.push_back(std::move(keys[i]));
  }
  return missing;
}

Result<Done> Mirror::ScanPage() {
  ScanPosition& at = position_.value();
  Result<KeyPageOfStore> page = ScanBatch(at);
  if (!page) return page.failure();
  const Result<std::vector<Bytes>> keys =
      at.is_at_target ? KeysMissingInSource(at.database, page->keys) : page->keys;
  if (!keys) return keys.failure();
  if (at.is_at_target && !keys->empty()) {
    const Result<StoreState> source = source_.Inspect();
    const Result<Done> guarded = source ? GuardAgainstLoss(*source) : source.failure();
    if (!guarded) return guarded.failure();
  }
  const Result<std::size_t> equal = Sync(at.database, *keys);
  if (!equal) return equal.failure();
  keys_scanned_ += *equal;
  at.cursor = std::move(page->cursor);
  if (at.cursor == "0") AdvanceScan();
  return Done{};
}

void Mirror::AdvanceScan() {
  ScanPosition& at = position_.value();
  if (++at.shard < (at.is_at_target ? target_state_ : source_state_).shards) return;
  if (!at.is_at_target && !options_.ignores_other_keys && options_.databases.at(at.database)) {
    at = {at.database, true};
    return;
  }
  const auto next = used_.upper_bound(at.database);
  position_ = next == used_.end() ? std::nullopt : std::optional(ScanPosition{*next});
}

Result<Done> Mirror::SyncEverywhere(std::vector<Bytes> keys) {
  std::erase_if(keys, [&](const Bytes& key) { return !Matches(options_.pattern, key); });
  for (const std::uint32_t database : used_) {
    if (const Result<std::size_t> synced = Sync(database, keys); !synced) return synced.failure();
  }
  return Done{};
}

Result<Done> Mirror::RecheckStreams(const std::vector<KeyName>& streams) {
  std::map<std::uint32_t, std::vector<Bytes>> keys;
  for (const auto& [database, key] : streams) keys[database].push_back(key);
  for (const auto& [database, names] : keys) {
    const auto due = StreamsOutOfStep(
        {&source_, database}, {&target_, options_.databases.at(database).value()}, names, clock_);
    const Result<std::size_t> synced = due ? Sync(database, *due) : due.failure();
    if (!synced) return synced.failure();
  }
  return Done{};
}

Result<Done> Mirror::RetryProblems(std::size_t count_max) {
  std::map<std::uint32_t, std::vector<Bytes>> keys;
  for (const auto& [key, problem] : problems_) {
    if (count_max-- == 0) break;
    keys[key.first].push_back(key.second);
  }
  for (const auto& [database, names] : keys) {
    const Result<std::size_t> equal = Sync(database, names);
    if (!equal) return equal.failure();
    keys_scanned_ += *equal;
  }
  return Done{};
}

}  // namespace meridian::cli
