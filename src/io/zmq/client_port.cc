#include "io/zmq/client_port.h"

#include <boost/asio/post.hpp>

#include "api/admin_event.h"
#include "api/answer.h"
#include "api/command_kind.h"
#include "base/check.h"
#include "io/drain/drain_gate.h"
#include "io/loop/clocks.h"

namespace meridian::io {
namespace {

constexpr int kFramesAWake = 256;
// Requests take a turn of their own; refusals, of which a frame may cost tens of thousands, do not.
constexpr std::uint64_t kRequestsAWake = 16384;
constexpr std::size_t kRefusalsAFrame = 1024;
constexpr std::size_t kAnswerOverhead = 64;
constexpr std::size_t kBytesAWake = std::size_t{32} << 20;
constexpr std::size_t kFrameBytesGoal = std::size_t{1} << 20;
// Beyond this many, clients without a request in flight are forgotten; they cost nothing to
// relearn.
constexpr std::size_t kClientsRemembered = 1024;
// More than a request of the largest value takes; the client library fills frames to 1 MiB.
constexpr std::size_t kRequestFrameMax = kLargestValueBytes + (std::size_t{2} << 20);
// What was answered before a shutdown still leaves.
constexpr int kLingerMs = 500;

// Only the Redis port flushes, so a client's note of a flush is not logged.
void AttributeIfLogged(Bytes& body, const api::Grant* grant, zmq::message_t& part) {
  if (!Encodes(body, std::type_identity<api::AdminCommand>()) ||
      Encodes(body, std::type_identity<api::NoteFlush>()))
    return;
  const Result<api::Command> command = api::DecodeCommand(body);
  if (!command || !api::ActionOf(*command)) return;
  body = api::EncodeAttributed(
      api::CallerOf(grant != nullptr ? std::optional(*grant) : std::nullopt, AddressOf(part)),
      *command);
}

}  // namespace

Result<std::unique_ptr<ClientPort>> ClientPort::Open(asio::io_context& loop,
                                                     zmq::context_t& context, Options options,
                                                     Serve serve) {
  std::unique_ptr<ClientPort> port(new ClientPort(loop, std::move(options), std::move(serve)));
  const auto& keys = port->options_.keys;
  auto router = ZmqSocket::Open(
      loop, context,
      {.kind = ZmqSocket::Kind::kRouter,
       .send_mark = 256,
       .receive_mark = 32,
       .linger_ms = kLingerMs,
       .unsent_max = port->options_.unsent_max,
       .frame_max = kRequestFrameMax,
       .curve = keys ? std::optional(CurveOptions{*keys, {}, kClientDomain}) : std::nullopt});
  if (!router) return router.failure();
  port->router_ = std::move(*router);
  const auto drain = [raw = port.get()] { raw->Drain(); };
  if (keys) {
    const Options& given = port->options_;
    auto guard = ConnectionGuard::Open(loop, context, *port->router_, given.bind,
                                       given.unauthenticated, drain, given.refused);
    if (!guard) return guard.failure();
    port->guard_ = std::move(*guard);
  }
  if (Result<Done> bound = port->router_->Bind(port->options_.bind, port->options_.exposure);
      !bound) {
    return bound.failure();
  }
  port->router_->OnWake(drain);
  port->router_->Wait();
  return port;
}

ClientPort::ClientPort(asio::io_context& loop, Options options, Serve serve)
    : loop_(loop),
      options_(std::move(options)),
      serve_(std::move(serve)),
      self_(std::make_shared<ClientPort*>(this)) {}

void ClientPort::Drain() {
  std::size_t bytes = 0;
  zmq::message_t address;
  zmq::message_t part;
  bool drained = false;
  const auto taken = [this] { return counters_.requests + counters_.forbidden; };
  const std::uint64_t taken_max = taken() + kRequestsAWake;
  for (int frames = 0; frames < kFramesAWake && bytes < kBytesAWake && taken() < taken_max;
       ++frames) {
    drained = !router_->Receive(address);
    if (drained) break;
    if (!address.more() || !router_->Receive(part)) {
      ++counters_.frames_corrupt;
      continue;
    }
    router_->SkipRest(part);
    bytes += part.size();
    const std::size_t queued = queued_bytes_;
    TakeFrame(Bytes(address.data<char>(), address.size()), part);
    if (guard_ && queued_bytes_ > queued) guard_->CountReply(part, queued_bytes_ - queued);
    if (queued_bytes_ > kFrameBytesGoal) Flush();  // refused at once: it must not pile up
  }
  if (drained) {
    router_->Wait();
  } else {
    DrainSoon();
  }
  Flush();
}

void ClientPort::DrainSoon() {
  if (std::exchange(drain_posted_, true)) return;
  asio::post(loop_, [self = std::weak_ptr<ClientPort*>(self_)] {
    const auto alive = self.lock();
    if (!alive) return;
    (*alive)->drain_posted_ = false;
    (*alive)->Drain();
  });
}

void ClientPort::TakeFrame(Bytes address, zmq::message_t& part) {
  Result<ClientFrame> frame =
      DecodeClientFrame(FrameKind::kRequests, {part.data<char>(), part.size()});
  if (!frame) {
    ++counters_.frames_corrupt;
    return;
  }
  Client& client = ClientOf(std::move(address));
  if (frame->system == options_.system) {
    if (options_.keys) return TakeGranted(client, std::move(*frame), part);
    for (ClientItem& item : frame->items) {
      if (RefuseDrained(client, item, {}, part)) continue;
      AttributeIfLogged(item.body, nullptr, part);
      Start(client, std::move(item));
    }
    return;
  }
  RefuseAll(client, *frame, api::Status::kBadRequest,
            "this is system \"" + options_.system + "\", and the client's topology is of \"" +
                frame->system + "\"; correct its addresses");
}

void ClientPort::TakeGranted(Client& client, ClientFrame frame, zmq::message_t& part) {
  const api::TokenHold hold = options_.token_hold ? options_.token_hold() : api::TokenHold::kNone;
  const Result<api::Grant> grant = options_.check(frame.token);
  if (!grant) {
    options_.refused(AddressOf(part), grant.error().message);
    return RefuseAll(client, frame, api::Status::kForbidden, grant.error().message);
  }
  guard_->Authenticate(part);
  for (ClientItem& item : frame.items) {
    const auto command = api::DecodeCommand(item.body);
    // What is no command the machine says.
    const std::string objection = command ? api::ObjectionTo(*grant, *command) : std::string();
    if (objection.empty() && command && api::IsHeld(*command, hold)) {
      ++counters_.requests;
      Queue(client, {item.id, api::EncodeAnswer(api::HeldTokenRefusal())});
      continue;
    }
    if (objection.empty()) {
      if (RefuseDrained(client, item, grant->holder, part)) continue;
      AttributeIfLogged(item.body, &*grant, part);
      const bool is_poll = Encodes(item.body, std::type_identity<api::ReadChanges>());
      Start(client, std::move(item), is_poll ? frame.token : std::string());
      continue;
    }
    ++counters_.forbidden;
    options_.refused(AddressOf(part), objection);
    Refuse(client, item.id, api::Status::kForbidden, objection);
  }
}

bool ClientPort::RefuseDrained(Client& client, const ClientItem& item, const std::string& user,
                               zmq::message_t& part) {
  DrainGate* const gate = options_.gate;
  if (gate == nullptr || !gate->is_drained()) return false;
  const Result<api::Command> command = api::DecodeCommand(item.body);
  if (!command || !IsClientWrite(*command)) return false;
  if (gate->Admit(Now().monotonic, {"native", AddressOf(part), "", user})) return false;
  ++counters_.requests;
  Refuse(client, item.id, api::Status::kUnavailable, DrainGate::kRefusal);
  return true;
}

// Only the first are told: a frame has room for more requests than answers to them would have.
void ClientPort::RefuseAll(Client& client, const ClientFrame& frame, api::Status status,
                           const std::string& why) {
  counters_.forbidden += frame.items.size();
  const std::size_t told = std::min(frame.items.size(), kRefusalsAFrame);
  for (std::size_t i = 0; i < told; ++i) Refuse(client, frame.items[i].id, status, why);
}

void ClientPort::Refuse(Client& client, std::uint64_t id, api::Status status, std::string why) {
  api::ClientAnswer refusal;
  refusal.status = status;
  refusal.message = std::move(why);
  Queue(client, {id, api::EncodeAnswer(refusal)});
}

ClientPort::Client& ClientPort::ClientOf(Bytes address) {
  const auto found = clients_.find(address);
  if (found != clients_.end()) return found->second;
  if (clients_.size() >= kClientsRemembered) {
    std::erase_if(clients_, [](const auto& entry) {
      return entry.second.in_flight == 0 && !entry.second.listed;
    });
  }
  Client& client = clients_[address];
  client.address = std::move(address);
  return client;
}

void ClientPort::Start(Client& client, ClientItem item, std::string poll_token) {
  ++counters_.requests;
  RequestTimer timer(options_.history, item.body);
  if (in_flight_ >= options_.requests_max) {
    ++counters_.overloaded;
    timer.Finish(api::HttpStatusOf(api::Status::kOverloaded));
    return Refuse(client, item.id, api::Status::kOverloaded,
                  "too many requests in flight; try again later");
  }
  if (free_slots_.empty()) {
    free_slots_.push_back(static_cast<std::uint32_t>(slots_.size()));
    slots_.emplace_back();
  }
  const std::uint32_t slot = free_slots_.back();
  free_slots_.pop_back();
  slots_[slot] = {&client, item.id, timer, std::move(poll_token)};
  ++client.in_flight;
  ++in_flight_;
  // Small enough for std::function to hold without an allocation.
  serve_(std::move(item.body), [this, slot](Bytes answer) { Answer(slot, std::move(answer)); });
}

void ClientPort::Answer(std::uint32_t slot, Bytes body) {
  MERIDIAN_CHECK(slots_[slot].client != nullptr);
  slots_[slot].timer.Finish(api::HttpStatusOf(api::StatusIn(body)));
  const Slot done = std::exchange(slots_[slot], Slot{});
  free_slots_.push_back(slot);
  --in_flight_;
  --done.client->in_flight;
  if (!done.poll_token.empty()) {
    if (const Result<api::Grant> grant = options_.check(done.poll_token); !grant) {
      return Refuse(*done.client, done.id, api::Status::kForbidden, grant.error().message);
    }
  }
  Queue(*done.client, {done.id, std::move(body)});
}

void ClientPort::Queue(Client& client, ClientItem answer) {
  if (answer.body.size() > kFrameBytesMax - kFrameOverheadMax) {
    ++counters_.answers_dropped;
    return;
  }
  queued_bytes_ += answer.body.size() + kAnswerOverhead;
  client.answers.push_back(std::move(answer));
  if (!client.listed) dirty_.push_back(&client);
  client.listed = true;
}

void ClientPort::Flush() {
  if (dirty_.empty()) return;
  queued_bytes_ = 0;
  for (Client* client : dirty_) FlushClient(*client);
  dirty_.clear();
  // A send may have swallowed the wake of a request that has just arrived.
  if (router_->Readable()) DrainSoon();
}

void ClientPort::FlushClient(Client& client) {
  client.listed = false;
  std::span<const ClientItem> rest(client.answers);
  while (!rest.empty()) {
    const std::size_t count = ItemsForFrame(
        rest, kFrameBytesGoal, [](const ClientItem& item) { return item.body.size(); });
    Bytes frame =
        EncodeClientFrame(FrameKind::kAnswers, options_.system, options_.epoch, rest.first(count));
    if (router_->SendTo(client.address, std::move(frame), client.unsent,
                        options_.client_unsent_max) != ZmqSocket::Sent::kDone) {
      counters_.answers_dropped += rest.size();
      break;
    }
    rest = rest.subspan(count);
  }
  client.answers.clear();
}

}  // namespace meridian::io
