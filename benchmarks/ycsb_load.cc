// YCSB's core workloads over the Redis protocol, for benchmarks/scale.
//
//     ycsb_load PORT RECORDS load [BYTES]    writes every record; prints the longest wait as JSON
//     ycsb_load PORT RECORDS 95 SECONDS      95% reads and 5% updates; prints rate and p99 as JSON
//
// A record is one string of random bytes, by default 1,000. Records are drawn from a Zipfian
// distribution with exponent 0.99 and scattered by a hash. Each of 32 connections has one command
// in flight, and 16 while it loads.
// Source: Cooper et al., "Benchmarking Cloud Serving Systems with YCSB", 2010.

#include <hiredis/hiredis.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstdio>
#include <cstdlib>
#include <future>
#include <memory>
#include <string>
#include <vector>

#include "base/hash.h"
#include "base/random.h"

namespace meridian {
namespace {

using Clock = std::chrono::steady_clock;

constexpr std::uint64_t kConnections = 32;
constexpr std::size_t kRecordBytes = 1000;
constexpr std::uint64_t kLoadPipeline = 16;

[[noreturn]] void Stop(const std::string& why) {
  std::fprintf(stderr, "ycsb_load: %s\n", why.c_str());
  std::_Exit(1);
}

class Connection {
 public:
  explicit Connection(int port) : context_(redisConnect("127.0.0.1", port), redisFree) {
    if (!context_ || context_->err != 0) Stop("cannot connect");
  }
  void SendGet(std::uint64_t record) {
    redisAppendCommand(context_.get(), "GET %s", KeyOf(record).c_str());
  }
  void SendSet(std::uint64_t record, Random& random, std::size_t bytes = kRecordBytes) {
    std::vector<std::uint64_t> value(bytes / sizeof(std::uint64_t) + 1);
    std::ranges::generate(value, [&] { return random.Next(); });
    redisAppendCommand(context_.get(), "SET %s %b", KeyOf(record).c_str(), value.data(), bytes);
  }
  // An error or a missing record ends the run.
  void Await() {
    void* received = nullptr;
    if (redisGetReply(context_.get(), &received) != REDIS_OK) Stop(context_->errstr);
    const std::unique_ptr<redisReply, void (*)(void*)> reply(static_cast<redisReply*>(received),
                                                             freeReplyObject);
    if (reply->type == REDIS_REPLY_ERROR) Stop(reply->str);
    if (reply->type == REDIS_REPLY_NIL) Stop("a record is missing");
  }

 private:
  static std::string KeyOf(std::uint64_t record) { return "user" + std::to_string(record); }

  std::unique_ptr<redisContext, void (*)(redisContext*)> context_;
};

class Zipfian {
 public:
  explicit Zipfian(std::uint64_t records) : cumulative_(records) {
    double sum = 0;
    for (std::uint64_t rank = 0; rank < records; ++rank) {
      cumulative_[rank] = sum += std::pow(static_cast<double>(rank + 1), -0.99);
    }
  }
  std::uint64_t Draw(Random& random) const {
    const double point = std::ldexp(static_cast<double>(random.Next() >> 11), -53);
    const auto at = std::ranges::lower_bound(cumulative_, point * cumulative_.back());
    return HashOf(std::to_string(at - cumulative_.begin())) % cumulative_.size();
  }

 private:
  std::vector<double> cumulative_;
};

// Runs `work` on every connection, and returns all the latencies that they have noted.
template <class Work>
std::vector<double> OnAllConnections(int port, const Work& work) {
  const auto seed = static_cast<std::uint64_t>(Clock::now().time_since_epoch().count());
  std::vector<std::future<std::vector<double>>> threads;
  threads.reserve(kConnections);
  for (std::uint64_t index = 0; index < kConnections; ++index) {
    threads.push_back(std::async(std::launch::async, [&, index] {
      Connection connection(port);
      Random random(HashOf(std::to_string(index), seed));
      std::vector<double> latencies_ms;
      work(connection, random, index, latencies_ms);
      return latencies_ms;
    }));
  }
  std::vector<double> all;
  for (auto& thread : threads) std::ranges::copy(thread.get(), std::back_inserter(all));
  return all;
}

double MillisecondsSince(Clock::time_point began) {
  return std::chrono::duration<double, std::milli>(Clock::now() - began).count();
}

void Load(int port, std::uint64_t records, std::size_t bytes) {
  const std::vector<double> waits_ms = OnAllConnections(
      port,
      [&](Connection& connection, Random& random, std::uint64_t next, std::vector<double>& noted) {
        while (next < records) {
          const Clock::time_point began = Clock::now();
          std::uint64_t sent = 0;
          for (; sent < kLoadPipeline && next < records; ++sent, next += kConnections) {
            connection.SendSet(next, random, bytes);
          }
          for (; sent > 0; --sent) connection.Await();
          noted.push_back(MillisecondsSince(began));
        }
      });
  if (waits_ms.empty()) Stop("nothing was written");
  std::printf("{\"longest_ms\": %.0f}\n", std::ranges::max(waits_ms));
}

void Run(int port, std::uint64_t records, std::uint64_t read_percent, int seconds) {
  const Zipfian zipfian(records);
  const Clock::time_point end = Clock::now() + std::chrono::seconds(seconds);
  std::vector<double> latencies_ms = OnAllConnections(
      port, [&](Connection& connection, Random& random, std::uint64_t, std::vector<double>& noted) {
        for (Clock::time_point began = Clock::now(); began < end; began = Clock::now()) {
          const std::uint64_t record = zipfian.Draw(random);
          random.Below(100) < read_percent ? connection.SendGet(record)
                                           : connection.SendSet(record, random);
          connection.Await();
          noted.push_back(MillisecondsSince(began));
        }
      });
  if (latencies_ms.empty()) Stop("nothing was measured");
  std::ranges::sort(latencies_ms);
  std::printf("{\"rate\": %.0f, \"p99_ms\": %.3f}\n",
              static_cast<double>(latencies_ms.size()) / seconds,
              latencies_ms[latencies_ms.size() * 99 / 100]);
}

}  // namespace
}  // namespace meridian

int main(int argc, char** argv) {
  const std::vector<std::string> words(argv + 1, argv + argc);
  if ((words.size() == 3 || words.size() == 4) && words[2] == "load") {
    meridian::Load(std::stoi(words[0]), std::stoull(words[1]),
                   words.size() == 4 ? std::stoull(words[3]) : meridian::kRecordBytes);
  } else if (words.size() == 4) {
    meridian::Run(std::stoi(words[0]), std::stoull(words[1]), std::stoull(words[2]),
                  std::stoi(words[3]));
  } else {
    std::fputs("usage: ycsb_load PORT RECORDS (load [BYTES] | READ_PERCENT SECONDS)\n", stderr);
    return 2;
  }
}
