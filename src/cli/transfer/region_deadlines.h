// The TTLs of a region's fields and members. Its Redis port has no commands for those of members,
// and under release 0.3 none at all, so they are read and written through the native client.

#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "cli/transfer/key_store.h"
#include "client/blocking_client.h"

namespace meridian::cli {

class RegionDeadlines final : public EntryDeadlines {
 public:
  // The topology must outlive this object.
  RegionDeadlines(const topology::Topology& topology, RegionId region, KeySpaces space_of)
      : topology_(topology), region_(region), space_of_(std::move(space_of)) {}

  Result<Done> Read(std::uint32_t database, std::vector<TimedEntries>& keys) override;
  Result<Done> Write(std::uint32_t database, std::vector<TimedEntries>& keys) override;

 private:
  // Requests have the time that is left, so `make` is told when each is sent. `take` gets each
  // answer with that time. Whatever fails in a way that may pass is made and sent again.
  using Make = std::function<client::CallCommand(std::size_t index, std::int64_t now_ms)>;
  using Take = std::function<void(std::size_t index, api::ClientAnswer&, std::int64_t now_ms)>;
  Result<Done> Call(std::size_t count, const Make& make, const Take& take);

  const topology::Topology& topology_;
  RegionId region_;
  KeySpaces space_of_;
  std::unique_ptr<client::BlockingClient> client_;  // It is opened when it is first needed.
};

}  // namespace meridian::cli
