#include "redis/jobs/quorum_writes.h"

#include <utility>

#include "base/codec.h"
#include "redis/jobs/quorum_reads.h"

namespace meridian::redis {
namespace {

constexpr std::size_t kTimedPutsAtOnce = 256;

// Much that was deleted may lie before the first entry, and then there is a next page.
bool MayHaveFound(api::Kind kind, const api::ClientAnswer& look) {
  if (!crdt::IsCollection(kind)) return IsFound(look);
  const api::ElementPage page = ElementsIn(look);
  return !page.elements.empty() || !page.next.empty();
}

}  // namespace

void WriteRound::Add(api::Command request) {
  const auto* const clear = api::WriteIn<api::Clear>(std::get<api::KeyCommand>(request));
  if (clear != nullptr) sequels.emplace(requests.size(), Sequel{*clear});
  requests.push_back(std::move(request));
}

void WriteRound::AddClearIfFound(api::KeyCommand look, api::Clear clear) {
  api::OnKeyOf(look).options.replicas = 1;
  sequels.emplace(requests.size(), Sequel{std::move(clear), true});
  requests.emplace_back(std::move(look));
}

WriteRound WriteRound::Rest(const std::vector<api::ClientAnswer>& answers) const {
  WriteRound rest;
  for (const auto& [place, sequel] : sequels) {
    const api::ClientAnswer& answer = answers[place];
    if (sequel.follows_look) {
      if (MayHaveFound(sequel.clear.kind, answer)) rest.Add(sequel.clear);
      continue;
    }
    auto cleared = Decode<api::Cleared>(answer.values.empty() ? ByteView() : answer.values[0]);
    if (!cleared || cleared->next.empty()) continue;
    api::Clear next = sequel.clear;
    next.after = std::move(cleared->next);
    rest.Add(std::move(next));
  }
  return rest;
}

void QuorumWrites::AddPut(api::Put put) {
  if (put.expires_in_ms != 0 && Late(Sort::kPut).requests.size() >= kTimedPutsAtOnce)
    rounds_.resize(rounds_.size() + 2);
  Late(Sort::kPut).Add(std::move(put));
}

std::size_t QuorumWrites::Open(Sort sort) {
  if (std::exchange(sort_, sort) != sort || rounds_.empty()) rounds_.resize(rounds_.size() + 2);
  return rounds_.size() - 2;
}

}  // namespace meridian::redis
