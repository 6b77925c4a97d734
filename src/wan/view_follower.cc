#include "wan/view_follower.h"

#include "local/messages/ring_message.h"

namespace meridian::wan {
namespace {

// In which each node of the region has told what it knows of.
constexpr std::size_t kBeatsUntilAllSpoke = 3;

}  // namespace

topology::Ring ViewFollower::RingAtStart(const topology::Topology& file, ProcessId self) {
  return topology::Ring::Unknown(file, self);
}

ViewFollower::ViewFollower(topology::Ring& ring, Turn& turn, Log& log)
    : ring_(ring), turn_(turn), log_(log), start_file_(ring.topology()) {
  turn_.SetView(ring_.view());
}

void ViewFollower::Adopt(const topology::View& view) {
  if (view.number <= ring_.view() || !IsUsableIn(view, ring_.self().region)) return;
  ring_.Adopt(view);
  turn_.SetView(view.number);
  view_ = view;
  adopted_ = true;
  log_.Write(Severity::kInfo, "epoch " + std::to_string(view.layout.epoch().value) + " is " +
                                  NameOf(view.stage) + " (view " + std::to_string(view.number) +
                                  ")");
  CompareFile(false);
}

void ViewFollower::CompareFile(bool nodes_had_time) {
  if (const auto mismatch = start_file_.Compare(ring_.topology(), nodes_had_time)) {
    log_.Write(Severity::kWarning, *mismatch);
  }
}

bool ViewFollower::Take(const local::RingMessage& message, ProcessId from) {
  if (const auto* told = message.If<local::ViewTold>()) {
    Adopt(told->view);
    return true;
  }
  if (const auto* ask = message.If<local::ViewRequest>()) {
    if (view_ && ask->number < view_->number) turn_.Send(from, Pack(local::ViewTold{*view_}));
    return true;
  }
  const auto* notice = message.If<local::ViewNotice>();
  if (notice == nullptr) return false;
  // Also when it is the first that a node tells: the layout is not in the notice.
  if (notice->number > ring_.view()) turn_.Send(from, Pack(local::ViewRequest{ring_.view()}));
  return true;
}

bool ViewFollower::Take(const WanMessage& message, ProcessId from) {
  if (const auto* ask = message.If<LayoutRequest>()) {
    const bool is_newer = view_ && view_->layout.epoch().value > ask->epoch;
    if (is_newer) turn_.Send(from, Pack(LayoutAnswer{Encode(view_->layout)}));
    return true;
  }
  const auto* answer = message.If<LayoutAnswer>();
  if (answer == nullptr) return false;
  auto layout = Decode<topology::Layout>(answer->layout);
  if (!layout || layout->epoch().value <= KnownEpoch()) return true;
  const bool is_news = !newer_ || newer_->epoch() < layout->epoch();
  newer_ = std::move(*layout);
  if (is_news && newer_->topology.key_move && !ring_.Nodes().empty())
    turn_.Send(ring_.Process(ring_.Nodes().front()), Pack(local::LayoutTold{*newer_}));
  return true;
}

std::optional<LayoutAnswer> ViewFollower::UrgentLayout() const {
  const topology::Region* const decides = ring_.topology().DecidingRegion();
  if (!view_ || !view_->layout.topology.key_move || decides != &ring_.region()) return std::nullopt;
  return LayoutAnswer{Encode(view_->layout)};
}

void ViewFollower::OnHeartbeat(ProcessId from, const wan::Heartbeat& beat) {
  if (beat.epoch <= KnownEpoch()) return;
  if (newer_ && newer_->epoch().value >= beat.epoch) return;
  turn_.Send(from, Pack(LayoutRequest{KnownEpoch()}));
}

void ViewFollower::OnRemoved(ProcessId from) {
  if (view_) turn_.Send(from, Pack(LayoutAnswer{Encode(view_->layout)}));
}

void ViewFollower::Beat() {
  const std::vector<NodeId>& nodes = ring_.Nodes();
  if (nodes.empty()) return;
  const ProcessId node = ring_.Process(nodes[beats_++ % nodes.size()]);
  if (!ring_.IsKnown()) turn_.Send(node, Pack(local::ViewRequest{0}));
  if (ring_.IsKnown() && beats_ > kBeatsUntilAllSpoke) CompareFile(true);
  if (newer_ && newer_->epoch().value <= KnownEpoch()) newer_.reset();
  if (newer_) turn_.Send(node, Pack(local::LayoutTold{*newer_}));
}

}  // namespace meridian::wan
