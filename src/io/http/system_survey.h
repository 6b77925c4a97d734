// What every process of the system says of itself, as one page: GET /system.
//
//     {"asked": "us-east-1", "regions": [...],
//      "processes": [{"name": "us-east-1", ..., "status": {...}},
//                    {"name": "eu-west-1", ..., "silent": "nobody listens there"}],
//      "findings": [{"level": "warn", "what": "eu-west-1 is not responding.", ...}]}
//
// They are asked when somebody wants to know, and never else. However many want to, they are asked
// once a second at most, 64 at a time, and none is waited for longer than two seconds.

#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "io/http/neighbours.h"

namespace meridian::io {

class SystemSurvey : public std::enable_shared_from_this<SystemSurvey> {
 public:
  using Told = std::function<void(const std::string& page)>;

  SystemSurvey(asio::any_io_executor loop, Neighbours neighbours)
      : loop_(std::move(loop)), neighbours_(std::move(neighbours)) {}

  // `authorization`: the header that the others are shown; empty: none. `told` may be called at
  // once.
  void Ask(const std::string& authorization, Told told);

 private:
  void AskMore();
  void OnReply(std::size_t index, std::string told);
  void Finish();

  const asio::any_io_executor loop_;
  const Neighbours neighbours_;
  std::vector<Told> waiting_;  // empty: nobody is being asked
  std::string authorization_;
  SystemMap map_;
  std::vector<std::string> told_;  // by process: the members that its answer adds
  std::size_t asked_ = 0;
  std::size_t answered_ = 0;
  std::string page_;
  std::chrono::steady_clock::time_point made_;
};

}  // namespace meridian::io
