#include "sim/ledger_workload.h"

#include <algorithm>
#include <string>

#include "sim/faults/faults.h"

namespace meridian::sim {
namespace {

// A region lacks the latest of its due keys, if any.
constexpr std::size_t kLatestLedgerKeys = 20;

Bytes LedgerKey(std::size_t number) {
  return "key" + std::to_string(number);
}

bool IsRedisLedgerKey(std::size_t number) {
  return number % 2 == 0;
}

// A sloppy quorum may miss a write that its region holds.
api::OnKey OnLedgerKey(std::size_t number) {
  return {"default", LedgerKey(number), {api::Level::kLocalQuorum, 0, 2000, false}};
}

}  // namespace

void LedgerWorkload::Start() {
  for (const topology::Region& region : cluster_.topology().regions) Think(region.id);
}

bool LedgerWorkload::IsIdle() const {
  return std::ranges::none_of(connections_, [](const auto& one) { return one->IsWaiting(); });
}

void LedgerWorkload::Think(RegionId region) {
  cluster_.queue().After(DrawBetween(random_, {}, std::chrono::milliseconds(200)),
                         [this, region] { Think(region); });
  const ProcessId node =
      NodeProcess(region, random_.Pick(cluster_.topology().FindRegion(region)->nodes).id);
  if (is_paused_ || !cluster_.IsUp(node)) return;
  ++sent_;
  if (random_.OneIn(8)) return DrawNumber(node);
  const std::size_t due = due_[region];
  if (due == 0 || random_.OneIn(2)) return Write(node);
  const std::size_t number =
      acknowledged_[due - 1 - random_.Below(std::min(due, kLatestLedgerKeys))];
  Read(node, number, [this, node, number](Found found) {
    if (found != Found::kNo) return;
    violations_.Add("stale: " + ToString(node) + " lacks " + LedgerKey(number) +
                    ", which was acknowledged before its region started");
  });
}

void LedgerWorkload::Send(ProcessId node, const std::string& space, const RedisWords& words,
                          std::function<void(const Bytes&)> replied) {
  std::erase_if(connections_, [](const auto& one) { return !one->IsWaiting(); });
  const auto connection = std::make_shared<RedisConnection>(
      cluster_, node, RedisConnectionOptions{.is_linearizable = true, .spaces = {space}});
  const Bytes asked = ToString(node) + ' ' + words[0] + ' ' + words[1];
  connections_.push_back(connection);
  connection->Send({words},
                   [this, asked, replied = std::move(replied)](std::size_t, const Bytes& reply) {
                     cluster_.trace().Add(cluster_.now(), asked + " -> " + ReplyToString(reply));
                     replied(reply);
                   });
}

void LedgerWorkload::Write(ProcessId node) {
  if (node.region == kept_to_home_) return DrawNumber(node);
  const auto note = [this, node, number = sent_](bool is_acknowledged) {
    if (!is_acknowledged) return;
    acknowledged_.push_back(number);
    writers_.insert(node.region);
  };
  if (IsRedisLedgerKey(sent_)) {
    return Send(node, "last", {"SET", LedgerKey(sent_), LedgerKey(sent_)},
                [note](const Bytes& reply) { note(reply == "+OK\r\n"); });
  }
  cluster_.Ask(
      node, api::Put{OnLedgerKey(sent_), LedgerKey(sent_)},
      [note](const api::ClientAnswer& answer) { note(answer.status == api::Status::kOk); });
}

void LedgerWorkload::Read(ProcessId node, std::size_t number,
                          const std::function<void(Found)>& found) {
  if (IsRedisLedgerKey(number)) {
    return Send(node, "last", {"GET", LedgerKey(number)}, [found](const Bytes& reply) {
      if (reply.starts_with('-')) return found(Found::kRefused);
      found(reply == "$-1\r\n" ? Found::kNo : Found::kYes);
    });
  }
  cluster_.Ask(node, api::Get{OnLedgerKey(number)}, [found](const api::ClientAnswer& answer) {
    if (answer.status == api::Status::kNotFound) return found(Found::kNo);
    found(answer.status == api::Status::kOk ? Found::kYes : Found::kRefused);
  });
}

void LedgerWorkload::DrawNumber(ProcessId node) {
  Send(node, "jobs", {"INCR", "invoice"}, [this](const Bytes& reply) {
    if (!reply.starts_with(':') || numbers_.insert(reply).second) return;
    violations_.Add("given twice: invoice " + ReplyToString(reply));
  });
}

void LedgerWorkload::ReadAll() {
  for (const topology::Region& region : cluster_.topology().regions) {
    const auto open = std::make_shared<std::size_t>(acknowledged_.size());
    for (const std::size_t number : acknowledged_) {
      Read(NodeProcess(region.id, region.nodes.front().id), number,
           [this, open, number, name = region.name](Found found) {
             --*open;
             if (found == Found::kYes) return;
             violations_.Add((found == Found::kNo ? "lost: " : "unreadable at rest: ") +
                             LedgerKey(number) + " in " + name);
           });
    }
    cluster_.RunFor(std::chrono::seconds(3));
    if (*open != 0) violations_.Add("unreadable at rest: a read got no reply");
  }
}

}  // namespace meridian::sim
