#include "local/messages/bundle_messages.h"

#include <algorithm>

#include "base/check.h"
#include "base/tagged_codec.h"
#include "local/messages/forward_messages.h"
#include "local/messages/sequencer_messages.h"

namespace meridian {

template struct TaggedCodec<local::Bundle>;

namespace local {
namespace {

// A bundle copies its bodies, which is not worth it for large ones.
constexpr std::size_t kBundledBytesMax = 4096;
constexpr std::size_t kBodiesOfABundleMax = 256;

bool MayBeBundled(const Bytes& body) {
  const auto number = static_cast<std::uint8_t>(body.front());
  return body.size() <= kBundledBytesMax &&
         (number == Forward::kNumber || number == Forwarded::kNumber ||
          number == ForwardGroup::kNumber || number == ForwardedGroup::kNumber ||
          number == VoteCall::kNumber || number == BarrierCall::kNumber ||
          number == Decided::kNumber);
}

bool HasAddressee(ByteView bundle) {
  codec::Reader reader(bundle.substr(1));
  for (std::uint64_t left = reader.Count(); left > 0; --left) reader.Raw(reader.Varint());
  return !reader.empty();
}

// A message that later ones may join. The bundle is empty until one has.
struct OpenBundle {
  std::size_t place = 0;
  Bundle bundle{};
};

}  // namespace

void BundleByPeer(std::vector<Outgoing>& messages) {
  if (messages.size() < 2) return;
  std::vector<OpenBundle> open;
  const auto close = [&](const OpenBundle& one) {
    if (!one.bundle.bodies.empty()) messages[one.place].message.body = Pack(one.bundle);
  };
  std::size_t kept = 0;
  for (Outgoing& next : messages) {
    const bool may_join = MayBeBundled(next.message.body);
    const auto at = std::ranges::find_if(open, [&](const OpenBundle& one) {
      return messages[one.place].message.to == next.message.to &&
             messages[one.place].after == next.after;
    });
    if (at != open.end()) {
      Message& first = messages[at->place].message;
      std::vector<Bytes>& bodies = at->bundle.bodies;
      if (may_join && first.view == next.message.view && bodies.size() < kBodiesOfABundleMax) {
        if (bodies.empty()) bodies.push_back(std::move(first.body));
        bodies.push_back(std::move(next.message.body));
        first.may_wait = first.may_wait && next.message.may_wait;
        continue;
      }
      close(*at);
      open.erase(at);
    }
    if (may_join) open.push_back({kept});
    if (&next != &messages[kept]) messages[kept] = std::move(next);
    ++kept;
  }
  std::ranges::for_each(open, close);
  messages.resize(kept);
}

void AddressTo(Addressee addressee, Bytes& body) {
  if (addressee.empty()) return;
  if (Bundle::IsOne(body)) {
    MERIDIAN_CHECK(!HasAddressee(body));
    return EncodeTo(body, addressee);
  }
  Bundle bundle{.addressee = addressee};
  bundle.bodies.push_back(std::move(body));
  body = Pack(bundle);
}

}  // namespace local
}  // namespace meridian
