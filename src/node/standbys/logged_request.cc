#include "node/standbys/logged_request.h"

#include <algorithm>
#include <utility>

#include "api/home_backup.h"
#include "api/home_program.h"
#include "api/home_report.h"

namespace meridian::node {
namespace {

Bytes EncodeWrittenCommands(const std::string& space, std::vector<std::vector<Bytes>> commands) {
  if (commands.empty()) return {};
  api::WrittenCommands written{space};
  std::size_t room = api::WrittenCommands::kBytesMax;
  for (std::vector<Bytes>& words : commands) {
    std::vector<Bytes>& kept = written.commands.emplace_back();
    for (Bytes& word : words) {
      written.is_cut = word.size() >= room;
      if (written.is_cut) word.resize(room);
      room -= std::min(room, word.size() + 1);
      kept.push_back(std::move(word));
      if (written.is_cut) return Encode(written);
    }
  }
  return Encode(written);
}

// No copy reaches what a damaged ticket needs.
homelog::Position PositionNeededBy(const api::Transact& step) {
  if (step.ticket.needs.empty()) return {};
  const Result<homelog::Position> needed = Decode<homelog::Position>(step.ticket.needs);
  return needed ? *needed : homelog::Position{{{UINT64_MAX}}};
}

// Nearly every write changes the control row, and every read looks at it. Those that mean more than
// its generation say so themselves.
std::uint64_t LastEntrySeenBy(types::HomeSlot& slot, const homelog::UncommittedRows& uncommitted) {
  if (slot.rows().depends_on_all()) return UINT64_MAX;
  const Bytes control = slot.terms().layout.ControlRow();
  std::uint64_t last = uncommitted.last_write_of_all();
  for (const auto& [name, row] : slot.rows().cached()) {
    if (name.second != control)
      last = std::max(last, uncommitted.LastWriteOf(name.first, name.second));
  }
  return last;
}

}  // namespace

// A log of a later term has the entry too, unless a failover has undone it for good.
bool LoggedRequest::HasWritesFor(const api::Transact& step) {
  return copy_.state().last.at >= PositionNeededBy(step);
}

LoggedRequest::Showing LoggedRequest::ShowingFor(Moment now, const api::Transact& step) {
  const homelog::State& own = copy_.state();
  if (!api::IsNearestRead(step) || !copy_.is_readable() ||
      !member_.memory().MayShow(now.monotonic, own) || rows_.Read(homelog::DoubtRow())) {
    return Showing::kNever;
  }
  if (HasWritesFor(step)) return Showing::kNow;
  return PositionNeededBy(step).term == own.promised ? Showing::kSoon : Showing::kNever;
}

std::optional<api::ClientAnswer> LoggedRequest::Refusal(Moment now) {
  if (!copy_.is_readable()) return api::HomeRedirect({}, "the state of its log is damaged");
  std::optional<homelog::Refusal> refusal =
      member_.memory().RefusalOf(now.monotonic, copy_.state());
  return refusal ? std::optional(api::HomeRedirect(refusal->home, std::move(refusal->why)))
                 : std::nullopt;
}

void LoggedRequest::Log(Moment now, const std::string& space, types::HomeSlot& slot,
                        const api::Transact& step, local::RangeDecision& decided) {
  std::vector<homelog::Change> changes;
  for (auto& [name, row] : slot.rows().cached()) {
    if (!step.writes || !row.is_written) continue;
    changes.push_back({{name.first, name.second}, std::move(row.value)});
    rows_.SetStamp(changes.back().row, crdt::Stamp{row.stamp});
  }
  types::HomeEffects& effects = slot.effects();
  effects.placement = placement_;
  Bytes commands = EncodeWrittenCommands(space, std::exchange(effects.writes, {}));
  // The answer to a probe belongs to the try that waits, and takes its turn among the wake-ups.
  const bool is_probe = effects.wait || effects.renewed;
  const bool is_read =
      !step.writes && !is_probe && !api::IsHomeBackupStep(step) && HasWritesFor(step);
  homelog::Logged logged = is_read
                               ? member_.LogRead(now.monotonic, copy_.state(),
                                                 LastEntrySeenBy(slot, member_.uncommitted()))
                               : member_.Log(now, copy_, std::move(changes), std::move(commands),
                                             effects.is_restore || slot.rows().affects_all());
  if (logged.awaits && !is_probe) {
    logged.request = Encode(step.ticket) + space;
    effects.asker = {step.ticket.sender, step.ticket.number};
  }
  effects.logged = std::make_shared<homelog::Logged>(std::move(logged));
  rows_.MoveWritesTo(decided);
  const homelog::Settings& settings = member_.memory().settings;
  api::MarkHome(decided.decision.result, settings.self, Encode(copy_.state().last.at));
}

}  // namespace meridian::node
