// The TTLs of hash fields, through the commands of Redis 7.4 and Valkey 9.

#pragma once

#include "cli/transfer/key_store.h"

namespace meridian::cli {

// Whether the reply says that the server has no such command. An ACL's refusal does not.
bool IsUnknownCommand(const ParsedReply& reply);

class FieldDeadlines final : public EntryDeadlines {
 public:
  // The store must outlive this object.
  FieldDeadlines(KeyStore& store, TransferClock clock) : store_(store), clock_(std::move(clock)) {}

  Result<Done> Read(std::uint32_t database, std::vector<TimedEntries>& keys) override;
  Result<Done> Write(std::uint32_t database, std::vector<TimedEntries>& keys) override;

 private:
  // Returns the instant that the store's numbers count from.
  std::int64_t OriginMs() const;

  KeyStore& store_;
  TransferClock clock_;
};

}  // namespace meridian::cli
