#include "redis/subscriptions.h"

#include <algorithm>
#include <iterator>

#include "redis/text.h"

namespace meridian::redis {

void Subscriptions::Add(Topic topic, const Bytes& name, Subscriber& who) {
  names_[At(topic)][name][who.id()] = &who;
  if (!clients_[At(topic)][who.id()].insert(name).second) return;
  bytes_[who.id()] += BytesOf(name);
  memory_.hold(all_bytes_ += BytesOf(name));
}

void Subscriptions::Remove(Topic topic, const Bytes& name, const Subscriber& who) {
  const auto client = clients_[At(topic)].find(who.id());
  if (client == clients_[At(topic)].end() || client->second.erase(name) == 0) return;
  if (client->second.empty()) clients_[At(topic)].erase(client);
  if ((bytes_[who.id()] -= BytesOf(name)) == 0) bytes_.erase(who.id());
  memory_.hold(all_bytes_ -= BytesOf(name));
  const auto listeners = names_[At(topic)].find(name);
  listeners->second.erase(who.id());
  if (listeners->second.empty()) names_[At(topic)].erase(listeners);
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
  return bytes_.contains(who.id());
}

// A subscription has a node in each of three trees, and two of them hold its name.
std::size_t Subscriptions::BytesOf(ByteView name) {
  static constexpr std::size_t kOfNodes = 288;
  return kOfNodes + 2 * name.size();
}

std::size_t Subscriptions::BytesOf(const Subscriber& who) const {
  const auto client = bytes_.find(who.id());
  return client == bytes_.end() ? 0 : client->second;
}

std::uint64_t Subscriptions::Tell(Topic topic, ByteView channel, ByteView payload) const {
  std::uint64_t told = 0;
  const auto tell = [&](Topic by, ByteView name, const auto& listeners) {
    for (const auto& [id, who] : listeners) who->Hear({by, name, channel, payload});
    told += listeners.size();
  };
  const auto& names = names_[At(topic)];
  if (const auto at = names.find(channel); at != names.end()) tell(topic, at->first, at->second);
  if (topic == Topic::kShard) return told;
  for (const auto& [pattern, listeners] : names_[At(Topic::kPattern)]) {
    if (Matches(pattern, channel)) tell(Topic::kPattern, pattern, listeners);
  }
  return told;
}

std::uint64_t Subscriptions::CountOf(Topic topic, ByteView name) const {
  const auto at = names_[At(topic)].find(name);
  return at == names_[At(topic)].end() ? 0 : at->second.size();
}

std::vector<Bytes> Subscriptions::Matching(Topic topic, ByteView pattern) const {
  std::vector<Bytes> names;
  for (const auto& [name, listeners] : names_[At(topic)]) {
    if (Matches(pattern, name)) names.push_back(name);
  }
  return names;
}

Finding Find(const Subscriptions& subscriptions, const Question& question) {
  Finding finding;
  switch (question.kind) {
    case Question::Kind::kTell:
      finding.counts = {subscriptions.Tell(question.topic, question.words[0], question.words[1])};
      break;
    case Question::Kind::kMatching:
      finding.names = subscriptions.Matching(question.topic, question.words[0]);
      break;
    case Question::Kind::kCount:
      for (const Bytes& name : question.words) {
        finding.counts.push_back(subscriptions.CountOf(question.topic, name));
      }
      break;
  }
  return finding;
}

std::uint64_t ReceiversIn(const std::vector<Bytes>& findings) {
  std::uint64_t receivers = 0;
  for (const Bytes& encoded : findings) {
    const Result<Finding> finding = Decode<Finding>(encoded);
    if (finding && !finding->counts.empty()) receivers += finding->counts[0];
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
