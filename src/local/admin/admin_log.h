// The revoked tokens and the audit log of a node or a gateway: their commands, and their
// durability.
//
//     log.Serve(now, tag, command, run);     `run` gets what an Attributed command carries
//     log.Flush();
//     Output output = turn.Take();
//     log.OnReplies(output.replies);
//
// A node answers a logged action only once the event is on its disk. While the disk is full, and
// before format 3, events stay in memory, so that the log never keeps an operator from acting.

#pragma once

#include <functional>
#include <vector>

#include "api/answer.h"
#include "base/disk_room.h"
#include "local/admin/admin_gossip.h"
#include "local/admin/event_recorder.h"
#include "local/part.h"

namespace meridian::local {

class AdminLog final : public Part {
 public:
  using Run = std::function<void(const api::AdminCommand&)>;
  // Says whether this process will turn the command away, because it is for another one.
  using IsMisdirected = std::function<bool(const api::AdminCommand&)>;
  static constexpr std::size_t kRevocationsMax = 10'000;

  // All that is referred to must outlive this object. Without a gauge, the disk always has room.
  AdminLog(const topology::Ring& ring, Turn& turn, Log& log, std::uint64_t boot_id,
           const DiskGauge* gauge = nullptr)
      : ring_(ring), turn_(turn), gauge_(gauge), recorder_(ring, gossip_, log, boot_id) {}

  void Load();
  // A misdirected command is not logged here. The process that it reaches next logs it.
  void Serve(Moment now, RequestTag tag, const api::AdminLogCommand& command, const Run& run,
             const IsMisdirected& is_misdirected = {});
  void Note(Moment now, const api::AdminAction& action) { recorder_.Note(now, action); }
  void Flush();
  void OnReplies(std::vector<Answer>& replies);

  void OnDurable(Moment, BatchId up_to) override { recorder_.Settle(up_to); }
  void Tick(Moment now) override { gossip_.Tick(now); }
  Instant NextDeadline() const override;

  AdminGossip& gossip() { return gossip_; }
  const AdminGossip& gossip() const { return gossip_; }
  // The keys are the ids of the tokens. None is ever removed.
  const RecordSet::Records& revoked() const { return gossip_.revocations().records(); }
  api::EventPage Events(const api::GetEvents& request) const { return recorder_.Page(request); }

 private:
  bool IsDiskFull() const { return gauge_ != nullptr && gauge_->Room() == DiskRoom::kNone; }
  bool CanSave() const;
  void ServeAttributed(Moment now, RequestTag tag, const api::Attributed& request, const Run& run,
                       const IsMisdirected& is_misdirected);
  void Revoke(RequestTag tag, const std::string& token_id);
  api::ClientAnswer RevocationOf(const std::string& token_id) const;

  const topology::Ring& ring_;
  Turn& turn_;
  const DiskGauge* gauge_;
  AdminGossip gossip_{ring_, turn_};
  EventRecorder recorder_;
};

}  // namespace meridian::local
