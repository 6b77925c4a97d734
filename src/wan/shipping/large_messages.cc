#include "wan/shipping/large_messages.h"

#include <algorithm>

namespace meridian::wan {
namespace {

constexpr Duration kFragmentsLookForRoom = std::chrono::milliseconds(5);
constexpr Duration kNextFragmentWithin = std::chrono::seconds(30);
constexpr std::size_t kMessagesArrivingMax = 8;  // from one gateway
constexpr std::size_t kEarlyFragmentsMax = 16;

bool IsRepeatedState(ByteView body) {
  const auto number = static_cast<std::uint8_t>(body[0]);
  return number == HeldDots::kNumber || number == HoldingsAnswer::kNumber ||
         number == LayoutAnswer::kNumber || number == RegionCutQuestion::kNumber ||
         number == RegionLineCall::kNumber || number == AcknowledgedAnswer::kNumber ||
         number == RegionHomeRequest::kNumber || number == RegionHomeAnswer::kNumber ||
         number == RegionHomeLog::kNumber;
}

}  // namespace

bool LargeMessages::IsLarge(const Message& message) const {
  return message.body.size() > options_.whole_bytes_max &&
         message.to.region != message.from.region && IsRepeatedState(message.body);
}

void LargeMessages::Enqueue(Message message) {
  std::deque<Leaving>& queue = leaving_[message.to];
  const auto is_alike = [&](const Leaving& one) { return one.message.body[0] == message.body[0]; };
  if (std::ranges::none_of(queue, is_alike)) queue.push_back({std::move(message), ++last_id_});
}

void LargeMessages::SendFragments(std::deque<Leaving>& queue, std::size_t room,
                                  std::vector<Outgoing>& messages) const {
  room = std::min(room, options_.whole_bytes_max);
  while (room != 0 && !queue.empty()) {
    Leaving& first = queue.front();
    const Message& whole = first.message;
    const Fragment fragment{first.id, first.sent, whole.body.size(),
                            whole.body.substr(first.sent, options_.fragment_bytes)};
    messages.push_back({{whole.from, whole.to, Pack(fragment), whole.view}, {}});
    first.sent += fragment.bytes.size();
    room -= std::min(room, fragment.bytes.size());
    if (first.sent == fragment.size) queue.pop_front();
  }
}

void LargeMessages::Split(Instant now, const LinkGauge& links, std::vector<Outgoing>& messages) {
  for (Outgoing& outgoing : messages) {
    if (IsLarge(outgoing.message)) Enqueue(std::exchange(outgoing.message, {}));
  }
  if (leaving_.empty()) return;
  std::erase_if(messages, [](const Outgoing& one) { return one.message.body.empty(); });
  for (auto& [to, queue] : leaving_) {
    const std::optional<std::size_t> room = links.RoomTo(to);
    room ? SendFragments(queue, *room, messages) : queue.clear();
  }
  std::erase_if(leaving_, [](const auto& queue) { return queue.second.empty(); });
  next_ = leaving_.empty() ? kNever : now + kFragmentsLookForRoom;
}

std::optional<LargeMessages::Joined> LargeMessages::Join(Instant now, ProcessId from,
                                                         const Fragment& fragment) {
  if (fragment.size > options_.joined_bytes_max) return std::nullopt;
  std::vector<Arriving>& all = arriving_[from];
  auto arriving = std::ranges::find(all, fragment.id, &Arriving::id);
  if (arriving == all.end()) {
    if (all.size() == kMessagesArrivingMax)
      all.erase(std::ranges::min_element(all, {}, &Arriving::last));
    arriving = all.insert(all.end(), {{{}, now}, fragment.id, now});
  }
  Bytes& body = arriving->joined.body;
  if (fragment.offset > body.size() && arriving->early.size() < kEarlyFragmentsMax) {
    arriving->early.emplace(fragment.offset, fragment.bytes);
  }
  if (fragment.offset != body.size()) return std::nullopt;
  body += fragment.bytes;
  while (const auto next = arriving->early.extract(body.size())) body += next.mapped();
  arriving->last = now;
  if (body.size() < fragment.size) return std::nullopt;
  Joined joined = std::move(arriving->joined);
  all.erase(arriving);
  return joined;
}

void LargeMessages::Tick(Instant now) {
  for (auto& [from, all] : arriving_) {
    std::erase_if(all, [&](const Arriving& one) { return now - one.last > kNextFragmentWithin; });
  }
}

}  // namespace meridian::wan
