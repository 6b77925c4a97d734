#include "local/messages/ring_message.h"

namespace meridian::local {
namespace {

// From 64 to 107 are those of other regions (wan/messages/messages.h): no body can be taken for
// one.
constexpr std::uint8_t kLastNumber = 191;

}  // namespace

Bytes Pack(const RingMessage& message) {
  return message.Visit([](const auto& one) { return Pack(one); });
}

Result<RingMessage> UnpackRingMessage(ByteView body) {
  Result<RingMessage> message = UnpackTagged<RingMessage, 0, kLastNumber>(body);
  // A layout has maps, and a map has one form only.
  const bool has_maps = message && (message->Is<ViewTold>() || message->Is<LayoutTold>());
  if (has_maps && Pack(*message) != body) return Fail(ErrorCode::kCorrupt, "not in order");
  return message;
}

Needs NeedsOf(const RingMessage& message) {
  Needs needs = message.Visit([](const auto& one) { return one.kNeeds; });
  // Its ack would count among the sender's view; without an id there is none.
  const auto* const replicate = message.If<Replicate>();
  if (replicate != nullptr && replicate->id == 0) needs.same_view = false;
  return needs;
}

}  // namespace meridian::local
