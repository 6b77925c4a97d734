// While it lives, passes all that is printed to a standard stream through base/printable.h, so a
// caller that forgets to escape its text cannot send control characters to a terminal.
//
//     const OutputFilter filter(stderr);
//     std::fputs("\033[2J", stderr);          // prints \x1b[2J
//     WriteUnfiltered(stderr, "\r\033[K");    // the program's own sequences
//
// It replaces the variable `stdout` or `stderr`, as glibc allows. No other thread may print while
// a filter is created or destroyed.

#pragma once

#include <cstdio>

#include "base/bytes.h"

namespace meridian::io {

class OutputFilter {
 public:
  explicit OutputFilter(std::FILE*& stream);
  OutputFilter(const OutputFilter&) = delete;
  OutputFilter& operator=(const OutputFilter&) = delete;
  ~OutputFilter();

 private:
  bool Write(ByteView bytes);

  std::FILE*& stream_;
  std::FILE* original_;
  Bytes pending_;  // The end of the last write, which may be part of a character or a line end.
};

// Also works on a stream that has no filter.
void WriteUnfiltered(std::FILE* stream, ByteView bytes);

}  // namespace meridian::io
