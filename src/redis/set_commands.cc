// SADD, SREM and their kin: the members of a set (redis/lookups).

#include <algorithm>
#include <utility>

#include "redis/command_table.h"
#include "redis/lookups.h"
#include "redis/scanning.h"

namespace meridian::redis {
namespace {

std::vector<Bytes> MembersOf(const Call& call) {
  std::vector<Bytes> members(call.words.begin() + 2, call.words.end());
  std::ranges::sort(members);
  members.erase(std::ranges::unique(members).begin(), members.end());
  return members;
}

template <class Command>
std::vector<api::Command> ForEach(const Call& call, const std::vector<Bytes>& members) {
  std::vector<api::Command> commands;
  for (const Bytes& member : members) {
    commands.emplace_back(call.About<Command>(call.words[1], api::MemberElement(member)));
  }
  return commands;
}

bool IsMember(const api::ClientAnswer& answer) {
  return answer.status != api::Status::kNotFound;
}

// Also those that are there already: so they stay if another region removes them meanwhile.
void AddMembers(Call& call) {
  const std::vector<Bytes> members = MembersOf(call);
  AskUnlessOther(call, call.words[1], Shape::kSet, ForEach<api::Get>(call, members),
                 [members](Call& read) {
                   const auto held = std::ranges::count_if(read.answers, IsMember);
                   const auto added = static_cast<std::int64_t>(members.size()) - held;
                   read.Ask(ForEach<api::Put>(read, members),
                            [added](Call& done) { done.reply.Integer(added); });
                 });
}

void RemoveMembers(Call& call) {
  const Bytes key = call.words[1];
  std::vector<api::Clear> clears;
  for (const Bytes& member : MembersOf(call)) {
    clears.push_back(ClearOf(call, key, api::Kind::kSet, api::MemberElement(member)));
  }
  ClearAll(call, std::move(clears), [key](Call& done, const auto& removed) {
    ReplyWithRemoved(done, key, Shape::kSet, removed);
  });
}

// `then` replies by the answers about the members, in the order in which they were named.
void AskAboutMembers(Call& call, Call::Then then) {
  const std::vector<Bytes> members(call.words.begin() + 2, call.words.end());
  AskUnlessOther(call, call.words[1], Shape::kSet, ForEach<api::Get>(call, members),
                 std::move(then));
}

void HasMember(Call& call) {
  AskAboutMembers(call, [](Call& read) { read.reply.Integer(IsMember(read.answers[0]) ? 1 : 0); });
}

void HasMembers(Call& call) {
  AskAboutMembers(call, [](Call& read) {
    read.reply.Array(read.answers.size());
    for (const api::ClientAnswer& answer : read.answers) {
      read.reply.Integer(IsMember(answer) ? 1 : 0);
    }
  });
}

void AllMembers(Call& call) {
  CollectPages(call, call.words[1], Shape::kSet, [](Call& read, const Elements& elements) {
    read.reply.Set(elements.size());
    for (const api::ListedElement& member : elements) read.reply.Text(member.name);
  });
}

void CountMembers(Call& call) {
  CountPages(call, call.words[1], Shape::kSet);
}

void ScanMembers(Call& call) {
  ScanElements(call, Shape::kSet);
}

constexpr RedisCommand kSetCommands[] = {
    {"sadd", -3, Use::kWrites, 1, 1, 1, AddMembers, "set", "Adds one or more members to a set.",
     "an add wins over a concurrent remove in another region"},
    {"scard", 2, Use::kReads, 1, 1, 1, CountMembers, "set", "Returns the number of members.", "",
     kMayFallBack},
    {"sismember", 3, Use::kReads, 1, 1, 1, HasMember, "set",
     "Determines whether a member belongs to a set.", "", kMayFallBack},
    {"smembers", 2, Use::kReads, 1, 1, 1, AllMembers, "set", "Returns all members of a set.",
     "up to 64 MiB; sorted bytewise", kMayFallBack},
    {"smismember", -3, Use::kReads, 1, 1, 1, HasMembers, "set",
     "Determines whether members belong to a set.", "", kMayFallBack},
    {"srem", -3, Use::kWrites, 1, 1, 1, RemoveMembers, "set",
     "Removes one or more members from a set.", "a concurrent add in another region survives"},
    {"sscan", -3, Use::kReads, 1, 1, 1, ScanMembers, "set", "Iterates over members of a set.",
     "a cursor works on another node only for clients with write access to all namespaces",
     kUnsequenced},
};

}  // namespace

std::span<const RedisCommand> SetCommands() {
  return kSetCommands;
}

}  // namespace meridian::redis
