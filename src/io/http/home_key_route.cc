#include "io/http/home_key_route.h"

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "api/home_program.h"
#include "api/perhaps_done.h"
#include "io/http/answer_bodies.h"
#include "io/http/http_answers.h"
#include "io/resp/reply_reader.h"

namespace meridian::io {
namespace {

struct HomeTypeReads {
  ByteView type;
  ByteView size;  // This command counts its entries.
  std::array<ByteView, 5>
      words;  // This one reads up to 10,000 of them. The key is its second word.
  std::size_t texts_of_entry = 1;
};

constexpr HomeTypeReads kHomeTypeReads[] = {
    {"string", "EXISTS", {"GET"}},
    {"list", "LLEN", {"LRANGE", "0", "9999"}},
    {"set", "SCARD", {"SRANDMEMBER", "10000"}},
    {"hash", "HLEN", {"HRANDFIELD", "10000", "WITHVALUES"}, 2},
    {"zset", "ZCARD", {"ZRANGE", "0", "9999", "WITHSCORES"}, 2},
    {"stream", "XLEN", {"XRANGE", "-", "+", "COUNT", "10000"}},
};
constexpr std::size_t kRepliesBeforeTypes = 2;

void AppendTexts(const redis::ParsedReply& reply, OrderedJson& texts) {
  std::vector<const redis::ParsedReply*> open{&reply};
  while (!open.empty()) {
    const redis::ParsedReply& next = *open.back();
    open.pop_back();
    if (next.kind == redis::ParsedReply::Kind::kText) texts.push_back(NameBody(next.text));
    for (std::size_t i = next.list.size(); i-- > 0;) open.push_back(&next.list[i]);
  }
}

OrderedJson EntriesOfReply(const redis::ParsedReply& reply, std::size_t texts_of_entry) {
  OrderedJson entries = OrderedJson::array();
  if (reply.kind == redis::ParsedReply::Kind::kText)
    AppendTexts(reply, entries.emplace_back(OrderedJson::array()));
  for (std::size_t i = 0; i < reply.list.size(); ++i) {
    if (i % texts_of_entry == 0) entries.push_back(OrderedJson::array());
    AppendTexts(reply.list[i], entries.back());
  }
  return entries;
}

std::vector<redis::ParsedReply> HomeRepliesIn(const api::ClientAnswer& answer) {
  const std::optional<api::HomeResult> result = api::HomeResultIn(answer);
  std::vector<redis::ParsedReply> replies;
  if (!result || result->units.empty()) return replies;
  redis::ReplyReader reader;
  for (const Bytes& bytes : result->units.front().replies) {
    reader.Feed(bytes);
    Result<std::optional<redis::ParsedReply>> next = reader.Next();
    if (next && *next) replies.push_back(std::move(*next).value_or(redis::ParsedReply()));
  }
  return replies;
}

}  // namespace

api::Command HomeKeyCommand(const std::string& space, const Bytes& key) {
  api::Unit unit{true, {{"TYPE", key}, {"PTTL", key}}};
  for (const HomeTypeReads& reads : kHomeTypeReads) {
    unit.commands.push_back({Bytes(reads.size), key});
    std::vector<Bytes>& words = unit.commands.emplace_back();
    for (const ByteView word : reads.words) {
      if (!word.empty()) words.emplace_back(word);
    }
    words.insert(words.begin() + 1, key);
  }
  api::Transact step = api::HomeStepOf(space, {.units = {std::move(unit)}}, false, key);
  step.options.timeout_ms = api::kStepTimeoutMs;
  return step;
}

HttpResponse HomeKeyResponse(const api::ClientAnswer& answer) {
  using boost::beast::http::status;
  if (api::HasFailed(answer.status)) return RefusalResponse(answer);
  const std::vector<redis::ParsedReply> replies = HomeRepliesIn(answer);
  if (replies.size() != kRepliesBeforeTypes + 2 * std::size(kHomeTypeReads))
    return ErrorResponse(status::payload_too_large, "too_large", "read this key over Redis");
  if (replies[0].IsError()) return ErrorResponse(status::conflict, "conflict", replies[0].text);
  const auto* const reads =
      std::ranges::find(kHomeTypeReads, replies[0].text, &HomeTypeReads::type);
  if (reads == std::end(kHomeTypeReads))
    return ErrorResponse(status::not_found, "not_found", "nothing is stored under this key");
  const std::size_t at = kRepliesBeforeTypes + 2 * static_cast<std::size_t>(reads - kHomeTypeReads);
  if (replies[at + 1].IsError())
    return ErrorResponse(status::conflict, "conflict", replies[at + 1].text);
  OrderedJson body{{"type", reads->type}, {"size", replies[at].number}};
  AddExpiry(body, static_cast<std::uint64_t>(std::max<std::int64_t>(replies[1].number, 0)));
  body["entries"] = EntriesOfReply(replies[at + 1], reads->texts_of_entry);
  return JsonResponse(status::ok, body);
}

}  // namespace meridian::io
