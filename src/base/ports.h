// The boundary between what a process decides and what is done about it.
//
// A Machine decides. It is fed events, each with the time it happens at, and is asked what it wants
// done. src/io drives it with real sockets and disks, src/sim with simulated ones; the Machine
// cannot tell which. It is single-threaded and deterministic.
//
// One turn of a driver:
//
//     Receive / Serve / Durable / Prefetched / Tick  ...    all that has arrived
//     Output output = machine.TakeOutput();
//     apply output.writes as one batch, not synced; from then on reads see it
//     send every message and answer whose `after` is durable; keep the others, in order
//     unless the output defers it, let a committer sync; then feed Durable(batch) and release what
//     waited for it
//     let other threads read output.prefetches into the cache; then feed Prefetched(ids)
//
// Messages between processes may be lost, delayed, reordered and repeated, never altered.

#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "base/bytes.h"
#include "base/ids.h"
#include "base/protocol.h"
#include "base/result.h"
#include "base/time.h"

namespace meridian {

namespace api {
struct Exchange;
}

// The column families of a node's one RocksDB; docs/storage.md says what is in each.
enum class Column : std::uint8_t { kData, kLog, kHint, kMeta, kTree, kDead };
inline constexpr std::size_t kColumnCount = 6;

// One change of the disk. No value: delete the key.
struct Write {
  Column column = Column::kData;
  Bytes key;
  std::optional<Bytes> value;
};

// The writes of one turn: all of them or none, and in order after those of every earlier turn.
struct WriteBatch {
  BatchId id;  // 0 when `writes` is empty
  std::vector<Write> writes;
  // Some of it may be acknowledged without a sync, so it must not be held back in this process.
  bool needs_handover = false;
};

enum class Direction : std::uint8_t { kForward, kBackward };

// One key, or the first entries of a range.
struct ReadAhead {
  Column column = Column::kData;
  Bytes from;
  Bytes to{};                // As in Storage::Scan.
  std::size_t rows_max = 0;  // If this is 0, `from` is the one key.
  std::size_t bytes_max = SIZE_MAX;
  Direction direction = Direction::kForward;

  friend auto operator<=>(const ReadAhead&, const ReadAhead&) = default;
};

// Reads that bring entries into the cache. The machine learns neither results nor errors.
struct Prefetch {
  std::uint64_t id = 0;
  std::vector<ReadAhead> reads;
};

struct Message {
  ProcessId from;
  ProcessId to;
  Bytes body;  // a tag and a struct of local/messages/ring_message.h or wan/messages/messages.h
  std::uint64_t view = 1;  // of the sender (topology/view.h); of no meaning between regions
  Protocol speaks = kNewestProtocol;  // the sender's newest, as the transport has learned it
  bool may_wait = false;   // The transport may keep it a moment, to send it with the next one.
  std::uint64_t mark = 0;  // The sender's disk has durably come so far (transfer/disk_check.h).
};

struct Outgoing {
  Message message;
  BatchId after;  // leaves when this batch is durable; 0: at once
};

// Names a client's request until it is answered. Chosen by the driver, never reused by it.
using RequestTag = Id<struct RequestTagTag, std::uint64_t>;
// Tags from here on are those of requests that a machine makes of itself.
inline constexpr std::uint64_t kFirstOwnTag = std::uint64_t{0xff} << 56;

// The servers of this process hand over an exchange (api/exchange.h), and leave the body empty.
struct Request {
  RequestTag tag;
  Bytes body;  // a Command of api/command.h
  std::shared_ptr<api::Exchange> exchange{};
};

// A second answer to a request is allowed while the first waits for its batch, and replaces it.
struct Answer {
  RequestTag tag;
  Bytes body;                                 // a ClientAnswer of api/answer.h
  BatchId after;                              // as in Outgoing
  std::shared_ptr<api::Exchange> exchange{};  // If the body is empty, the answer is in this.
};

// Something that the clients of this process's own servers are to know at once, such as what
// somebody has published. The server answers it by a request (api::AnswerNotice).
struct Notice {
  std::uint64_t id = 0;
  Bytes body;
};

struct Output {
  WriteBatch writes;
  std::vector<Outgoing> messages;
  std::vector<Answer> replies;
  std::vector<Notice> notices;  // of no batch: they are about nothing that is stored
  std::vector<Prefetch> prefetches{};
  // Nothing waits for the batches that are not synced yet, so this turn need not begin a sync.
  bool defers_sync = false;
  bool was_allowed_to_block = false;  // See Prefetches::AllowBlocking.
};

class Machine {
 public:
  virtual ~Machine() = default;

  virtual void Receive(Moment now, Message message) = 0;  // from a peer process of any region
  virtual void Serve(Moment now, Request request) = 0;    // from a client
  // Every batch up to and including this one is on stable storage.
  virtual void Durable(Moment now, BatchId up_to) = 0;
  // All reads of these prefetches have been made.
  virtual void Prefetched(Moment, const std::vector<std::uint64_t>& /*ids*/) {}
  virtual void Tick(Moment now) = 0;  // fires what is due
  // The process has been told to end; what is in flight is still finished.
  virtual void Leave(Moment) {}
  // Nothing is under way that a peer waits for; asked after Leave.
  virtual bool IsIdle() const { return true; }
  virtual Instant NextDeadline() const = 0;  // when Tick is next worth calling; kNever if never
  virtual Output TakeOutput() = 0;
};

// A key and its value, as Scan shows them; valid only during the call.
struct Entry {
  ByteView key;
  ByteView value;
};

// This process's disk, to read. What a turn wrote is visible as soon as the driver applied it.
// A read that fails (kIo, kCorrupt) is fatal to a node: it must not answer from a broken disk.
class Storage {
 public:
  virtual ~Storage() = default;

  virtual Result<std::optional<Bytes>> Get(Column column, ByteView key) const = 0;

  // One result a key, in the order of `keys`.
  virtual Result<std::vector<std::optional<Bytes>>> MultiGet(
      Column column, const std::vector<Bytes>& keys) const = 0;

  // Visits keys in [from, to) in byte order until `visit` returns false. Empty `to`: to the end.
  virtual Result<Done> Scan(Column column, ByteView from, ByteView to,
                            const std::function<bool(const Entry&)>& visit) const = 0;
  // The same keys from the last to the first.
  virtual Result<Done> ScanBack(Column column, ByteView from, ByteView to,
                                const std::function<bool(const Entry&)>& visit) const = 0;

  // Reads a key on another thread, so that the next GetCached of it succeeds.
  virtual Result<Done> GetAhead(Column column, ByteView key) const {
    const Result<std::optional<Bytes>> found = Get(column, key);
    return found ? Result<Done>(Done{}) : found.failure();
  }

  // These two never wait for the disk. They return false where that would be needed, or where the
  // read fails. What a scan has visited until then is right.
  virtual bool GetCached(Column column, ByteView key, std::optional<Bytes>& value) const {
    Result<std::optional<Bytes>> found = Get(column, key);
    if (found) value = std::move(*found);
    return found.has_value();
  }
  virtual bool ScanCached(Column column, ByteView from, ByteView to, Direction direction,
                          const std::function<bool(const Entry&)>& visit) const {
    return direction == Direction::kForward ? Scan(column, from, to, visit).has_value()
                                            : ScanBack(column, from, to, visit).has_value();
  }
};

// Signs short strings with the secret that all regions share (context tokens).
class Signer {
 public:
  virtual ~Signer() = default;
  virtual std::uint64_t Sign(ByteView bytes) const = 0;
  // Also with a secret that is being replaced.
  virtual bool HasSigned(ByteView bytes, std::uint64_t signature) const {
    return Sign(bytes) == signature;
  }
};

// Where a machine tells people what happened. The simulator's is its trace.
enum class Severity : std::uint8_t { kInfo, kWarning, kError };
class Log {
 public:
  virtual ~Log() = default;
  virtual void Write(Severity severity, std::string line) = 0;
};

}  // namespace meridian
