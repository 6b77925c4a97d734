// All processes of a topology in one thread, with a Redis connection to the first node. Messages
// and syncs take no time, and what the disks do is not counted.

#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <vector>

#include "cost/work.h"
#include "redis/conversation.h"
#include "support/lone_machine.h"
#include "topology/topology.h"

namespace meridian::cost {

class CountedSystem {
 public:
  using Pipeline = std::vector<std::vector<Bytes>>;

  explicit CountedSystem(const topology::Topology& topology);

  // The first runs create the key, and take its partition over. Of the later ones the cheapest
  // counts, because queues allocate only now and then.
  Work WorkOf(const std::vector<Bytes>& words) { return WorkOfAll({words}); }
  Work WorkOfAll(const Pipeline& pipeline);
  // Call WorkOf first, so that the key exists.
  std::uint64_t InstructionsOf(const std::vector<Bytes>& words);
  // Returns the allocations and written rows of each machine, until other regions have the writes.
  std::map<ProcessId, Work> WorkOfEachProcess(const Pipeline& pipeline);

 private:
  struct Process {
    MemoryDisk disk;
    std::unique_ptr<Machine> machine;
    Work work;
  };

  template <class Step>
  static void Count(Process& process, const Step& step) {
    const std::uint64_t before = WorkDone().allocations;
    step(*process.machine);
    process.work.allocations += WorkDone().allocations - before;
  }

  Work Run(const Bytes& request);
  void Deliver(const Answer& answer);
  void Pass(Duration time);
  // Returns whether the turn has sent or written anything.
  bool EndTurn(Process& process);
  void EndTurns();

  Moment now_ = test::At(std::chrono::seconds(1));
  test::PlainSigner signer_;
  test::MemoryLog log_;
  std::map<ProcessId, Process> processes_;
  redis::Surroundings around_;
  redis::Conversation conversation_{around_, {}, {}};
  std::vector<redis::Conversation::Outgoing> sent_;  // Their tags are their places here.
};

}  // namespace meridian::cost
