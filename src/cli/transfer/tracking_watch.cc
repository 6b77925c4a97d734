#include "cli/transfer/tracking_watch.h"

#include <algorithm>
#include <utility>

namespace meridian::cli {

// In RESP2 a connection hears of changes as a subscriber. It redirects them to itself.
Result<bool> TrackingWatch::Start() {
  links_.clear();
  auto links = store_.OpenLinks();
  if (!links) return links.failure();
  for (const auto& link : *links) {
    const Result<std::vector<ParsedReply>> id = link->Ask({{"CLIENT", "ID"}});
    if (!id) return id.failure();
    const Result<std::vector<ParsedReply>> replies = link->Ask(
        {{"PING"},
         {"CLIENT", "TRACKING", "ON", "BCAST", "REDIRECT", std::to_string(id->front().number)},
         {"SUBSCRIBE", "__redis__:invalidate"}});
    if (!replies) return replies.failure();
    const auto refused = std::ranges::find_if(*replies, &ParsedReply::IsError);
    if (refused == replies->end()) continue;
    refusal_ = refused->text;
    return false;
  }
  links_ = std::move(*links);
  return true;
}

// Redis sends the names of changed keys before the replies to their writes. So all that was
// acknowledged before the PING is told before its reply.
bool TrackingWatch::Collect(std::set<Bytes>& keys) {
  const std::vector<CommandWords> ping = {{"PING"}};
  for (const auto& link : links_) {
    if (!link->Send(ping)) return false;
  }
  for (const auto& link : links_) {
    while (true) {
      Result<ParsedReply> message = link->Receive();
      if (!message || message->list.empty()) return false;
      if (message->list.front().text == "pong") break;
      ParsedReply& names = message->list.back();
      if (names.kind != ParsedReply::Kind::kList) return false;  // A database was flushed.
      for (ParsedReply& name : names.list) keys.insert(std::move(name.text));
    }
  }
  return true;
}

}  // namespace meridian::cli
