#include "io/http/batch_body.h"

#include <algorithm>
#include <array>
#include <set>

#include "io/http/json_body.h"
#include "io/http/request_parameters.h"
#include "io/http/type_commands.h"

namespace meridian::io {
namespace {

using OperationJson = nlohmann::json;

Result<Done> CheckCount(std::size_t count) {
  if (count <= api::Batch::kCommandsMax) return Done{};
  return Bad("these are " + std::to_string(count) + " operations: send at most " +
             std::to_string(api::Batch::kCommandsMax) + " at once");
}

constexpr std::array<std::string_view, 8> kOperations = {"get", "put",    "delete", "contains",
                                                         "add", "remove", "count",  "increment"};

bool IsReadOperation(std::string_view op) {
  return op == "get" || op == "contains" || op == "count";
}

Result<std::string_view> OperationIn(const OperationJson& body) {
  const auto op = body.find("op");
  if (op != body.end() && op->is_string()) {
    const auto* const known =
        std::find(kOperations.begin(), kOperations.end(), op->get_ref<const std::string&>());
    if (known != kOperations.end()) return *known;
  }
  return Bad("\"op\" must be get, put, delete, contains, add, remove, count or increment");
}

// Whether all that is said is about this operation.
Result<Done> CheckMembers(std::string_view op, const OperationJson& body) {
  if (op == "put") {
    return RefuseUnknown(body,
                         {"op", "key", "field", "value", "encoding", "context", "expires_in"});
  }
  if (op == "delete") return RefuseUnknown(body, {"op", "key", "field", "context"});
  if (op == "increment") return RefuseUnknown(body, {"op", "key", "field", "by", "id"});
  if (op == "add") return RefuseUnknown(body, {"op", "key", "member", "expires_in"});
  const bool on_member = op == "contains" || op == "remove";
  return RefuseUnknown(body, {"op", "key", on_member ? "member" : "field"});
}

// A name that the operation needs, or empty if it may do without.
Result<Bytes> TakeNamed(OperationJson& body, std::string_view what, bool is_needed) {
  const auto name = body.find(what);
  if (name != body.end()) return TakeName(*name, what);
  if (is_needed) return Bad("there is no \"" + std::string(what) + "\"");
  return Bytes();
}

// An empty one is a client's mistake, and would remove more than it has seen.
Result<Bytes> TakeContext(OperationJson& body) {
  Result<Bytes> context = TakeText(body, "context");
  if (!context || !context->empty() || !body.contains("context")) return context;
  return Bad("the context is empty: send the one of an earlier answer, or none at all");
}

Result<Operation> ReadPut(OperationJson& body, api::OnKey on) {
  Result<Bytes> value = TakeValue(body);
  if (!value) return value.failure();
  Result<Bytes> context = TakeContext(body);
  if (!context) return context.failure();
  const Result<std::uint64_t> expires = ReadExpiresIn(body);
  if (!expires) return expires.failure();
  return Operation{
      api::WriteCommand(api::Put{std::move(on), std::move(*value), std::move(*context), *expires}),
      Shown::kWritten};
}

// Without a context all of a field goes, its counter too.
Result<Operation> ReadDelete(OperationJson& body, api::OnKey on) {
  Result<Bytes> context = TakeContext(body);
  if (!context) return context.failure();
  if (!on.element.empty() && context->empty()) {
    Bytes element = on.element;
    return Operation{api::WriteCommand(ClearOf(std::move(on), api::Kind::kMap, std::move(element))),
                     Shown::kRemoved};
  }
  return Operation{api::WriteCommand(api::Delete{std::move(on), std::move(*context)}),
                   Shown::kWritten};
}

Result<Operation> ReadOnMember(std::string_view op, OperationJson& body, api::OnKey on) {
  Result<Bytes> member = TakeNamed(body, "member", /*is_needed=*/true);
  if (!member) return member.failure();
  on.element = api::MemberElement(*member);
  if (op == "contains") {
    return Operation{api::ReadCommand(api::Get{std::move(on)}), Shown::kMember};
  }
  if (op == "remove") {
    return Operation{api::WriteCommand(api::Delete{std::move(on), {}}), Shown::kWritten};
  }
  const Result<std::uint64_t> expires = ReadExpiresIn(body);
  if (!expires) return expires.failure();
  return Operation{api::WriteCommand(api::Put{std::move(on), {}, {}, *expires}), Shown::kWritten};
}

// On a key itself, or on a field of its map.
Result<Operation> ReadOnField(std::string_view op, OperationJson& body, api::OnKey on) {
  const Result<Bytes> field = TakeNamed(body, "field", /*is_needed=*/false);
  if (!field) return field.failure();
  const bool counts = op == "count" || op == "increment";
  if (op == "get" && !field->empty()) {
    if (const auto here = RefuseEverywhere(on.options); !here) return here.failure();
    return Operation{api::ReadCommand(ReadField(std::move(on), *field)), Shown::kField};
  }
  if (!field->empty()) {
    on.element = api::FieldElement(*field);
  } else if (counts) {
    on.element = api::CounterElement();
  }
  if (op == "get") return Operation{api::ReadCommand(api::Get{std::move(on)}), Shown::kValue};
  if (op == "put") return ReadPut(body, std::move(on));
  if (op == "delete") return ReadDelete(body, std::move(on));
  if (op == "count") {
    if (const auto here = RefuseEverywhere(on.options); !here) return here.failure();
    return Operation{api::ReadCommand(api::GetCounter{std::move(on)}), Shown::kCount};
  }
  Result<api::Increment> increment = IncrementOf(std::move(on), body);
  if (!increment) return increment.failure();
  return Operation{api::WriteCommand(std::move(*increment)), Shown::kCount};
}

// Answered as a whole.
Route RouteOfAll(const std::vector<api::KeyCommand>& commands) {
  api::Batch batch;
  for (const api::KeyCommand& command : commands) {
    batch.commands.push_back(api::EncodeKeyCommand(command));
  }
  Shape shape;
  shape.page = Page::kTypes;
  shape.write = true;
  shape.shown = Shown::kAll;
  return {api::ManyKeysCommand(std::move(batch)), shape};
}

Result<std::set<Bytes>> TakeMembers(OperationJson& body, std::string_view name) {
  std::set<Bytes> members;
  const auto list = body.find(name);
  if (list == body.end()) return members;
  if (!list->is_array()) return Bad('"' + std::string(name) + "\" must be a list of members");
  for (OperationJson& item : *list) {
    Result<Bytes> member = TakeName(item, "member");
    if (!member) return member.failure();
    members.insert(std::move(*member));
  }
  return members;
}

// A field's value: "Ada", {"value": ..} with what a PUT may have, or null to remove it.
Result<api::KeyCommand> ReadPatch(OperationJson& value, const api::OnKey& map, const Bytes& field) {
  if (value.is_null()) {
    return api::KeyCommand(
        api::WriteCommand(ClearOf(map, api::Kind::kMap, api::FieldElement(field))));
  }
  if (value.is_string()) value = OperationJson{{"value", std::move(value)}};
  if (!value.is_object()) {
    return Bad(R"(a field's value is a string, {"value": "...", "context": "..."}, or null)");
  }
  const auto known = RefuseUnknown(value, {"value", "encoding", "context", "expires_in"});
  if (!known) return known.failure();
  Result<Operation> put = ReadPut(value, With(map, api::FieldElement(field)));
  if (!put) return put.failure();
  return std::move(put->command);
}

}  // namespace

Result<Operation> ReadOperation(OperationJson& body, const BatchOptions& options) {
  if (!body.is_object()) return Bad(R"(this is no object like {"op": "get", "key": "cart"})");
  const Result<std::string_view> named = OperationIn(body);
  if (!named) return named.failure();
  const std::string_view op = *named;
  if (const auto known = CheckMembers(op, body); !known) return known.failure();
  Result<Bytes> key = TakeNamed(body, "key", /*is_needed=*/true);
  if (!key) return key.failure();
  api::OnKey on{
      options.space, std::move(*key), IsReadOperation(op) ? options.read : options.write, {}};
  const bool on_member = op == "contains" || op == "add" || op == "remove";
  return on_member ? ReadOnMember(op, body, std::move(on)) : ReadOnField(op, body, std::move(on));
}

Result<Route> RouteOperations(ByteView body, const BatchOptions& options) {
  constexpr std::string_view kForm = R"(the body must be JSON, {"operations": [{"op": ...}, ...]})";
  Result<OperationJson> read = ReadObject(body, kForm);
  if (!read) return read.failure();
  if (const auto known = RefuseUnknown(*read, {"operations"}); !known) return known.failure();
  const auto operations = read->find("operations");
  if (operations == read->end() || !operations->is_array()) return Bad(std::string(kForm));
  if (const auto few = CheckCount(operations->size()); !few) return few.failure();

  api::Batch batch;
  Shape shape;
  shape.page = Page::kTypes;
  shape.shown = Shown::kEach;
  for (OperationJson& one : *operations) {
    const Result<Operation> operation = ReadOperation(one, options);
    if (!operation) {
      return Bad("operation " + std::to_string(batch.commands.size() + 1) + ": " +
                 operation.error().message);
    }
    batch.commands.push_back(api::EncodeKeyCommand(operation->command));
    shape.each.push_back(operation->shown);
    shape.write |= api::IsWrite(operation->command);
  }
  return Route{api::ManyKeysCommand(std::move(batch)), std::move(shape)};
}

Result<Route> RouteMembers(ByteView body, const api::OnKey& set) {
  constexpr std::string_view kForm = R"(the body must be JSON, {"add": [...], "remove": [...]})";
  Result<OperationJson> read = ReadObject(body, kForm);
  if (!read) return read.failure();
  if (const auto known = RefuseUnknown(*read, {"add", "remove"}); !known) return known.failure();
  if (read->empty()) return Bad(std::string(kForm));
  const Result<std::set<Bytes>> added = TakeMembers(*read, "add");
  if (!added) return added.failure();
  const Result<std::set<Bytes>> removed = TakeMembers(*read, "remove");
  if (!removed) return removed.failure();
  if (const auto few = CheckCount(added->size() + removed->size()); !few) return few.failure();

  std::vector<api::KeyCommand> commands;
  for (const Bytes& member : *added) {
    if (removed->contains(member)) return Bad("a member is both in \"add\" and in \"remove\"");
    commands.emplace_back(
        api::WriteCommand(api::Put{With(set, api::MemberElement(member)), {}, {}, 0}));
  }
  for (const Bytes& member : *removed) {
    commands.emplace_back(
        api::WriteCommand(api::Delete{With(set, api::MemberElement(member)), {}}));
  }
  return RouteOfAll(commands);
}

Result<Route> RouteFields(ByteView body, const api::OnKey& map) {
  Result<OperationJson> read =
      ReadObject(body, R"(the body must be JSON, {"field": "value", ...})");
  if (!read) return read.failure();
  if (const auto few = CheckCount(read->size()); !few) return few.failure();
  std::vector<api::KeyCommand> commands;
  for (auto& [field, value] : read->items()) {
    if (field.empty()) return Bad("the field is empty: give one");
    Result<api::KeyCommand> command = ReadPatch(value, map, field);
    if (!command) return Bad("field \"" + field + "\": " + command.error().message);
    commands.push_back(std::move(*command));
  }
  Route route = RouteOfAll(commands);
  for (const auto& field : read->items()) route.shape.names.push_back(field.key());
  return route;
}

}  // namespace meridian::io
