#include "cli/transfer/pipelines.h"

#include <algorithm>
#include <future>
#include <mutex>
#include <numeric>
#include <span>
#include <utility>

#include "base/hash.h"

namespace meridian::cli {
namespace {

constexpr std::size_t kHomeRequestCommands = 1024;
constexpr std::size_t kHomeRequestBytes = std::size_t{2} << 20;
// More would only queue at the link, where the home's other clients would wait behind it.
constexpr std::size_t kCommandBytesInFlight = 2 * kHomeRequestBytes;

// Estimates in bytes how much of a request it uses up. A home ends one early if it touches many
// rows, so each word counts too.
std::size_t LoadOf(const CommandWords& words) {
  static constexpr std::size_t kLoadOfAWord = 128;
  return BytesOf(words) + kHomeRequestBytes / kHomeRequestCommands + kLoadOfAWord * words.size();
}

std::size_t SumOver(const std::vector<CommandWords>& commands,
                    std::size_t (*measure)(const CommandWords&)) {
  return std::transform_reduce(commands.begin(), commands.end(), std::size_t{0}, std::plus(),
                               measure);
}

// All pipelines draw on it.
class ReplyBudget {
 public:
  explicit ReplyBudget(std::size_t bytes) : left_(bytes) {}

  // Returns whether any is left.
  bool Spend(std::size_t bytes) {
    const std::scoped_lock lock(mutex_);
    left_ -= std::min(left_, bytes);
    return left_ != 0;
  }

 private:
  std::mutex mutex_;
  std::size_t left_;
};

// A node cuts a longer pipeline wherever its reads of the socket end, into twice as many requests.
// So only the commands of one request are sent at a time.
Result<Pipelines::Replies> RunPipeline(io::redis::RedisLink& link,
                                       std::span<const CommandWords> commands,
                                       ReplyBudget& budget) {
  Pipelines::Replies replies;
  while (replies.size() < commands.size()) {
    if (replies.size() % kHomeRequestCommands == 0) {
      const auto rest = commands.subspan(replies.size());
      const Result<Done> sent = link.Send(rest.first(std::min(rest.size(), kHomeRequestCommands)));
      if (!sent) return sent.failure();
    }
    Result<ParsedReply> reply = link.Receive();
    if (!reply) return reply.failure();
    replies.push_back(std::move(*reply));
    if (!budget.Spend(BytesOf(replies.back()))) replies.resize(commands.size(), UnreadReply());
  }
  return replies;
}

}  // namespace

std::size_t PipelinesFor(const std::vector<CommandWords>& commands,
                         const std::optional<AnyOrder>& any_order) {
  static constexpr std::size_t kLoadOfAPipeline = kHomeRequestBytes / 4;
  const std::size_t load =
      SumOver(commands, LoadOf) + (any_order ? any_order->reply_bytes_expected : 0);
  const std::size_t wanted =
      std::min({load / kLoadOfAPipeline + 1, kPipelinesMax, commands.size()});
  const std::size_t bytes = SumOver(commands, BytesOf);
  if (bytes <= kCommandBytesInFlight) return wanted;
  const std::size_t request =
      std::min(bytes / commands.size() * kHomeRequestCommands, kHomeRequestBytes);
  return std::min(wanted, kCommandBytesInFlight / request);
}

// Commands in any order are cut into runs, which keeps neighbouring keys together.
Pipelines::Pipelines(const std::vector<CommandWords>& commands, std::size_t count,
                     const std::optional<AnyOrder>& any_order)
    : commands_(commands),
      reply_bytes_max_(any_order ? any_order->reply_bytes_max : SIZE_MAX),
      places_(count) {
  const std::size_t load = SumOver(commands, LoadOf);
  for (std::size_t place = 0, before = 0; place < commands.size(); ++place) {
    const CommandWords& words = commands[place];
    places_[any_order ? before * size() / load : HashOf(KeyOf(words)) % size()].push_back(place);
    before += LoadOf(words);
  }
  std::erase(places_, std::vector<std::size_t>());
}

// A node may hold one pipeline back until the replies of another are read, so each has a thread.
std::vector<Result<Pipelines::Replies>> Pipelines::Run(const Connect& connect) const {
  ReplyBudget budget(reply_bytes_max_);
  const auto run = [&](std::size_t pipeline) -> Result<Replies> {
    const Result<io::redis::RedisLink*> link = connect(pipeline);
    if (!link) return link.failure();
    std::vector<CommandWords> own;
    own.reserve(places_[pipeline].size());
    for (const std::size_t place : places_[pipeline]) own.push_back(commands_[place]);
    return RunPipeline(**link, own, budget);
  };
  std::vector<std::future<Result<Replies>>> running;
  running.reserve(size());
  for (std::size_t pipeline = 0; pipeline < size(); ++pipeline) {
    running.push_back(
        std::async(pipeline == 0 ? std::launch::deferred : std::launch::async, run, pipeline));
  }
  std::vector<Result<Replies>> outcomes;
  outcomes.reserve(size());
  for (auto& one : running) outcomes.push_back(one.get());
  return outcomes;
}

Result<Pipelines::Replies> Pipelines::Join(std::vector<Result<Replies>> outcomes) const {
  for (const Result<Replies>& own : outcomes) {
    if (!own && own.error().code == ErrorCode::kIo) return own.failure();
  }
  Replies replies(commands_.size());
  for (std::size_t pipeline = 0; pipeline < size(); ++pipeline) {
    Result<Replies>& own = outcomes[pipeline];
    if (!own) return own.failure();
    for (std::size_t i = 0; i < own->size(); ++i)
      replies[places_[pipeline][i]] = std::move((*own)[i]);
  }
  return replies;
}

}  // namespace meridian::cli
