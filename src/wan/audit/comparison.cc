#include "wan/audit/comparison.h"

#include <algorithm>

#include "local/replica/recent_erasures.h"
#include "wan/audit/region_audit_peer.h"

namespace meridian::wan {
namespace {

constexpr std::size_t kPartitionsAtOnce = 64;
constexpr std::size_t kLeavesAtOnce = 4096;
constexpr std::size_t kQuestionsAtOnce = 16;
constexpr std::size_t kMendBytes = std::size_t{256} << 10;
constexpr std::size_t kListingsAtOnce = 16;
constexpr Duration kRegionTimeout = std::chrono::seconds(8);
constexpr int kTriesMax = 3;
constexpr int kLooksMax = 3;
constexpr std::size_t kRowsNoted = 100'000;

// Calls `each` with as many items at a time.
template <class T, class Function>
void InGroups(const std::vector<T>& all, std::size_t size, Function each) {
  for (std::size_t first = 0; first < all.size(); first += size) {
    const auto begin = all.begin() + static_cast<std::ptrdiff_t>(first);
    const std::size_t count = std::min(size, all.size() - first);
    each(std::vector<T>(begin, begin + static_cast<std::ptrdiff_t>(count)));
  }
}

std::uint64_t IdOf(const WanMessage& message) {
  return message.Visit([](const auto& one) -> std::uint64_t {
    if constexpr (requires { one.id; }) return one.id;
    return 0;
  });
}

void SetId(WanMessage& message, std::uint64_t id) {
  message.Visit([&](auto& one) {
    if constexpr (requires { one.id; }) one.id = id;
  });
}

// Each with the node that has it right.
std::vector<WantedRows> RowsOfSources(const std::vector<std::pair<NodeId, Bytes>>& rows) {
  std::map<NodeId, WantedRows> by_node;
  for (const auto& [node, key] : rows) {
    by_node[node].node = node;
    by_node[node].keys.push_back(key);
  }
  std::vector<WantedRows> wanted;
  for (auto& [node, rows_of_node] : by_node) wanted.push_back(std::move(rows_of_node));
  return wanted;
}

// A whole row over each form that wrong copies of it have.
void AddRestored(const RegionFinding& finding, const crdt::RowUpdate& row,
                 std::vector<local::Restored>& restored) {
  for (const Fixed64 expected : finding.expected) {
    const bool replaces = finding.replaces && expected.value != 0;
    restored.push_back({{crdt::StorageKey(row.key), expected, finding.cause, replaces}, row});
  }
}

}  // namespace

Comparison::Comparison(const topology::Ring& ring, RingCopies& copies, ComparisonOrder order,
                       std::uint64_t first_id, Duration settle, Send send)
    : ring_(ring),
      copies_(copies),
      order_(std::move(order)),
      settle_(settle),
      send_(std::move(send)),
      last_id_(first_id) {}

void Comparison::Start(Moment now) {
  ReadRoots(now, local::ScopeWithErasures(EpochMilliseconds(now.wall)));
}

void Comparison::ReadRoots(Moment now, crdt::TtlScope ttl) {
  ttl_ = ttl;
  const auto keys = copies_.SharedWith(order_.with, order_.placement, order_.share, order_.shares);
  figures_.partitions = keys.size();
  copies_.ReadRoots(now, keys, ttl, Step([this](Moment later, const local::CopyTold& mine) {
                      if (ttl_.IsOn() && !mine.ttl.IsOn()) return ReadRoots(later, {});
                      CompareRoots(later, mine.roots);
                    }));
}

void Comparison::CheckScope(crdt::TtlScope told) {
  if (ttl_.IsOn() && !told.IsOn()) figures_.complete = figures_.ttl_values = false;
}

// ---- questions to the other region

void Comparison::Ask(Moment now, Path path, WanMessage message, Answered then) {
  const std::uint64_t id = ++last_id_;
  SetId(message, id);
  figures_.round_trips = std::max(figures_.round_trips, path.depth);
  questions_[id] = {std::move(message), std::move(then), {}, 0};
  waiting_.push_back(id);
  ++steps_;
  SendNext(now);
}

void Comparison::Count(Moment now, const WanMessage& message) {
  const std::size_t bytes = Pack(message).size();
  figures_.bytes += bytes;
  if (order_.bytes_per_second == 0) return;
  const std::uint64_t microseconds = bytes * 1'000'000 / order_.bytes_per_second;
  free_at_ = std::max(free_at_, now.monotonic) + Duration(static_cast<std::int64_t>(microseconds));
}

void Comparison::SendNext(Moment now) {
  while (!waiting_.empty() && under_way_ < kQuestionsAtOnce && now.monotonic >= free_at_) {
    Question& question = questions_.at(waiting_.front());
    waiting_.pop_front();
    ++under_way_;
    ++question.tries;
    question.sent_at = now.monotonic;
    Count(now, question.message);
    send_(now, question.message);
  }
}

void Comparison::OnAnswer(Moment now, WanMessage& answer) {
  const auto question = questions_.find(IdOf(answer));
  if (question == questions_.end() || question->second.tries == 0) return;
  // Each answer follows its question in the list of messages.
  if (answer.index() != question->second.message.index() + 1) return;
  const auto answered = questions_.extract(question);
  --under_way_;
  Count(now, answer);
  answered.mapped().then(now, answer);
  --steps_;
  SendNext(now);
}

void Comparison::GiveUp(std::map<std::uint64_t, Question>::iterator question) {
  if (question->second.tries != 0) --under_way_;
  const auto* const copies = question->second.message.If<CopiesRequest>();
  if (copies != nullptr && !copies->pages.empty()) --listings_;
  std::erase(waiting_, question->first);
  questions_.erase(question);
  figures_.complete = false;
  --steps_;
}

void Comparison::After(Moment now, Duration time, std::function<void(Moment)> then) {
  ++steps_;
  later_.push_back({now.monotonic + time, std::move(then)});
}

void Comparison::LimitSettle(Duration most) {
  if (most >= settle_) return;
  for (Later& one : later_) one.due -= settle_ - most;
  settle_ = most;
}

void Comparison::Tick(Moment now) {
  for (auto next = questions_.begin(); next != questions_.end();) {
    const auto question = next++;
    Question& state = question->second;
    if (state.tries == 0 || now.monotonic - state.sent_at < kRegionTimeout) continue;
    if (state.tries == kTriesMax) {
      GiveUp(question);
      continue;
    }
    ++state.tries;
    state.sent_at = now.monotonic;
    Count(now, state.message);
    send_(now, state.message);
  }
  std::vector<Later> due;
  std::erase_if(later_, [&](Later& one) {
    if (now.monotonic < one.due) return false;
    due.push_back(std::move(one));
    return true;
  });
  for (const Later& one : due) {
    one.then(now);
    --steps_;
  }
  ListNext(now);
  SendNext(now);
}

Instant Comparison::NextDeadline() const {
  Instant next = kNever;
  for (const auto& [id, question] : questions_) {
    if (question.tries != 0) next = std::min(next, question.sent_at + kRegionTimeout);
  }
  for (const Later& one : later_) next = std::min(next, one.due);
  if (!waiting_.empty() && under_way_ < kQuestionsAtOnce) next = std::min(next, free_at_);
  return next;
}

void Comparison::Abort(Moment) {
  aborted_ = true;
  figures_.complete = false;
  while (!questions_.empty()) GiveUp(questions_.begin());
  steps_ -= later_.size() + to_list_.size();
  later_.clear();
  to_list_.clear();
}

// ---- sums

void Comparison::CompareRoots(Moment now, const std::vector<local::PartitionRoot>& mine) {
  figures_.complete &= mine.size() == figures_.partitions;
  const RootsRequest ask{0,   order_.placement, order_.share, order_.shares, DigestOfRoots(mine),
                         ttl_};
  Ask(now, {0, 1}, ask, [this, mine](Moment later, WanMessage& message) {
    const auto& answer = message.As<RootsAnswer>();
    if (ttl_.IsOn() && !answer.ttl.IsOn()) return ReadRoots(later, {});
    figures_.ttl_values = ttl_.IsOn();
    if (answer.equal) {
      figures_.partitions_done = mine.size();
      return;
    }
    std::map<crdt::PartitionKey, Fixed64> theirs;
    for (const local::PartitionRoot& root : answer.roots) theirs[root.key] = root.root;
    std::vector<crdt::PartitionKey> differing;
    for (const local::PartitionRoot& root : mine) {
      const auto other = theirs.find(root.key);
      if (other == theirs.end()) {
        figures_.complete = false;
      } else if (other->second == root.root) {
        ++figures_.partitions_done;
      } else {
        differing.push_back(root.key);
      }
    }
    InGroups(differing, kPartitionsAtOnce, [&](const auto& keys) {
      CompareBranches(later, keys, {0, 2});
    });
  });
}

void Comparison::CompareBranches(Moment now, const std::vector<crdt::PartitionKey>& keys,
                                 Path path) {
  local::CopyRead read;
  read.branches = keys;
  read.ttl = ttl_;
  const std::size_t count = keys.size();
  copies_.ReadSums(now, read, Step([=, this](Moment later, const local::CopyTold& mine) {
                     figures_.complete &= mine.branches.size() == count;
                     CheckScope(mine.ttl);
                     Ask(later, path, SumsRequest{0, mine.branches, {}, ttl_},
                         [=, this](Moment then, WanMessage& answer) {
                           CompareLeaves(then, answer.As<SumsAnswer>(), count, path);
                         });
                   }));
}

void Comparison::CompareLeaves(Moment now, const SumsAnswer& theirs, std::size_t partitions,
                               Path path) {
  CheckScope(theirs.ttl);
  local::CopyRead read;
  read.ttl = ttl_;
  std::map<local::BranchName, local::BranchLeaves> by_name;
  for (const local::BranchLeaves& branch : theirs.branches) {
    read.leaves.push_back({branch.key, branch.branch});
    by_name[read.leaves.back()] = branch;
  }
  copies_.ReadSums(now, read, Step([=, this](Moment later, const local::CopyTold& mine) {
                     figures_.partitions_done += partitions;
                     figures_.complete &= mine.leaves.size() == by_name.size();
                     CheckScope(mine.ttl);
                     Leaves differing;
                     for (const local::BranchLeaves& branch : mine.leaves) {
                       const auto other = by_name.find({branch.key, branch.branch});
                       if (other == by_name.end()) continue;
                       const std::size_t first = branch.branch * crdt::MerkleTree::kLeavesPerBranch;
                       for (std::size_t i = 0; i < branch.sums.size(); ++i) {
                         if (branch.sums[i] == other->second.sums[i]) continue;
                         differing.push_back({branch.key, static_cast<std::uint16_t>(first + i)});
                       }
                     }
                     LookAgain(later, differing, path.Next());
                   }));
}

void Comparison::LookAgain(Moment now, const Leaves& leaves, Path path) {
  figures_.leaves += leaves.size();
  InGroups(leaves, kLeavesAtOnce, [&](const Leaves& group) {
    After(now, settle_, [=, this](Moment later) { CompareAgain(later, group, path); });
  });
}

void Comparison::CompareAgain(Moment now, const Leaves& leaves, Path path) {
  local::CopyRead read;
  read.sums = leaves;
  // A node that has restarted, or was filled, does not know all that was erased recently.
  const crdt::TtlScope stored = crdt::TtlScope::StoredOnly().OnlyIf(ttl_.IsOn());
  read.ttl = stored;
  copies_.ReadSums(now, read, Step([=, this](Moment later, const local::CopyTold& mine) {
                     figures_.complete &= mine.sums.size() == leaves.size();
                     CheckScope(mine.ttl);
                     const SumsRequest ask{0, {}, mine.sums, stored};
                     Ask(later, path, ask, [=, this](Moment then, WanMessage& answer) {
                       CheckScope(answer.As<SumsAnswer>().ttl);
                       Pages pages;
                       for (const local::LeafName& leaf : answer.As<SumsAnswer>().leaves) {
                         pages.push_back({leaf, {}});
                       }
                       figures_.leaves_done +=
                           leaves.size() - std::min(leaves.size(), pages.size());
                       InGroups(pages, local::kCopyPages,
                                [&](const Pages& group) { List(then, group, path.Next()); });
                     });
                   }));
}

// ---- rows

void Comparison::List(Moment now, const Pages& pages, Path path) {
  ++steps_;
  to_list_.emplace_back(pages, path);
  ListNext(now);
}

void Comparison::ListNext(Moment now) {
  while (!to_list_.empty() && listings_ < kListingsAtOnce) {
    const auto [pages, path] = std::move(to_list_.front());
    to_list_.pop_front();
    ++listings_;
    copies_.List(now, pages, ttl_,
                 Step([this, pages = pages, path = path](Moment later, const NodeAnswers& answers) {
                   CompareRows(later, pages, answers, path);
                 }));
    --steps_;
  }
}

void Comparison::CompareRows(Moment now, const Pages& pages, const NodeAnswers& answers,
                             Path path) {
  CopiesRequest ask;
  ask.ttl = ttl_;
  std::vector<PageCopies> mine;
  for (const local::LeafPage& page : pages) {
    auto copies = CopiesOf(page, {}, answers);
    if (!copies) {
      figures_.complete = false;
      ++figures_.leaves_done;
      continue;
    }
    ask.pages.push_back({page, copies->to, MarksOf(*copies, copies_.SpeakerOf(page.leaf.key))});
    mine.push_back(std::move(*copies));
  }
  if (mine.empty()) {
    --listings_;
    return ListNext(now);
  }
  Ask(now, path, std::move(ask), [=, this](Moment later, WanMessage& answer) {
    --listings_;
    JudgePages(later, mine, answers, answer.As<CopiesAnswer>(), path.Next());
    ListNext(later);
  });
}

void Comparison::JudgePages(Moment now, const std::vector<PageCopies>& mine,
                            const NodeAnswers& answers, const CopiesAnswer& theirs, Path path) {
  Mends mends;
  Leaves to_verify;
  Pages rest;
  for (const PageCopies& page : mine) {
    const auto other = std::ranges::find(theirs.pages, page.page, &PageCopies::page);
    if (other == theirs.pages.end()) {
      figures_.complete = false;
      ++figures_.leaves_done;
      continue;
    }
    const crdt::PartitionKey key = page.page.leaf.key;
    Side here{&page, {}};
    Side there{&*other, {}};
    const auto add = [&](NodeId node, const std::vector<local::ListedSeen>& seen, Side& side) {
      const auto at = std::ranges::find(seen, key, &local::ListedSeen::key);
      if (at != seen.end()) side.seen[node] = &*at;
    };
    for (const auto& [node, told] : answers) add(node, told.seen, here);
    for (const NodeSeen& seen : theirs.seen) add(seen.node, seen.partitions, there);
    Mends found = JudgePage(here, there);
    if (!found.empty()) to_verify.push_back(page.page.leaf);
    std::ranges::move(found, std::back_inserter(mends));
    if (other->to.empty()) {
      ++figures_.leaves_done;
    } else {
      rest.push_back({page.page.leaf, other->to});
    }
  }
  MendThere(now, mends, path);
  MendHere(now, mends, path);
  if (path.looks + 1 < kLooksMax) LookAgain(now, to_verify, {path.looks + 1, path.depth + 1});
  if (!rest.empty()) List(now, rest, path);
}

std::vector<local::Copy> Comparison::Side::CopiesOf(const RowCopies* row) const {
  std::vector<local::Copy> copies;
  for (std::size_t i = 0; i < page->nodes.size(); ++i) {
    const auto known = seen.find(page->nodes[i]);
    if (known == seen.end()) continue;
    copies.push_back({page->nodes[i], row == nullptr ? nullptr : CopyAt(*row, i),
                      &known->second->seen, page->doubt[i] != 0, &known->second->cut,
                      page->now_ms[i]});
  }
  return copies;
}

// The rows that the other region tells of, and those of this one whose marks it does not know.
Comparison::Mends Comparison::JudgePage(const Side& mine, const Side& theirs) {
  std::set<std::uint64_t> unmatched;
  for (const Fixed64 mark : theirs.page->unmatched) unmatched.insert(mark.value);
  std::map<Bytes, std::pair<const RowCopies*, const RowCopies*>> rows;
  for (const RowCopies& row : theirs.page->rows) {
    rows[row.prints[0].storage_key].second = &row;
  }
  for (const RowCopies& row : mine.page->rows) {
    const Bytes& key = row.prints[0].storage_key;
    if (!theirs.page->to.empty() && key >= theirs.page->to) break;
    const bool differs = std::ranges::any_of(row.prints, [&](const local::RowPrint& print) {
      return unmatched.contains(MarkOf(print));
    });
    if (differs || rows.contains(key)) rows[key].first = &row;
  }
  Mends mends;
  for (const auto& [key, copies] : rows) {
    JudgeRow(key, mine.CopiesOf(copies.first), theirs.CopiesOf(copies.second), mends);
  }
  return mends;
}

void Comparison::JudgeRow(const Bytes& storage_key, const std::vector<local::Copy>& mine,
                          const std::vector<local::Copy>& theirs, Mends& mends) {
  const auto key = crdt::ParseStorageKey(storage_key);
  if (!key || !IsWanted(*key) || mine.empty() || theirs.empty()) return;
  const RowVerdict verdict = JudgeRegions(mine, theirs);
  figures_.left_to_ring += verdict.left_to_ring ? 1 : 0;
  for (const RegionFinding& finding : verdict.findings) {
    Note(*key, storage_key, finding);
    if (order_.mends && finding.source) mends.push_back({storage_key, finding});
  }
}

bool Comparison::IsWanted(const crdt::RowKey& key) const {
  return (!order_.space || key.space == *order_.space) && key.key.starts_with(order_.prefix);
}

void Comparison::Note(const crdt::RowKey& key, const Bytes& storage_key,
                      const RegionFinding& finding) {
  const RegionId wrong = finding.wrong == 0 ? ring_.self().region : order_.with;
  if (known_.contains({wrong, storage_key})) return;
  ++figures_.rows_differing;
  if (rows_.size() >= kRowsNoted) return;
  known_[{wrong, storage_key}] = rows_.size();
  rows_.push_back({key, wrong, finding.cause, false});
}

// ---- mends

void Comparison::MendThere(Moment now, const Mends& mends, Path path) {
  std::map<Bytes, RegionFinding> open;
  std::vector<std::pair<NodeId, Bytes>> sources;
  for (const Mend& mend : mends) {
    if (mend.finding.wrong == 0) continue;
    open[mend.storage_key] = mend.finding;
    sources.emplace_back(*mend.finding.source, mend.storage_key);
  }
  if (open.empty()) return;
  const auto send = [=, this](Moment later, std::vector<local::Restored> rows) {
    CopiesRequest ask;
    ask.mends = std::move(rows);
    Ask(later, path, std::move(ask), [this](Moment, WanMessage& answer) {
      const auto& mended = answer.As<CopiesAnswer>().mended;
      MarkMended(order_.with, {mended.begin(), mended.end()});
    });
  };
  copies_.Fetch(now, RowsOfSources(sources),
                Step([=, this](Moment later, const std::vector<crdt::RowUpdate>& rows) {
                  std::map<Bytes, RegionFinding> left = open;
                  std::vector<local::Restored> restored;
                  std::size_t bytes = 0;
                  for (const crdt::RowUpdate& row : rows) {
                    const auto finding = left.extract(crdt::StorageKey(row.key));
                    if (!finding) continue;
                    AddRestored(finding.mapped(), row, restored);
                    bytes += row.ApproximateBytes();
                    if (bytes < kMendBytes) continue;
                    send(later, std::exchange(restored, {}));
                    bytes = 0;
                  }
                  if (!restored.empty()) send(later, std::move(restored));
                  // An answer of a node has room for some megabytes.
                  Mends rest;
                  for (const auto& [key, finding] : left) rest.push_back({key, finding});
                  if (!rows.empty()) MendThere(later, rest, path);
                }));
}

void Comparison::MendHere(Moment now, const Mends& mends, Path path) {
  std::map<Bytes, RegionFinding> open;
  std::vector<std::pair<NodeId, Bytes>> sources;
  for (const Mend& mend : mends) {
    if (mend.finding.wrong != 0) continue;
    open[mend.storage_key] = mend.finding;
    sources.emplace_back(*mend.finding.source, mend.storage_key);
  }
  for (const WantedRows& wanted : RowsOfSources(sources)) {
    CopiesRequest ask;
    ask.wanted = {wanted};
    Ask(now, path, std::move(ask), [=, this](Moment later, WanMessage& answer) {
      const auto& rows = answer.As<CopiesAnswer>().rows;
      std::map<Bytes, const crdt::RowUpdate*> by_key;
      for (const crdt::RowUpdate& row : rows) by_key[crdt::StorageKey(row.key)] = &row;
      std::vector<local::Restored> restored;
      Mends rest;
      for (const Bytes& key : wanted.keys) {
        const auto row = by_key.find(key);
        if (row == by_key.end()) {
          rest.push_back({key, open.at(key)});
        } else {
          AddRestored(open.at(key), *row->second, restored);
        }
      }
      copies_.Mend(later, restored, Step([this](Moment, const std::set<Bytes>& right) {
                     MarkMended(ring_.self().region, right);
                   }));
      if (!rows.empty()) MendHere(later, rest, path);
    });
  }
}

void Comparison::MarkMended(RegionId region, const std::set<Bytes>& keys) {
  for (const Bytes& key : keys) {
    const auto known = known_.find({region, key});
    if (known == known_.end() || rows_[known->second].mended) continue;
    rows_[known->second].mended = true;
    ++figures_.rows_mended;
  }
}

}  // namespace meridian::wan
