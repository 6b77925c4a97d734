// The forwarded writes of a partition that have run, and of which another try may still come.
//
//     try 1 at A    runs, and is decided with its receipt; A dies before it answers
//     try 2 at B    B has taken the receipts over with the highest vote, and answers from them
//
// Every vote holds all receipts. A retry leaves one even if it writes nothing, because the first
// try may yet arrive somewhere. A receipt goes when its forwarder says that there was only one try,
// or when the time for tries is over.

#pragma once

#include <vector>

#include "base/time.h"
#include "local/messages/sequencer_messages.h"

namespace meridian::local {

class Receipts {
 public:
  // Replaces all by those of a vote.
  void TakeOver(Instant now, std::vector<Receipt> receipts);
  // Returns the command's answer, or null if it has not run. The answer is empty if it was too
  // large.
  const Bytes* Find(CommandId command) const;
  void Add(Instant now, const Attempt& attempt, Bytes answer);
  void Erase(CommandId command);
  // The command has not run after all.
  void Withdraw(CommandId command);
  // Forgets those whose time is over, and returns the others.
  std::vector<Receipt> ForVote(Instant now);

 private:
  struct Kept {
    CommandId command;
    Instant until;
    Bytes answer;
  };

  std::vector<Kept> kept_;  // They ascend by their commands.
};

}  // namespace meridian::local
