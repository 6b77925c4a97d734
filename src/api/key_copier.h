// What a node copies the keys of a move with: a Redis client of that node, without a socket.
//
//     copier.Copy(now, from, to, keys);
//     for (auto& request : copier.TakeRequests()) ... copier.OnAnswer(now, request, body);
//     if (auto outcome = copier.TakeOutcome()) ...
//
// It does one job at a time, and no request is under way when the job has its outcome.

#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/command_limits.h"
#include "base/time.h"

namespace meridian::api {

struct Exchange;

class KeyCopier {
 public:
  struct Space {
    std::string name;
    std::uint16_t placement = 0;
    bool is_home = false;
  };
  struct Terms {
    std::vector<Space> spaces;  // Jobs name them by their places.
    unsigned partition_bits = 0;
    CommandLimits limits{};
  };
  struct Request {
    std::uint64_t call = 0;
    std::size_t place = 0;
    std::shared_ptr<Exchange> exchange;
  };
  struct Outcome {
    std::string error{};        // If there is one, the job has to be repeated. It names no key.
    std::vector<Bytes> keys{};  // These were listed, or the first of them has caused the error.
    std::uint64_t cursor = 0;   // A listing goes on here, and has ended at 0.
    std::uint64_t bytes = 0;    // So much was copied.
  };

  virtual ~KeyCopier() = default;

  virtual void List(Moment now, std::size_t space, std::uint64_t cursor) = 0;
  // Gives each key in `to` the type, contents and TTLs that it has in `from`, or deletes it. A key
  // that is written meanwhile may be copied wrongly.
  virtual void Copy(Moment now, std::size_t from, std::size_t to, std::vector<Bytes> keys) = 0;
  virtual void Erase(Moment now, std::size_t space, std::vector<Bytes> keys) = 0;
  virtual std::optional<Outcome> TakeOutcome() = 0;

  virtual std::vector<Request> TakeRequests() = 0;
  // If `body` is empty, the answer is in the request's exchange.
  virtual void OnAnswer(Moment now, const Request& request, ByteView body) = 0;
  virtual void Tick(Moment now) = 0;
  virtual Instant NextDeadline() const = 0;
};

using KeyCopierFactory = std::function<std::unique_ptr<KeyCopier>(Moment, KeyCopier::Terms)>;

}  // namespace meridian::api
