// Whole files, for tools: what `meridian` reads, writes and removes.
//
// What WriteFile, MakeDirectories, MoveFile and TruncateFile have done survives a power cut.
// scripts/tidy.py keeps other code from replacing files by itself.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/result.h"

namespace meridian::io {

// kIo with the path and the reason, in all of these.
Result<Bytes> ReadFile(const std::string& path);
Result<Bytes> ReadStandardInput();
// Replaces the file as one step, so that a reader sees the old or the new one whole, also
// after a power cut: it syncs the content, renames, and syncs the directory. `mode` as in
// chmod; the file has it before it has its content.
Result<Done> WriteFile(const std::string& path, ByteView content, unsigned mode = 0600);
// Only their owner can enter the directories that it makes.
Result<Done> MakeDirectories(const std::string& path);
// Takes all rights to a file or a directory from its group and from others. A directory that is
// shared like /tmp stays as it is, and a path that is gone is no error.
Result<Done> RestrictToOwner(const std::string& path);
// Gives a file or a directory another path on its file system, as one step.
Result<Done> MoveFile(const std::string& from, const std::string& to);
// Cuts off what lies behind the first `size` bytes.
Result<Done> TruncateFile(const std::string& path, std::uint64_t size);
// The file or the whole directory; no error if there is none.
Result<Done> Remove(const std::string& path);

// Returns the names in a directory, sorted. There are none if there is no such directory.
Result<std::vector<std::string>> ListDirectory(const std::string& path);
// The same, but also empty if it cannot be read.
std::vector<std::string> FilesIn(const std::string& path);
bool FileExists(const std::string& path);
// When the file was created, in nanoseconds since 1970. A copy has another time, whatever tool made
// it. Returns 0 if the file system does not tell.
std::uint64_t BirthOf(const std::string& path);
std::string AbsolutePath(const std::string& path);
// The one path of a file that may be reached by several: absolute, without symbolic links as far as
// it exists.
std::string CanonicalPath(const std::string& path);
std::string ParentOf(const std::string& path);
// The last lines of a text file, oldest first; empty if it cannot be read.
std::vector<std::string> LastLines(const std::string& path, std::size_t count);

// Returns once all that was written to the file system of this directory would survive a power cut.
Result<Done> SyncFiles(const std::string& directory);

}  // namespace meridian::io
