// Tells the node whether the elements that a home has popped have reached their client. The home
// puts back those that have not (docs/adr/0067-receipts.md).

#pragma once

#include <memory>
#include <vector>

#include "io/redis/redis_session.h"

namespace meridian::io::redis {

void TellOfPops(const std::shared_ptr<RedisLoop>& loop, api::SettlePops pops);
// These were written to a client that has shut its end. They count as delivered unless the
// connection is reset within a moment.
void TellOfPopsUnlessReset(const std::shared_ptr<RedisLoop>& loop,
                           boost::asio::ip::tcp::socket& socket,
                           std::vector<api::SettlePops> written);
// Takes the encoded answer for a client that has gone. The loop may be null.
void ReturnPopsOf(const std::shared_ptr<RedisLoop>& loop, const Bytes& body, std::uint8_t shard);

}  // namespace meridian::io::redis
