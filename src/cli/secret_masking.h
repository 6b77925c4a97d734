// Keeps passwords and access tokens out of the process list and out of messages.
//
//     MaskSecrets("redis://mover:secret@cache:6379")     "redis://************@cache:6379"

#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace meridian::cli {

// Overwrites access tokens, and the logins of URLs, with as many asterisks. A URL ends at any of
// the `delimiters`, or else with the text.
std::string MaskSecrets(std::string text, std::string_view delimiters = {});

// Returns the arguments as they were, and masks the originals, which every user of the machine can
// read.
std::vector<std::string> TakeArguments(int argc, char** argv);

}  // namespace meridian::cli
