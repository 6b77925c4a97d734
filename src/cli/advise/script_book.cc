#include "cli/advise/script_book.h"

#include <algorithm>
#include <cctype>

namespace meridian::cli {
namespace {

constexpr std::size_t kDigestDigits = 40;
constexpr const char* kAScript = "a script";

}  // namespace

std::size_t ScriptBook::NumberOfDigest(ByteView digest) {
  if (digest.size() != kDigestDigits) return kUnknown;
  Bytes lower(digest);
  for (char& digit : lower)
    digit = static_cast<char>(std::tolower(static_cast<unsigned char>(digit)));
  if (const auto known = numbers_.find(lower); known != numbers_.end()) return known->second;
  if (numbers_.size() == kScriptsMax) return kUnknown;
  scripts_.emplace_back();
  return numbers_[lower] = scripts_.size() - 1;
}

std::size_t ScriptBook::NumberOfText(ByteView text) {
  const std::size_t number = NumberOfDigest(io::redis::Sha1Of(text));
  if (number != kUnknown && !std::exchange(scripts_[number].is_read, true))
    ReadScript(text, scripts_[number].effects);
  return number;
}

void ScriptBook::OnRun(std::size_t number, std::size_t declared_keys) {
  scripts_[number].has_run = true;
  if (declared_keys > 1) scripts_[number].has_several_keys = true;
}

void ScriptBook::OnCall(std::size_t number, const CommandMeaning* command,
                        bool uses_undeclared_keys) {
  if (number == kUnknown) return;
  Script& script = scripts_[number];
  script.is_traced = true;
  if (command != nullptr) script.effects.Add(*command);
  if (command == nullptr || uses_undeclared_keys) script.effects.roams = true;
}

std::vector<Bytes> ScriptBook::Unread() const {
  std::vector<Bytes> digests;
  for (const auto& [digest, number] : numbers_) {
    if (!scripts_[number].is_read) digests.push_back(digest);
  }
  return digests;
}

std::size_t ScriptBook::UnknownCount() const {
  return static_cast<std::size_t>(std::ranges::count_if(
      scripts_, [](const Script& script) { return script.has_run && script.IsUnknown(); }));
}

void ScriptBook::JudgeUse(const Script& script, PrefixNode& node) {
  Evidence& evidence = node.own;
  const ScriptEffects& effects = script.effects;
  if (script.IsUnknown()) return evidence.Note(Finding::kUnreadScript, kAScript);
  if (effects.roams) evidence.Note(Finding::kRoamingScript, kAScript);
  if (!effects.needs_home.empty())
    evidence.Note(Finding::kNeedsHome, effects.needs_home + " in a script");
  if (effects.OnlyCounts() && !script.has_several_keys) {
    evidence.Note(Finding::kHarmlessCondition, "a script that counts");
    if (node.has_unchecked_keys && !effects.sets_ttl)
      evidence.Note(Finding::kUncheckedCounter, kAScript);
  } else if (!effects.writes.empty()) {
    for (const std::string& label : effects.writes) evidence.Note(Finding::kScriptWrites, label);
  } else {
    evidence.Note(script.is_read ? Finding::kRead : Finding::kPartlySeenScript, kAScript);
  }
}

void ScriptBook::JudgeNode(PrefixNode& node) const {
  for (const std::size_t number : node.scripts) JudgeUse(scripts_[number], node);
  if (std::ranges::any_of(node.mentioning_scripts,
                          [&](std::size_t number) { return scripts_[number].MayRoam(); }))
    node.own.Note(Finding::kRoamingScript, kAScript);
  for (auto& [segment, child] : node.children) JudgeNode(child);
}

void ScriptBook::Judge(PrefixTree& tree) const {
  for (auto& [database, root] : tree.roots()) {
    JudgeNode(root);
    for (const Script& script : scripts_) {
      if (!script.effects.roams) continue;
      for (const Bytes& prefix : script.effects.prefixes) {
        if (PrefixNode* const node = tree.Find(database, prefix))
          node->own.Note(Finding::kRoamingScript, kAScript);
      }
    }
  }
}

}  // namespace meridian::cli
