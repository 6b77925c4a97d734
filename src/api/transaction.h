// What a program sees that runs as one ordered step (api::Transact): the commands of every client,
// answered at once.
//
//     Bytes Take(ByteView key, Moment, Transaction& data) {
//       const ClientAnswer held = data.Ask(Get{{space, Bytes(key)}});
//       data.Ask(Delete{{space, Bytes(key)}});
//       return held.values.empty() ? Bytes() : held.values[0];
//     }
//
// It runs at the sequencer of the slot's partition, sees its own writes, and all of them are done
// or none. It may be run several times, of which one counts: so it must have no other effects.

#pragma once

#include <functional>
#include <optional>
#include <string_view>

#include "api/answer.h"
#include "api/command.h"
#include "base/random.h"
#include "base/ranking.h"
#include "base/time.h"

namespace meridian::api {

inline constexpr std::string_view kOtherSlot =
    "this key is of another slot than those that were named; name all keys, and give them one "
    "{tag}";

class Transaction {
 public:
  // Requires the namespace and slot of the transaction; others are refused with kBadRequest.
  virtual ClientAnswer Ask(const KeyCommand& command) = 0;
  virtual bool SharesSlot(ByteView key) const = 0;

  // The next six cost the same for large and small keys. They require KnowsSizes(), which holds
  // from format 3 on. For a key of another slot they find nothing.
  virtual bool KnowsSizes() const = 0;
  // Whether a reader sees anything of this kind.
  virtual bool Shows(const Bytes& key, Kind kind) = 0;
  // Whether a delete has anything to write, which it may have for a key that has expired.
  virtual bool Holds(const Bytes& key, Kind kind) = 0;
  virtual std::uint64_t TtlMsOf(const Bytes& key, Kind kind) = 0;
  // These two are for collections. Each name is equally likely to be drawn.
  virtual std::uint64_t SizeOf(const Bytes& key, Kind kind) = 0;
  virtual std::optional<Bytes> DrawName(const Bytes& key, Kind kind, Random& random) = 0;

  // Returns the members of a sorted set. The result is valid until anything else is asked.
  virtual Ranking RankingOf(const Bytes& key) = 0;
  // Counts work toward the transaction's limit, in rows. Returns false if it is too large now.
  virtual bool Afford(std::size_t rows) = 0;

  // A number that changes whenever anything of the key is written or expires.
  virtual std::uint64_t DigestOf(const Bytes& key) = 0;
  // Returns a seed that differs from call to call, and between the programs of one batch.
  virtual std::uint64_t NextSeed() = 0;
  // Nothing is written, whatever was asked or will be.
  virtual void Abort() = 0;
  // The program has computed for so long. The node ends a batch of slow programs early.
  virtual void Spend(Duration time) = 0;

 protected:
  ~Transaction() = default;
};

// Programs come from clients: it has to bear with any bytes.
using Interpreter = std::function<Bytes(ByteView program, Moment now, Transaction& data)>;

}  // namespace meridian::api
