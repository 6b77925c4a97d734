#include "client/client.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "api/client_layout.h"
#include "io/loop/clocks.h"
#include "io/process/this_process.h"
#include "topology/topology_text.h"

namespace meridian::client {
namespace {

// How long a request waits for a connection that is not there (yet).
constexpr Duration kConnectGrace = std::chrono::milliseconds(300);
constexpr Duration kAskForLayout = std::chrono::seconds(2);
constexpr Duration kAskInDoubt = std::chrono::milliseconds(100);
// The id of those questions; calls have others.
constexpr std::uint64_t kLayoutId = UINT64_MAX;

std::string EndpointOf(const topology::Node& node) {
  return "tcp://" + ToString(node.client);
}

api::OnKey OnKeyOf(std::string space, Bytes key, const Options& options) {
  return {std::move(space),
          std::move(key),
          {options.level, options.replicas, 0, options.sloppy, 0, options.session},
          options.element};
}

// Each region orders these by itself, so clients that chose different regions could all win.
bool IsOrderedInRegion(const CallCommand& command) {
  const auto* const about_key = std::get_if<api::KeyCommand>(&command);
  return about_key != nullptr && (api::WriteIn<api::WriteIf>(*about_key) != nullptr ||
                                  api::WriteIn<api::Transact>(*about_key) != nullptr);
}

// A name that no other client has: 64 random bits.
Result<Contributor> NewContributor() {
  const Result<Bytes> random = io::SecretRandomBytes(8);
  if (!random) return random.failure();
  constexpr std::string_view kDigits = "0123456789abcdef";
  Bytes name;
  for (const char c : *random) {
    const auto byte = static_cast<unsigned char>(c);
    name += {kDigits[byte >> 4], kDigits[byte & 15]};
  }
  return Contributor(std::move(name));
}

// What the nodes of the region want to see.
Result<std::optional<io::ClientAccess>> AccessTo(const std::string& region,
                                                 const std::string& file) {
  if (file.empty()) return std::optional<io::ClientAccess>();
  const Result<io::Credentials> credentials = io::ReadCredentials(file);
  if (!credentials) return credentials.failure();
  io::ClientAccess access{credentials->token, {}};
  for (const io::RegionKey& key : credentials->region_keys) {
    if (key.region == region) access.server_keys.push_back(io::Z85Of(key.key));
  }
  if (!access.server_keys.empty() && !access.token.empty()) return std::optional(access);
  return Fail(ErrorCode::kInvalidArgument, file + " is not for region " + region +
                                               ": make it again with `meridian credentials token`");
}

}  // namespace

Result<std::unique_ptr<Client>> Client::Open(io::asio::io_context& loop,
                                             const topology::Topology& topology,
                                             const ClientSettings& settings) {
  const topology::Region* region = topology.FindRegion(settings.region);
  if (region == nullptr) {
    return Fail(ErrorCode::kInvalidArgument, "the topology has no such region");
  }
  Result<Contributor> contributor = NewContributor();
  if (!contributor) return contributor.failure();
  auto access = AccessTo(region->name, settings.credentials);
  if (!access) return access.failure();
  std::map<NodeId, std::string> endpoints;
  for (const topology::Node& node : region->nodes) endpoints[node.id] = EndpointOf(node);
  std::unique_ptr<Client> client(new Client(loop, topology, settings, std::move(*contributor)));
  const std::string system = topology.system.empty() ? topology::kDefaultSystem : topology.system;
  auto link = io::ClientLink::Open(
      loop, system, topology.epoch, endpoints,
      [raw = client.get()](NodeId from, std::uint64_t id, ByteView body) {
        if (id == kLayoutId) return raw->OnLayout(body);
        raw->calls_.Receive(io::Now().monotonic, from, id, body);
      },
      [raw = client.get()](NodeId node) { raw->Lose(node); },
      [raw = client.get()] { raw->EndTurn(); }, std::move(*access));
  if (!link) return link.failure();
  client->link_ = std::move(*link);
  client->SetAlarm();
  return client;
}

Client::Client(io::asio::io_context& loop, const topology::Topology& topology,
               const ClientSettings& settings, Contributor contributor)
    : loop_(loop),
      topology_(topology),
      region_(settings.region),
      settings_(settings),
      ask_at_(io::Now().monotonic),
      calls_(topology, settings.region, settings.max_in_flight, Random(settings.seed),
             std::move(contributor)),
      alarm_(loop),
      self_(std::make_shared<Client*>(this)) {
  calls_.AllowEmptyKey(settings.allow_empty_key);
}

Client::~Client() {
  self_.reset();
  std::exchange(elsewhere_, {}).clear();  // Their callbacks may still look at this client.
  if (link_) {
    for (const io::ClientLink::Unsent& unsent : link_->Expired(kNever)) {
      calls_.NeverSent(unsent.to, unsent.id);
    }
  }
  calls_.Abandon();
  for (Calls::Finished& done : calls_.TakeFinished()) {
    done.callback(std::move(done.answer), done.figures);
  }
}

void Client::Put(std::string space, Bytes key, Bytes value, Options options, Callback callback) {
  api::OnKey on = OnKeyOf(std::move(space), std::move(key), options);
  Do(api::Put{std::move(on), std::move(value), std::move(options.context),
              static_cast<std::uint64_t>(options.expires_in.count())},
     options.timeout, std::move(callback));
}

void Client::Get(std::string space, Bytes key, Options options, Callback callback) {
  Do(api::Get{OnKeyOf(std::move(space), std::move(key), options)}, options.timeout,
     std::move(callback));
}

void Client::Delete(std::string space, Bytes key, Options options, Callback callback) {
  api::OnKey on = OnKeyOf(std::move(space), std::move(key), options);
  Do(api::Delete{std::move(on), std::move(options.context)}, options.timeout, std::move(callback));
}

void Client::Increment(std::string space, Bytes key, std::int64_t by, Options options,
                       Callback callback) {
  if (options.element.empty()) options.element = api::CounterElement();
  Do(api::Increment{OnKeyOf(std::move(space), std::move(key), options), by}, options.timeout,
     std::move(callback));
}

void Client::Do(CallCommand command, Duration timeout, Callback callback) {
  if (SendElsewhere(HoldersElsewhere(command), command, timeout, callback)) return;
  const Moment now = io::Now();
  calls_.contributor().SetClock(EpochMilliseconds(now.wall) / 1000);
  calls_.Start(now.monotonic, std::move(command), timeout, std::move(callback));
  if (turn_due_) return;
  turn_due_ = true;
  io::Post(loop_, [self = std::weak_ptr<Client*>(self_)] {
    if (const auto alive = self.lock()) (*alive)->EndTurn();
  });
}

std::size_t Client::in_flight() const {
  std::size_t calls = calls_.in_flight();
  for (const auto& [region, client] : elsewhere_) calls += client->in_flight();
  return calls;
}

std::vector<std::string> Client::HoldersElsewhere(const CallCommand& command) const {
  if (!settings_.follow_placements) return {};
  const auto* const about_key = std::get_if<api::KeyCommand>(&command);
  const topology::Namespace* space =
      topology_.FindNamespace(about_key != nullptr ? api::OnKeyOf(*about_key).space
                                                   : std::get<api::ListKeys>(command).space);
  const topology::Placement* placement =
      space == nullptr ? nullptr : topology_.FindPlacement(space->placement);
  if (placement == nullptr || placement->replicas.contains(region_)) return {};
  std::vector<std::string> names;
  for (const auto& [id, copies] : placement->Staying()) {
    if (const topology::Region* region = topology_.FindRegion(id)) names.push_back(region->name);
  }
  return names;
}

// The calls stay with one region until one fails there, and then go to the next. Ordered ones go by
// the topology alone, so that all clients choose the same region.
bool Client::SendElsewhere(const std::vector<std::string>& regions, CallCommand& command,
                           Duration timeout, Callback& callback) {
  std::vector<const topology::Region*> holders;
  for (const std::string& name : regions) {
    const topology::Region* region = topology_.FindRegion(name);
    if (region != nullptr && region->id != region_) holders.push_back(region);
  }
  if (IsOrderedInRegion(command) && !holders.empty()) {
    holders = {std::ranges::min(holders, {}, [](const topology::Region* region) {
      return std::pair(!topology::Topology::Serves(*region), region->id);
    })};
  }
  std::ranges::stable_sort(holders, {}, [&](const topology::Region* region) {
    const auto failed = failed_at_.find(region->id);
    return std::tuple(failed == failed_at_.end() ? Instant::min() : failed->second, region->away,
                      region->state);
  });
  for (const topology::Region* region : holders) {
    Client* const there = ClientIn(region->id);
    if (there == nullptr) continue;
    there->Do(std::move(command), timeout,
              [this, id = region->id, callback = std::move(callback)](api::ClientAnswer answer,
                                                                      CallFigures figures) {
                const bool is_unserved = answer.status == api::Status::kUnavailable ||
                                         answer.status == api::Status::kTimeout;
                if (is_unserved) failed_at_[id] = io::Now().monotonic;
                callback(std::move(answer), figures);
              });
    return true;
  }
  return false;
}

// Null if it cannot be opened, as when the credentials are not for that region.
Client* Client::ClientIn(RegionId region) {
  if (self_ == nullptr) return nullptr;  // This client is being closed.
  if (const auto open = elsewhere_.find(region); open != elsewhere_.end())
    return open->second.get();
  ClientSettings settings = settings_;
  settings.region = region;
  settings.follow_placements = false;
  auto opened = Open(loop_, topology_, settings);
  return opened ? (elsewhere_[region] = std::move(*opened)).get() : nullptr;
}

// What was not sent to it yet goes elsewhere with nothing to doubt; what was sent may have been
// done.
void Client::Lose(NodeId node) {
  const Instant now = io::Now().monotonic;
  ReturnUnsent(now);
  calls_.Lost(now, node);
}

void Client::ReturnUnsent(Instant now) {
  for (const io::ClientLink::Unsent& unsent : link_->Expired(now)) {
    calls_.Undeliverable(now, unsent.to, unsent.id);
  }
}

// What cannot be read leaves all as it is.
void Client::RefreshCredentials() {
  if (settings_.credentials.empty()) return;
  auto access = AccessTo(topology_.FindRegion(region_)->name, settings_.credentials);
  if (access) link_->SetAccess(std::move(**access));
}

void Client::AskForLayout(Instant now) {
  if (now < ask_at_) return;
  RefreshCredentials();
  asked_at_ = now;
  ask_at_ = now + kAskForLayout;
  const auto& nodes = topology_.FindRegion(region_)->nodes;
  link_->Send(nodes[asked_++ % nodes.size()].id, kLayoutId,
              api::EncodeCommand(api::GetLayout{view_}), now + kConnectGrace);
}

// An older release knows no such question: what it answers is no layout.
void Client::OnLayout(ByteView body) {
  const Result<api::ClientAnswer> answer = api::DecodeAnswer(body);
  if (!answer || answer->values.size() != 1) return;
  Result<api::ClientLayout> layout = api::DecodeClientLayout(answer->values.front(), region_);
  if (!layout || layout->view <= view_) return;
  for (const topology::Node& node : layout->topology.FindRegion(region_)->nodes) {
    if (!link_->Connect(node.id, EndpointOf(node))) return;  // asked again
  }
  view_ = layout->view;
  topology_ = layout->topology;
  calls_.Follow(std::move(layout->topology), std::move(layout->table));
}

// Callbacks first: what they start leaves in the same frames. Calls that end at once (refused) are
// left to the next turn, so that a caller who repeats them cannot keep this one from ending.
void Client::EndTurn() {
  const Instant now = io::Now().monotonic;
  turn_due_ = true;  // a Start from here on is dealt with below
  ReturnUnsent(now);
  for (Calls::Finished& done : calls_.TakeFinished()) {
    const bool may_go_on = done.unserved && settings_.follow_placements && now < done.deadline;
    if (may_go_on &&
        SendElsewhere(done.answer.values, *done.unserved, done.deadline - now, done.callback)) {
      continue;
    }
    done.callback(std::move(done.answer), done.figures);
  }
  if (calls_.TakeDoubt()) ask_at_ = std::min<Instant>(ask_at_, asked_at_ + kAskInDoubt);
  AskForLayout(now);
  for (Calls::Send& send : calls_.TakeSends()) {
    link_->Send(send.to, send.id, std::move(send.body), std::min(now + kConnectGrace, send.until));
  }
  link_->Flush();
  SetAlarm();
  turn_due_ = calls_.has_finished();
  if (turn_due_) {
    io::Post(loop_, [self = std::weak_ptr<Client*>(self_)] {
      if (const auto alive = self.lock()) (*alive)->EndTurn();
    });
  }
}

// Setting a timer costs more than a call does, so it is only ever moved forward; one that rings
// for a call that has ended does no harm.
void Client::SetAlarm() {
  const Instant next = std::min({calls_.NextDeadline(), link_->NextDeadline(), ask_at_});
  if (next >= alarm_at_) return;
  alarm_at_ = next;
  alarm_.At(next, [this] {
    alarm_at_ = kNever;
    const Instant now = io::Now().monotonic;
    ReturnUnsent(now);  // before the calls: what was never sent leaves no doubt
    calls_.Tick(now);
    EndTurn();
  });
}

}  // namespace meridian::client
