#include "wan/shipping/large_messages.h"

#include <algorithm>

#include "base/command_limits.h"

namespace meridian::wan {
namespace {

constexpr Duration kFragmentsLookForRoom = std::chrono::milliseconds(5);
constexpr Duration kNextFragmentWithin = std::chrono::seconds(30);
constexpr std::size_t kMessagesArrivingMax = 8;  // from one gateway
constexpr std::size_t kEarlyFragmentsMax = 16;
constexpr std::size_t kLeavingMessagesMax = 16'384;

template <class... Kinds>
bool IsBodyOf(ByteView body) {
  return !body.empty() && ((static_cast<std::uint8_t>(body[0]) == Kinds::kNumber) || ...);
}

bool IsRepeatedState(ByteView body) {
  return IsBodyOf<HeldDots, HoldingsAnswer, LayoutAnswer, RegionCutQuestion, RegionLineCall,
                  AcknowledgedAnswer>(body);
}

bool MayCarryValues(ByteView body) {
  return IsBodyOf<RegionHomeRequest, RegionHomeAnswer, RegionHomeLog, RegionPublication, RowAnswer,
                  CopiesAnswer>(body);
}

// A log repeats its entries under another header.
bool Repeats(ByteView body, ByteView earlier) {
  if (body[0] != earlier[0] || IsBodyOf<RegionPublication>(body)) return false;
  if (IsBodyOf<RegionHomeLog>(body)) return earlier.ends_with(body.substr(body.size() / 2));
  return IsRepeatedState(body) || body == earlier;
}

}  // namespace

// A publication that overtook another would look like a gap, and disconnect the subscribers.
bool LargeMessages::HasToQueue(const Message& message) const {
  if (message.to.region == message.from.region) return false;
  if (message.body.size() > options_.whole_bytes_max)
    return IsRepeatedState(message.body) || MayCarryValues(message.body);
  const auto queue = leaving_.find(message.to);
  const auto publishes = [](const Leaving& one) {
    return IsBodyOf<RegionPublication>(one.message.body);
  };
  return queue != leaving_.end() && IsBodyOf<RegionPublication>(message.body) &&
         std::ranges::any_of(queue->second, publishes);
}

// Logs go first, because their homes wait for them.
void LargeMessages::Enqueue(Message message) {
  std::deque<Leaving>& queue = leaving_[message.to];
  const auto is_log = [](const Leaving& one) { return IsBodyOf<RegionHomeLog>(one.message.body); };
  const auto place =
      IsBodyOf<RegionHomeLog>(message.body) ? std::ranges::find_if_not(queue, is_log) : queue.end();
  std::size_t bytes_ahead = 0;
  for (auto ahead = queue.begin(); ahead != place; ++ahead) {
    if (Repeats(message.body, ahead->message.body)) return;
    bytes_ahead += ahead->message.body.size();
  }
  const bool is_full = bytes_ahead >= kLargestMessageBytes ||
                       std::cmp_greater_equal(place - queue.begin(), kLeavingMessagesMax);
  if (!is_full || IsRepeatedState(message.body))
    queue.insert(place, {std::move(message), ++last_id_});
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
    if (HasToQueue(outgoing.message)) Enqueue(std::exchange(outgoing.message, {}));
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
