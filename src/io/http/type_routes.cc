#include "io/http/type_routes.h"

#include <array>

#include "base/base64url.h"
#include "io/http/batch_body.h"
#include "io/http/json_body.h"
#include "io/http/sorted_set_routes.h"
#include "io/http/type_commands.h"
#include "io/http/write_condition.h"
#include "io/http/written_content.h"
#include "io/url/url_decoding.h"

namespace meridian::io {
namespace {

namespace http = boost::beast::http;

using Names = std::span<const std::string_view>;
constexpr std::array<std::string_view, 5> kOfLists = {"limit", "after", "from", "to", "reverse"};
constexpr std::array<std::string_view, 5> kOfRankings = {"limit", "offset", "min", "max",
                                                         "reverse"};
constexpr std::array<std::string_view, 2> kOfRemovals = {"limit", "after"};
constexpr std::array<std::string_view, 1> kOfOneRemoval = {"after"};
constexpr std::array<std::string_view, 1> kOfIncrements = {"return"};
constexpr std::array<std::string_view, 3> kOfKeys = {"prefix", "limit", "after"};
constexpr std::array<std::string_view, 2> kOfChanges = {"after", "wait"};

// What may be in the query besides what is known everywhere.
Names OwnParameters(TypePage page, http::verb method) {
  const bool whole =
      page == TypePage::kSet || page == TypePage::kMap || page == TypePage::kSortedSet;
  const bool counts = page == TypePage::kCounter || page == TypePage::kField;
  if (page == TypePage::kKeys) return kOfKeys;
  if (page == TypePage::kChanges) return kOfChanges;
  if (whole && IsRead(method)) return page == TypePage::kSortedSet ? kOfRankings : kOfLists;
  if (whole && method == http::verb::delete_) return kOfRemovals;
  if (counts && method == http::verb::delete_) return kOfOneRemoval;
  if (counts && method == http::verb::post) return kOfIncrements;
  return {};
}

// What all these requests have in common, read.
struct TypeRequest {
  HttpRequest& http;
  const Parameters& parameters;
  api::OnKey on;  // the key
  Bytes name;     // of the member or field
};

Route Answered(Shown shown, api::Command command, bool write) {
  Shape shape;
  shape.page = Page::kTypes;
  shape.shown = shown;
  shape.write = write;
  return {std::move(command), std::move(shape)};
}

Route Reads(Shown shown, api::ReadCommand command) {
  return Answered(shown, api::KeyCommand(std::move(command)), /*write=*/false);
}

Route Writes(Shown shown, api::WriteCommand command) {
  return Answered(shown, api::KeyCommand(std::move(command)), /*write=*/true);
}

// The limit of a page, and where it begins.
template <class Command>
Result<Done> ReadPage(const Parameters& parameters, Command& command) {
  if (const auto limit = parameters.InQuery("limit")) {
    const Result<std::uint32_t> entries = ParseNumber("limit", *limit, api::kPageMax);
    if (!entries) return entries.failure();
    command.limit = *entries;
  }
  if (const auto after = parameters.InQuery("after")) {
    std::optional<Bytes> place = FromBase64Url(*after);
    if (!place) return Bad("after must be the cursor in \"next\" of the previous response");
    command.after = std::move(*place);
  }
  return Done{};
}

Result<Route> ReadList(const TypeRequest& request, api::Kind kind) {
  api::List list{request.on};
  list.kind = kind;
  if (const auto here = RefuseEverywhere(list.options); !here) return here.failure();
  if (const auto page = ReadPage(request.parameters, list); !page) return page.failure();
  list.from = request.parameters.InQuery("from").value_or("");
  list.to = request.parameters.InQuery("to").value_or("");
  const std::string reverse = request.parameters.InQuery("reverse").value_or("false");
  if (reverse != "true" && reverse != "false") return Bad("reverse must be true or false");
  list.reverse = reverse == "true";
  return Reads(kind == api::Kind::kSet ? Shown::kMembers : Shown::kFields, std::move(list));
}

Result<Route> ReadClear(const TypeRequest& request, api::Kind kind, Bytes element) {
  api::Clear clear = ClearOf(request.on, kind, std::move(element));
  if (const auto page = ReadPage(request.parameters, clear); !page) return page.failure();
  return Writes(Shown::kRemoved, std::move(clear));
}

Result<Route> ReadCount(const TypeRequest& request, Bytes element) {
  if (const auto here = RefuseEverywhere(request.on.options); !here) return here.failure();
  return Reads(Shown::kCount, api::GetCounter{With(request.on, std::move(element))});
}

Result<Route> ReadIncrement(const TypeRequest& request, Bytes element) {
  nlohmann::json body = nlohmann::json::object();
  if (!request.http.body().empty()) {
    auto read = ReadObject(request.http.body(),
                           R"(the body must be empty or JSON, {"by": 5, "id": "0.order-17"})");
    if (!read) return read.failure();
    body = std::move(*read);
  }
  if (const auto known = RefuseUnknown(body, {"by", "id"}); !known) return known.failure();
  Result<api::Increment> increment = IncrementOf(With(request.on, std::move(element)), body);
  if (!increment) return increment.failure();
  if (const auto returned = request.parameters.InQuery("return")) {
    if (*returned != "none") return Bad("return must be none, or left out");
    increment->returns_value = false;
  }
  return Writes(Shown::kCount, std::move(*increment));
}

Result<Route> AddMember(const TypeRequest& request, api::OnKey on) {
  Result<std::uint64_t> expires = ReadExpiry(request.parameters);
  if (!expires) return expires.failure();
  if (!request.http.body().empty()) {
    const auto body =
        ReadObject(request.http.body(), R"(the body must be empty or JSON, {"expires_in": 60})");
    if (!body) return body.failure();
    if (const auto known = RefuseUnknown(*body, {"expires_in"}); !known) return known.failure();
    const Result<std::uint64_t> in_body = ReadExpiresIn(*body);
    if (!in_body) return in_body.failure();
    if (*in_body != 0 && *expires != 0 && *in_body != *expires) {
      return Bad("\"expires_in\" in the body differs from TTL: send one");
    }
    if (*in_body != 0) expires = in_body;
  }
  return Writes(Shown::kWritten, api::Put{std::move(on), {}, {}, *expires});
}

Result<Route> RouteMember(const TypeRequest& request) {
  api::OnKey on = With(request.on, api::MemberElement(request.name));
  if (IsRead(request.http.method())) return Reads(Shown::kMember, api::Get{std::move(on)});
  if (request.http.method() == http::verb::put) return AddMember(request, std::move(on));
  return Writes(Shown::kWritten, api::Delete{std::move(on), {}});
}

Result<Route> RouteField(const TypeRequest& request) {
  const http::verb method = request.http.method();
  Bytes element = api::FieldElement(request.name);
  if (method == http::verb::post) return ReadIncrement(request, std::move(element));
  Route route;
  route.shape = ShapeOfValue(request.http);
  if (IsRead(method)) {
    if (const auto here = RefuseEverywhere(request.on.options); !here) return here.failure();
    route.shape.page = Page::kTypes;
    route.shape.shown = Shown::kField;
    route.command = api::KeyCommand(api::ReadCommand(ReadField(request.on, request.name)));
    return route;
  }
  const bool put = method == http::verb::put;
  Result<Content> content = ReadContent(request.http, request.parameters, put);
  if (!content) return content.failure();
  if (HasCondition(request.http)) {
    auto write = ReadConditionalWrite(request.http, With(request.on, std::move(element)),
                                      std::move(*content));
    if (!write) return write.failure();
    route.command = api::KeyCommand(api::WriteCommand(std::move(*write)));
    return route;
  }
  // Without a context all of the field goes, its counter too.
  if (!put && content->context.empty()) {
    return ReadClear(request, api::Kind::kMap, std::move(element));
  }
  if (!put && request.parameters.InQuery("after")) {
    return Bad("after goes with a DELETE without a context only");
  }
  api::OnKey on = With(request.on, std::move(element));
  api::WriteCommand write = api::Delete{on, content->context};
  if (put) {
    write = api::Put{std::move(on), std::move(content->value), std::move(content->context),
                     content->expires_in_ms};
  }
  route.command = api::KeyCommand(std::move(write));
  return route;
}

// PUT gives a whole set, map or counter an end.
Result<Route> ReadEnd(const TypeRequest& request, api::Kind kind) {
  const auto ttl = request.parameters.Find("TTL");
  if (!ttl || !request.http.body().empty()) {
    return Bad("PUT sets the collection's TTL: send TTL, in seconds or \"never\", and no body");
  }
  const Result<std::uint64_t> in_ms =
      *ttl == "never" ? std::uint64_t{0} : ReadExpiry(request.parameters);
  if (!in_ms) return in_ms.failure();
  return Writes(Shown::kWritten, api::Expire{request.on, *in_ms, api::EndRule::kAlways, kind});
}

// Of a whole set or map.
Result<Route> RouteWhole(const TypeRequest& request, api::Kind kind) {
  const http::verb method = request.http.method();
  if (IsRead(method) && kind == api::Kind::kSortedSet)
    return RouteRanking(request.parameters, request.on);
  if (IsRead(method)) return ReadList(request, kind);
  if (method == http::verb::put) return ReadEnd(request, kind);
  if (method == http::verb::delete_) return ReadClear(request, kind, {});
  return kind == api::Kind::kSet ? RouteMembers(request.http.body(), request.on)
                                 : RouteFields(request.http.body(), request.on);
}

Result<Route> RouteCounter(const TypeRequest& request) {
  const http::verb method = request.http.method();
  if (IsRead(method)) return ReadCount(request, api::CounterElement());
  if (method == http::verb::post) return ReadIncrement(request, api::CounterElement());
  if (method == http::verb::put) return ReadEnd(request, api::Kind::kCounter);
  return ReadClear(request, api::Kind::kCounter, api::CounterElement());
}

Result<Done> RefuseLevels(const TypeRequest& request) {
  for (const std::string_view name : {std::string_view("Consistency"), std::string_view("R"),
                                      std::string_view("Sloppy"), kSessionHeader}) {
    if (request.parameters.Find(name)) {
      return Bad(std::string(name) + " has no meaning for a list of keys or changes: leave it out");
    }
  }
  return Done{};
}

Result<Route> RouteChanges(const TypeRequest& request) {
  if (const auto plain = RefuseLevels(request); !plain) return plain.failure();
  const std::string after = request.parameters.InQuery("after").value_or("");
  const std::optional<Bytes> cursor = FromBase64Url(after == "now" ? "" : after);
  if (!cursor) return Bad("after must be the cursor in \"next\" of the previous response, or now");
  const std::string wait = request.parameters.InQuery("wait").value_or("0");
  const Result<std::uint32_t> seconds =
      wait == "0" ? 0U : ParseNumber("wait", wait, api::ReadChanges::kWaitMsMax / 1000);
  if (!seconds) return seconds.failure();
  return Answered(Shown::kChanges,
                  api::ReadChanges{request.on.space, *cursor, after == "now", *seconds * 1000},
                  /*write=*/false);
}

Result<Route> RouteKeys(const TypeRequest& request) {
  if (const auto plain = RefuseLevels(request); !plain) return plain.failure();
  api::ListKeys list;
  list.space = request.on.space;
  list.prefix = request.parameters.InQuery("prefix").value_or("");
  list.timeout_ms = request.on.options.timeout_ms;
  if (const auto page = ReadPage(request.parameters, list); !page) return page.failure();
  return Answered(Shown::kKeys, api::ManyKeysCommand(std::move(list)), /*write=*/false);
}

// What this request would leave out.
Result<Done> RefuseOthers(const HttpRequest& request, const Parameters& parameters, TypePage page) {
  const http::verb method = request.method();
  const bool on_field = page == TypePage::kField;
  const bool puts = method == http::verb::put;
  const bool removes = method == http::verb::delete_;
  if (!request.body().empty() && (IsRead(method) || (removes && !on_field))) {
    return Bad("this request takes no body: leave it out");
  }
  if (request.find(kContextHeader) != request.end() && !(on_field && (puts || removes))) {
    return Bad("a context belongs to a PUT or a DELETE of a value or a field");
  }
  return puts && page != TypePage::kScore ? Done{} : RefuseExpiry(parameters);
}

struct RootOfNames {
  ByteView prefix;
  TypePage whole;
  std::optional<TypePage> part;
};

Result<TypePath> ParseNames(const RootOfNames& root, ByteView text) {
  const std::size_t slash = text.find('/');
  Result<Bytes> key = PercentDecode(text.substr(0, slash));
  if (!key) return key.failure();
  if (key->empty()) return Bad("the key is empty: name it after " + std::string(root.prefix));
  TypePath path;
  path.page = root.whole;
  path.key = std::move(*key);
  if (slash == ByteView::npos) return path;
  text.remove_prefix(slash + 1);
  if (!root.part || text.find('/') != ByteView::npos) {
    return Bad("the path has too many parts: write a slash in a name as %2F");
  }
  Result<Bytes> name = PercentDecode(text);
  if (!name) return name.failure();
  if (name->empty())
    return Bad("the name after the key is empty: give one, or leave out the slash");
  path.page = *root.part;
  path.name = std::move(*name);
  return path;
}

}  // namespace

Result<std::optional<TypePath>> ParseTypePath(ByteView text) {
  const std::array<RootOfNames, 4> roots = {{
      {"/counter/", TypePage::kCounter, std::nullopt},
      {"/set/", TypePage::kSet, TypePage::kMember},
      {"/map/", TypePage::kMap, TypePage::kField},
      {"/zset/", TypePage::kSortedSet, TypePage::kScore},
  }};
  for (const RootOfNames& root : roots) {
    if (!text.starts_with(root.prefix)) continue;
    Result<TypePath> path = ParseNames(root, text.substr(root.prefix.size()));
    if (!path) return path.failure();
    return std::optional<TypePath>(std::move(*path));
  }
  TypePath path;
  path.page = text == "/batch" ? TypePage::kBatch : TypePage::kKeys;
  if (text == "/changes") path.page = TypePage::kChanges;
  if (path.page == TypePage::kKeys && text != "/keys") return std::optional<TypePath>();
  return std::optional<TypePath>(std::move(path));
}

std::span<const OfferedPath> OfferedTypePaths() {
  static const std::array<OfferedPath, 10> kPaths = {{
      {"/counter/{key}", MethodsOf(TypePage::kCounter)},
      {"/set/{key}", MethodsOf(TypePage::kSet)},
      {"/set/{key}/{member}", MethodsOf(TypePage::kMember)},
      {"/map/{key}", MethodsOf(TypePage::kMap)},
      {"/map/{key}/{field}", MethodsOf(TypePage::kField)},
      {"/zset/{key}", MethodsOf(TypePage::kSortedSet)},
      {"/zset/{key}/{member}", MethodsOf(TypePage::kScore)},
      {"/keys", MethodsOf(TypePage::kKeys)},
      {"/batch", MethodsOf(TypePage::kBatch)},
      {"/changes", MethodsOf(TypePage::kChanges)},
  }};
  return kPaths;
}

const char* MethodsOf(TypePage page) {
  switch (page) {
    case TypePage::kCounter:
    case TypePage::kSet: return "GET, HEAD, PUT, POST, DELETE";
    case TypePage::kSortedSet:
    case TypePage::kMember: return "GET, HEAD, PUT, DELETE";
    case TypePage::kMap: return "GET, HEAD, PUT, PATCH, DELETE";
    case TypePage::kScore:
    case TypePage::kField: return "GET, HEAD, PUT, POST, DELETE";
    case TypePage::kChanges:
    case TypePage::kKeys: return "GET, HEAD";
    case TypePage::kBatch: return "POST";
  }
  return "";
}

Result<Route> RouteType(HttpRequest& request, TypePath path, ByteView query,
                        std::uint32_t timeout_ms_max) {
  const http::verb method = request.method();
  const auto parameters = Parameters::Of(request, query, OwnParameters(path.page, method));
  if (!parameters) return parameters.failure();
  if (const auto checked = RefuseOthers(request, *parameters, path.page); !checked) {
    return checked.failure();
  }
  const auto options = ReadOptions(*parameters, timeout_ms_max, IsRead(method));
  if (!options) return options.failure();
  const TypeRequest read{request,
                         *parameters,
                         {std::move(path.space), std::move(path.key), *options, {}},
                         std::move(path.name)};
  switch (path.page) {
    case TypePage::kCounter: return RouteCounter(read);
    case TypePage::kSet: return RouteWhole(read, api::Kind::kSet);
    case TypePage::kMember: return RouteMember(read);
    case TypePage::kMap: return RouteWhole(read, api::Kind::kMap);
    case TypePage::kField: return RouteField(read);
    case TypePage::kSortedSet: return RouteWhole(read, api::Kind::kSortedSet);
    case TypePage::kScore: return RouteScore(request, read.on, read.name);
    case TypePage::kKeys: return RouteKeys(read);
    case TypePage::kChanges: return RouteChanges(read);
    case TypePage::kBatch: break;
  }
  const auto of_reads = ReadOptions(*parameters, timeout_ms_max, /*read=*/true);
  if (!of_reads) return of_reads.failure();
  if (!of_reads->session.empty()) {
    return Bad("a batch has no session: send what belongs to one by itself");
  }
  return RouteOperations(request.body(), {read.on.space, *of_reads, *options});
}

}  // namespace meridian::io
