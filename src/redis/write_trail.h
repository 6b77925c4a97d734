// The partitions of merged data that a connection has written, for its next messages to name.
//
//     SET a, SET b, PUBLISH      names the partitions of a and b
//     PUBLISH                    names none, once the node has taken the first
//
// Messages with different destinations travel apart, so each destination is told of every write.

#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "api/channels.h"

namespace meridian::redis {

class WriteTrail {
 public:
  // Call this when the write has been answered.
  void Note(const std::string& space, PartitionId partition);
  // `destination` is the message's Broadcast::space, and `call` the number of its call.
  std::vector<api::WrittenPartitions> Name(const std::string& destination, std::uint64_t call);
  // A broadcast of that call has been answered.
  void OnAnswer(std::uint64_t call, bool was_taken);

 private:
  // Each element has the place of a namespace in its upper half, and a partition. They ascend.
  using Partitions = std::vector<std::uint32_t>;
  struct Destination {
    Partitions fresh;
    Partitions named{};  // The node may not have taken any message that names these.
    std::uint64_t named_by = UINT64_MAX;
  };

  std::vector<std::string> spaces_;
  Partitions all_;
  std::map<std::string, Destination> destinations_;
};

}  // namespace meridian::redis
