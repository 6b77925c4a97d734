// Copies a list or stream of a move from one home to another, by a resp::SequenceReading.

#pragma once

#include <cstdint>
#include <memory>

#include "redis/jobs/key_copy.h"

namespace meridian::redis {

std::unique_ptr<KeyCopy> BeginSequenceCopy(CopyJob& job, const Bytes& key, ByteView type,
                                           std::int64_t deadline_ms);

}  // namespace meridian::redis
