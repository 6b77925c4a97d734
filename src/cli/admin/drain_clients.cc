#include "cli/admin/drain_clients.h"

#include <cstdio>
#include <future>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <vector>

#include "base/host_port.h"
#include "base/printable.h"
#include "cli/connect.h"
#include "cli/text.h"
#include "io/http/http_client.h"
#include "io/loop/clocks.h"
#include "io/process/this_process.h"

namespace meridian::cli {
namespace {

constexpr std::chrono::seconds kBetweenLooksAtClients{1};
constexpr std::chrono::seconds kClientsTimeout{3};
constexpr Duration kNameClientAgainAfter = std::chrono::seconds(30);
constexpr int kLastTriesToDisconnect = 5;

class ClientWatch {
 public:
  ClientWatch(const topology::Region& region, bool disconnects)
      : region_(region), disconnects_(disconnects) {}

  // The order is repeated at each look, because a node forgets it when it restarts.
  void Look() {
    const io::HttpCall call = disconnects_
                                  ? io::HttpCall{.method = "POST", .path = "/region/disconnect"}
                                  : io::HttpCall{.path = "/region/writers"};
    std::vector<std::future<Result<io::HttpReply>>> replies;
    replies.reserve(region_.nodes.size());
    for (const topology::Node& node : region_.nodes) {
      replies.push_back(std::async(std::launch::async, [&] {
        return io::HttpClient(UrlOf(node.http), kClientsTimeout).Fetch(call);
      }));
    }
    failures_.clear();
    is_news_on_its_way_ = false;
    for (std::size_t i = 0; i < replies.size(); ++i) Take(region_.nodes[i].name, replies[i].get());
    std::fflush(stdout);
  }

  void FinishDisconnecting() {
    Look();
    for (int i = 0; i < kLastTriesToDisconnect && is_news_on_its_way_; ++i) {
      io::SleepFor(kBetweenLooksAtClients);
      Look();
    }
    for (const std::string& failure : failures_) Complain("warning: " + failure);
    if (shut_.empty()) return;
    std::printf("%zu of %zu nodes have sent their clients away, and refuse writes until undrain\n",
                shut_.size(), region_.nodes.size());
  }

 private:
  void Take(const std::string& node, const Result<io::HttpReply>& reply) {
    shut_.erase(node);
    nlohmann::json page = nlohmann::json::parse(reply ? reply->body : "", nullptr, false);
    if (!page.is_object()) page = nlohmann::json::object();
    if (!reply || reply->status != 200) {
      is_news_on_its_way_ |= reply && reply->status == 409;
      return failures_.push_back(node + " has not sent its clients away: " +
                                 (reply ? page.value("message", "it refuses") : "no answer"));
    }
    if (page.value("disconnected", false)) shut_.insert(node);
    for (const nlohmann::json& writer : page.value("writers", nlohmann::json::array())) {
      Name(node, writer);
    }
  }

  void Name(const std::string& node, const nlohmann::json& writer) {
    const std::string address = writer.value("address", "");
    std::string rest = " over " + writer.value("protocol", "") + " at " + node;
    for (const std::string field : {"name", "user"}) {
      const std::string text = writer.value(field, "");
      if (text.empty()) continue;
      rest.append(", ").append(field).append(" ").append(text);
    }
    const std::optional<HostPort> split = SplitHostPort(address);
    const Instant now = io::Now().monotonic;
    const bool is_first = named_at_.empty();
    const auto [named, is_new] = named_at_.emplace((split ? split->host : address) + rest, now);
    if (!is_new && now - named->second < kNameClientAgainAfter) return;
    named->second = now;
    if (is_first) {
      std::puts(disconnects_ ? "these clients were still writing:"
                             : "these clients still write; --disconnect sends them away:");
    }
    std::printf("  %s\n", Printable(address + rest).c_str());
  }

  const topology::Region& region_;
  const bool disconnects_;
  std::map<std::string, Instant> named_at_;
  std::set<std::string> shut_;
  std::vector<std::string> failures_;  // These are of the last look.
  bool is_news_on_its_way_ = false;
};

}  // namespace

void WatchClientsDuring(const topology::Region& region, bool disconnects,
                        const std::function<void()>& wait) {
  ClientWatch watch(region, disconnects);
  std::future<void> waiting = std::async(std::launch::async, wait);
  while (waiting.wait_for(kBetweenLooksAtClients) != std::future_status::ready) watch.Look();
  waiting.get();
  if (disconnects) watch.FinishDisconnecting();
}

}  // namespace meridian::cli
