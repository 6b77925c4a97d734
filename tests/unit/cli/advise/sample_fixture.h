// Feeds a sample with commands as people type them, and with the TTLs that its checks would find.

#pragma once

#include <gmock/gmock.h>

#include "cli/advise/advice.h"
#include "cli/advise/traffic_sample.h"

namespace meridian::cli {

class SampleFixture : public testing::Test {
 protected:
  void Sees(const std::string& command, const std::string& client = "a",
            std::uint32_t database = 0) {
    sample_.AddLine(0, RegionId{1}, {database, client, io::redis::SplitWords(command).value()});
  }
  void SeesAll(std::initializer_list<std::string> commands, const std::string& client = "a") {
    for (const std::string& command : commands) Sees(command, client);
  }

  // Keys expire in a minute, unless `ttls_ms_` has them.
  const std::vector<PrefixAdvice>& Advice() {
    if (advice_) return *advice_;
    for (const auto& [database, keys] : sample_.KeysToCheck()) {
      for (const Bytes& key : keys)
        sample_.AddTtl(database, key, ttls_ms_.contains(key) ? ttls_ms_[key] : 60'000);
    }
    sample_.Conclude();
    return advice_.emplace(AdviceFor(sample_.tree()));
  }

  const PrefixAdvice& Entry(const std::string& name) {
    return Advice().at(static_cast<std::size_t>(
        std::ranges::find(Advice(), name, &PrefixAdvice::Name) - Advice().begin()));
  }

  // Each is like "sess:* strict", "token:* (loose)" if it is withheld, or "lock:* no".
  std::set<std::string> Verdicts() {
    std::set<std::string> verdicts;
    for (const PrefixAdvice& entry : Advice()) {
      std::string verdict = entry.merging == Merging::kStrict ? "strict" : "loose";
      if (!entry.IsAdvised()) verdict.insert(0, 1, '(').push_back(')');
      verdicts.insert(entry.Name() + ' ' + (entry.merging == Merging::kNever ? "no" : verdict));
    }
    return verdicts;
  }

  TrafficSample sample_;
  std::map<Bytes, std::int64_t> ttls_ms_;

 private:
  std::optional<std::vector<PrefixAdvice>> advice_;
};

}  // namespace meridian::cli
