#include "sim/world/planted_homes.h"

#include <algorithm>

#include "api/home_program.h"
#include "base/fail_stop.h"
#include "local/messages/home_messages.h"
#include "redis/home_receipts.h"
#include "sim/world/sim_programs.h"

namespace meridian::sim {
namespace {

Bytes ReceiptRowOf(const api::Transact& step, const types::HomeSlot& home) {
  return home.terms().layout.ReceiptRow(step.ticket.sender, step.ticket.lane);
}

redis::HomeReceipt LastReceiptOf(const api::Transact& step, types::HomeSlot& home) {
  return redis::ReadReceipt(home, ReceiptRowOf(step, home)).value();
}

api::Program HomeProgramOf(const api::Transact& step) {
  return step.commands ? *step.commands : OrStop(Decode<api::Program>(step.program));
}

api::Transact* PlainHomeStepIn(api::Command& command) {
  auto* const write = std::get_if<api::WriteCommand>(std::get_if<api::KeyCommand>(&command));
  auto* const step = std::get_if<api::Transact>(write);
  return step != nullptr && step->home_use == api::HomeUse::kPlain ? step : nullptr;
}

// `is_dropped` gets the stored key and the new value of each row that a sweep has written.
template <class Filter>
api::ClientAnswer RunWithDroppedSweeps(const api::Transact& step, Moment now,
                                       types::OrderedSlot& slot, const Filter& is_dropped) {
  api::ClientAnswer answer = RunSimProgram(step, now, slot);
  if (slot.home() == nullptr || HomeProgramOf(step).task != api::HomeTask::kSweep) return answer;
  for (auto& [name, row] : slot.home()->rows().cached()) {
    if (is_dropped(name.second, row.value)) row.is_written = false;
  }
  return answer;
}

}  // namespace

api::ClientAnswer RunWithoutReceipts(const api::Transact& step, Moment now,
                                     types::OrderedSlot& slot) {
  types::HomeSlot* const home = slot.home();
  if (home != nullptr && step.writes && HomeProgramOf(step).task == api::HomeTask::kUnits &&
      LastReceiptOf(step, *home).number >= step.ticket.number) {
    redis::WriteReceipt(*home, ReceiptRowOf(step, *home), {});
  }
  return RunSimProgram(step, now, slot);
}

// A request that settles pops keeps its receipt, or this would be another bug.
api::ClientAnswer RunWithoutIdleReceipts(const api::Transact& step, Moment now,
                                         types::OrderedSlot& slot) {
  types::HomeSlot* const home = slot.home();
  if (home == nullptr || !step.writes || !LastReceiptOf(step, *home).owed.empty()) {
    return RunSimProgram(step, now, slot);
  }
  api::ClientAnswer answer = RunSimProgram(step, now, slot);
  const Bytes receipt = ReceiptRowOf(step, *home);
  auto& rows = home->rows().cached();
  const auto is_change = [&](const auto& one) {
    return one.second.is_written && one.first.second != receipt;
  };
  if (std::ranges::none_of(rows, is_change)) rows.clear();
  return answer;
}

api::ClientAnswer RunAsIfDelivered(const api::Transact& step, Moment now,
                                   types::OrderedSlot& slot) {
  if (slot.home() == nullptr) return RunSimProgram(step, now, slot);
  api::Transact altered = step;
  altered.ticket.delivered = LastReceiptOf(step, *slot.home()).number;
  return RunSimProgram(altered, now, slot);
}

api::ClientAnswer RunAsIfUndelivered(const api::Transact& step, Moment now,
                                     types::OrderedSlot& slot) {
  api::Transact altered = step;
  altered.ticket.delivered = 0;
  return RunSimProgram(altered, now, slot);
}

api::ClientAnswer RunWithBlindProbes(const api::Transact& step, Moment now,
                                     types::OrderedSlot& slot) {
  if (slot.home() == nullptr) return RunSimProgram(step, now, slot);
  api::Program program = HomeProgramOf(step);
  if (program.task == api::HomeTask::kProbe && program.units.at(0).commands.at(0).back() == "0") {
    program.units[0].commands[0] = {"BLPOP", "nothing", "0"};
  }
  api::Transact altered = step;
  altered.commands = std::make_shared<api::Program>(std::move(program));
  return RunSimProgram(altered, now, slot);
}

api::ClientAnswer RunWithKeptPages(const api::Transact& step, Moment now,
                                   types::OrderedSlot& slot) {
  return RunWithDroppedSweeps(step, now, slot, [&](const Bytes& row, const auto& value) {
    return !value && row != slot.home()->terms().layout.KeyRow(types::HomeLayout::NameIn(row));
  });
}

api::ClientAnswer RunWithUncountedSweeps(const api::Transact& step, Moment now,
                                         types::OrderedSlot& slot) {
  return RunWithDroppedSweeps(step, now, slot, [&](const Bytes& row, const auto&) {
    return row == slot.home()->terms().layout.ControlRow();
  });
}

api::Command WithLittlePatience(api::Command command) {
  if (api::Transact* const step = PlainHomeStepIn(command)) step->options.timeout_ms = 1000;
  return command;
}

api::Command AsShareable(api::Command command) {
  if (api::Transact* const step = PlainHomeStepIn(command)) step->is_shareable = true;
  return command;
}

Bytes HideGaps(const Bytes& body) {
  std::optional<local::Publication> publication = UnpackIf<local::Publication>(body);
  if (!publication) return body;
  publication->start += publication->number;
  publication->quiet_ms = UINT32_MAX;
  return local::Pack(*publication);
}

}  // namespace meridian::sim
