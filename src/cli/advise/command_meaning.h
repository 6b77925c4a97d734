// What a command means to an application, beyond what the command table says of merging it.
//
//     SET lock me NX     claims        INCR hits     counts        EXPIRE hits 60     sets a TTL

#pragma once

#include <optional>
#include <span>
#include <string>

#include "io/redis/command_facts.h"

namespace meridian::cli {

struct CommandMeaning : io::redis::CommandFacts {
  std::string label{};       // It is the name with what decides, as in "SET NX", and has no value.
  bool claims = false;       // It writes only what is absent.
  bool counts = false;       // It replies with a whole number that it has changed.
  bool counts_down = false;  // A script with a negative argument may do so too.
  bool sets_ttl = false;
  bool only_sets_ttl = false;
};

// Returns nothing for a command that is not offered. The keys point into the words.
std::optional<CommandMeaning> MeaningOf(std::span<const Bytes> words);

}  // namespace meridian::cli
