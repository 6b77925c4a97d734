#include "io/tcp/name_lookup.h"

#include <fcntl.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include <boost/asio/posix/stream_descriptor.hpp>
#include <map>
#include <mutex>
#include <optional>
#include <system_error>
#include <thread>
#include <utility>

namespace meridian::io {
namespace {

// Its thread touches no loop, because those may be gone. They watch the event instead.
class RunningLookup {
 public:
  RunningLookup() = default;
  RunningLookup(const RunningLookup&) = delete;
  RunningLookup& operator=(const RunningLookup&) = delete;
  ~RunningLookup() {
    if (event_ >= 0) ::close(event_);
  }

  int event() const { return event_; }
  std::optional<NameLookup::Answer> answer() const {
    const std::scoped_lock lock(mutex_);
    return answer_;
  }
  // A forked process does not inherit the thread.
  bool IsUnderWay() const { return process_ == ::getpid() && !answer(); }
  void End(NameLookup::Answer answer) {
    const std::scoped_lock lock(mutex_);
    answer_ = std::move(answer);
    ::eventfd_write(event_, 1);
  }

 private:
  const int event_ = ::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
  const pid_t process_ = ::getpid();
  mutable std::mutex mutex_;
  std::optional<NameLookup::Answer> answer_;
};

std::shared_ptr<RunningLookup> RunningLookupOf(const std::string& host,
                                               const NameLookup::Resolver& resolver) {
  struct Table {
    std::mutex mutex;
    std::map<std::string, std::weak_ptr<RunningLookup>> lookups;
  };
  // It is never destroyed, because a client's thread may still dial while the process ends.
  static Table& table = *new Table;
  const std::scoped_lock lock(table.mutex);
  std::erase_if(table.lookups, [](const auto& one) { return one.second.expired(); });
  std::shared_ptr<RunningLookup> lookup = table.lookups[host].lock();
  if (lookup && lookup->IsUnderWay()) return lookup;
  table.lookups[host] = lookup = std::make_shared<RunningLookup>();
  try {
    std::thread([lookup, host, resolver] { lookup->End(resolver(host)); }).detach();
  } catch (const std::system_error&) {
    lookup->End({asio::error::no_memory, {}});
  }
  return lookup;
}

}  // namespace

struct NameLookup::Waiter {
  asio::posix::stream_descriptor event;
  std::function<void(Answer)> done;  // It is empty once called or cancelled.
};

NameLookup::Answer NameLookup::AskSystem(const std::string& host) {
  Answer answer;
  asio::io_context unused;
  const auto found =
      tcp::resolver(unused).resolve(host, "0", tcp::resolver::numeric_service, answer.error);
  answer.addresses.assign(found.begin(), found.end());
  if (!answer.error && found.empty()) answer.error = asio::error::host_not_found;
  return answer;
}

void NameLookup::Start(const asio::any_io_executor& loop, const Endpoint& name,
                       std::function<void(Answer)> done, const Resolver& resolver) {
  const std::shared_ptr<RunningLookup> lookup = RunningLookupOf(name.host, resolver);
  const auto waiter =
      std::make_shared<Waiter>(Waiter{asio::posix::stream_descriptor(loop), std::move(done)});
  waiter_ = waiter;
  // Without a descriptor, the wait fails at once.
  const int event = ::fcntl(lookup->event(), F_DUPFD_CLOEXEC, 0);
  boost::system::error_code unassigned;
  if (event >= 0) waiter->event.assign(event, unassigned);
  if (unassigned) ::close(event);
  waiter->event.async_wait(
      asio::posix::stream_descriptor::wait_read,
      [waiter, lookup, port = name.port](const boost::system::error_code&) {
        if (!waiter->done) return;
        Answer answer = lookup->answer().value_or(Answer{asio::error::no_descriptors, {}});
        for (tcp::endpoint& address : answer.addresses) address.port(port);
        std::exchange(waiter->done, nullptr)(std::move(answer));
      });
}

void NameLookup::Cancel() {
  const std::shared_ptr<Waiter> waiter = waiter_.lock();
  if (!waiter) return;
  boost::system::error_code ignored;
  waiter->event.close(ignored);
  waiter->done = nullptr;
}

}  // namespace meridian::io
