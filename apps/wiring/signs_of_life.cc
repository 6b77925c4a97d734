#include "wiring/signs_of_life.h"

#include <chrono>
#include <utility>

#include "io/loop/cheap_thread_clock.h"
#include "io/loop/clocks.h"
#include "local/messages/ring_message.h"

namespace meridian::apps {
namespace {

constexpr Duration kBetweenSignsOfLife = std::chrono::milliseconds(400);

SignsOfLife* signs_of_process = nullptr;

}  // namespace

SignsOfLife::SignsOfLife(const topology::Ring& ring, std::function<void(Message)> send)
    : ring_(ring), send_(std::move(send)) {
  signs_of_process = this;
}

SignsOfLife::~SignsOfLife() {
  signs_of_process = nullptr;
}

Duration SignsOfLife::ScriptClock() {
  static thread_local io::CheapThreadClock clock;
  if (clock.Advance() && signs_of_process != nullptr) signs_of_process->SendIfDue();
  return clock.time();
}

void SignsOfLife::SendIfDue() {
  const Instant now = io::Now().monotonic;
  if (next_ && now < *next_) return;
  const bool is_first_look = !next_;
  next_ = now + kBetweenSignsOfLife;
  if (is_first_look) return;
  for (const NodeId node : ring_.Nodes()) {
    const ProcessId peer = ring_.Process(node);
    if (peer == ring_.self()) continue;
    send_({ring_.self(), peer, local::Pack(local::PingAck{}), ring_.view()});
  }
}

}  // namespace meridian::apps
