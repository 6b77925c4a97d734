#include "io/http/type_answers.h"

#include <charconv>
#include <optional>

#include "api/kind_traits.h"
#include "api/pages.h"
#include "base/base64url.h"
#include "base/double_text.h"
#include "io/http/answer_bodies.h"
#include "io/http/conditional_read.h"
#include "io/http/http_answers.h"
#include "io/http/sorted_set_routes.h"

namespace meridian::io {
namespace {

namespace http = boost::beast::http;

// A response that may also be one of many in a batch.
struct Told {
  http::status status = http::status::ok;
  OrderedJson body = OrderedJson::object();
};

Told Damaged() {
  return {http::status::internal_server_error,
          ErrorBody("internal", "the node's answer makes no sense")};
}

std::string_view NothingThere(Shown shown) {
  switch (shown) {
    case Shown::kCount: return "there is no such counter";
    case Shown::kMember: return "this is no member of the set";
    case Shown::kField: return "the map has no such field";
    default: return "nothing is stored under this key";
  }
}

Told Refusal(Shown shown, const api::ClientAnswer& answer) {
  Told told{HttpStatus(answer), RefusalBody(answer, NothingThere(shown))};
  if (!answer.context.empty()) told.body["context"] = answer.context;
  if (shown == Shown::kCount) told.body["generation"] = answer.generation;
  return told;
}

// The page that is the answer's only value.
template <class T>
std::optional<T> PageIn(const api::ClientAnswer& answer) {
  if (answer.values.size() != 1) return std::nullopt;
  Result<T> page = Decode<T>(answer.values.front());
  if (!page) return std::nullopt;
  return std::move(*page);
}

void AddNext(OrderedJson& body, const Bytes& next) {
  if (!next.empty()) body["next"] = ToBase64Url(next);
}

Told TellCount(const api::ClientAnswer& answer) {
  Told told;
  if (!answer.values.empty()) {
    const Bytes& digits = answer.values.front();
    const char* const end = digits.data() + digits.size();
    std::int64_t value = 0;
    const auto parsed = std::from_chars(digits.data(), end, value);
    if (parsed.ec == std::errc() && parsed.ptr == end) {
      told.body["value"] = value;
    } else if (const std::optional<double> decimal = DoubleIn(digits)) {
      told.body["value"] = *decimal;
    } else {
      return Damaged();
    }
  }
  told.body["generation"] = answer.generation;
  AddExpiry(told.body, answer.expires_in_ms);
  return told;
}

OrderedJson FieldBody(api::ListedElement field) {
  OrderedJson body = VersionsBody(std::move(field.values), field.context, field.expires_in_ms);
  if (field.count) body["count"] = *field.count;
  return body;
}

// The only field of a page, or none.
Told TellField(const api::ClientAnswer& answer) {
  auto page = PageIn<api::ElementPage>(answer);
  if (!page || page->elements.size() > 1) return Damaged();
  api::ListedElement field;
  if (!page->elements.empty()) field = std::move(page->elements.front());
  if (field.values.empty() && !field.count) {
    api::ClientAnswer nothing;
    nothing.status = api::Status::kNotFound;
    nothing.context = std::move(field.context);  // if it was deleted
    return Refusal(Shown::kField, nothing);
  }
  Told told;
  if (field.values.size() > 1) told.status = http::status::multiple_choices;
  const bool counts = field.count.has_value();
  told.body = FieldBody(std::move(field));
  if (counts) told.body["generation"] = answer.generation;
  return told;
}

Told TellElements(Shown shown, const api::ClientAnswer& answer) {
  auto page = PageIn<api::ElementPage>(answer);
  if (!page) return Damaged();
  OrderedJson list = OrderedJson::array();
  for (api::ListedElement& element : page->elements) {
    OrderedJson name = NameBody(std::move(element.name));
    if (shown == Shown::kMembers) {
      list.push_back(std::move(name));
      continue;
    }
    OrderedJson field = {{"field", std::move(name)}};
    field.update(FieldBody(std::move(element)));
    list.push_back(std::move(field));
  }
  Told told;
  told.body[shown == Shown::kMembers ? "members" : "fields"] = std::move(list);
  AddExpiry(told.body, answer.expires_in_ms);
  AddNext(told.body, page->next);
  return told;
}

Told TellRemoved(const api::ClientAnswer& answer) {
  const auto cleared = PageIn<api::Cleared>(answer);
  if (!cleared) return Damaged();
  Told told;
  told.body["removed"] = cleared->removed;
  AddNext(told.body, cleared->next);
  return told;
}

// As the first part of the path under which it is found.
std::string_view NameOf(api::Kind kind) {
  return kind <= crdt::kLastKind ? api::TraitsOf(kind).http_name : "unknown";
}

Told TellKeys(const api::ClientAnswer& answer) {
  auto page = PageIn<api::KeyPage>(answer);
  if (!page) return Damaged();
  OrderedJson keys = OrderedJson::array();
  for (api::ListedKey& key : page->keys) {
    OrderedJson types = OrderedJson::array();
    for (const api::Kind kind : key.kinds) types.push_back(NameOf(kind));
    keys.push_back({{"key", NameBody(std::move(key.key))}, {"types", std::move(types)}});
  }
  Told told;
  told.body["keys"] = std::move(keys);
  AddNext(told.body, page->next);
  return told;
}

Told TellOne(Shown shown, api::ClientAnswer answer) {
  const bool good = answer.status == api::Status::kOk || answer.status == api::Status::kSiblings;
  if (!good) return Refusal(shown, answer);
  switch (shown) {
    case Shown::kValue:
      return {HttpStatus(answer),
              VersionsBody(std::move(answer.values), answer.context, answer.expires_in_ms)};
    case Shown::kWritten: return {http::status::ok, VersionsBody({}, answer.context, 0)};
    case Shown::kMember: return {http::status::ok, VersionsBody({}, {}, answer.expires_in_ms)};
    case Shown::kCount: return TellCount(answer);
    case Shown::kField: return TellField(answer);
    case Shown::kMembers:
    case Shown::kFields: return TellElements(shown, answer);
    case Shown::kRemoved: return TellRemoved(answer);
    case Shown::kKeys: return TellKeys(answer);
    case Shown::kRanking:
    case Shown::kScore:
    case Shown::kUnranked:
    case Shown::kChanges:
    case Shown::kEach:
    case Shown::kAll: break;  // of a batch as a whole
  }
  return Damaged();
}

OrderedJson WithStatus(const Told& told) {
  OrderedJson result = {{"status", static_cast<unsigned>(told.status)}};
  result.update(told.body);
  return result;
}

Told TellEach(const std::vector<Shown>& each, const api::ClientAnswer& answer) {
  if (answer.values.size() != each.size()) return Damaged();
  OrderedJson results = OrderedJson::array();
  for (std::size_t i = 0; i < each.size(); ++i) {
    Result<api::ClientAnswer> one = api::DecodeAnswer(answer.values[i]);
    results.push_back(WithStatus(one ? TellOne(each[i], std::move(*one)) : Damaged()));
  }
  Told told;
  told.body["results"] = std::move(results);
  return told;
}

// The first error is the whole's.
Told TellAll(const std::vector<Bytes>& names, const api::ClientAnswer& answer) {
  std::optional<api::ClientAnswer> refusal;
  OrderedJson::object_t contexts;  // The names differ, so they are appended without a search.
  std::size_t done = 0;
  bool maybe = false;
  for (std::size_t i = 0; i < answer.values.size(); ++i) {
    Result<api::ClientAnswer> one = api::DecodeAnswer(answer.values[i]);
    if (!one) return Damaged();
    if (i < names.size() && !one->context.empty()) contexts.emplace_back(names[i], one->context);
    maybe |= one->maybe;
    if (one->status == api::Status::kOk) {
      ++done;
    } else if (!refusal) {
      refusal = std::move(*one);
    }
  }
  Told told;
  if (refusal) {
    // Clients take a 5xx without `maybe` to mean that nothing was done.
    refusal->maybe = maybe || (done != 0 && api::HttpStatusOf(refusal->status) >= 500);
    refusal->context.clear();
    refusal->message = std::to_string(done) + " of " + std::to_string(answer.values.size()) +
                       " were done; the first that was not: " + refusal->message;
    told = Refusal(Shown::kAll, *refusal);
  }
  told.body["done"] = done;
  if (!contexts.empty()) told.body["contexts"] = std::move(contexts);
  return told;
}

// The bytes of a field's only value, or the digits of its counter.
std::optional<HttpResponse> RawField(const Shape& shape, const api::ClientAnswer& answer) {
  auto page = PageIn<api::ElementPage>(answer);
  if (!page || page->elements.size() != 1) return std::nullopt;
  api::ListedElement& field = page->elements.front();
  if (field.values.empty() && field.count) field.values = {std::to_string(*field.count)};
  if (field.values.size() != 1) return std::nullopt;
  api::ClientAnswer value;
  value.values = std::move(field.values);
  value.context = std::move(field.context);
  value.expires_in_ms = field.expires_in_ms;
  return UntaggedResponse(shape, std::move(value));
}

// A field with a counter has no ETag, because conditional writes do not compare counters.
HttpResponse FieldResponse(const Shape& shape, const api::ClientAnswer& answer) {
  const Told told = TellField(answer);
  std::optional<HttpResponse> response;
  if (shape.raw || shape.context_header) response = RawField(shape, answer);
  if (!response) response = JsonResponse(told.status, told.body);
  const Bytes context = told.body.contains("count") ? Bytes() : told.body.value("context", Bytes());
  return WithValidator(std::move(*response), shape, context);
}

// A value that does not fit into the page is left to the reader; every other failure is the page's.
Told TellChange(api::ChangedRow row, ByteView read) {
  Shown shown = row.kind == api::Kind::kCounter ? Shown::kCount : Shown::kValue;
  if (crdt::IsCollection(row.kind))
    shown = crdt::HasFields(row.kind) ? Shown::kField : Shown::kMember;
  Result<api::ClientAnswer> answer = api::DecodeAnswer(read);
  if (row.is_whole && answer && answer->status == api::Status::kOk) {
    Told whole{
        http::status::ok,
        {{"key", NameBody(std::move(row.key))}, {"type", NameOf(row.kind)}, {"whole", true}}};
    const auto page = PageIn<api::ElementPage>(*answer);
    if (page && page->elements.empty() && page->next.empty()) whole.body["deleted"] = true;
    AddExpiry(whole.body, answer->expires_in_ms);
    return whole;
  }
  Told now = answer ? TellOne(shown, std::move(*answer)) : Damaged();
  if (now.status == http::status::not_found) now = {http::status::ok, {{"deleted", true}}};
  if (now.status == http::status::payload_too_large)
    now = {http::status::ok, {{"too_large", true}}};
  if (now.status > http::status::multiple_choices) return now;
  Told told{http::status::ok, {{"key", NameBody(std::move(row.key))}, {"type", NameOf(row.kind)}}};
  if (crdt::IsCollection(row.kind)) {
    told.body[std::string(api::TraitsOf(row.kind).entry_name)] = NameBody(std::move(row.name));
  }
  if (api::HasScores(row.kind) && now.body.contains("value")) {
    now.body = {{"score", ScoreBody(DoubleIn(now.body["value"].get<Bytes>()).value_or(0))}};
  }
  told.body.update(now.body);
  told.body.erase("context");
  told.body.erase("generation");
  return told;
}

HttpResponse ChangesResponse(const api::ClientAnswer& answer) {
  auto page = Decode<api::ChangePage>(answer.values.empty() ? ByteView() : answer.values[0]);
  if (!page || page->rows.size() + 1 != answer.values.size())
    return JsonResponse(Damaged().status, Damaged().body);
  std::string lines;
  for (std::size_t i = 0; i < page->rows.size(); ++i) {
    const Told told = TellChange(std::move(page->rows[i]), answer.values[i + 1]);
    if (told.status != http::status::ok) return JsonResponse(told.status, told.body);
    lines += told.body.dump() + '\n';
  }
  HttpResponse response =
      JsonResponse(http::status::ok, {{"next", ToBase64Url(page->next)}, {"more", page->has_more}});
  response.body() = lines + response.body();
  response.set(http::field::content_type, "application/x-ndjson");
  response.prepare_payload();
  return response;
}

}  // namespace

OrderedJson ResultBody(Shown shown, api::ClientAnswer answer) {
  return WithStatus(TellOne(shown, std::move(answer)));
}

HttpResponse TypeResponse(const Shape& shape, api::ClientAnswer answer) {
  if (shape.shown == Shown::kRanking || shape.shown == Shown::kScore ||
      shape.shown == Shown::kUnranked) {
    return SortedSetResponse(shape, std::move(answer));
  }
  const bool good = answer.status == api::Status::kOk;
  if (good && shape.shown == Shown::kChanges) return ChangesResponse(answer);
  if (good && shape.shown == Shown::kField) return FieldResponse(shape, answer);
  Told told;
  if (good && shape.shown == Shown::kEach) {
    told = TellEach(shape.each, answer);
  } else if (good && shape.shown == Shown::kAll) {
    told = TellAll(shape.names, answer);
  } else {
    told = TellOne(shape.shown, std::move(answer));
  }
  return JsonResponse(told.status, told.body);
}

}  // namespace meridian::io
