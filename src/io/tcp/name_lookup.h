// Looks a host's name up so that a slow one delays only itself.
//
// Asio looks all names of a loop up on one thread, and the loop's destructor waits for that. Here
// each name has a thread while it is looked up, which nobody joins. Whoever asks for the same name
// meanwhile shares its answer, so a silent name server costs one thread for each name.

#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "io/tcp/tcp.h"

namespace meridian::io {

class NameLookup {
 public:
  struct Answer {
    boost::system::error_code error;
    std::vector<tcp::endpoint> addresses;  // Without an error there is at least one.
  };
  // This may block. It ignores ports.
  using Resolver = std::function<Answer(const std::string& host)>;

  static Answer AskSystem(const std::string& host);

  // Calls `done` once from the loop, unless cancelled.
  void Start(const asio::any_io_executor& loop, const Endpoint& name,
             std::function<void(Answer)> done, const Resolver& resolver = AskSystem);
  // The loop then has no work of it. Destroying a lookup does not cancel it.
  void Cancel();

 private:
  struct Waiter;
  std::weak_ptr<Waiter> waiter_;
};

}  // namespace meridian::io
