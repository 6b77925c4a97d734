// The entries of the audit log, and the one rule for which commands are logged.
//
// Entries reach every region, so they never contain a user's key or value.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "api/access.h"
#include "api/command.h"

namespace meridian::api {

// When two copies of an event differ, the one with the later outcome in this list wins.
enum class ActionOutcome : std::uint8_t {
  kUnknown,  // The action is running, has timed out, or its process stopped before it answered.
  kFailed,
  kRefused,
  kStarted,  // The request began work that goes on after the answer.
  kDone,
};

struct AdminEvent {
  ActionOutcome outcome = ActionOutcome::kUnknown;
  std::uint64_t time_ms = 0;
  Caller caller;
  std::string process;
  std::string action;
  std::string detail;
  std::string message;  // This says why the action was not done.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(outcome, time_ms, caller, process, action, detail, message);
  }
};

struct EventPage {
  std::vector<std::pair<std::string, AdminEvent>> events;  // Each has its id. The newest is first.
  bool more = false;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(events, more);
  }
};

struct AdminAction {
  std::string name;
  std::string detail{};
  ActionOutcome on_success = ActionOutcome::kDone;
  bool is_series = false;  // Requests that follow each other closely share one event.
  bool changes_topology = false;
};

const char* NameOf(ActionOutcome outcome);
// Returns nothing for a command that is not logged.
std::optional<AdminAction> ActionOf(const Command& command);
// `address` may have a port, which is dropped.
Caller CallerOf(const std::optional<Grant>& grant, std::string_view address);
// Servers pass a command through one of these if it has an action.
Command WithCaller(Caller caller, const Command& command);
Bytes EncodeAttributed(Caller caller, const Command& command);

}  // namespace meridian::api
