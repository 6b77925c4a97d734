// The revocations and the audit log of one node, driven by hand.

#pragma once

#include <gmock/gmock.h>

#include "api/token_id.h"
#include "local/admin/admin_log.h"
#include "support/local_node.h"

namespace meridian::local {

class AdminFixture : public testing::Test, protected Log, protected DiskGauge {
 protected:
  void Write(Severity, std::string line) override { lines_.push_back(std::move(line)); }
  DiskRoom Room() const override { return room_; }

  // An action that is not the log's own gets `answer`.
  Output Act(std::int64_t ms, const api::Command& command, const api::ClientAnswer& answer = {}) {
    const RequestTag tag{++tags_};
    const api::Attributed request{{"ops", "t", "h"}, api::EncodeCommand(command)};
    log_.Serve(At(ms), tag, request, [&](const api::AdminCommand& inner) {
      const auto* const own = std::get_if<api::AdminLogCommand>(&inner);
      if (own != nullptr) return log_.Serve(At(ms), tag, *own, {});
      node_.turn.Reply(tag, api::EncodeAnswer(answer));
    });
    log_.Flush();
    Output output = node_.End();
    log_.OnReplies(output.replies);
    return output;
  }
  std::vector<std::string> SettledEvents() {
    node_.Sync();
    log_.Flush();
    std::vector<std::string> events;
    for (const auto& [id, event] : log_.Events({}).events) {
      events.push_back(event.action + ' ' + NameOf(event.outcome));
    }
    return events;
  }

  LocalNode node_{1};
  AdminLog log_{node_.ring, node_.turn, *this, 7, this};
  std::vector<std::string> lines_;
  DiskRoom room_ = DiskRoom::kPlenty;
  std::uint64_t tags_ = 0;
  api::RevokeToken revoke_{api::TokenIdFrom("leaked")};
};

}  // namespace meridian::local
