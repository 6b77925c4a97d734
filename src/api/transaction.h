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

#include "api/answer.h"
#include "api/command.h"
#include "base/time.h"

namespace meridian::api {

class Transaction {
 public:
  // Requires the namespace and slot of the transaction; others are refused with kBadRequest.
  virtual ClientAnswer Ask(const KeyCommand& command) = 0;
  // A number that changes whenever anything of the key is written or expires.
  virtual std::uint64_t DigestOf(const Bytes& key) = 0;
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
