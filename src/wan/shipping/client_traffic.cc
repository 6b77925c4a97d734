#include "wan/shipping/client_traffic.h"

#include <algorithm>
#include <utility>

#include "wan/messages/messages.h"

namespace meridian::wan {
namespace {

constexpr Duration kClientsLookForRoom = std::chrono::milliseconds(2);
// By then the client's node has given up.
constexpr Duration kClientTrafficWaitsMax = std::chrono::seconds(30);

bool IsClientTraffic(const Message& message) {
  if (message.to.region == message.from.region || message.body.empty()) return false;
  const auto number = static_cast<std::uint8_t>(message.body[0]);
  return number == RegionHomeRequest::kNumber || number == RegionHomeAnswer::kNumber;
}

}  // namespace

void ClientTraffic::Hold(Instant now, Lane& lane, Outgoing outgoing) {
  if (lane.bytes >= kWaitingBytesMax) return;
  const Bytes& body = outgoing.message.body;
  Name name;
  if (const auto request = UnpackIf<RegionHomeRequest>(body))
    name = {body[0], request->asker, request->id};
  if (const auto answer = UnpackIf<RegionHomeAnswer>(body))
    name = {body[0], answer->asker, answer->id};
  if (!lane.names.insert(name).second) return;
  lane.bytes += body.size();
  lane.waiting.push_back({std::move(outgoing), name, now});
}

void ClientTraffic::Release(Instant now, Lane& lane, std::vector<Outgoing>& messages) {
  for (; lane.allowance != 0 && !lane.waiting.empty(); lane.waiting.pop_front()) {
    Waiting& first = lane.waiting.front();
    const std::size_t bytes = first.outgoing.message.body.size();
    lane.bytes -= bytes;
    lane.names.erase(first.name);
    if (now - first.since >= kClientTrafficWaitsMax) continue;
    lane.allowance -= std::min(lane.allowance, bytes);
    messages.push_back(std::move(first.outgoing));
  }
}

void ClientTraffic::Pace(Instant now, const LinkGauge& links, std::vector<Outgoing>& messages) {
  std::erase_if(lanes_, [&](const auto& one) { return !links.RoomTo(one.first); });
  for (auto& [to, lane] : lanes_) {
    const std::size_t room = links.RoomTo(to).value_or(0);
    if (room != 0) lane.allowance = std::max(room, kAllowanceBytes);
  }
  for (Outgoing& outgoing : messages) {
    if (!IsClientTraffic(outgoing.message)) continue;
    Lane& lane = lanes_[outgoing.message.to];
    if (lane.allowance != 0 && lane.waiting.empty()) {
      lane.allowance -= std::min(lane.allowance, outgoing.message.body.size());
    } else {
      Hold(now, lane, std::exchange(outgoing, {}));
    }
  }
  std::erase_if(messages, [](const Outgoing& one) { return one.message.body.empty(); });
  next_ = kNever;
  for (auto& [to, lane] : lanes_) {
    Release(now, lane, messages);
    if (!lane.waiting.empty()) next_ = now + kClientsLookForRoom;
  }
}

}  // namespace meridian::wan
