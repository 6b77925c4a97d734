#include "cli/backup/partition_sender.h"

#include <future>
#include <utility>

#include "io/process/this_process.h"

namespace meridian::cli {
namespace {

// A node takes a page in one turn and with one sync. Under the usual limits it is one request.
constexpr std::size_t kRestoredPageBytes = std::size_t{896} << 10;
constexpr std::size_t kRestoredPageRows = 3000;

}  // namespace

std::vector<std::size_t> NodeClaims::Claim(std::vector<std::size_t>& wanted) {
  for (std::vector<std::size_t> won;; io::SleepFor(std::chrono::milliseconds(1))) {
    const std::scoped_lock lock(mutex_);
    for (const std::size_t node : std::exchange(wanted, {})) {
      (claimed_.insert(node).second ? won : wanted).push_back(node);
    }
    if (!won.empty()) return won;
  }
}

void NodeClaims::Release(const std::vector<std::size_t>& nodes) {
  const std::scoped_lock lock(mutex_);
  for (const std::size_t node : nodes) claimed_.erase(node);
}

PartitionSender::PartitionSender(crdt::PartitionKey partition, PartitionReader& rows,
                                 KeepsRow keeps)
    : partition_(partition), rows_(rows), keeps_(std::move(keeps)), next_(ReadPage({})) {}

Result<PartitionSender::Page> PartitionSender::ReadPage(const Bytes& after) {
  api::BackupPage page{partition_, rows_.seen(), after, {}, {}};
  std::size_t bytes = 0;
  while (rows_.row() != nullptr && bytes < kRestoredPageBytes &&
         page.rows.size() < kRestoredPageRows) {
    if (keeps_(rows_.row()->update.key))
      bytes += page.rows.emplace_back(rows_.TakeRow()).ApproximateBytes();
    if (const auto advanced = rows_.Advance(); !advanced) return advanced.failure();
  }
  kept_ += page.rows.size();
  if (rows_.row() != nullptr) page.to = StorageKey(page.rows.back().key);
  return Page{page.to, Encode(page)};
}

// A node that has many rows of its own in the page's range takes only the beginning.
Result<Done> PartitionSender::Deliver(const Page& page, std::size_t node, const SendPage& send) {
  Result<Bytes> taken = send(node, page.encoded);
  while (taken && *taken != page.to) {
    Result<api::BackupPage> rest = Decode<api::BackupPage>(page.encoded);
    if (!rest) return rest.failure();
    if (*taken <= rest->after) return Fail(ErrorCode::kIo, "a node has taken nothing of a page");
    rest->after = *taken;
    std::erase_if(rest->rows, [&](const auto& row) { return StorageKey(row.key) <= *taken; });
    taken = send(node, Encode(*rest));
  }
  if (!taken) return taken.failure();
  return Done{};
}

Result<std::uint64_t> PartitionSender::To(const std::vector<std::size_t>& nodes,
                                          const SendPage& send) {
  while (next_) {
    const Page page = std::move(*next_);
    std::vector<std::future<Result<Done>>> deliveries;
    deliveries.reserve(nodes.size());
    for (const std::size_t node : nodes) {
      deliveries.push_back(
          std::async(std::launch::async, [&, node] { return Deliver(page, node, send); }));
    }
    if (!page.to.empty()) next_ = ReadPage(page.to);
    if (!next_) break;
    for (auto& delivery : deliveries) {
      if (const Result<Done> done = delivery.get(); !done) return done.failure();
    }
    if (page.to.empty()) return kept_;
  }
  return next_.failure();
}

}  // namespace meridian::cli
