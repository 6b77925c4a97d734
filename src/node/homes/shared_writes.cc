#include "node/homes/shared_writes.h"

#include <algorithm>
#include <utility>

#include "api/home_program.h"
#include "api/perhaps_done.h"
#include "api/request_rules.h"
#include "base/check.h"

namespace meridian::node {
namespace {

// Commands name their scripts by their places in the program's list.
bool HaveSameTerms(const api::Program& one, const api::Program& other) {
  return one.is_resp3 == other.is_resp3 && one.may_use_all == other.may_use_all &&
         one.MayPublish() == other.MayPublish() && one.names == other.names;
}

std::size_t BytesWithoutScripts(const api::Transact& step) {
  std::size_t bytes = step.ProgramBytes();
  for (const Bytes& script : step.commands->names) bytes -= script.size();
  return bytes;
}

}  // namespace

bool SharedWrites::MayShare(const api::Transact& step) {
  return step.is_shareable && step.writes && step.options.timeout_ms == 0 && step.room != 0 &&
         step.ProgramBytes() <= kBytesMax;
}

void SharedWrites::Add(NamespaceId space, ClientStep write) {
  MERIDIAN_CHECK(MayShare(write.step));
  Database& database = databases_[space];
  database.waiting.push_back(std::move(write));
  if (database.waiting.size() == kStepsMax) FormGroups(space, database);
}

void SharedWrites::AddAlone(NamespaceId space, ClientStep write) {
  due_.emplace_back(Group{space}).members.push_back(std::move(write));
  next_due_ = Instant{};
}

void SharedWrites::FormGroups(NamespaceId space, Database& database) {
  const std::size_t first = due_.size();
  std::vector<std::size_t> sizes;
  for (ClientStep& write : database.waiting) {
    const std::size_t bytes = BytesWithoutScripts(write.step);
    const auto suits = [&](std::size_t group) {
      return sizes[group] + bytes <= kBytesMax &&
             HaveSameTerms(*due_[first + group].members[0].step.commands, *write.step.commands);
    };
    std::size_t group = 0;
    while (group < sizes.size() && !suits(group)) ++group;
    if (group == sizes.size()) {
      sizes.push_back(0);
      due_.push_back({space});
    }
    sizes[group] += bytes;
    due_[first + group].members.push_back(std::move(write));
  }
  database.waiting.clear();
}

std::vector<SharedWrites::Group> SharedWrites::TakeDue(Instant now) {
  next_due_ = kNever;
  for (auto& [space, database] : databases_) {
    if (database.waiting.empty()) continue;
    if (database.under_way == 0 || now >= database.sent_at + kLinger) FormGroups(space, database);
    if (!database.waiting.empty()) next_due_ = std::min(next_due_, database.sent_at + kLinger);
  }
  for (const Group& group : due_) {
    Database& database = databases_[group.space];
    ++database.under_way;
    // Groups that leave early must not prolong the wait of other writes.
    if (database.waiting.empty()) database.sent_at = now;
  }
  return std::exchange(due_, {});
}

void SharedWrites::OnEnded(NamespaceId space) {
  Database& database = databases_.at(space);
  MERIDIAN_CHECK(database.under_way != 0);
  if (--database.under_way != 0) return;
  if (database.waiting.empty()) {
    databases_.erase(space);
  } else {
    next_due_ = Instant{};
  }
}

std::size_t SharedWrites::waiting() const {
  std::size_t count = due_.size();
  for (const auto& [space, database] : databases_) count += database.waiting.size();
  return count;
}

// All replies together fit into the least room, so no connection gets more than it has reserved.
api::Transact JoinSteps(const std::vector<ClientStep>& members) {
  MERIDIAN_CHECK(!members.empty());
  api::Transact joined = members[0].step;
  if (members.size() == 1) return joined;
  auto program = std::make_shared<api::Program>(*joined.commands);
  for (std::size_t i = 1; i < members.size(); ++i) {
    // A member gets the rights of the first, so it must have them itself.
    MERIDIAN_CHECK(members[i].step.commands->may_use_all == program->may_use_all);
    MERIDIAN_CHECK(members[i].step.writes == joined.writes);
    const std::vector<api::Unit>& units = members[i].step.commands->units;
    program->units.insert(program->units.end(), units.begin(), units.end());
    joined.room = std::min(joined.room, members[i].step.room);
  }
  joined.Carry(std::move(program));
  return joined;
}

std::vector<api::ClientAnswer> SplitAnswer(const api::ClientAnswer& whole,
                                           const std::vector<ClientStep>& members) {
  std::optional<api::HomeResult> result = api::HomeResultIn(whole);
  // The first unit needs more room, or its flush an audit.
  if (api::RoomWantedBy(whole) || (result && result->units.empty())) return {whole};
  const api::HomeNote note = api::HomeNoteIn(whole);
  std::vector<api::ClientAnswer> answers;
  std::size_t next = 0;
  for (const ClientStep& member : members) {
    if (!result || next == result->units.size()) break;
    api::HomeResult own;
    while (next < result->units.size() && own.units.size() < member.step.commands->units.size())
      own.units.push_back(std::move(result->units[next++]));
    answers.push_back(api::HomeAnswerOf(api::EncodeHomeResult(own), note));
  }
  if (result && next == result->units.size()) return answers;
  api::ClientAnswer failure = Refused(api::Status::kUnavailable, "the home's answer is damaged");
  api::MarkPerhapsDone(failure);
  answers.assign(members.size(), failure);
  return answers;
}

}  // namespace meridian::node
