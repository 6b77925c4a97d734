#include "cli/advise/command_meaning.h"

#include <algorithm>
#include <utility>

#include "types/string.h"

namespace meridian::cli {

std::optional<CommandMeaning> MeaningOf(std::span<const Bytes> words) {
  std::optional<io::redis::CommandFacts> facts = io::redis::FactsOf(words);
  if (!facts) return std::nullopt;
  CommandMeaning command{std::move(*facts)};
  const auto has_word = [&](ByteView option) {
    return std::ranges::any_of(words.subspan(std::min<std::size_t>(words.size(), 2)),
                               [&](const Bytes& word) { return io::redis::IsWord(word, option); });
  };
  const ByteView event = command.event;
  command.only_sets_ttl = command.writes && event.find("expire") != ByteView::npos;
  command.sets_ttl =
      command.only_sets_ttl ||
      (event == "set" && (command.name.ends_with("EX") || has_word("ex") || has_word("px")));
  command.counts = event.ends_with("incrby") && event != "zincrby";
  const auto is_negative = [](const Bytes& word) { return types::IntegerIn(word).value_or(0) < 0; };
  command.counts_down =
      (command.counts || command.runs_script) &&
      (command.name.starts_with("DECR") || std::ranges::any_of(words, is_negative));
  command.claims = command.is_refused_by_strict && !command.only_sets_ttl &&
                   (command.has_condition ? has_word("nx") : command.name.ends_with("NX"));
  command.label = command.name;
  if (command.has_condition) command.label += has_word("nx") ? " NX" : " with a condition";
  return command;
}

}  // namespace meridian::cli
