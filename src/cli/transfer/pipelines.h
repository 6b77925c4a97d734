// Runs a list of commands on several connections at once.
//
// A connection has one request at its home at a time, with at most 1,024 commands or 2 MiB. So it
// takes several connections to fill a long link.

#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <vector>

#include "cli/transfer/key_store.h"
#include "io/redis/redis_link.h"

namespace meridian::cli {

// A node reserves 2 MiB for the replies of each, out of buffers that its other clients need too.
inline constexpr std::size_t kPipelinesMax = 8;

// Returns how many pipelines the commands are worth.
std::size_t PipelinesFor(const std::vector<CommandWords>& commands,
                         const std::optional<AnyOrder>& any_order);

class Pipelines {
 public:
  using Replies = std::vector<ParsedReply>;
  // It is called once for each pipeline, and on several threads at once.
  using Connect = std::function<Result<io::redis::RedisLink*>(std::size_t pipeline)>;

  // Makes at most `count`. Without `any_order`, the commands of one key stay together. The commands
  // must outlive this object.
  Pipelines(const std::vector<CommandWords>& commands, std::size_t count,
            const std::optional<AnyOrder>& any_order);

  std::size_t size() const { return places_.size(); }

  // Returns when all have ended, with the replies of each. A link whose last reply is unread is
  // unusable.
  std::vector<Result<Replies>> Run(const Connect& connect) const;
  // Puts the replies into the order of the commands. Fails if a pipeline has failed. A lost
  // connection outranks other failures, because its writes may still be under way.
  Result<Replies> Join(std::vector<Result<Replies>> outcomes) const;

 private:
  const std::vector<CommandWords>& commands_;
  std::size_t reply_bytes_max_;
  std::vector<std::vector<std::size_t>> places_;  // Each pipeline has those of its commands.
};

}  // namespace meridian::cli
