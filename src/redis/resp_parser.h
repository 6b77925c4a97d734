// Commands out of the bytes of a connection, as clients of Redis write them.
//
//     *2\r\n$3\r\nGET\r\n$1\r\na\r\n      ->  {"GET", "a"}
//     GET "a"\r\n                          ->  {"GET", "a"}       typed by hand, over telnet
//
//     parser.Append(bytes);                    whatever has arrived, also half a word
//     while (auto command = parser.Next()) ...
//
// Goes on where the bytes ended, and never reads a command again from its start. A word that is
// longer than it may be is read, thrown away and told (`is_too_large`), so that the connection
// lives. After an error, whose text is Redis' own, nothing is read any more.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/command_limits.h"

namespace meridian::redis {

struct RespLimits {
  static RespLimits Of(const CommandLimits& limits);

  std::size_t words_max = 65'536;                         // further ones are thrown away
  std::size_t word_bytes_max = std::size_t{1} << 20;      // longer ones are thrown away
  std::size_t command_bytes_max = std::size_t{8} << 20;   // of all words; what comes after as well
  std::size_t skipped_bytes_max = std::size_t{64} << 20;  // longer ones are an error
  bool is_for_strangers = false;  // who has not logged in: 10 words of 16,384 bytes
};

class RespParser {
 public:
  struct Command {
    std::vector<Bytes> words;   // the first is its name
    bool is_too_large = false;  // then some words are missing
    std::size_t longest_word_bytes = 0;
  };

  explicit RespParser(RespLimits limits) : limits_(limits) {}

  // For all that Next has not begun to read.
  void Use(const RespLimits& limits) { limits_ = limits; }
  void Append(ByteView bytes);
  // Nothing when there is no whole one, or after an error.
  std::optional<Command> Next();
  // Offers the memory of an empty vector for the words of the next command.
  void Reuse(std::vector<Bytes>&& none) {
    if (command_.words.empty()) command_.words = std::move(none);
  }

  // "Protocol error: ..."; empty: there was none.
  const std::string& error() const { return error_; }
  // What is kept for commands to come.
  std::size_t bytes() const {
    return buffer_.size() - at_ + bytes_ + command_.words.size() * sizeof(Bytes);
  }
  bool is_idle() const { return at_ == buffer_.size() && words_left_ == 0; }

 private:
  // Each reads one thing. False when that is not whole yet, or wrong.
  bool Step();
  bool ReadStart();
  bool ReadLength();
  bool ReadWord();
  bool ReadInline(ByteView line);
  bool ReadCount();
  // Without its end; nothing while that has not come.
  std::optional<ByteView> Line(const char* what);
  // Returns the number behind the first byte of the next line, or nothing as Line does.
  std::optional<std::int64_t> NumberInLine(const char* what, const char* if_invalid);
  bool Refuse(std::string error);

  RespLimits limits_;
  std::string buffer_;
  std::size_t at_ = 0;       // what was read of buffer_
  std::size_t scanned_ = 0;  // no line ends before this
  Command command_;
  bool is_whole_ = false;
  std::size_t words_left_ = 0;            // of command_
  std::optional<std::size_t> word_left_;  // bytes of its next word that are to come
  bool skips_ = false;                    // that word is thrown away
  std::size_t bytes_ = 0;                 // of command_
  std::string error_;
};

// The words of a line as a shell would have them: quotes, \n and \x41 within double ones. Nothing
// when the quotes do not match.
std::optional<std::vector<Bytes>> SplitWords(ByteView line);

}  // namespace meridian::redis
