#include "cli/bench/bench_calls.h"

#include <algorithm>
#include <cstdio>
#include <cstring>

namespace meridian::cli {
namespace {

Bytes Numbered(const std::string& prefix, std::uint64_t number) {
  char digits[32];
  std::snprintf(digits, sizeof digits, "%08llu", static_cast<unsigned long long>(number));
  return prefix + digits;
}

Bytes RandomValue(std::size_t size, Random& random) {
  Bytes value(size, '\0');
  for (std::size_t at = 0; at < size; at += sizeof(std::uint64_t)) {
    const std::uint64_t word = random.Next();
    std::memcpy(value.data() + at, &word, std::min(sizeof word, size - at));
  }
  return value;
}

}  // namespace

bool IsOnElements(BenchOperation operation) {
  return operation == BenchOperation::kAdd || operation == BenchOperation::kMembers ||
         operation == BenchOperation::kFields;
}

bool IsRead(BenchOperation operation) {
  return operation == BenchOperation::kGet || operation == BenchOperation::kMembers ||
         operation == BenchOperation::kFields;
}

api::OnKey BenchCalls::On(std::uint64_t number, Bytes element) const {
  const client::Options& call = options_.call;
  const bool sized = IsOnElements(options_.operation);
  const std::string prefix = sized ? "bench/" + std::to_string(options_.elements) + "/" : "bench/";
  return {options_.space,
          Numbered(prefix, number),
          {call.level, call.replicas, 0, call.sloppy},
          std::move(element)};
}

api::List BenchCalls::Page(std::uint64_t number, api::Kind kind, Random& random) const {
  // Far enough from the end that every page is full.
  const std::uint64_t starts =
      options_.elements - std::min<std::uint64_t>(options_.page, options_.elements) + 1;
  api::List list{On(number), kind, Numbered("", random.Below(starts))};
  list.limit = options_.page;
  return list;
}

client::CallCommand BenchCalls::Next(std::uint64_t number, bool read, Bytes context,
                                     Random& random) const {
  switch (options_.operation) {
    case BenchOperation::kIncrement: {
      api::Increment increment{On(number, api::CounterElement())};
      increment.returns_value = false;
      return increment;
    }
    case BenchOperation::kAdd: {
      Bytes member = Numbered("", random.Below(options_.elements));
      return api::Put{On(number, api::MemberElement(member)), {}, std::move(context)};
    }
    case BenchOperation::kMembers: return Page(number, api::Kind::kSet, random);
    case BenchOperation::kFields: return Page(number, api::Kind::kMap, random);
    case BenchOperation::kPut:
    case BenchOperation::kGet:
    case BenchOperation::kMix: break;
  }
  if (read) return api::Get{On(number)};
  return api::Put{On(number), RandomValue(options_.value_bytes, random), std::move(context)};
}

std::uint64_t BenchCalls::FillSize() const {
  return IsOnElements(options_.operation) ? options_.keys * options_.elements : options_.keys;
}

client::CallCommand BenchCalls::Fill(std::uint64_t nth, Random& random) const {
  if (!IsOnElements(options_.operation)) {
    return api::Put{On(nth), RandomValue(options_.value_bytes, random)};
  }
  const std::uint64_t key = nth / options_.elements;
  const Bytes name = Numbered("", nth % options_.elements);
  if (options_.operation != BenchOperation::kFields) {
    return api::Put{On(key, api::MemberElement(name))};
  }
  return api::Put{On(key, api::FieldElement(name)), RandomValue(options_.value_bytes, random)};
}

}  // namespace meridian::cli
