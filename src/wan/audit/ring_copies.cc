#include "wan/audit/ring_copies.h"

#include <algorithm>

namespace meridian::wan {
namespace {

constexpr Duration kRootsPatience = std::chrono::seconds(2);
constexpr Duration kPatience = std::chrono::seconds(10);
constexpr Duration kRestOfSilent = std::chrono::seconds(20);

template <class T>
void MoveTo(std::vector<T>& all, std::vector<T>& more) {
  std::ranges::move(more, std::back_inserter(all));
}

}  // namespace

std::vector<crdt::PartitionKey> RingCopies::SharedWith(RegionId other, PlacementId placement,
                                                       std::uint32_t share,
                                                       std::uint32_t shares) const {
  std::vector<crdt::PartitionKey> keys = ring_.Partitions();
  std::erase_if(keys, [&](crdt::PartitionKey key) {
    if (placement.value != 0 && key.placement != placement) return true;
    const topology::Placement* const held = ring_.topology().FindPlacement(key.placement);
    return held == nullptr || !held->IsSharedWith(other) || key.partition.value % shares != share;
  });
  return keys;
}

std::vector<NodeId> RingCopies::PrimariesOf(crdt::PartitionKey key) const {
  const topology::PreferenceList* const list = ring_.ListOf(key);
  return list == nullptr ? std::vector<NodeId>{} : list->Primaries();
}

NodeId RingCopies::SpeakerOf(crdt::PartitionKey key) const {
  const std::vector<NodeId> primaries = PrimariesOf(key);
  const auto known = speakers_.find(key);
  if (known != speakers_.end() && std::ranges::count(primaries, known->second) != 0) {
    return known->second;
  }
  return primaries.empty() ? NodeId{} : primaries.front();
}

void RingCopies::Ask(Moment now, std::map<NodeId, local::CopyRead> reads, crdt::TtlScope ttl,
                     Duration patience, Then<NodeAnswers> then) {
  const std::uint64_t id = ++last_id_;
  std::map<NodeId, Bytes> messages;
  for (auto& [node, read] : reads) {
    read.id = id;
    read.ttl = ttl;
    messages[node] = local::Pack(read);
  }
  readings_[id] = {Send(now, std::move(messages), patience), {}, std::move(then)};
}

RingCopies::Asked RingCopies::Send(Moment now, std::map<NodeId, Bytes> messages,
                                   Duration patience) {
  std::erase_if(messages, [&](const auto& message) { return Rests(now, message.first); });
  Asked asked{std::move(messages), patience, now.monotonic, now.monotonic + patience};
  // Nobody to be asked: told at the next tick, for the caller is not done yet.
  if (asked.silent.empty()) asked.deadline = now.monotonic;
  AskAgain(now, asked);
  return asked;
}

void RingCopies::AskAgain(Moment now, Asked& asked) {
  if (now.monotonic < asked.next_try) return;
  asked.next_try = now.monotonic + asked.patience / 4;
  for (const auto& [node, body] : asked.silent) turn_.Send(ring_.Process(node), body);
}

bool RingCopies::Rests(Moment now, NodeId node) const {
  const auto rests = rests_until_.find(node);
  return rests != rests_until_.end() && now.monotonic < rests->second;
}

void RingCopies::ReadRoots(Moment now, const std::vector<crdt::PartitionKey>& keys,
                           crdt::TtlScope ttl, Then<local::CopyTold> then) {
  std::map<NodeId, local::CopyRead> reads;
  for (const crdt::PartitionKey key : keys) {
    for (const NodeId node : PrimariesOf(key)) reads[node].roots.push_back(key);
  }
  Ask(now, std::move(reads), ttl, kRootsPatience,
      [this, keys, ttl, then](Moment later, const NodeAnswers& answers) {
        std::map<crdt::PartitionKey, std::map<NodeId, Fixed64>> told;
        for (const auto& [node, answer] : answers) {
          for (const local::PartitionRoot& root : answer.roots) told[root.key][node] = root.root;
        }
        local::CopyTold all;
        all.ttl = ttl;
        for (const crdt::PartitionKey key : keys) {
          const auto by_node = told.find(key);
          if (by_node == told.end()) continue;
          for (const NodeId node : PrimariesOf(key)) {
            const auto root = by_node->second.find(node);
            if (root == by_node->second.end()) continue;
            speakers_[key] = node;
            all.roots.push_back({key, root->second});
            all.ttl = all.ttl.OnlyIf(answers.at(node).ttl.IsOn());
            break;
          }
        }
        then(later, std::move(all));
      });
}

void RingCopies::ReadSums(Moment now, const local::CopyRead& wanted, Then<local::CopyTold> then) {
  std::map<NodeId, local::CopyRead> reads;
  for (const auto& key : wanted.branches) reads[SpeakerOf(key)].branches.push_back(key);
  for (const auto& name : wanted.leaves) reads[SpeakerOf(name.key)].leaves.push_back(name);
  for (const auto& leaf : wanted.sums) reads[SpeakerOf(leaf.key)].sums.push_back(leaf);
  const crdt::TtlScope ttl = wanted.ttl;
  Ask(now, std::move(reads), ttl, kPatience, [ttl, then](Moment later, NodeAnswers answers) {
    local::CopyTold all;
    all.ttl = ttl;
    for (auto& [node, told] : answers) {
      all.ttl = all.ttl.OnlyIf(told.ttl.IsOn());
      MoveTo(all.branches, told.branches);
      MoveTo(all.leaves, told.leaves);
      MoveTo(all.sums, told.sums);
    }
    then(later, std::move(all));
  });
}

void RingCopies::List(Moment now, const std::vector<local::LeafPage>& pages, crdt::TtlScope ttl,
                      Then<NodeAnswers> then) {
  std::map<NodeId, local::CopyRead> reads;
  for (const local::LeafPage& page : pages) {
    for (const NodeId node : PrimariesOf(page.leaf.key)) reads[node].pages.push_back(page);
  }
  Ask(now, std::move(reads), ttl, kPatience, std::move(then));
}

void RingCopies::Fetch(Moment now, const std::vector<WantedRows>& wanted,
                       Then<std::vector<crdt::RowUpdate>> then) {
  std::map<NodeId, local::CopyRead> reads;
  const std::vector<NodeId>& nodes = ring_.Nodes();
  for (const WantedRows& rows : wanted) {
    if (std::ranges::count(nodes, rows.node) == 0) continue;
    std::vector<Bytes>& keys = reads[rows.node].rows;
    keys.insert(keys.end(), rows.keys.begin(), rows.keys.end());
  }
  Ask(now, std::move(reads), {}, kPatience, [then](Moment later, NodeAnswers answers) {
    std::vector<crdt::RowUpdate> rows;
    for (auto& [node, told] : answers) MoveTo(rows, told.rows);
    then(later, std::move(rows));
  });
}

void RingCopies::Mend(Moment now, const std::vector<local::Restored>& rows,
                      Then<std::set<Bytes>> then) {
  const std::uint64_t id = ++last_id_;
  Mending mending;
  mending.then = std::move(then);
  // Places are of the whole list, so each node is sent all of it; it leaves what is not its own.
  std::set<NodeId> nodes;
  for (const local::Restored& row : rows) {
    mending.keys.push_back(row.mend.storage_key);
    if (row.mend.storage_key != crdt::StorageKey(row.update.key)) continue;
    const std::vector<NodeId> primaries =
        PrimariesOf(ring_.PartitionOfToken(row.update.key.placement, row.update.key.token()));
    mending.needed[row.mend.storage_key] = primaries.size() / 2 + 1;
    nodes.insert(primaries.begin(), primaries.end());
  }
  const Bytes body = local::Pack(local::CopyMend{id, rows});
  std::map<NodeId, Bytes> messages;
  for (const NodeId node : nodes) messages[node] = body;
  mending.asked = Send(now, std::move(messages), kPatience);
  mendings_[id] = std::move(mending);
}

void RingCopies::OnTold(Moment now, NodeId from, local::CopyTold told) {
  const auto reading = readings_.find(told.id);
  if (reading == readings_.end() || reading->second.asked.silent.erase(from) == 0) return;
  reading->second.answers[from] = std::move(told);
  if (reading->second.asked.silent.empty()) End(now, reading);
}

void RingCopies::OnMended(Moment now, NodeId from, const local::CopyMended& mended) {
  const auto mending = mendings_.find(mended.id);
  if (mending == mendings_.end() || mending->second.asked.silent.erase(from) == 0) return;
  Mending& state = mending->second;
  for (const std::uint32_t place : mended.done) {
    if (place < state.keys.size()) state.right[state.keys[place]].insert(from);
  }
  if (state.asked.silent.empty()) End(now, mending);
}

void RingCopies::End(Moment now, std::map<std::uint64_t, Reading>::iterator reading) {
  const auto ended = readings_.extract(reading);
  for (const auto& [node, body] : ended.mapped().asked.silent) {
    rests_until_[node] = now.monotonic + kRestOfSilent;
  }
  ended.mapped().then(now, std::move(ended.mapped().answers));
}

void RingCopies::End(Moment now, std::map<std::uint64_t, Mending>::iterator mending) {
  const auto ended = mendings_.extract(mending);
  const Mending& state = ended.mapped();
  std::set<Bytes> right;
  for (const auto& [key, nodes] : state.right) {
    const auto needed = state.needed.find(key);
    if (needed != state.needed.end() && nodes.size() >= needed->second) right.insert(key);
  }
  state.then(now, std::move(right));
}

template <class States>
void RingCopies::EndDue(Moment now, States& states) {
  const std::uint64_t last = last_id_;
  for (;;) {
    const auto due = std::ranges::find_if(
        states, [&](const auto& one) { return now.monotonic >= one.second.asked.deadline; });
    if (due == states.end() || due->first > last) return;
    End(now, due);
  }
}

void RingCopies::Tick(Moment now) {
  EndDue(now, readings_);
  EndDue(now, mendings_);
  for (auto& [id, reading] : readings_) AskAgain(now, reading.asked);
  for (auto& [id, mending] : mendings_) AskAgain(now, mending.asked);
}

Instant RingCopies::NextDeadline() const {
  Instant next = kNever;
  const auto consider = [&](const Asked& asked) {
    next = std::min({next, asked.next_try, asked.deadline});
  };
  for (const auto& [id, reading] : readings_) consider(reading.asked);
  for (const auto& [id, mending] : mendings_) consider(mending.asked);
  return next;
}

void RingCopies::Forget(Moment now) {
  speakers_.clear();
  for (auto& [id, reading] : readings_) {
    reading.asked.deadline = now.monotonic;
    reading.asked.silent.clear();  // they may not even be asked any more
  }
  for (auto& [id, mending] : mendings_) mending.asked.deadline = now.monotonic;
  EndDue(now, readings_);
  EndDue(now, mendings_);
}

}  // namespace meridian::wan
