// Lets the mover of keys be a client of its own node. Each request names the term of the move, so
// that no write of it can take effect in a later one.

#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "api/command.h"
#include "api/key_copier.h"
#include "base/turn.h"
#include "node/requests/machine_options.h"
#include "topology/ring.h"

namespace meridian::node {

class MoveClient {
 public:
  using Outcome = api::KeyCopier::Outcome;
  using Serve = std::function<void(Moment, RequestTag, const std::shared_ptr<api::Exchange>&)>;

  // The references must outlive this object.
  MoveClient(const topology::Ring& ring, const Turn& turn, const RingNodeOptions& options,
             Serve serve)
      : ring_(ring), turn_(turn), options_(options), serve_(std::move(serve)) {}

  // Gives up the job, whose answers are then ignored. Later jobs are of the present term.
  void Reset();

  // These begin a job, as those of api::KeyCopier do.
  void List(Moment now, NamespaceId space, std::uint64_t cursor);
  void Copy(Moment now, NamespaceId from, NamespaceId to, std::vector<Bytes> keys);
  void Erase(Moment now, NamespaceId space, std::vector<Bytes> keys);
  // Lists the keys of a home whose pops may yet be put back.
  void ListOwed(Moment now, NamespaceId space, std::uint64_t cursor);
  std::optional<Outcome> TakeOutcome();
  // Whether a write of this term has failed, and may still take effect.
  bool HasUnknownWrite() const { return has_unknown_write_; }

  // Takes its own out of the answers of a turn.
  void TakeAnswers(std::vector<Answer>& answers);
  void Tick(Moment now);
  Instant NextDeadline() const;

 private:
  struct Asked {
    api::KeyCopier::Request request;
    bool writes = false;
    bool lists_owed = false;
  };

  api::KeyCopier& Copier(Moment now);
  std::size_t PlaceOf(NamespaceId space) const;
  void SendRequests(Moment now);
  void Send(Moment now, Asked asked);
  void Deliver(Moment now, const Answer& answer);

  const topology::Ring& ring_;
  const Turn& turn_;
  const RingNodeOptions& options_;
  const Serve serve_;
  std::unique_ptr<api::KeyCopier> copier_;
  std::vector<NamespaceId> spaces_;
  std::uint64_t last_tag_ = kFirstOwnTag;
  std::map<RequestTag, Asked> asked_;
  std::vector<Answer> answers_;  // Each waits until its batch is durable.
  std::optional<Outcome> owed_;
  bool has_unknown_write_ = false;
};

}  // namespace meridian::node
