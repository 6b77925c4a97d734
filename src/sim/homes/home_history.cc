#include "sim/homes/home_history.h"

#include <algorithm>
#include <iterator>

#include "sim/homes/home_model.h"
#include "sim/homes/home_wire.h"

namespace meridian::sim {
namespace {

constexpr ByteView kOwedPops[] = {"LPOP", "RPOP", "BLPOP", "BRPOP", "ZPOPMIN", "BZPOPMIN"};

bool IsQueueElement(const Bytes& word) {
  return word.starts_with('e') || word.starts_with("~e");
}

}  // namespace

bool HomeOp::WritesInHome() const {
  return !std::ranges::all_of(commands, IsReadOnlyInHome);
}

std::vector<Bytes> HomeOp::Pushed() const {
  std::vector<Bytes> elements;
  for (const RedisWords& words : commands) {
    std::ranges::copy_if(words, std::back_inserter(elements), IsQueueElement);
  }
  return elements;
}

std::vector<Bytes> HomeOp::Shown() const {
  std::vector<Bytes> elements;
  for (const Bytes& reply : replies) {
    std::ranges::copy_if(TextsOfReply(reply), std::back_inserter(elements), IsQueueElement);
  }
  return elements;
}

bool HomeOp::IsPop() const {
  return !is_transaction && std::ranges::count(kOwedPops, commands[0][0]) != 0;
}

std::vector<Bytes> HomeOp::AwaitedForEver() const {
  const RedisWords& words = commands[0];
  if (!words[0].starts_with('B') || words.back() != "0") return {};
  if (words[0] == "BLMOVE") return {words[1]};
  return {words.begin() + 1, words.end() - 1};
}

}  // namespace meridian::sim
