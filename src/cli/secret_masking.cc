#include "cli/secret_masking.h"

#include <algorithm>
#include <cctype>

namespace meridian::cli {
namespace {

// In other schemes than those of Redis, a login without a colon is only a name.
void MaskLogins(std::string& text, std::string_view delimiters) {
  static constexpr std::string_view kAfterScheme = "://";
  for (std::size_t at = text.find(kAfterScheme, 1); at != std::string::npos;
       at = text.find(kAfterScheme, at + 1)) {
    const std::string_view before = std::string_view(text).substr(0, at);
    if (std::isalnum(static_cast<unsigned char>(before.back())) == 0) continue;
    const std::size_t begin = at + kAfterScheme.size();
    std::string_view rest = std::string_view(text).substr(begin);
    rest = rest.substr(0, rest.find_first_of(delimiters));
    const std::size_t size = rest.rfind('@');
    if (size == std::string_view::npos) continue;
    if (rest.find(':') < size || before.ends_with("redis") || before.ends_with("rediss"))
      text.replace(begin, size, size, '*');
  }
}

void MaskTokens(std::string& text) {
  static constexpr std::string_view kTokenStart = "eyJhbGciOi";  // This is {"alg": in base64.
  const auto is_of_token = [](unsigned char letter) {
    return std::isalnum(letter) != 0 || letter == '-' || letter == '_' || letter == '.';
  };
  for (std::size_t at = text.find(kTokenStart); at != std::string::npos;
       at = text.find(kTokenStart, at)) {
    const auto begin = text.begin() + static_cast<std::ptrdiff_t>(at);
    std::fill(begin, std::find_if_not(begin, text.end(), is_of_token), '*');
  }
}

}  // namespace

std::string MaskSecrets(std::string text, std::string_view delimiters) {
  MaskLogins(text, delimiters);
  MaskTokens(text);
  return text;
}

std::vector<std::string> TakeArguments(int argc, char** argv) {
  std::vector<std::string> arguments(argv, argv + argc);
  for (const std::string& argument : arguments) std::ranges::copy(MaskSecrets(argument), *argv++);
  return arguments;
}

}  // namespace meridian::cli
