#include "sim/checkers/type_checker.h"

#include <algorithm>
#include <memory>
#include <set>

#include "api/pages.h"
#include "base/fail_stop.h"
#include "crdt/types/life.h"
#include "crdt/types/types.h"

namespace meridian::sim {
namespace {

constexpr Duration kAnsweredWithin = std::chrono::seconds(1);

// Every delete that may be done was acknowledged before the write began.
bool IsAfterAll(const TypeOp& write, const std::vector<const TypeOp*>& deletes) {
  return std::ranges::all_of(deletes, [&](const TypeOp* one) {
    const bool may_be_late = one->ttl != Duration{} && write.unheard_since < one->ended;
    return !one->may_be_done() ||
           (one->fate == Fate::kAcked && one->ended < write.invoked && !may_be_late);
  });
}

// Whether some of the amounts add up to `sum`.
bool AddsUp(std::int64_t sum, const std::vector<std::int64_t>& amounts) {
  std::set<std::int64_t> sums{0};
  for (const std::int64_t amount : amounts) {
    std::set<std::int64_t> more;
    for (const std::int64_t one : sums) more.insert(one + amount);
    sums.merge(more);
  }
  return sums.contains(sum);
}

std::string Listed(const std::vector<const TypeOp*>& ops) {
  std::string text;
  for (const TypeOp* const op : ops) text += "\n    " + ToString(*op);
  return text;
}

// A set or map as a client reads it, page by page.
struct ListReader : std::enable_shared_from_this<ListReader> {
  ListReader(SimCluster& asked, ProcessId at, const KeyName& key, crdt::Kind kind)
      : cluster(asked), node(at), list{{key.first, key.second}, kind, {}, {}, {}, 2} {}

  void ReadOn() {
    cluster.Ask(node, list, [self = shared_from_this()](const api::ClientAnswer& answer) {
      if (answer.values.empty()) self->failure = " (" + answer.message + ")";
      if (!answer.values.empty()) self->Take(answer.values.front());
    });
  }
  void Take(const Bytes& value) {
    api::ElementPage page = OrStop(Decode<api::ElementPage>(value));
    for (api::ListedElement& one : page.elements) {
      if (!one.count) names.push_back(std::move(one.name));
    }
    list.after = std::move(page.next);
    has_ended = list.after.empty();
    if (!has_ended) ReadOn();
  }

  SimCluster& cluster;
  ProcessId node;
  api::List list;
  std::vector<Bytes> names;
  bool has_ended = false;
  std::string failure;
};

std::vector<ProcessId> OneOfEachRegion(const SimCluster& cluster, const std::string& space_name) {
  const topology::Topology& topology = cluster.topology();
  const topology::Namespace& space = *topology.FindNamespace(space_name);
  std::vector<ProcessId> nodes;
  for (const auto& [region, copies] : topology.FindPlacement(space.placement)->replicas) {
    nodes.push_back(NodeProcess(region, cluster.ring(region).region().nodes.back().id));
  }
  return nodes;
}

}  // namespace

void TypeChecker::Add(const topology::Namespace& space, const crdt::RowKey& key,
                      const crdt::Row& row) {
  const KeyName of{space.name, key.key};
  // Every TTL that the workload has given is over.
  types::KeyView& view = views_.try_emplace(of, space.policy, crdt::kNoDeadline - 1).first->second;
  if (const auto kind = crdt::KindOfLife(key.element)) view.SetHeader(*kind, row);
  const std::optional<crdt::Element> element = crdt::ParseElement(key.element);
  if (!element || element->kind == crdt::Kind::kRegister) return;
  const Name name{of, key.element.substr(0, key.element.size() - element->owner.size())};
  if (element->owner == crdt::kFoldOwner) {
    const crdt::Fold& fold = folds_[name] = view.ReadFold(element->kind, row);
    counts_[name] += view.ShowsSum(element->kind, fold) ? fold.sum.whole : 0;
  } else if (!element->IsCell()) {
    is_there_[name] = view.Add(key.element, row);
  } else if (!folds_[name].Hides(crdt::GenerationOf(element->owner))) {
    counts_[name] += worth_(row, view.ReadCell(element->kind, row));
  }
}

void TypeChecker::ReadRows(const SimCluster& cluster) {
  std::set<Bytes> read;  // replicas are equal: one of each is enough
  for (const TypeOp& op : history_) keys_.insert(op.key);
  for (const ProcessId process : cluster.nodes()) {
    OrStop(cluster.at(process).disk().Scan(Column::kData, {}, {}, [&](const Entry& entry) {
      const crdt::RowKey key = OrStop(crdt::ParseStorageKey(entry.key));
      if (key.element.empty()) return true;
      const topology::Namespace& space = *topology_->FindNamespace(key.space);
      if (!keys_.contains({space.name, key.key}) || !read.insert(Bytes(entry.key)).second) {
        return true;
      }
      Add(space, key, OrStop(crdt::DecodeRow(entry.value)));
      return true;
    }));
  }
}

std::map<TypeChecker::Name, TypeChecker::Judged> TypeChecker::Sorted() const {
  std::map<Name, Judged> all;
  for (const TypeOp& op : history_) {
    if (op.kind != TypeOpKind::kDelete) all[{op.key, op.element}].writes.push_back(&op);
  }
  for (auto& [name, judged] : all) {
    for (const TypeOp& op : history_) {
      if (op.Deletes(*judged.writes.front())) judged.deletes.push_back(&op);
    }
  }
  return all;
}

std::size_t TypeChecker::DisksLost(RegionId region, Instant from, Instant to) const {
  std::set<ProcessId> nodes;
  for (const auto& [node, at] : disks_lost_) {
    if (node.region == region && at >= from && at <= to) nodes.insert(node);
  }
  return nodes.size();
}

bool TypeChecker::IsSure(const TypeOp& op) const {
  return op.fate == Fate::kAcked && op.copies > DisksLost(op.region, op.invoked, kNever);
}

bool TypeChecker::IsIncluded(const TypeOp& increment, const Judged& all) const {
  if (IsSure(increment)) return true;
  if (increment.contributor.empty() || !all.deletes.empty()) return false;
  return std::ranges::any_of(all.writes, [&](const TypeOp* later) {
    return later->contributor == increment.contributor && later->nth > increment.nth &&
           IsSure(*later);
  });
}

bool TypeChecker::HadToSee(const TypeOp& erase, const TypeOp& write) const {
  if (!IsSure(erase) || write.fate != Fate::kAcked || write.sloppy) return false;
  // A map's later pages spare a counter that was incremented since the first.
  if (write.kind == TypeOpKind::kIncrement && erase.element.empty()) return false;
  if (write.region != erase.region || write.ended >= erase.invoked) return false;
  const topology::Namespace& space = *topology_->FindNamespace(write.key.first);
  const std::size_t n = topology_->FindPlacement(space.placement)->replicas.at(write.region);
  return write.copies + std::min(erase.copies, n / 2 + 1) > n &&
         DisksLost(write.region, write.invoked, erase.ended) == 0;
}

void TypeChecker::CheckCounter(const Name& name, const Judged& all, Violations& violations) const {
  std::int64_t sure = 0;
  std::vector<std::int64_t> perhaps;
  for (const TypeOp* const op : all.writes) {
    if (!op->may_be_done()) continue;
    if (std::ranges::any_of(all.deletes, [&](const auto* one) { return HadToSee(*one, *op); })) {
      continue;
    }
    if (IsIncluded(*op, all) && IsAfterAll(*op, all.deletes)) {
      sure += op->by;
    } else {
      perhaps.push_back(op->by);
    }
  }
  const auto held = counts_.find(name);
  const std::int64_t count = held == counts_.end() ? 0 : held->second;
  if (AddsUp(count - sure, perhaps)) return;
  violations.Add("miscounted: the counter holds " + std::to_string(count) + ", and " +
                 std::to_string(sure) + " is certain, " + std::to_string(perhaps.size()) +
                 " increments are not:" + Listed(all.writes) + Listed(all.deletes));
}

void TypeChecker::CheckElement(const Name& name, const Judged& all, Violations& violations) const {
  const auto held = is_there_.find(name);
  const bool is_there = held != is_there_.end() && held->second;
  const auto must_stay = std::ranges::find_if(
      all.writes, [&](const TypeOp* put) { return IsSure(*put) && IsAfterAll(*put, all.deletes); });
  if (!is_there && must_stay != all.writes.end()) {
    violations.Add("gone: " + ToString(**must_stay) + " is not there:" + Listed(all.writes) +
                   Listed(all.deletes));
  }
  if (!is_there) return;
  if (std::ranges::none_of(all.writes, &TypeOp::may_be_done)) {
    violations.Add("surfaced: an element exists although every put of it was refused:" +
                   Listed(all.writes));
  }
  const auto removes_all = [&](const TypeOp* erase) {
    return std::ranges::all_of(all.writes, [&](const TypeOp* put) {
      return !put->may_be_done() || (!put->may_repeat && HadToSee(*erase, *put));
    });
  };
  const auto remover = std::ranges::find_if(all.deletes, removes_all);
  if (remover == all.deletes.end()) return;
  violations.Add("back: " + ToString(**remover) + " had to see every put of what is there:" +
                 Listed(all.writes) + Listed(all.deletes));
}

void TypeChecker::Check(const SimCluster& cluster, Violations& violations) {
  topology_ = &cluster.topology();
  disks_lost_ = cluster.disks_lost();
  ReadRows(cluster);
  for (const auto& [name, judged] : Sorted()) {
    if (judged.writes.front()->kind == TypeOpKind::kIncrement) {
      CheckCounter(name, judged, violations);
    } else {
      CheckElement(name, judged, violations);
    }
  }
}

// Fields that are counters are asked for as such.
std::vector<Bytes> TypeChecker::NamesOf(const KeyName& key, crdt::Kind kind) const {
  std::vector<Bytes> names;
  for (const auto& [name, is_there] : is_there_) {
    const std::optional<crdt::Element> element = crdt::ParseElement(name.second);
    if (name.first == key && element->kind == kind && is_there) names.push_back(element->name);
  }
  return names;
}

void TypeChecker::CheckCounts(SimCluster& cluster, const std::vector<ProcessId>& nodes,
                              Violations& violations) const {
  using Shown = std::map<std::pair<ProcessId, Name>, std::int64_t>;
  const auto shown = std::make_shared<Shown>();
  for (const ProcessId node : nodes) {
    for (const auto& [name, count] : counts_) {
      const api::GetCounter get{{name.first.first, name.first.second, {}, name.second}};
      cluster.Ask(node, get, [shown, at = std::pair(node, name)](const api::ClientAnswer& answer) {
        if (answer.status == api::Status::kNotFound) (*shown)[at] = 0;
        if (!answer.values.empty()) (*shown)[at] = std::stoll(answer.values.front());
      });
    }
  }
  cluster.RunFor(kAnsweredWithin);
  for (const ProcessId node : nodes) {
    for (const auto& [name, count] : counts_) {
      const auto one = shown->find({node, name});
      if (one != shown->end() && one->second == count) continue;
      violations.Add("misread: " + ToString(node) + " shows " +
                     (one == shown->end() ? "nothing" : std::to_string(one->second)) +
                     " for a counter of " + name.first.second + " that holds " +
                     std::to_string(count));
    }
  }
}

void TypeChecker::CheckLists(SimCluster& cluster, const std::vector<ProcessId>& nodes,
                             Violations& violations) const {
  std::vector<std::shared_ptr<ListReader>> lists;
  for (const ProcessId node : nodes) {
    for (const auto& [space, key] : keys_) {
      for (const crdt::Kind kind : {crdt::Kind::kSet, crdt::Kind::kMap}) {
        lists.push_back(std::make_shared<ListReader>(cluster, node, KeyName{space, key}, kind));
        lists.back()->ReadOn();
      }
    }
  }
  cluster.RunFor(kAnsweredWithin);
  for (const auto& one : lists) {
    const api::List& list = one->list;
    if (one->has_ended && one->names == NamesOf({list.space, list.key}, list.kind)) continue;
    violations.Add("misread: " + ToString(one->node) + " lists " +
                   std::to_string(one->names.size()) + " elements of " + list.key +
                   ", which are not those that it holds" + one->failure);
  }
}

void TypeChecker::CheckAnswers(SimCluster& cluster, Violations& violations) const {
  if (keys_.empty()) return;
  const std::vector<ProcessId> nodes = OneOfEachRegion(cluster, keys_.begin()->first);
  CheckCounts(cluster, nodes, violations);
  CheckLists(cluster, nodes, violations);
}

}  // namespace meridian::sim
