// Drives api/cut_off.h: asks this node each second whether its region is isolated, and only while
// it is, asks one node of each other region for /ready/region. That page needs no token.

#pragma once

#include <boost/asio/steady_timer.hpp>
#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "api/cut_off.h"
#include "io/http/neighbours.h"

namespace meridian::io {

class OutsideWatch : public std::enable_shared_from_this<OutsideWatch> {
 public:
  using AskMachine = std::function<void(Bytes request, std::function<void(Bytes)> answered)>;
  using Witnesses = std::function<std::vector<api::Witness>()>;

  // The functions are called on `loop`, which is the machine's.
  OutsideWatch(const asio::any_io_executor& loop, AskMachine machine, Witnesses witnesses,
               Neighbours neighbours);

  void Start();

  // Any thread may call this, and it waits for nobody. See api::CutOffWatch.
  std::string WhyCutOff() const;

 private:
  void OnOwnAnswer(ByteView encoded);
  void OnOwnStanding(api::RegionStanding own, const std::vector<std::string>& unheard_by = {});
  void Ask(const SystemMap& map, const api::CutOffWatch::Question& question);

  asio::steady_timer timer_;
  const AskMachine machine_;
  const Witnesses witnesses_;
  const Neighbours neighbours_;
  mutable std::mutex mutex_;  // It guards watch_.
  api::CutOffWatch watch_;
};

}  // namespace meridian::io
