// What a client is told: one struct for the answers to all commands (api/command.h).
//
//     Get of a key with two values   ->  {kSiblings, {"milk", "bread"}, context}
//     Put that missed its quorum     ->  {kTimeout, {}, {}, "1 of 2 replicas ...", maybe}
//
// Answer.body of base/ports.h is its encoding, behind a version byte.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/program.h"
#include "base/bytes.h"
#include "base/result.h"
#include "base/time.h"

namespace meridian::api {

enum class Status : std::uint8_t {
  kOk,           // 200: done; a get has one value
  kSiblings,     // 300: a get with several concurrent values
  kNotFound,     // 404: nothing there; `context` covers the tombstone, if there is one
  kBadRequest,   // 400: unknown namespace, bad context, W above N, ...
  kTooLarge,     // 413: key or value over its limit
  kOverloaded,   // 503: a bounded queue is full; try again later
  kUnavailable,  // 503: not enough replicas can be reached
  kTimeout,      // 504: no quorum answered in time
  kConflict,     // 409: the key has too many siblings; read it and write one value with the context
  kForbidden,    // 403: the access token is not good, or does not grant this
  kNotYet,       // 409: this region still lacks what the session has seen in another one
  kPreconditionFailed,  // 412: the condition of a write does not hold; nothing was written
  kGone,                // 410: the id of an increment, or the cursor of a feed, is too old
};

struct ClientAnswer {
  Status status = Status::kOk;
  std::vector<Bytes> values;  // of a get: byte-equal siblings once, in a stable order
  Bytes context;              // hand it on with the next put or delete of this key
  std::string message;        // for people when status is an error: what happened and what to do
  // A write that failed may surface later all the same: it was sent to some replicas.
  bool maybe = false;
  // Until the first of the values does, or the whole set, map or counter; 0: nothing does.
  std::uint64_t expires_in_ms = 0;
  Bytes session{};               // of a request that had one: for the user's next
  std::uint64_t generation = 0;  // of an answer about counters: what new ids begin with
  std::uint64_t written_ms = 0;  // of a read: the latest stamp among the rows that it has met
  // Of a step that ran in this process. It is encoded as the only value.
  std::optional<ProgramResult> result{};

  template <class Archive>
  void serialize(Archive& archive) {
    std::vector<Bytes> encoded;
    if (result) encoded.push_back(EncodeResult(*result));
    archive(status, result ? encoded : values, context, message, maybe, expires_in_ms, session,
            generation, written_ms);
  }
};

// Returns about the size of its encoding.
std::size_t SizeOf(const ClientAnswer& answer);

// To GetClock: the process's monotonic clock.
ClientAnswer AnswerWithClock(Instant clock);
// Nothing when the answer is another one.
std::optional<Instant> ClockIn(const ClientAnswer& answer);

Bytes EncodeAnswer(const ClientAnswer& answer);
Result<ClientAnswer> DecodeAnswer(ByteView bytes);
// The status of an answer as EncodeAnswer makes it, without looking at the rest, which may be a
// megabyte. kUnavailable when these bytes are none.
Status StatusIn(ByteView encoded);

// "not_found", "too_large", ...: the `error` code of the HTTP API.
std::string_view CodeOf(Status status);
// 200, 300, 404, ...
int HttpStatusOf(Status status);

}  // namespace meridian::api
