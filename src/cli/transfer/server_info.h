// Reads the replies to INFO and HELLO. What a reply lacks is empty, or 0.

#pragma once

#include <cstdint>

#include "cli/transfer/key_store.h"

namespace meridian::cli {

// Returns "name:value", up to a comma or the end of its line.
Bytes InfoField(const ParsedReply& info, const Bytes& name);
std::int64_t KeysInInfo(const ParsedReply& info);
// Kvrocks has none. It does not keep its counts of keys up to date either.
bool HasRunId(const ParsedReply& info);
// Returns the run id, or else the process id.
Bytes ProcessIn(const ParsedReply& info);

Bytes HelloField(const ParsedReply& hello, ByteView name);
std::int64_t MajorVersionIn(const ParsedReply& hello);

}  // namespace meridian::cli
