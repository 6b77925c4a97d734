// A connection of a client of Redis, without the connection: bytes in, requests to the node and
// replies out.
//
//     conversation.Receive(now, bytes);                     a pipeline of 16 commands, half a 17th
//     for (auto& batch : conversation.TakeBatches())        what they ask of the node, all at once
//       ...conversation.OnAnswer(now, batch, answer);
//     conversation.TakeReplies()                            those of the first, in their order
//
// Commands about different slots run at the same time; those about one slot in their order. No more
// is read from the client while much is under way, or waits for it to be read. A request leaves
// only with room for its answer (redis/reply_room.h), and a write only while few others are on
// their way (redis/write_window.h).

#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "redis/call.h"
#include "redis/call_queue.h"
#include "redis/multi.h"
#include "redis/redirections.h"
#include "redis/reply_queue.h"
#include "redis/resp_parser.h"
#include "redis/running_keys.h"
#include "redis/subscriptions.h"
#include "redis/write_backoff.h"
#include "redis/write_trail.h"
#include "redis/write_window.h"

namespace meridian::redis {

class Conversation {
 public:
  static constexpr std::size_t kRequestsMax = 1024;
  // So many bytes may wait for a subscriber or a monitor, or else two of the largest messages.
  static constexpr std::size_t kUnheardMax = std::size_t{8} << 20;

  // What is asked of the node, and for whom.
  struct Request {
    std::uint64_t call = 0;
    std::size_t place = 0;
    std::shared_ptr<api::Exchange> exchange;
  };

  struct Place {
    std::uint64_t call = 0;
    std::size_t place = 0;
  };
  // Small steps on merged data are one request. Each keeps its own room, order and outcome.
  struct Batch {
    std::shared_ptr<api::Exchange> exchange;
    std::vector<Place> places;  // There is one for each step.
    // The steps lie in these, so keep it on this thread until the exchange has been answered.
    std::shared_ptr<const void> calls;
  };
  using Outgoing = std::variant<Request, Batch>;

  // `around` outlives this. If it tells limits, those replace the given ones.
  Conversation(const Surroundings& around, Client client, RespLimits limits);
  Conversation(const Conversation&) = delete;
  Conversation& operator=(const Conversation&) = delete;

  // If `is_continued`, the commands wait for the next call, so that they leave with its commands.
  // That call has to follow at once, unless MayRead() has become false.
  void Receive(Moment now, ByteView bytes, bool is_continued = false);
  // If `body` is empty, the answer is in the request's exchange.
  void OnAnswer(Moment now, std::uint64_t call, std::size_t place, ByteView body);
  void OnAnswer(Moment now, const Batch& batch, ByteView body);
  // This holds until it is called again.
  void Allow(const MemoryShare& share) { room_.Allow(share); }
  // No more than so many are at the node at a time.
  std::vector<Outgoing> TakeBatches(std::size_t at_once = kRequestsMax);
  // The same for a caller that sends each request alone.
  std::vector<Request> TakeRequests(std::size_t at_once = kRequestsMax);
  std::size_t requests_at_node() const { return asked_; }
  // Whether a request waits for memory that other connections hold. No event announces the end.
  bool AwaitsMemory() const { return awaits_memory_; }
  // After a write was refused as overloaded, no request leaves until Tick() has come at this time.
  // Calls whose keys are held for a move wait for it too.
  Instant NextDeadline() const { return std::min(backoff_.paused_until(), route_again_at_); }
  void Tick(Moment now);
  // To be written now. Empty: nothing. A single value may exceed `bytes_max`.
  Bytes TakeReplies(std::size_t bytes_max = SIZE_MAX);
  // Call this when all replies that were taken have been written. The node has to get the result.
  std::vector<api::SettlePops> TakeDelivered();
  // The same when the connection has ended: the home then puts back what was popped for it.
  std::vector<api::SettlePops> TakeUndelivered();
  // Whether a command waits for a key. A client that sends no more has gone then.
  bool IsBlocked() const {
    return !calls_.empty() && calls_.front().is_blocked && !calls_.front().is_done;
  }
  // This also holds during the command's first try, whose answer the home may be holding back.
  bool MayBeBlocked() const;
  // Whether it listens in a database whose messages come from other regions too.
  bool ListensEverywhere() const;
  // Something was published that the client listens to: it follows what has been asked before.
  void Hear(const Heard& heard);
  // The same holds for the lines that a monitor gets.
  void Overhear(Bytes lines);
  // The client reads so slowly that messages were left out: it has to be disconnected, for it could
  // not know.
  bool HasMissed() const { return has_missed_; }
  void Miss() { has_missed_ = true; }
  bool IsListening() const;
  // Whether it is sent what it has not asked for, as a subscriber or as a monitor.
  bool IsFed() const { return client_.is_monitor || IsListening(); }
  // Whether it is fed, and may not be any more.
  bool ListensUnasked();
  // Logs the client out if its token is no longer valid.
  void RenewGrant();

  // Whether the client may send more now.
  bool MayRead() const;
  // Nothing will be replied to any more: to be closed once all replies are written.
  bool IsOver() const { return ends_ && calls_.empty(); }
  // Whether a command has begun that is not replied to.
  bool IsBusy() const { return !calls_.empty(); }
  // Whether it is between two commands.
  bool IsIdle() const { return calls_.empty() && parser_.is_idle(); }
  // Begins no further command.
  void Leave() { ends_ = true; }
  // Ends with this error after the whole commands that were received. It has no effect while some
  // of those cannot be begun, so call it until IsOver().
  void EndWith(Moment now, ByteView error);
  // Whether it has never shown a good access token where one is needed.
  bool IsStranger() const { return static_cast<bool>(around_.check) && !client_.grant; }
  const Client& client() const { return client_; }
  // What it keeps of words and replies, with the room for those that are awaited.
  std::size_t bytes() const {
    return input_bytes() + word_bytes_ + replies_.size() + waiting_bytes_ + room_.reserved_bytes();
  }
  // This part of it belongs to commands that have not begun.
  std::size_t input_bytes() const { return parser_.bytes() + login_bytes_ + multi_.bytes(); }
  std::size_t large_request_bytes() const { return room_.large_request_bytes(); }
  std::uint64_t commands() const { return commands_; }

 private:
  static constexpr std::size_t kCallsMax = 1024;  // begun and not replied to

  Call& CallOf(std::uint64_t number) const;
  void GoOn(Moment now);
  bool ReadCommand(Moment now);
  bool ChangesRights(const RespParser::Command& parsed) const;
  bool BeginNext(Moment now);
  // Returns false if the call has to wait for an earlier one.
  bool Gather(Call& call);
  bool TakeLanes(Call& call);
  // Returns false if the call cannot share the leader's step.
  bool Follow(Call& leader, Call& call) const;
  // Adds the calls behind the next one that can share its step.
  void GatherForHome(Call& call);
  bool MayShareStep(const Call& leader, const Call& call) const;
  bool MayWrite(const Call& call) const;
  void Begin(Moment now, Call& call);
  // These are for databases with several namespaces (conversation_routes.cc).
  const Database& DatabaseOf(const Call& call) const;
  bool WaitsForOtherNamespace(const Call& call) const;
  void NoteBegun(Call& call);
  // Returns false if the call's refusal stands.
  bool Postpone(Call& call);
  bool IsRouteOutdated(Moment now, const Call& call);
  void RouteAgain(Moment now, Call& call);
  // Whether there was something to be written.
  bool ReplyInOrder(Moment now);
  Call& AddCall(Moment now);
  void Admit(Call& call, RespParser::Command& command);
  void RunAtOnce(Call& call);
  void CountSubscriptions();
  void Feed(Bytes bytes);
  // Why it cannot be begun, as a reply; empty: it can.
  std::string ObjectionTo(const Call& call, const RespParser::Command& parsed) const;
  std::string ObjectionOfDatabase(const Call& call) const;
  // Returns the MOVED for a cluster client whose map is old, or an empty string.
  std::string RedirectionOf(const Call& call);
  // Returns true if the call would write and must not, which ends the conversation.
  bool RefuseWrite(Call& call);
  void AddLastError(Moment now, ByteView error);
  RespLimits Limits() const;
  // After the command or its `then` has run: asks what it wants to know, or ends it.
  void Advance(Call& call);
  bool MayAsk(Call& call) const;
  void Queue(Place request);
  // Drops the answers of a command that only reads, so that it can wait for all its room at once.
  // Returns false if it cannot be asked again.
  bool BeginAgain(Call& call);
  // Returns the next request that may leave. It counts as sent.
  std::optional<Place> SendNext(std::size_t at_once);
  void Send(Call& call, std::size_t place);
  Request RequestOf(Place sent);
  // The answer is in its place among those of the call, unless there is a body.
  void TakeAnswer(Moment now, Call& call, std::size_t place, ByteView body);
  // These two let a standby answer only once it has the connection's writes to its home.
  void NoteLogEnd(const Call& call, std::size_t place);
  void RequireLogEnd(const Call& call, api::Transact& step) const;
  // These three let a message follow the connection's earlier writes and messages.
  bool AwaitsEarlierCalls(const Call& call, const api::Command& asked) const;
  void NameEarlierWrites(const Call& call, api::Command& asked);
  void NoteForMessages(const Call& call, std::size_t place);
  void LeaveWindow(Call::Pending& pending, api::Status status);
  // Returns false if the answer does not count, and the request has to be sent again.
  bool Judge(Call& call, std::size_t place);
  // Returns true if this request was refused as overloaded, and is to be sent again after a pause.
  bool BacksOff(Call& call, std::size_t place);
  void Refuse(Call& call, std::size_t place, api::ClientAnswer refusal);
  // Returns false if the node's answer was dropped, and another stands in for it.
  static bool ReadAnswer(Call& call, std::size_t place, ByteView body, std::size_t bytes);
  void OnAnswered(Call& call);
  void End(Call& call);
  void Close(Call& call);

  const Surroundings& around_;
  std::vector<Database> databases_;
  std::string why_loading_;
  Client client_;
  RespLimits limits_;
  RespParser parser_;
  // A request is checked against the client's rights when it is made. So a command that changes
  // them waits here until all before it have been replied to.
  std::optional<RespParser::Command> login_;
  std::size_t login_bytes_ = 0;
  Redirections::Map shards_;  // This is null unless database 0 is sharded.
  Redirections redirections_{around_.node};
  RunningKeys running_;
  // All running calls were admitted after so many moves, so that their lanes can be compared.
  std::uint32_t running_moves_ = 0;
  std::size_t running_writes_ = 0;  // These are all to one namespace.
  std::string written_space_;
  std::vector<Call*> postponed_;
  Instant route_again_at_ = kNever;
  Multi multi_;
  CallQueue calls_{around_};      // not replied to yet, in order
  std::uint64_t first_call_ = 0;  // the number of calls_.front()
  std::size_t begun_ = 0;         // so many of calls_, from the front
  std::vector<Call*> leaders_;    // BeginNext gathers these before it begins them.
  std::deque<Place> requests_;    // These wait to be sent, in the order of their calls.
  ReplyRoom room_;
  WriteBackoff backoff_;
  WriteWindow window_{around_.write_bytes};
  Instant last_event_at_{};  // Requests are taken right after an event.
  bool awaits_memory_ = false;
  std::size_t last_write_answer_bytes_ = 0;
  std::size_t asked_ = 0;  // requests at the node
  ReplyQueue replies_;
  std::uint64_t taken_bytes_ = 0;  // So much of the replies has been taken since the start.
  std::vector<std::pair<std::uint64_t, api::SettlePops>> owed_;  // Each says where its reply ends.
  std::size_t waiting_bytes_ = 0;  // of answers, and of replies that wait for earlier ones
  std::size_t word_bytes_ = 0;     // of calls that are not done, and of their requests
  // The log of each home ended there after the last write. It is empty if the home has not told.
  std::map<std::uint16_t, Bytes> log_ends_;
  WriteTrail trail_;
  bool ends_ = false;
  bool has_missed_ = false;
  std::uint64_t commands_ = 0;
};

}  // namespace meridian::redis
