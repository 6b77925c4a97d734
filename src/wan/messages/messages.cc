#include "wan/messages/messages.h"

#include "base/tagged_codec.h"

namespace meridian {

template struct TaggedCodec<wan::Batch>;
template struct TaggedCodec<wan::BatchAck>;
template struct TaggedCodec<wan::HeldDotsRequest>;
template struct TaggedCodec<wan::HeldDots>;
template struct TaggedCodec<wan::Heartbeat>;
template struct TaggedCodec<wan::RowRequest>;
template struct TaggedCodec<wan::RowAnswer>;
template struct TaggedCodec<wan::LayoutRequest>;
template struct TaggedCodec<wan::LayoutAnswer>;
template struct TaggedCodec<wan::BatchPiece>;
template struct TaggedCodec<wan::PiecesWanted>;
template struct TaggedCodec<wan::Credit>;
template struct TaggedCodec<wan::HoldingsRequest>;
template struct TaggedCodec<wan::HoldingsAnswer>;
template struct TaggedCodec<wan::RescueNotice>;
template struct TaggedCodec<wan::FillNotice>;
template struct TaggedCodec<wan::RegionCutQuestion>;
template struct TaggedCodec<wan::RegionCutAnswer>;
template struct TaggedCodec<wan::RegionTrimmed>;
template struct TaggedCodec<wan::RegionFillRequest>;
template struct TaggedCodec<wan::RegionFillRows>;
template struct TaggedCodec<wan::RegionCaughtUp>;
template struct TaggedCodec<wan::RegionLineCall>;
template struct TaggedCodec<wan::LinkState>;
template struct TaggedCodec<wan::Relayed>;
template struct TaggedCodec<wan::RegionReport>;
template struct TaggedCodec<wan::RegionHandedOver>;
template struct TaggedCodec<wan::CompleteRowRequest>;
template struct TaggedCodec<wan::Fragment>;
template struct TaggedCodec<wan::AcknowledgedRequest>;
template struct TaggedCodec<wan::AcknowledgedAnswer>;
template struct TaggedCodec<wan::RegionKeyMoveCall>;
template struct TaggedCodec<wan::RegionKeyMoveReport>;
template struct TaggedCodec<wan::RegionHomeRequest>;
template struct TaggedCodec<wan::RegionHomeAnswer>;
template struct TaggedCodec<wan::RegionPublication>;
template struct TaggedCodec<wan::RegionHomeLog>;
template struct TaggedCodec<wan::RegionKeysUsed>;
template struct TaggedCodec<wan::RegionSubscriberCounts>;
template struct TaggedCodec<wan::RegionResendRequest>;

namespace wan {

Bytes Pack(const WanMessage& message) {
  return message.Visit([](const auto& one) { return Pack(one); });
}

Result<WanMessage> UnpackWanMessage(ByteView body) {
  return UnpackTagged<WanMessage, 64, 127>(body);
}

}  // namespace wan
}  // namespace meridian
