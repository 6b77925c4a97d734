#include "cli/advise/script_reading.h"

#include <algorithm>
#include <cctype>
#include <vector>

#include "cli/advise/key_segments.h"

namespace meridian::cli {
namespace {

constexpr std::size_t kScriptPrefixesMax = 64;
// These stand for the arguments of a call that are no literals.
constexpr ByteView kDeclaredKey = "\nkey";
constexpr ByteView kComputedWord = "\nother";

struct LuaToken {
  bool Is(ByteView code) const { return !is_string && text == code; }

  ByteView text;
  bool is_string = false;
};
using LuaTokens = std::span<const LuaToken>;

bool IsOfLuaName(char byte) {
  return std::isalnum(static_cast<unsigned char>(byte)) != 0 || byte == '_';
}

// Takes [[text]] or [==[text]==], if the code begins with one.
std::optional<ByteView> TakeLongBracket(ByteView& code) {
  const std::size_t open = code.find_first_not_of('=', 1);
  if (!code.starts_with('[') || open == ByteView::npos || code[open] != '[') return std::nullopt;
  const Bytes close = ']' + Bytes(open - 1, '=') + ']';
  const std::size_t end = std::min(code.find(close, open), code.size());
  const ByteView text = code.substr(open + 1, end - open - 1);
  code.remove_prefix(std::min(end + close.size(), code.size()));
  return text;
}

ByteView TakeLuaString(ByteView& code) {
  std::size_t end = 1;
  while (end < code.size() && code[end] != code[0]) end += code[end] == '\\' ? 2U : 1U;
  const ByteView text = code.substr(1, end - 1);
  code.remove_prefix(std::min(end + 1, code.size()));
  return text;
}

std::vector<LuaToken> LuaTokensOf(ByteView code) {
  std::vector<LuaToken> tokens;
  while (!code.empty()) {
    if (code.starts_with("--") || code.starts_with("#!")) {
      code.remove_prefix(2);
      if (!TakeLongBracket(code)) code.remove_prefix(std::min(code.find('\n'), code.size()));
    } else if (const std::optional<ByteView> text = TakeLongBracket(code)) {
      tokens.push_back({*text, true});
    } else if (code[0] == '"' || code[0] == '\'') {
      tokens.push_back({TakeLuaString(code), true});
    } else {
      const auto name =
          static_cast<std::size_t>(std::ranges::find_if_not(code, IsOfLuaName) - code.begin());
      const std::size_t size = code.starts_with("==") ? 2 : std::max<std::size_t>(name, 1);
      if (std::isspace(static_cast<unsigned char>(code[0])) == 0)
        tokens.push_back({code.substr(0, size)});
      code.remove_prefix(size);
    }
  }
  return tokens;
}

// An empty text in the pattern stands for any token.
bool BeginsWithCode(LuaTokens tokens, std::initializer_list<ByteView> pattern) {
  return tokens.size() >= pattern.size() &&
         std::equal(
             pattern.begin(), pattern.end(), tokens.begin(),
             [](ByteView code, const LuaToken& token) { return code.empty() || token.Is(code); });
}

int NestingChangeOf(const LuaToken& token) {
  if (token.Is("(") || token.Is("[") || token.Is("{")) return 1;
  return token.Is(")") || token.Is("]") || token.Is("}") ? -1 : 0;
}

// Returns the variables that get a declared key, and nothing else. Parameters could hide them.
std::set<ByteView> KeyVariablesIn(LuaTokens tokens) {
  std::multiset<ByteView> keys;
  std::multiset<ByteView> bindings;
  int nesting = 0;
  for (LuaTokens rest = tokens; rest.size() > 1; rest = rest.subspan(1)) {
    if (rest[0].Is("function")) return {};
    nesting += NestingChangeOf(rest[0]);
    if (rest[1].Is("=") || rest[1].Is("in") || (rest[1].Is(",") && nesting == 0))
      bindings.insert(rest[0].text);
    if (BeginsWithCode(rest, {"local", "", "=", "KEYS", "[", "", "]", ""}) &&
        IsOfLuaName(rest[7].text.empty() ? ' ' : rest[7].text[0]) && !rest[7].Is("and") &&
        !rest[7].Is("or"))
      keys.insert(rest[1].text);
    if (BeginsWithCode(rest, {"for", "", ",", "", "in", "ipairs", "(", "KEYS", ")"}))
      keys.insert(rest[3].text);
  }
  std::set<ByteView> variables(keys.begin(), keys.end());
  std::erase_if(variables, [&](ByteView name) { return bindings.count(name) != keys.count(name); });
  return variables;
}

Bytes WordOfArgument(LuaTokens argument, const std::set<ByteView>& key_variables) {
  if (argument.size() == 1 && argument[0].is_string) return Bytes(argument[0].text);
  if (argument.size() == 2 && argument[0].Is("-")) return "-1";
  const bool is_key = (argument.size() == 1 && key_variables.contains(argument[0].text)) ||
                      (argument.size() == 4 && BeginsWithCode(argument, {"KEYS", "[", "", "]"}));
  return Bytes(is_key ? kDeclaredKey : kComputedWord);
}

// The tokens begin behind the parenthesis of a call.
std::vector<Bytes> WordsOfCall(LuaTokens tokens, const std::set<ByteView>& key_variables) {
  std::vector<Bytes> words;
  int nesting = 0;
  for (std::size_t begin = 0, i = 0; i < tokens.size() && nesting >= 0; ++i) {
    nesting += NestingChangeOf(tokens[i]);
    if (nesting > 0 || (nesting == 0 && !tokens[i].Is(","))) continue;
    words.push_back(WordOfArgument(tokens.subspan(begin, i - begin), key_variables));
    begin = i + 1;
  }
  return words;
}

// The tokens begin with the name of the table through which scripts reach the server.
void ReadUseOfServer(LuaTokens tokens, const std::set<ByteView>& key_variables,
                     ScriptEffects& effects) {
  const bool has_member = BeginsWithCode(tokens, {"", ".", ""});
  if (has_member && !tokens[2].Is("call") && !tokens[2].Is("pcall")) return;
  const std::vector<Bytes> words = has_member && BeginsWithCode(tokens.subspan(3), {"("})
                                       ? WordsOfCall(tokens.subspan(4), key_variables)
                                       : std::vector<Bytes>();
  const std::optional<CommandMeaning> command = MeaningOf(words);
  if (command) effects.Add(*command);
  if (!command ||
      std::ranges::any_of(command->keys, [](ByteView key) { return key != kDeclaredKey; }))
    effects.roams = true;
}

}  // namespace

void ScriptEffects::Add(const CommandMeaning& command) {
  if (command.needs_home || command.needs_home_inside) needs_home = command.label;
  if (command.has_key_patterns) roams = true;
  if (!command.writes) return;
  if (writes.size() < 8) writes.insert(command.label);
  // A count in a hash is how reentrant locks are kept.
  const bool counts_up = command.event == "incrby" && !command.counts_down;
  counts = counts || counts_up;
  sets_ttl = sets_ttl || command.sets_ttl;
  if (!counts_up && !command.only_sets_ttl && command.event != "set") writes_otherwise = true;
}

void ReadScript(ByteView text, ScriptEffects& effects) {
  const std::vector<LuaToken> tokens = LuaTokensOf(text);
  const std::set<ByteView> key_variables = KeyVariablesIn(tokens);
  for (LuaTokens rest = tokens; !rest.empty(); rest = rest.subspan(1)) {
    if (rest[0].Is("redis") || rest[0].Is("server")) ReadUseOfServer(rest, key_variables, effects);
    if (BeginsWithCode(rest, {"KEYS", "="}) || BeginsWithCode(rest, {"KEYS", "[", "", "]", "="}) ||
        rest[0].Is("_G") || rest[0].Is("loadstring"))
      effects.roams = true;
    if (!rest[0].is_string || effects.prefixes.size() == kScriptPrefixesMax) continue;
    Bytes prefix;
    for (const ByteView segment : SegmentsOf(rest[0].text)) prefix += segment;
    if (!prefix.empty()) effects.prefixes.insert(prefix);
  }
}

}  // namespace meridian::cli
