#include "cli/backup/restore_lock.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "api/request_rules.h"
#include "base/hash.h"
#include "base/random.h"
#include "cli/admin/all_processes.h"
#include "cli/exit_codes.h"
#include "cli/text.h"
#include "io/loop/clocks.h"
#include "io/process/this_process.h"

namespace meridian::cli {
namespace {

constexpr Duration kRenewalPeriod = std::chrono::seconds(2);
// This is twice the timeout of a write, after which no node begins it.
constexpr Duration kLeaseMargin = std::chrono::seconds(10);
constexpr std::uint64_t kLockPauseMsMax = 500;
// The client begins so many at once, so none of them waits for another.
constexpr std::ptrdiff_t kCommandsPerCheck = 1024;

// The replies are in the order of the regions and their nodes.
std::vector<EndpointReply> SendToAllNodes(const std::vector<const topology::Region*>& regions,
                                          const api::LeaseRequest& request) {
  std::vector<Endpoint> nodes;
  for (const topology::Region* const region : regions) {
    for (const topology::Node& node : region->nodes) nodes.push_back({node.name, node.http});
  }
  const Bytes note = api::EncodeCommand(api::LeaseNoteOf(request));
  return FetchFromAll(nodes, {"POST", "/backup", {"Content-Type: application/octet-stream"}, note});
}

}  // namespace

Result<std::unique_ptr<RestoreLock>> RestoreLock::Take(const topology::Topology& topology,
                                                       const std::vector<RegionId>& regions,
                                                       const std::string& space) {
  const Result<Bytes> name = io::SecretRandomBytes(sizeof(std::uint64_t));
  if (!name) return name.failure();
  std::unique_ptr<RestoreLock> lock(new RestoreLock({space, HashOf(*name)}));
  Regions all;
  for (const RegionId id : regions) all.push_back(topology.FindRegion(id));
  lock->Acquire(all);
  lock->renewals_ = std::async(std::launch::async, &RestoreLock::RenewUntil, lock.get(),
                               lock->stop_.get_future());
  return lock;
}

RestoreLock::~RestoreLock() {
  stop_.set_value();
  if (renewals_.valid()) renewals_.wait();
  Release(locked_);
}

void RestoreLock::Release(const Regions& regions) const {
  SendToAllNodes(regions, {request_.space, request_.holder, /*releases=*/true});
}

RestoreLock::Round RestoreLock::Ask(const Regions& regions) const {
  Round round{.usable_until = io::Now().wall + api::kRestoreLease - kLeaseMargin};
  const std::vector<EndpointReply> replies = SendToAllNodes(regions, request_);
  auto end = replies.begin();
  for (const topology::Region* const region : regions) {
    const auto begin = std::exchange(end, end + std::ssize(region->nodes));
    const auto refuses = [](const EndpointReply& reply) { return reply.status != 200; };
    const auto refusal = std::find_if(begin, end, refuses);
    if (refusal == end || 2 * std::count_if(begin, end, refuses) < end - begin) {
      round.granted.push_back(region);
      continue;
    }
    round.is_contested |= std::ranges::count(begin, end, 409, &EndpointReply::status) != 0;
    round.gaps += " Most nodes of " + region->name +
                  " must lock out other restores: " + refusal->Problem() + '.';
  }
  return round;
}

// Rivals that have each got a part give it back, and try again at different times.
void RestoreLock::Acquire(const Regions& regions) {
  Random random(request_.holder);
  Round round = Ask(regions);
  if (round.is_contested) Complain("waiting for another restore");
  while (round.is_contested) {
    Release(regions);
    io::SleepFor(std::chrono::milliseconds(1 + random.Below(kLockPauseMsMax)));
    round = Ask(regions);
  }
  if (round.granted.size() != regions.size()) {
    Regions others = regions;
    std::erase_if(others,
                  [&](const auto* one) { return std::ranges::count(round.granted, one) != 0; });
    Release(others);
  }
  locked_ = std::move(round.granted);
  gaps_ = std::move(round.gaps);
  usable_until_ = round.usable_until;
}

// A lease that has been granted anew after a pause proves nothing about the time in between.
void RestoreLock::RenewUntil(const std::future<void>& stop) {
  while (stop.wait_for(kRenewalPeriod) == std::future_status::timeout && Confirm()) {
    const Round round = Ask(locked_);
    const std::scoped_lock lock(mutex_);
    if (round.is_contested || io::Now().wall >= usable_until_) {
      usable_until_ = {};
    } else if (round.granted.size() == locked_.size()) {
      usable_until_ = round.usable_until;
    }
  }
}

Result<Done> RestoreLock::Confirm() const {
  const std::scoped_lock lock(mutex_);
  if (locked_.empty() || io::Now().wall < usable_until_) return Done{};
  return Fail(ErrorCode::kIo, "this restore has lost its lock against others; run it again");
}

std::vector<api::ClientAnswer> RestoreLock::DoAll(
    const Session& session, const std::vector<client::CallCommand>& commands) const {
  std::vector<api::ClientAnswer> answers;
  for (auto at = commands.begin(); at != commands.end();) {
    const auto begin = std::exchange(at, at + std::min(kCommandsPerCheck, commands.end() - at));
    const std::vector<client::CallCommand> some(begin, at);
    if (const Result<Done> held = Confirm(); !held) {
      answers.resize(commands.size(),
                     api::Refused(api::Status::kUnavailable, held.error().message));
      break;
    }
    std::ranges::move(session.client->DoAll(some, session.call.timeout),
                      std::back_inserter(answers));
  }
  return answers;
}

}  // namespace meridian::cli
