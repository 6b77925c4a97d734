#include "cli/data/pages.h"

#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <optional>

#include "api/pages.h"
#include "base/base64url.h"
#include "base/utf8.h"
#include "cli/exit_codes.h"
#include "cli/progress.h"
#include "cli/text.h"
#include "crdt/kind_traits.h"
#include "io/loop/clocks.h"
#include "io/process/this_process.h"

namespace meridian::cli {
namespace {

using api::ClientAnswer;
using Json = nlohmann::ordered_json;

constexpr std::uint32_t kEntriesOfAPage = 1000;

// The page that an answer has, or nothing and how the command ends.
template <class Page>
std::optional<Page> PageOrComplain(const ClientAnswer& answer, int& exit_code) {
  if (answer.status != api::Status::kOk || answer.values.size() != 1) {
    exit_code = Failed(answer);
    return std::nullopt;
  }
  Result<Page> page = Decode<Page>(answer.values.front());
  if (page) return std::move(*page);
  Complain("the node's answer cannot be read: " + page.error().message);
  exit_code = kExitNo;
  return std::nullopt;
}

// Values and names as HTTP shows them: base64 if they are not UTF-8.
Json ValueJson(const Bytes& value) {
  if (Utf8Prefix(value) == value.size()) return {{"value", value}};
  return {{"value", ToBase64(value)}, {"encoding", "base64"}};
}

Json NameJson(const Bytes& name) {
  return Utf8Prefix(name) == name.size() ? Json(name) : ValueJson(name);
}

Json JsonOf(const api::ListedElement& element, api::Kind kind) {
  Json object;
  object[std::string(crdt::TraitsOf(kind).entry_name)] = NameJson(element.name);
  if (element.values.size() == 1) object.update(ValueJson(element.values.front()));
  if (element.values.size() > 1) {
    for (const Bytes& value : element.values) object["versions"].push_back(ValueJson(value));
  }
  if (element.count) object["count"] = *element.count;
  if (!element.context.empty()) object["context"] = element.context;
  if (element.expires_in_ms > 0) object["expires_in"] = (element.expires_in_ms + 999) / 1000;
  return object;
}

// A member, or a field and all that it has: "name<TAB>Ada".
std::string LineOf(const api::ListedElement& element) {
  std::string line = Escaped(element.name);
  for (const Bytes& value : element.values) line += '\t' + Escaped(value);
  if (element.count) line += '\t' + std::to_string(*element.count);
  return line;
}

std::string WordOf(api::Kind kind) {
  return std::string(kind <= crdt::kLastKind ? crdt::TraitsOf(kind).http_name : "?");
}

void PrintKey(const api::ListedKey& key, bool as_json) {
  if (as_json) {
    Json object;
    object["key"] = NameJson(key.key);
    object["types"] = Json::array();
    for (const api::Kind kind : key.kinds) object["types"].push_back(WordOf(kind));
    std::printf("%s\n", object.dump().c_str());
    return;
  }
  std::string kinds;
  for (const api::Kind kind : key.kinds) kinds += (kinds.empty() ? "" : ", ") + WordOf(kind);
  std::printf("%s\t%s\n", Escaped(key.key).c_str(), kinds.c_str());
}

// How many entries the next page may have.
std::uint32_t Wanted(const ListOptions& options, std::uint64_t shown) {
  if (options.limit == 0) return kEntriesOfAPage;
  return static_cast<std::uint32_t>(
      std::min<std::uint64_t>(options.limit - shown, kEntriesOfAPage));
}

bool GoesOn(const Bytes& next, const ListOptions& options, std::uint64_t shown) {
  return !next.empty() && (options.limit == 0 || shown < options.limit) && !io::IsReaderGone();
}

}  // namespace

void AddListOptions(CLI::App& command, ListOptions& options) {
  command.add_option("--from", options.from, "Lower bound of the names (inclusive)");
  command.add_option("--to", options.to, "Upper bound of the names (exclusive)");
  command.add_flag("--reverse", options.reverse, "List in descending order");
  command.add_option("--limit", options.limit, "Maximum number of results (default: all)")
      ->check(CLI::PositiveNumber);
  command.add_flag("--json", options.as_json, "Print one JSON object per line");
}

int ShowElements(const Session& session, api::Kind kind, const ListOptions& options) {
  api::List list{session.On(), kind, options.from, options.to};
  list.reverse = options.reverse;
  std::uint64_t shown = 0;
  do {
    list.limit = Wanted(options, shown);
    int exit_code = kExitOk;
    auto page = PageOrComplain<api::ElementPage>(session.Do(list), exit_code);
    if (!page) return exit_code;
    for (const api::ListedElement& element : page->elements) {
      const std::string line = options.as_json ? JsonOf(element, kind).dump() : LineOf(element);
      std::printf("%s\n", line.c_str());
    }
    shown += page->elements.size();
    list.after = std::move(page->next);
  } while (GoesOn(list.after, options, shown));
  return kExitOk;
}

int ShowKeys(const Session& session, const Bytes& prefix, const ListOptions& options) {
  api::ListKeys list{session.space, prefix};
  std::uint64_t shown = 0;
  do {
    list.limit = Wanted(options, shown);
    int exit_code = kExitOk;
    auto page = PageOrComplain<api::KeyPage>(session.Do(list), exit_code);
    if (!page) return exit_code;
    for (const api::ListedKey& key : page->keys) PrintKey(key, options.as_json);
    shown += page->keys.size();
    list.after = std::move(page->next);
  } while (GoesOn(list.after, options, shown));
  return kExitOk;
}

int ClearWhole(const Session& session, api::Kind kind) {
  api::Clear clear{session.On(), kind};
  clear.limit = kEntriesOfAPage;
  Progress progress("delete " + Escaped(session.key), kUnknownTotal);
  std::uint64_t removed = 0;
  do {
    progress.Update(io::Now().monotonic, removed);
    int exit_code = kExitOk;
    auto page = PageOrComplain<api::Cleared>(session.Do(clear), exit_code);
    if (!page) {
      Complain(FormatCount(removed) + " were deleted before that; run it again for the rest");
      return exit_code == kExitUnavailable && removed != 0 ? kExitMaybe : exit_code;
    }
    removed += page->removed;
    clear.after = std::move(page->next);
  } while (!clear.after.empty());
  progress.Finish(io::Now().monotonic, removed);
  return kExitOk;
}

}  // namespace meridian::cli
