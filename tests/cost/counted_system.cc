#include "cost/counted_system.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <utility>

#include "cost/instructions.h"
#include "node/ring_node.h"
#include "redis/databases.h"
#include "redis/program.h"
#include "wan/gateway.h"

namespace meridian::cost {
namespace {

constexpr Duration kIdleStep = std::chrono::milliseconds(100);

Bytes RequestOf(const CountedSystem::Pipeline& pipeline) {
  Bytes request;
  for (const std::vector<Bytes>& words : pipeline) {
    request += '*' + std::to_string(words.size()) + "\r\n";
    for (const Bytes& word : words)
      request += '$' + std::to_string(word.size()) + "\r\n" + word + "\r\n";
  }
  return request;
}

}  // namespace

CountedSystem::CountedSystem(const topology::Topology& topology) {
  for (const topology::Region& region : topology.regions) {
    for (const topology::Node& one : region.nodes) {
      node::RingNodeOptions options;
      options.topology = topology;
      options.self = {region.id, Role::kNode, one.id.value};
      options.interpreter = redis::ProgramInterpreter(redis::StoppedClock);
      Process& process = processes_[options.self];
      auto node = std::make_unique<node::RingNode>(std::move(options), process.disk, signer_, log_);
      node->Start(now_);
      process.machine = std::move(node);
    }
    for (const topology::Gateway& one : region.gateways) {
      wan::GatewayOptions options;
      options.topology = topology;
      options.self = {region.id, Role::kGateway, one.id};
      Process& process = processes_[options.self];
      auto gateway = std::make_unique<wan::GatewayNode>(std::move(options), log_);
      gateway->Start(now_);
      process.machine = std::move(gateway);
    }
  }
  // Regions serve only once they have heard from each other.
  const int steps = topology.regions.size() == 1 ? 20 : 150;
  for (int i = 0; i < steps; ++i) Pass(kIdleStep);
  const auto& first = dynamic_cast<const node::RingNode&>(*processes_.at(test::Node(1)).machine);
  around_.databases = [databases = redis::DatabasesIn(first.ring())] { return databases; };
}

Work CountedSystem::WorkOfAll(const Pipeline& pipeline) {
  const Bytes request = RequestOf(pipeline);
  for (int i = 0; i < 3; ++i) Run(request);
  return std::ranges::min({Run(request), Run(request), Run(request)}, {}, &Work::allocations);
}

std::uint64_t CountedSystem::InstructionsOf(const std::vector<Bytes>& words) {
  const Bytes request = RequestOf({words});
  return CountInstructions([&] { Run(request); });
}

std::map<ProcessId, Work> CountedSystem::WorkOfEachProcess(const Pipeline& pipeline) {
  const Bytes request = RequestOf(pipeline);
  std::map<ProcessId, Work> work;
  for (int i = 0; i < 3; ++i) {
    Run(request);
    Pass(wan::OutboxOptions().gather);
    for (auto& [id, process] : processes_) work[id] = std::exchange(process.work, {});
  }
  return work;
}

Work CountedSystem::Run(const Bytes& request) {
  Process& first = processes_.at(test::Node(1));
  sent_.clear();
  WorkDone() = {};
  conversation_.Receive(now_, request);
  for (int i = 0; i < 100 && conversation_.IsBusy(); ++i) {
    for (redis::Conversation::Outgoing& one : conversation_.TakeBatches()) {
      const auto exchange = std::visit([](const auto& sent) { return sent.exchange; }, one);
      Count(first, [&](Machine& node) { node.Serve(now_, {{sent_.size()}, {}, exchange}); });
      sent_.push_back(std::move(one));
    }
    EndTurns();
    if (conversation_.IsBusy()) Pass(kIdleStep);
  }
  const Bytes reply = conversation_.TakeReplies();
  const Work work = WorkDone();
  EXPECT_FALSE(reply.empty() || reply.starts_with('-')) << reply;
  return work;
}

void CountedSystem::Deliver(const Answer& answer) {
  const redis::Conversation::Outgoing sent = std::exchange(sent_[answer.tag.value], {});
  if (const auto* const batch = std::get_if<redis::Conversation::Batch>(&sent))
    return conversation_.OnAnswer(now_, *batch, answer.body);
  const auto& request = std::get<redis::Conversation::Request>(sent);
  conversation_.OnAnswer(now_, request.call, request.place, answer.body);
}

void CountedSystem::Pass(Duration time) {
  now_.monotonic += time;
  now_.wall += time;
  for (auto& [id, process] : processes_) Count(process, [&](Machine& one) { one.Tick(now_); });
  EndTurns();
}

bool CountedSystem::EndTurn(Process& process) {
  Output output;
  Count(process, [&](Machine& machine) { output = machine.TakeOutput(); });
  const Work before_the_disk = WorkDone();
  process.disk.Apply(output.writes);
  WorkDone() = before_the_disk;
  process.work.rows_written += output.writes.writes.size();
  if (output.writes.id != BatchId{})
    Count(process, [&](Machine& machine) { machine.Durable(now_, output.writes.id); });
  for (const Answer& answer : output.replies) Deliver(answer);
  for (Outgoing& outgoing : output.messages) {
    Count(processes_.at(outgoing.message.to),
          [&](Machine& machine) { machine.Receive(now_, std::move(outgoing.message)); });
  }
  return !output.messages.empty() || !output.writes.writes.empty();
}

void CountedSystem::EndTurns() {
  for (bool goes_on = true; goes_on;) {
    goes_on = false;
    for (auto& [id, process] : processes_) goes_on = EndTurn(process) || goes_on;
  }
}

}  // namespace meridian::cost
