// Damages real files as a failing disk does, and shows whether a directory's files have changed.

#pragma once

#include <cstdint>
#include <fstream>
#include <map>
#include <string>

#include "base/bytes.h"
#include "base/check.h"
#include "io/process/files.h"

namespace meridian::test {

// In place, so that a process that has the file open sees it.
inline void FlipBit(const std::string& path, std::uint64_t offset, unsigned bit = 0) {
  std::fstream file(path, std::ios::in | std::ios::out | std::ios::binary);
  file.seekg(static_cast<std::streamoff>(offset));
  const int byte = file.get();
  file.seekp(static_cast<std::streamoff>(offset));
  file.put(static_cast<char>(byte ^ (1 << bit)));
  MERIDIAN_CHECK(file.good());
}

// By name, without the subdirectories.
inline std::map<std::string, Bytes> ContentsOfFiles(const std::string& directory) {
  std::map<std::string, Bytes> files;
  const std::string prefix = directory + '/';
  for (const std::string& name : io::FilesIn(directory)) {
    if (const auto content = io::ReadFile(prefix + name)) files[name] = *content;
  }
  return files;
}

}  // namespace meridian::test
