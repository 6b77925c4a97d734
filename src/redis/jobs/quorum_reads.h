// What a command that runs in parts has read by quorum requests, and what the answers mean.

#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "api/answer.h"
#include "api/command.h"
#include "api/pages.h"
#include "types/string.h"

namespace meridian::redis {

// One request, which is asked once and answers all later runs of the command.
struct QuorumRead {
  bool is_asked = false;
  std::optional<api::ClientAnswer> answer{};
  api::ElementPage page{};  // This is the answer to a list.
  std::uint64_t answered_ms = 0;
};

// All pages of a collection.
struct WholeRead {
  api::List next{};
  bool keeps_entries = true;  // Otherwise they are only counted.
  bool is_complete = false;
  std::uint64_t wanted_by = 0;  // This is the last run that has missed it.
  std::uint64_t count = 0;
  std::size_t bytes = 0;
  std::vector<api::ListedElement> entries{};
};

// Whether the answer about a register or a counter has a value.
bool IsFound(const api::ClientAnswer& answer);
// A damaged answer gives an empty page.
api::ElementPage ElementsIn(const api::ClientAnswer& answer);

// Returns what is left of a TTL that was told at an earlier time. That is at least 1, unless there
// was none.
std::uint64_t TtlMsLeft(std::uint64_t ttl_ms, std::uint64_t told_ms, std::uint64_t now_ms);

// Returns nothing for a field that is listed although it was deleted. Items point into elements.
std::optional<types::Item> ItemOf(api::Kind kind, const api::ListedElement& element);
// These have their names.
std::vector<types::Item> ItemsOf(api::Kind kind, std::span<const api::ListedElement> elements);

}  // namespace meridian::redis
