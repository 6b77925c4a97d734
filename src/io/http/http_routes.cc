#include "io/http/http_routes.h"

#include <algorithm>
#include <charconv>
#include <optional>

#include "api/partition_name.h"
#include "io/history/history.h"
#include "io/http/admin_log_routes.h"
#include "io/http/console_file.h"
#include "io/http/home_key_route.h"
#include "io/http/http_answers.h"
#include "io/http/repair_routes.h"
#include "io/http/type_routes.h"
#include "io/http/unsupported_headers.h"
#include "io/http/write_condition.h"
#include "io/http/written_content.h"
#include "io/url/url_decoding.h"

namespace meridian::io {
namespace {

namespace http = boost::beast::http;

struct Path {
  Page page = Page::kKey;
  std::string space = "default";
  Bytes key;                          // of Page::kKey, kRing, kConflicts, kHomeKey and kRevocation
  bool rebuild = false;               // of Page::kAudit
  crdt::PartitionKey from;            // of Page::kSizes
  Bytes repair;                       // of Page::kRepair: its number
  const ConsoleFile* file = nullptr;  // of Page::kConsole
  TypePath type;                      // of Page::kTypes
};

// Takes `prefix` off the front of `text`, if it is there.
bool Skip(ByteView& text, ByteView prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

std::optional<Page> PageAt(ByteView path) {
  if (path == "/health") return Page::kHealth;
  if (path == "/ready") return Page::kReady;
  if (path == "/ready/region") return Page::kRegionReady;
  if (path == "/ready/node") return Page::kNodeReady;
  if (path == "/ready/redis") return Page::kRedisReady;
  if (path == "/region/writers") return Page::kWriters;
  if (path == "/region/disconnect") return Page::kDisconnect;
  if (path == "/region/evidence") return Page::kEvidence;
  if (path == "/region/admit") return Page::kAdmit;
  if (path == "/region/rescue") return Page::kRescue;
  if (path == "/upgrade/finalize") return Page::kFinalize;
  if (path == "/metrics") return Page::kMetrics;
  if (path == "/status") return Page::kStatus;
  if (path == "/history") return Page::kHistory;
  if (path == "/audit" || path == "/audit/rebuild") return Page::kAudit;
  if (path == "/repair") return Page::kRepairOrder;
  if (path.starts_with("/repair/")) return Page::kRepair;
  if (path == "/openapi.yaml") return Page::kOpenApi;
  if (path == "/backup") return Page::kBackup;
  if (path == "/events") return Page::kEvents;
  if (path.starts_with("/revocations/")) return Page::kRevocation;
  if (path == "/hot") return Page::kHot;
  if (path == "/slow") return Page::kSlow;
  if (path == "/system") return Page::kSystem;
  if (FindConsoleFile(path) != nullptr) return Page::kConsole;
  if (path == "/topology/plan") return Page::kPlan;
  if (path == "/topology") return Page::kTopology;
  if (path == "/topology/sizes" || path.starts_with("/topology/sizes/")) return Page::kSizes;
  return std::nullopt;
}

// Where a page of sizes begins.
Result<crdt::PartitionKey> PlaceIn(ByteView path) {
  Skip(path, "/topology/sizes");
  if (path.empty()) return crdt::PartitionKey{};
  const auto place = api::ParsePlace(path.substr(1));
  if (place) return *place;
  return Bad("invalid cursor: use /topology/sizes, then \"next\" from the previous response");
}

// No Path: nothing lives there.
Result<std::optional<Path>> ParsePath(ByteView text) {
  Path path;
  if (const std::optional<Page> page = PageAt(text)) {
    path.page = *page;
    path.rebuild = text == "/audit/rebuild";
    path.file = FindConsoleFile(text);
    if (*page == Page::kRepair) path.repair = text.substr(text.find('/', 1) + 1);
    if (*page == Page::kRevocation) path.key = text.substr(text.find('/', 1) + 1);
    if (*page == Page::kSizes) {
      const Result<crdt::PartitionKey> from = PlaceIn(text);
      if (!from) return from.failure();
      path.from = *from;
    }
    return std::optional<Path>(std::move(path));
  }
  if (Skip(text, "/ns/")) {
    const std::size_t end = text.find('/');
    if (end == ByteView::npos) return std::optional<Path>();
    Result<Bytes> space = PercentDecode(text.substr(0, end));
    if (!space) return space.failure();
    if (space->empty()) return Bad("the namespace is empty: use /ns/{namespace}/kv/{key}");
    path.space = std::move(*space);
    text.remove_prefix(end);
  }
  Result<std::optional<TypePath>> type = ParseTypePath(text);
  if (!type) return type.failure();
  if (*type) {
    path.page = Page::kTypes;
    path.type = std::move(**type);
    return std::optional<Path>(std::move(path));
  }
  if (Skip(text, "/ring/")) {
    path.page = Page::kRing;
  } else if (Skip(text, "/conflicts/")) {
    path.page = Page::kConflicts;
  } else if (Skip(text, "/home/")) {
    path.page = Page::kHomeKey;
  } else if (!Skip(text, "/kv/")) {
    return std::optional<Path>();
  }
  Result<Bytes> key = PercentDecode(text);
  if (!key) return key.failure();
  if (key->empty())
    return Bad("the key is empty: name it after /kv/, /ring/, /conflicts/ or /home/");
  path.key = std::move(*key);
  return std::optional<Path>(std::move(path));
}

const char* MethodsOf(Page page) {
  switch (page) {
    case Page::kKey:
    case Page::kTopology: return "GET, HEAD, PUT, DELETE";
    case Page::kRepairOrder:
    case Page::kAdmit:
    case Page::kDisconnect:
    case Page::kRescue:
    case Page::kFinalize:
    case Page::kPlan:
    case Page::kBackup:
    case Page::kAudit: return "POST";
    case Page::kRevocation: return "GET, HEAD, PUT";
    case Page::kEvents:
    case Page::kRepair:
    case Page::kHealth:
    case Page::kReady:
    case Page::kRegionReady:
    case Page::kNodeReady:
    case Page::kRedisReady:
    case Page::kWriters:
    case Page::kEvidence:
    case Page::kMetrics:
    case Page::kStatus:
    case Page::kRing:
    case Page::kConflicts:
    case Page::kHomeKey:
    case Page::kHistory:
    case Page::kOpenApi:
    case Page::kConsole:
    case Page::kSystem:
    case Page::kHot:
    case Page::kSlow:
    case Page::kSizes: return "GET, HEAD";
    case Page::kTypes: break;  // each has its own
  }
  return "";
}

// As the Allow header names them.
const char* MethodsOf(const Path& path) {
  return path.page == Page::kTypes ? MethodsOf(path.type.page) : MethodsOf(path.page);
}

bool IsOffered(std::string_view methods, http::verb method) {
  const auto name = http::to_string(method);
  return methods.find(std::string_view(name.data(), name.size())) != std::string_view::npos;
}

// A change of the topology: the file is the body, the epoch it is to be in the query.
Result<api::Command> ReadChange(HttpRequest& request, ByteView query) {
  Result<Named> named = ParseNamed(query, {"version"});
  if (!named) return named.failure();
  const Result<std::uint64_t> epoch = NumberOf("version", (*named)["version"]);
  if (!epoch) return Bad("a change needs the number of its epoch: /topology?version=2");
  if (request.method() == http::verb::delete_) return api::Command(api::TakeBackTopology{*epoch});
  return api::Command(api::ApplyTopology{*epoch, std::move(request.body())});
}

// The machine does not judge `cut_off`.
Result<Route> RouteRegionReadiness(ByteView query, Shape shape) {
  const Failure refusal =
      Bad("the parameters are max_lag, in seconds, and cut_off: "
          "/ready/region?max_lag=30&cut_off=fail");
  const Result<Named> named = ParseNamed(query, {"max_lag", "cut_off"});
  if (!named) return refusal;
  shape.fails_if_cut_off = named->contains("cut_off");
  if (shape.fails_if_cut_off && named->at("cut_off") != "fail") return refusal;
  if (!named->contains("max_lag")) return Route{api::GetRegionReadiness{}, std::move(shape)};
  const Bytes& lag = named->at("max_lag");
  double seconds = -1;
  const char* const end = lag.data() + lag.size();
  const auto parsed = std::from_chars(lag.data(), end, seconds, std::chars_format::fixed);
  if (parsed.ec != std::errc() || parsed.ptr != end || !(seconds >= 0 && seconds <= 1e9)) {
    return refusal;
  }
  return Route{api::GetRegionReadinessWithin{static_cast<std::uint64_t>(seconds * 1000)},
               std::move(shape)};
}

// A read or a write of the key that `path` names.
Result<api::Command> ReadKeyCommand(HttpRequest& request, Path path, ByteView query,
                                    std::uint32_t timeout_ms_max) {
  const bool read = IsRead(request.method());
  const Result<Parameters> parameters = Parameters::Of(request, query);
  if (!parameters) return parameters.failure();
  const Result<api::RequestOptions> options = ReadOptions(*parameters, timeout_ms_max, read);
  if (!options) return options.failure();
  api::OnKey on_key{std::move(path.space), std::move(path.key), *options};
  if (read) {
    if (const Result<Done> refused = RefuseExpiry(*parameters); !refused) return refused.failure();
    if (request.find(kContextHeader) == request.end()) {
      return api::Command(api::Get{std::move(on_key)});
    }
    return Bad("a context belongs to a PUT or a DELETE: a GET answers with what there is");
  }
  const bool put = request.method() == http::verb::put;
  Result<Content> content = ReadContent(request, *parameters, put);
  if (!content) return content.failure();
  if (HasCondition(request)) {
    auto write = ReadConditionalWrite(request, std::move(on_key), std::move(*content));
    if (!write) return write.failure();
    return api::Command(std::move(*write));
  }
  if (!put) return api::Command(api::Delete{std::move(on_key), std::move(content->context)});
  return api::Command(api::Put{std::move(on_key), std::move(content->value),
                               std::move(content->context), content->expires_in_ms});
}

Result<api::Command> ReadBackupCommand(ByteView body) {
  Result<api::Command> command = api::DecodeCommand(body);
  const auto* const admin = command ? std::get_if<api::AdminCommand>(&*command) : nullptr;
  if (std::get_if<api::ReadBackup>(admin) != nullptr ||
      std::get_if<api::ReadRootedBackup>(admin) != nullptr ||
      std::get_if<api::RestoreBackup>(admin) != nullptr ||
      std::get_if<api::ReadHome>(admin) != nullptr ||
      std::get_if<api::RestoreHome>(admin) != nullptr ||
      std::get_if<api::NoteRestore>(std::get_if<api::AdminLogCommand>(admin)) != nullptr ||
      std::get_if<api::RestoreLayout>(admin) != nullptr)
    return command;
  return Bad("this path is for `meridian backup` and `meridian restore`");
}

// Requires a method that the page offers.
Result<api::Command> CommandOf(HttpRequest& request, Path path, ByteView query,
                               std::uint32_t timeout_ms_max) {
  switch (path.page) {
    case Page::kKey: return ReadKeyCommand(request, std::move(path), query, timeout_ms_max);
    case Page::kRegionReady:
    case Page::kTypes:  // a Route of their own
    case Page::kOpenApi:
    case Page::kConsole:
    case Page::kRedisReady:
    case Page::kHealth:  // answered without the machine
    case Page::kReady: return api::Command(api::GetReadiness{});
    case Page::kNodeReady: return api::Command(api::GetNodeReadiness{});
    case Page::kEvidence: return api::Command(api::GetEvidence{});
    case Page::kDisconnect:  // needs the same rights
    case Page::kAdmit: return api::Command(api::AdmitClients{});
    case Page::kRescue: return api::Command(api::RescueRegion{});
    case Page::kFinalize: return api::Command(api::FinalizeUpgrade{});
    case Page::kMetrics: return api::Command(api::GetMetrics{});
    case Page::kHistory:
    case Page::kWriters:
    case Page::kSystem:  // takes what this takes
    case Page::kStatus: return api::Command(api::GetStatus{});
    case Page::kRing: return api::Command(api::GetCopy{std::move(path.space), std::move(path.key)});
    case Page::kConflicts:
      return api::Command(api::GetConflicts{{std::move(path.space), std::move(path.key)}});
    case Page::kHomeKey: return HomeKeyCommand(path.space, path.key);
    case Page::kAudit: return api::Command(api::BeginAudit{path.rebuild});
    case Page::kSizes: return api::Command(api::GetPartitionSizes{path.from});
    case Page::kEvents: return ReadEventsQuery(query);
    case Page::kRevocation:
      if (IsRead(request.method())) return api::Command(api::GetRevocation{std::move(path.key)});
      return api::Command(api::RevokeToken{std::move(path.key)});
    case Page::kSlow:  // It names keys too, so it needs the same rights.
    case Page::kHot: return api::Command(api::GetHotKeys{});
    case Page::kPlan: return api::Command(api::PlanTopology{std::move(request.body())});
    case Page::kBackup: return ReadBackupCommand(request.body());
    case Page::kRepairOrder: return ReadRepairOrder(query);
    case Page::kRepair: return ReadRepairQuestion(path.repair, query);
    case Page::kTopology: break;
  }
  if (IsRead(request.method())) return api::Command(api::GetTopology{});
  return ReadChange(request, query);
}

// What a page would leave out: only keys and changes have parameters, and only what is written a
// body.
Result<Done> RefuseExtras(const HttpRequest& request, ByteView query, Page page) {
  const bool changes = page == Page::kTopology && !IsRead(request.method());
  const bool has_body = page == Page::kKey ? !IsRead(request.method())
                                           : page == Page::kPlan || page == Page::kBackup ||
                                                 (changes && request.method() == http::verb::put);
  if (!request.body().empty() && !has_body) {
    return Bad("this request takes no body: leave it out");
  }
  const bool repairs = page == Page::kRepairOrder || page == Page::kRepair;
  if (!query.empty() && page != Page::kKey && !changes && !repairs && page != Page::kRegionReady &&
      page != Page::kEvents && page != Page::kRedisReady) {
    return Bad("this path takes no query parameters");
  }
  return Done{};
}

Shape ShapeOf(const HttpRequest& request, Page page) {
  if (page == Page::kKey) return ShapeOfValue(request);
  Shape shape;
  shape.page = page;
  const bool orders = page == Page::kAudit || page == Page::kRepairOrder || page == Page::kRescue ||
                      page == Page::kPlan || page == Page::kBackup || page == Page::kFinalize ||
                      page == Page::kAdmit || page == Page::kDisconnect;
  shape.write = !IsRead(request.method()) && !orders;
  return shape;
}

HttpResponse UnknownPath(ByteView path) {
  std::string message = "unknown path " + std::string(path) + ": there are ";
  for (const OfferedPath& offered : OfferedPaths()) message += std::string(offered.path) + ", ";
  return ErrorResponse(http::status::not_found, "not_found",
                       message + "and /ns/{namespace} before those of data");
}

HttpResponse MethodNotAllowed(const std::string& allowed, std::string_view method) {
  HttpResponse response =
      ErrorResponse(http::status::method_not_allowed, "method_not_allowed",
                    std::string(method) + " is not offered here: use " + allowed);
  response.set(http::field::allow, allowed);
  return response;
}

// Proxies may send "GET http://host:port/kv/a".
ByteView WithoutAuthority(ByteView target) {
  if (!Skip(target, "http://")) return target;
  const std::size_t path = target.find('/');
  return path == ByteView::npos ? "/" : target.substr(path);
}

// The history needs the same rights as /status.
Result<Route> RouteHistory(const HttpRequest& request, ByteView query) {
  if (const auto checked = RefuseExtras(request, {}, Page::kHistory); !checked) {
    return checked.failure();
  }
  const Result<Named> named = ParseNamed(query, {"last"});
  if (!named) return named.failure();
  Result<std::uint32_t> last = History::kIntervals;
  if (named->contains("last")) last = ParseNumber("last", named->at("last"), History::kIntervals);
  if (!last) return last.failure();
  return Route{api::GetStatus{}, {.page = Page::kHistory, .intervals = *last}};
}

Result<Route> RouteOf(HttpRequest& request, Path path, ByteView query,
                      std::uint32_t timeout_ms_max) {
  if (path.page == Page::kHistory) return RouteHistory(request, query);
  if (path.page == Page::kTypes) {
    path.type.space = std::move(path.space);
    return RouteType(request, std::move(path.type), query, timeout_ms_max);
  }
  if (const auto checked = RefuseExtras(request, query, path.page); !checked) {
    return checked.failure();
  }
  Shape shape = ShapeOf(request, path.page);
  shape.file = path.file;
  if (path.page == Page::kRedisReady) shape.query = query;
  if (path.page == Page::kRegionReady) return RouteRegionReadiness(query, std::move(shape));
  auto command = CommandOf(request, std::move(path), query, timeout_ms_max);
  if (!command) return command.failure();
  return Route{std::move(*command), shape};
}

}  // namespace

std::vector<OfferedPath> OfferedPaths() {
  std::vector<OfferedPath> paths = {{"/kv/{key}", MethodsOf(Page::kKey)}};
  for (const OfferedPath& path : OfferedTypePaths()) paths.push_back(path);
  const std::pair<const char*, Page> pages[] = {
      {"/ring/{key}", Page::kRing},
      {"/conflicts/{key}", Page::kConflicts},
      {"/home/{key}", Page::kHomeKey},
      {"/health", Page::kHealth},
      {"/ready", Page::kReady},
      {"/metrics", Page::kMetrics},
      {"/status", Page::kStatus},
      {"/history", Page::kHistory},
      {"/topology", Page::kTopology},
      {"/topology/sizes", Page::kSizes},
      {"/audit", Page::kAudit},
      {"/audit/rebuild", Page::kAudit},
      {"/repair", Page::kRepairOrder},
      {"/repair/{number}", Page::kRepair},
      {"/openapi.yaml", Page::kOpenApi},
      {"/ready/region", Page::kRegionReady},
      {"/region/rescue", Page::kRescue},
      {"/upgrade/finalize", Page::kFinalize},
      {"/topology/plan", Page::kPlan},
      {"/console", Page::kConsole},
      {"/system", Page::kSystem},
      {"/hot", Page::kHot},
      {"/slow", Page::kSlow},
      {"/backup", Page::kBackup},
      {"/ready/node", Page::kNodeReady},
      {"/region/evidence", Page::kEvidence},
      {"/region/admit", Page::kAdmit},
      {"/events", Page::kEvents},
      {"/revocations/{id}", Page::kRevocation},
      {"/ready/redis", Page::kRedisReady},
      {"/region/writers", Page::kWriters},
      {"/region/disconnect", Page::kDisconnect},
  };
  for (const auto& [path, page] : pages) paths.push_back({path, MethodsOf(page)});
  paths.push_back({"/at/{process}/{path}", "GET, HEAD"});  // io/http/errand
  return paths;
}

std::variant<Route, HttpResponse> RouteRequest(HttpRequest request, std::uint32_t timeout_ms_max) {
  const auto bad = [](const Error& error) {
    return ErrorResponse(http::status::bad_request, "bad_request", error.message);
  };
  const std::string target_text(request.target());
  const ByteView target = WithoutAuthority(target_text);
  const ByteView path_text = target.substr(0, target.find('?'));
  Result<std::optional<Path>> path = ParsePath(path_text);
  if (!path) return bad(path.error());
  if (!*path) return UnknownPath(path_text);

  const char* const methods = MethodsOf(**path);
  if (!IsOffered(methods, request.method())) {
    return MethodNotAllowed(methods, std::string(request.method_string()));
  }
  const bool takes_conditions =
      request.method() != http::verb::post &&
      ((*path)->page == Page::kKey ||
       ((*path)->page == Page::kTypes && (*path)->type.page == TypePage::kField));
  if (auto refusal = RefuseHeaders(request, takes_conditions)) return std::move(*refusal);
  const ByteView query = target.substr(std::min(target.size(), path_text.size() + 1));
  Result<Route> route = RouteOf(request, std::move(**path), query, timeout_ms_max);
  if (!route) return bad(route.error());
  return std::move(*route);
}

}  // namespace meridian::io
