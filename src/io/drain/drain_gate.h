// What the three ports of a node do while its region is drained: they note who still writes, and
// once an operator has shut the gate they refuse those writes.
//
//     if (gate.is_drained() && !gate.Admit(now, {"HTTP", "10.0.0.7:50312", "", "shop"})) refuse
//
// The gate opens again when the drain ends or the process does. Any thread may use it.

#pragma once

#include <atomic>
#include <map>
#include <mutex>
#include <string>
#include <tuple>
#include <vector>

#include "api/command.h"
#include "base/time.h"

namespace meridian::io {

struct DrainedWriter {
  std::string protocol;
  std::string address;
  std::string name;  // The client has given itself this name.
  std::string user;  // This is the subject of its access token.
};

class DrainGate {
 public:
  static constexpr const char* kRefusal =
      "this region is drained, and its clients were sent away; use another region";
  static constexpr Duration kRemembers = std::chrono::seconds(3);
  static constexpr std::size_t kWritersMax = 256;

  void SetDrained(bool is_drained);
  bool is_drained() const { return state_ != State::kServing; }
  // Returns false unless the region is drained.
  bool Shut();
  bool is_shut() const { return state_ == State::kShut; }

  // Returns whether the write may be done.
  bool Admit(Instant now, DrainedWriter writer);
  // Connections that differ only in their ports are one writer, with the latest address.
  std::vector<DrainedWriter> Writers(Instant now);

 private:
  enum class State : std::uint8_t { kServing, kDrained, kShut };
  using Identity = std::tuple<std::string, std::string, std::string, std::string>;

  void ForgetBefore(Instant when);

  std::atomic<State> state_ = State::kServing;
  std::mutex mutex_;
  std::map<Identity, std::pair<Instant, DrainedWriter>> writers_;
};

// Whether it is a client's write, or a batch that has one.
bool IsClientWrite(const api::Command& command);

}  // namespace meridian::io
