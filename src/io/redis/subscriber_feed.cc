#include "io/redis/subscriber_feed.h"

#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>
#include <utility>

namespace meridian::io::redis {
namespace {

class SubscriberFeed : public std::enable_shared_from_this<SubscriberFeed> {
 public:
  explicit SubscriberFeed(std::weak_ptr<RedisLoop> loop) : loop_(std::move(loop)) {}

  void OnChange() {
    const std::shared_ptr<RedisLoop> loop = loop_.lock();
    if (!loop || std::exchange(is_busy_, true)) return;
    boost::asio::post(loop->context, [self = shared_from_this()] { self->Send(); });
  }

 private:
  static constexpr std::size_t kChangesAtOnce = 256;
  static constexpr Duration kPauseAfterRefusal = std::chrono::milliseconds(50);

  void Send() {
    const std::shared_ptr<RedisLoop> loop = loop_.lock();
    if (!loop) return;
    if (untold_.changes.empty()) untold_.changes = loop->subscriptions.TakeChanges(kChangesAtOnce);
    is_busy_ = !untold_.changes.empty();
    if (!is_busy_) return;
    loop->serve(api::ExchangeOf(untold_),
                [self = shared_from_this()](const Bytes& answer) { self->OnAnswer(answer); });
  }

  // A node that has refused the changes has applied none of them.
  void OnAnswer(const Bytes& answer) {
    const std::shared_ptr<RedisLoop> loop = loop_.lock();
    if (!loop) return;
    const bool is_taken = api::StatusIn(answer) == api::Status::kOk;
    if (is_taken) untold_.changes.clear();
    const auto timer = std::make_shared<boost::asio::steady_timer>(
        loop->context, is_taken ? Duration{} : kPauseAfterRefusal);
    timer->async_wait(
        [self = shared_from_this(), timer](const boost::system::error_code&) { self->Send(); });
  }

  const std::weak_ptr<RedisLoop> loop_;
  api::ChangeSubscribers untold_;
  bool is_busy_ = false;
};

}  // namespace

void FeedSubscribersOf(const std::shared_ptr<RedisLoop>& loop) {
  loop->subscriptions.WatchChanges(
      [feed = std::make_shared<SubscriberFeed>(loop)] { feed->OnChange(); });
}

}  // namespace meridian::io::redis
