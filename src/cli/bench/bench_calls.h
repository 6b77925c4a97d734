// What each call of meridian-bench asks for.
//
//     put, get     bench/00000042                       its value
//     increment    bench/00000042                       its counter, which is not read afterwards
//     add          bench/1000/00000042, 00000007        a member of its set, which has 1000
//     members      the same                             a page of its set, from there on
//     fields       the same                             a page of its map
//
// Keys and elements are drawn evenly. What is read, or added again, has to be there: Fill says what
// to write first. Sets of another size have other keys, so that both may be there.

#pragma once

#include <cstdint>

#include "base/random.h"
#include "cli/bench/bench_run.h"

namespace meridian::cli {

// Whether the operation is about sets or maps, which have BenchOptions::elements.
bool IsOnElements(BenchOperation operation);
bool IsRead(BenchOperation operation);

class BenchCalls {
 public:
  // `options` outlives this.
  explicit BenchCalls(const BenchOptions& options) : options_(options) {}

  // A call about the key of this number; `context`: of the last answer about its value, or empty.
  client::CallCommand Next(std::uint64_t number, bool read, Bytes context, Random& random) const;

  std::uint64_t FillSize() const;
  client::CallCommand Fill(std::uint64_t nth, Random& random) const;

 private:
  api::OnKey On(std::uint64_t number, Bytes element = {}) const;
  api::List Page(std::uint64_t number, api::Kind kind, Random& random) const;

  const BenchOptions& options_;
};

}  // namespace meridian::cli
