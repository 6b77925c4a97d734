#include "redis/subscriptions.h"

#include <algorithm>
#include <iterator>

#include "base/glob.h"

namespace meridian::redis {

// Libraries listen to keyspace events without selecting their database.
bool Audience::Hears(const api::ChannelScope& scope, ByteView channel) const {
  if (scope.kind == api::ChannelScope::Kind::kEvent)
    return granted.empty() || std::ranges::count(granted, scope.space) != 0;
  return api::Concerns(scope, channel, space, !granted.empty());
}

void Subscriptions::NoteChange(Topic topic, const Bytes& name, const Audience& audience,
                               std::int64_t by) {
  if (!on_change_) return;
  const bool is_first = changes_.empty();
  const auto change =
      changes_.try_emplace({topic, name, audience.space, !audience.granted.empty()}).first;
  change->second += by;
  if (change->second == 0) changes_.erase(change);
  if (is_first) on_change_();
}

std::vector<api::SubscriberCount> Subscriptions::TakeChanges(std::size_t most) {
  std::vector<api::SubscriberCount> taken;
  while (!changes_.empty() && taken.size() < most) {
    auto change = changes_.extract(changes_.begin());
    taken.push_back({std::move(change.key()), change.mapped()});
  }
  return taken;
}

void Subscriptions::Add(Topic topic, const Bytes& name, Subscriber& who, const Audience& audience) {
  Account& account = accounts_[who.id()];
  Listener& listener = names_[At(topic)][name][who.id()];
  if (listener.audience != nullptr) NoteChange(topic, name, *listener.audience, -1);
  listener = {&who, &*account.audiences.insert(audience).first};
  NoteChange(topic, name, audience, 1);
  if (!clients_[At(topic)][who.id()].insert(name).second) return;
  account.bytes += BytesOf(name);
  memory_.hold(all_bytes_ += BytesOf(name));
}

void Subscriptions::Remove(Topic topic, const Bytes& name, const Subscriber& who) {
  const auto client = clients_[At(topic)].find(who.id());
  if (client == clients_[At(topic)].end() || client->second.erase(name) == 0) return;
  if (client->second.empty()) clients_[At(topic)].erase(client);
  const auto listeners = names_[At(topic)].find(name);
  NoteChange(topic, name, *listeners->second.extract(who.id()).mapped().audience, -1);
  if (listeners->second.empty()) names_[At(topic)].erase(listeners);
  std::size_t& own_bytes = accounts_[who.id()].bytes;
  own_bytes -= BytesOf(name);
  if (own_bytes == 0) accounts_.erase(who.id());
  memory_.hold(all_bytes_ -= BytesOf(name));
}

void Subscriptions::Drop(const Subscriber& who) {
  for (const Topic topic : {Topic::kChannel, Topic::kPattern, Topic::kShard}) {
    const Names names = NamesOf(topic, who);
    for (const Bytes& name : names) Remove(topic, name, who);
  }
}

const Subscriptions::Names& Subscriptions::NamesOf(Topic topic, const Subscriber& who) const {
  static const Names kNone;
  const auto client = clients_[At(topic)].find(who.id());
  return client == clients_[At(topic)].end() ? kNone : client->second;
}

bool Subscriptions::Has(const Subscriber& who) const {
  return accounts_.contains(who.id());
}

const std::set<Audience>& Subscriptions::AudiencesOf(const Subscriber& who) const {
  static const std::set<Audience> kNone;
  const auto account = accounts_.find(who.id());
  return account == accounts_.end() ? kNone : account->second.audiences;
}

// A subscription has a node in each of three trees, and two of them hold its name.
std::size_t Subscriptions::BytesOf(ByteView name) {
  static constexpr std::size_t kOfNodes = 288;
  return kOfNodes + 2 * name.size();
}

std::size_t Subscriptions::BytesOf(const Subscriber& who) const {
  const auto account = accounts_.find(who.id());
  return account == accounts_.end() ? 0 : account->second.bytes;
}

std::uint64_t Subscriptions::Tell(Topic topic, ByteView channel, ByteView payload,
                                  const api::ChannelScope& scope) const {
  std::uint64_t told = 0;
  const auto tell = [&](Topic by, ByteView name, const auto& listeners) {
    for (const auto& [id, listener] : listeners) {
      if (!listener.audience->Hears(scope, channel)) continue;
      listener.who->Hear({by, name, channel, payload});
      ++told;
    }
  };
  const auto& names = names_[At(topic)];
  if (const auto at = names.find(channel); at != names.end()) tell(topic, at->first, at->second);
  if (topic == Topic::kShard) return told;
  for (const auto& [pattern, listeners] : names_[At(Topic::kPattern)]) {
    if (Matches(pattern, channel)) tell(Topic::kPattern, pattern, listeners);
  }
  return told;
}

std::uint64_t Subscriptions::CountOf(Topic topic, ByteView name,
                                     const api::ChannelScope& scope) const {
  const auto at = names_[At(topic)].find(name);
  if (at == names_[At(topic)].end()) return 0;
  return static_cast<std::uint64_t>(std::ranges::count_if(
      at->second, [&](const auto& one) { return one.second.audience->Hears(scope, name); }));
}

std::vector<Bytes> Subscriptions::Matching(Topic topic, ByteView pattern,
                                           const api::ChannelScope& scope) const {
  std::vector<Bytes> names;
  for (const auto& entry : names_[At(topic)]) {
    const Bytes& name = entry.first;
    const auto hears = [&](const auto& one) { return one.second.audience->Hears(scope, name); };
    if (Matches(pattern, name) && std::ranges::any_of(entry.second, hears)) names.push_back(name);
  }
  return names;
}

Finding Find(const Subscriptions& subscriptions, const Question& question) {
  const auto& [kind, topic, words, scope] = question;
  Finding finding;
  switch (kind) {
    case Question::Kind::kTell:
      finding.counts = {subscriptions.Tell(topic, words[0], words[1], scope)};
      break;
    case Question::Kind::kMatching:
      finding.names = subscriptions.Matching(topic, words[0], scope);
      break;
    case Question::Kind::kCount:
      for (const Bytes& name : words)
        finding.counts.push_back(subscriptions.CountOf(topic, name, scope));
      break;
  }
  return finding;
}

std::uint64_t ReceiversIn(const std::vector<Bytes>& findings) {
  std::uint64_t receivers = 0;
  for (const Bytes& encoded : findings) {
    const Result<Finding> finding = Decode<Finding>(encoded);
    if (finding && !finding->counts.empty()) receivers += finding->counts[0];
    if (finding && !finding->remote_counts.empty()) receivers += finding->remote_counts[0];
  }
  return receivers;
}

void Merge(const Finding& other, Finding& all) {
  std::vector<Bytes> names;
  std::ranges::set_union(all.names, other.names, std::back_inserter(names));
  all.names = std::move(names);
  all.counts.resize(std::max(all.counts.size(), other.counts.size()));
  for (std::size_t i = 0; i < other.counts.size(); ++i) all.counts[i] += other.counts[i];
}

}  // namespace meridian::redis
