#include "redis/user_session.h"

#include <algorithm>

namespace meridian::redis {
namespace {

std::vector<Bytes> TokensIn(ByteView text) {
  std::vector<Bytes> tokens;
  while (!text.empty()) {
    const std::size_t comma = std::min(text.find(','), text.size());
    if (comma != 0) tokens.emplace_back(text.substr(0, comma));
    text.remove_prefix(std::min(comma + 1, text.size()));
  }
  return tokens;
}

}  // namespace

void UserSession::Begin(ByteView text) {
  tokens_ = TokensIn(text);
}

Bytes UserSession::text() const {
  Bytes text;
  for (const Bytes& token : tokens_) text += (text.empty() ? "" : ",") + token;
  return text;
}

void UserSession::OnAnswer(ByteView sent, const Bytes& answered) {
  if (answered.empty() || tokens_.empty()) return;
  const std::vector<Bytes> named = TokensIn(sent);
  std::erase_if(tokens_,
                [&](const Bytes& token) { return std::ranges::find(named, token) != named.end(); });
  if (std::ranges::find(tokens_, answered) != tokens_.end()) return;
  if (tokens_.size() >= kKept) tokens_.erase(tokens_.begin());
  tokens_.push_back(answered);
}

}  // namespace meridian::redis
