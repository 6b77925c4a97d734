#include "cli/migrate/migration.h"

#include <algorithm>

#include "base/hash.h"
#include "cli/text.h"

namespace meridian::cli {
namespace {

constexpr std::size_t kMigrationBatchBytes = 4 << 20;

struct Destination {
  const topology::Namespace* space = nullptr;
  RegionId region;
  std::uint64_t stream = 0;
};

struct KeyMigration {
  enum class State { kUnread, kWriting, kWritten, kPresent, kSuperseded, kRefused, kMismatch };

  OldKey old;
  const Destination* to = nullptr;
  State state = State::kUnread;
  std::size_t stored = 0;  // The system has this many of the values, counted from the first.
  Bytes context;           // It came with the answer to the last write.
};

bool ContainsAll(const std::vector<Bytes>& values, const std::vector<Bytes>& wanted) {
  return std::ranges::all_of(
      wanted, [&](const Bytes& value) { return std::ranges::find(values, value) != values.end(); });
}

class Migrator {
 public:
  Migrator(const topology::Topology& target, const MigrationOptions& options,
           MigrationJournal journal, MigrationPorts& ports)
      : target_(target), options_(options), journal_(std::move(journal)), ports_(ports) {}

  void MatchNamespaces(const OldContents& contents);
  Result<Done> Add(OldKey key);
  Result<Done> Flush();
  const MigrationFigures& figures() const { return figures_; }

 private:
  using State = KeyMigration::State;
  using MakeCommand = api::KeyCommand (Migrator::*)(const KeyMigration&) const;
  using TakeAnswer = void (Migrator::*)(KeyMigration&, const api::ClientAnswer&);

  // Sends one command for each key of the batch that is in this state.
  Result<Done> Round(State state, MakeCommand make, TakeAnswer take);
  api::KeyCommand FirstRead(const KeyMigration& key) const;
  void Decide(KeyMigration& key, const api::ClientAnswer& found);
  api::KeyCommand NextWrite(const KeyMigration& key) const;
  void Advance(KeyMigration& key, const api::ClientAnswer& answer);
  api::KeyCommand ReadBack(const KeyMigration& key) const;
  void Verify(KeyMigration& key, const api::ClientAnswer& found);

  static api::OnKey Address(const KeyMigration& key, api::Level level);
  std::optional<std::string> Objection(const KeyMigration& key) const;
  void Settle(KeyMigration& key, State state, const std::string& why);

  const topology::Topology& target_;
  const MigrationOptions& options_;
  MigrationJournal journal_;
  MigrationPorts& ports_;
  std::map<std::string, Destination> destinations_;
  std::vector<KeyMigration> batch_;
  std::size_t batch_bytes_ = 0;
  std::uint64_t handled_ = 0;
  bool finished_key_found_ = false;
  bool finished_key_gone_ = false;
  MigrationFigures figures_;
};

void Migrator::MatchNamespaces(const OldContents& contents) {
  for (const auto& [name, old] : contents.namespaces) {
    if (old.keys == 0) continue;
    const topology::Namespace* const space = target_.FindNamespace(name);
    if (space == nullptr || target_.HomeOf(*space) != nullptr) {
      ports_.Report(
          "not migrated: namespace '" + name + "' with " + FormatCount(old.keys) + " keys: " +
          (space == nullptr ? "the running system has none of that name; add it to the topology"
                            : "it is in a home, which serves only the Redis port; give the name to "
                              "a namespace without one"));
      figures_.refused += old.keys;
      handled_ += old.keys;
      continue;
    }
    const auto& replicas = target_.FindPlacement(space->placement)->replicas;
    const RegionId region =
        replicas.contains(options_.region) ? options_.region : replicas.begin()->first;
    const Bytes identity = target_.system + '/' + std::to_string(space->id.value);
    destinations_[name] = {space, region, HashOf(identity, old.digest)};
  }
}

Result<Done> Migrator::Add(OldKey key) {
  if (key.space == nullptr || key.values.empty()) return Done{};
  const auto to = destinations_.find(key.space->name);
  if (to == destinations_.end()) return Done{};
  for (const Bytes& value : key.values) batch_bytes_ += value.size();
  KeyMigration& added = batch_.emplace_back();
  added.old = std::move(key);
  added.to = &to->second;
  if (batch_.size() < options_.batch_keys && batch_bytes_ < kMigrationBatchBytes) return Done{};
  return Flush();
}

Result<Done> Migrator::Flush() {
  Result<Done> done = Round(State::kUnread, &Migrator::FirstRead, &Migrator::Decide);
  while (done && std::ranges::count(batch_, State::kWriting, &KeyMigration::state) != 0) {
    done = Round(State::kWriting, &Migrator::NextWrite, &Migrator::Advance);
  }
  if (done) done = Round(State::kWritten, &Migrator::ReadBack, &Migrator::Verify);
  if (!done) return done;
  // A journal that looks foreign gains no finished key, or the next run would find it and trust
  // all.
  figures_.journal_is_foreign = finished_key_gone_ && !finished_key_found_;
  for (const KeyMigration& key : batch_) {
    const bool failed = key.state == State::kRefused || key.state == State::kMismatch;
    journal_.Record(key.to->stream, key.old.position, !failed && !figures_.journal_is_foreign);
    ++(key.state == State::kWritten      ? figures_.written
       : key.state == State::kPresent    ? figures_.present
       : key.state == State::kSuperseded ? figures_.superseded
       : key.state == State::kRefused    ? figures_.refused
                                         : figures_.mismatches);
  }
  handled_ += batch_.size();
  batch_.clear();
  batch_bytes_ = 0;
  return ports_.Checkpoint(journal_, handled_);
}

Result<Done> Migrator::Round(State state, MakeCommand make, TakeAnswer take) {
  std::map<RegionId, std::vector<KeyMigration*>> by_region;
  for (KeyMigration& key : batch_) {
    if (key.state == state) by_region[key.to->region].push_back(&key);
  }
  for (const auto& [region, keys] : by_region) {
    std::vector<api::KeyCommand> commands;
    commands.reserve(keys.size());
    for (const KeyMigration* key : keys) commands.push_back((this->*make)(*key));
    const std::vector<api::ClientAnswer> answers = ports_.Run(region, std::move(commands));
    for (std::size_t i = 0; i < keys.size(); ++i) {
      const api::ClientAnswer& answer = answers[i];
      switch (answer.status) {
        case api::Status::kOk:
        case api::Status::kSiblings:
        case api::Status::kNotFound:
        case api::Status::kPreconditionFailed: (this->*take)(*keys[i], answer); break;
        case api::Status::kTooLarge:
        case api::Status::kConflict: Settle(*keys[i], State::kRefused, answer.message); break;
        case api::Status::kBadRequest:
        case api::Status::kForbidden: return Fail(ErrorCode::kInvalidArgument, answer.message);
        default: return Fail(ErrorCode::kIo, answer.message);
      }
    }
  }
  return Done{};
}

// Fallback nodes are not used, so that every read meets every earlier write of a migration.
api::OnKey Migrator::Address(const KeyMigration& key, api::Level level) {
  api::OnKey on;
  on.space = key.to->space->name;
  on.key = key.old.key;
  on.options.level = level;
  on.options.sloppy = false;
  return on;
}

api::KeyCommand Migrator::FirstRead(const KeyMigration& key) const {
  return api::ReadCommand(api::Get{Address(key, options_.read_level)});
}

void Migrator::Decide(KeyMigration& key, const api::ClientAnswer& found) {
  const std::vector<Bytes>& values = key.old.values;
  const bool was_finished = journal_.IsFinished(key.to->stream, key.old.position);
  if (ContainsAll(found.values, values)) {
    finished_key_found_ |= was_finished;
    key.state = State::kPresent;
    return;
  }
  const bool is_untouched = found.values.empty() && found.context.empty();
  finished_key_gone_ |= was_finished && is_untouched;
  // Values are written in order, so an interrupted run leaves the first ones and nothing else.
  const bool was_interrupted =
      !found.values.empty() && found.values.size() < values.size() &&
      key.to->space->policy == topology::Policy::kSiblings &&
      std::is_permutation(found.values.begin(), found.values.end(), values.begin());
  if (was_finished || !(is_untouched || was_interrupted)) {
    return Settle(key, State::kSuperseded,
                  found.values.empty() ? "it was deleted in the running system"
                                       : "the running system has another value");
  }
  if (const auto objection = Objection(key)) return Settle(key, State::kRefused, *objection);
  key.stored = found.values.size();
  key.state = State::kWriting;
}

std::optional<std::string> Migrator::Objection(const KeyMigration& key) const {
  const std::vector<Bytes>& values = key.old.values;
  if (values.size() > 1 && key.to->space->policy == topology::Policy::kLww) {
    return "it has " + std::to_string(values.size()) +
           " siblings, and the namespace now has policy lww, which would keep only one";
  }
  for (const Bytes& value : values) {
    if (value.size() <= target_.limits.value_bytes) continue;
    return "a value has " + FormatCount(value.size()) + " bytes, and limits.value_bytes is " +
           FormatCount(target_.limits.value_bytes);
  }
  return std::nullopt;
}

api::KeyCommand Migrator::NextWrite(const KeyMigration& key) const {
  const api::OnKey on = Address(key, api::Level::kLocalQuorum);
  const Bytes& value = key.old.values[key.stored];
  if (key.stored != 0) return api::WriteCommand(api::Put{on, value, {}});
  return api::WriteCommand(api::WriteIf{on, api::Condition::kAbsent, {}, value, 0, true});
}

void Migrator::Advance(KeyMigration& key, const api::ClientAnswer& answer) {
  // A retried write can fail its condition because its own first attempt succeeded.
  if (answer.status == api::Status::kPreconditionFailed &&
      answer.values != std::vector<Bytes>{key.old.values.front()}) {
    return Settle(key, State::kSuperseded, "the running system has another value");
  }
  key.context = answer.context;
  if (++key.stored == key.old.values.size()) key.state = State::kWritten;
}

api::KeyCommand Migrator::ReadBack(const KeyMigration& key) const {
  return api::ReadCommand(api::Get{Address(key, api::Level::kLocalQuorum)});
}

void Migrator::Verify(KeyMigration& key, const api::ClientAnswer& found) {
  if (ContainsAll(found.values, key.old.values)) return;
  // A client's write changes the context, and leaves a tombstone or a value of its own.
  const bool has_new_context = !found.context.empty() && found.context != key.context;
  if (has_new_context && (found.values.empty() || !ContainsAll(key.old.values, found.values))) {
    return Settle(key, State::kSuperseded, "a client changed it just after it was written");
  }
  Settle(key, State::kMismatch, "it reads back differently than it was written");
}

void Migrator::Settle(KeyMigration& key, State state, const std::string& why) {
  key.state = state;
  const std::string what = state == State::kSuperseded ? "left as it is"
                           : state == State::kRefused  ? "not migrated"
                                                       : "mismatch";
  ports_.Report(what + ": key '" + Escaped(key.old.key) + "' of namespace '" + key.to->space->name +
                "': " + why);
}

}  // namespace

Result<OldContents> CountOldContents(const std::vector<OldDirectory>& directories,
                                     const OldSystem& system) {
  OldContents contents;
  const auto read = ForEachOldKey(directories, system, [&](const OldKey& key) -> Result<Done> {
    if (key.space == nullptr) {
      if (!key.values.empty()) ++contents.unreachable;
      return Done{};
    }
    OldContents::OfNamespace& space = contents.namespaces[key.space->name];
    ++(key.values.empty() ? space.deleted : space.keys);
    space.values += key.values.size();
    for (const Bytes& value : key.values) space.digest += HashOf(value, HashOf(key.position));
    return Done{};
  });
  if (!read) return read.failure();
  return contents;
}

Result<MigrationFigures> Migrate(const std::vector<OldDirectory>& directories,
                                 const OldSystem& system, const OldContents& contents,
                                 const topology::Topology& target, const MigrationOptions& options,
                                 MigrationJournal journal, MigrationPorts& ports) {
  Migrator migrator(target, options, std::move(journal), ports);
  migrator.MatchNamespaces(contents);
  Result<Done> done =
      ForEachOldKey(directories, system, [&](OldKey key) { return migrator.Add(std::move(key)); });
  if (done) done = migrator.Flush();
  if (!done) return done.failure();
  return migrator.figures();
}

}  // namespace meridian::cli
