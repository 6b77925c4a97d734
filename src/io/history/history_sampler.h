// Ticks a History every two seconds, and at a gateway samples the replication lag into it. It also
// measures how busy the loop's thread is.

#pragma once

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <utility>

#include "io/history/history.h"
#include "io/history/thread_load.h"
#include "io/loop/transport.h"

namespace meridian::io {

class HistorySampler {
 public:
  HistorySampler(boost::asio::io_context& loop, History& history);

  // `gateway` is asked for its status at each tick.
  void SampleLagOf(Serve gateway) { gateway_ = std::move(gateway); }
  const ThreadLoad& load() const { return load_; }

 private:
  void ScheduleTick();

  History& history_;
  boost::asio::steady_timer timer_;
  Serve gateway_;
  ThreadLoad load_;
};

}  // namespace meridian::io
