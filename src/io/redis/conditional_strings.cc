#include "io/redis/conditional_strings.h"

#include <utility>

#include "io/redis/lookups.h"
#include "io/redis/text.h"

namespace meridian::io::redis {
namespace {

// What a key has beside the text of its string.
struct Beside {
  std::optional<Bytes> counted;
  bool has_hash = false;
  bool has_set = false;

  bool IsThere() const { return counted || has_hash || has_set; }
};

// A whole number in the text and what was counted add up.
std::optional<Bytes> WholeText(const api::ClientAnswer& written, const Beside& beside) {
  std::optional<Bytes> text;
  if (!written.values.empty()) text = written.values.front();
  if (!beside.counted) return text;
  const auto by = IntegerIn(*beside.counted);
  const auto sum = by ? Sum(text.value_or("0"), *by) : std::nullopt;
  return sum ? std::optional(std::to_string(*sum)) : text;
}

std::vector<api::Clear> ClearsOf(const Call& call, const Bytes& key, const Beside& beside) {
  std::vector<api::Clear> clears;
  if (beside.counted) {
    clears.push_back(ClearOf(call, key, api::Kind::kCounter, api::CounterElement()));
  }
  if (beside.has_hash) clears.push_back(ClearOf(call, key, api::Kind::kMap));
  if (beside.has_set) clears.push_back(ClearOf(call, key, api::Kind::kSet));
  return clears;
}

// With something else there the key exists, whatever its text.
api::WriteIf OrderFor(const Call& call, const Bytes& key, const StringWrite& write,
                      const Beside& beside) {
  api::WriteIf order = call.About<api::WriteIf>(key);
  const bool exists = write.condition == api::Condition::kPresent && beside.IsThere();
  order.condition = exists ? api::Condition::kAlways : write.condition;
  order.value = write.value;
  order.expires_in_ms = write.expires_in_ms;
  order.returns_before = true;
  return order;
}

}  // namespace

void WriteString(Call& call, const Bytes& key, StringWrite write,
                 std::function<void(Call&, const StringBefore&)> then) {
  std::vector<api::Command> looks = {
      CounterOf(call, key), FirstElementOf(call, key, api::Kind::kMap),
      FirstElementOf(call, key, api::Kind::kSet), call.About<api::Get>(key)};
  call.Ask(std::move(looks), [key, write = std::move(write), then](Call& seen) {
    Beside beside;
    if (IsFound(seen.answers[0])) beside.counted = seen.answers[0].values.front();
    beside.has_hash = HasElements(seen.answers[1]);
    beside.has_set = HasElements(seen.answers[2]);
    const bool has_string = beside.counted || IsFound(seen.answers[3]);
    if (write.wants_string && !has_string && beside.IsThere()) {
      return seen.reply.Error(kWrongType);
    }
    if (write.condition == api::Condition::kAbsent && beside.IsThere()) {
      return then(seen, {false, WholeText(seen.answers[3], beside)});
    }
    seen.Ask({OrderFor(seen, key, write, beside)}, [key, beside, then](Call& done) {
      const bool is_written = done.answers[0].status == api::Status::kOk;
      const StringBefore before{is_written, WholeText(done.answers[0], beside)};
      if (!is_written || !beside.IsThere()) return then(done, before);
      ClearAll(done, ClearsOf(done, key, beside),
               [before, then](Call& cleared, const auto&) { then(cleared, before); });
    });
  });
}

}  // namespace meridian::io::redis
