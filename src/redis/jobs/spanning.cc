#include "redis/jobs/spanning.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "redis/client_rights.h"
#include "redis/command_table.h"
#include "redis/jobs/dispatch.h"
#include "redis/jobs/scans.h"
#include "redis/program.h"
#include "redis/reply_view.h"
#include "redis/routing.h"
#include "redis/text.h"

namespace meridian::redis {
namespace {

// Holds the reply of a part, and leaves the call without any.
class PartReply {
 public:
  explicit PartReply(Call& call) : bytes_(call.reply.Take()) {
    call.reply = Reply(call.reply.resp());
    ByteView rest = bytes_;
    parsed_ = ReplyView::Take(rest).value_or(ReplyView{});
  }
  PartReply(const PartReply&) = delete;
  PartReply& operator=(const PartReply&) = delete;

  const ReplyView* operator->() const { return &parsed_; }

 private:
  Bytes bytes_;
  ReplyView parsed_;
};

bool HasFailedPart(const Call& call) {
  return call.reply.bytes().starts_with('-');
}

void RunInPart(Call& call, std::size_t place, Call::Then after) {
  UsePart(call, call.division->parts[place]);
  call.shared_slot.reset();
  call.goes_alone = true;
  call.takes_failures = call.may_have_written = false;
  call.after = std::move(after);
  DispatchInNamespace(call);
}

// Homes come first, so that a region which cannot reach one writes nothing.
class KeysInNamespaces : public std::enable_shared_from_this<KeysInNamespaces> {
 public:
  explicit KeysInNamespaces(Call& call)
      : step_(static_cast<std::size_t>(call.command->key_step)), words_(std::move(call.words)) {
    const Division& division = *call.division;
    std::vector<std::vector<std::size_t>> by_part(division.parts.size());
    for (std::size_t i = 1; i < words_.size(); i += step_)
      by_part[division.PlaceOf(words_[i])].push_back(i);
    for (std::size_t part = 0; part < by_part.size(); ++part) {
      if (by_part[part].empty()) continue;
      groups_.insert(division.parts[part].is_home ? groups_.end() : groups_.begin(),
                     {part, std::move(by_part[part])});
    }
    if (call.command->Has(kRepliesPerKey)) values_.resize(words_.size());
  }

  void RunNext(Call& call) {
    call.words = {words_[0]};
    AppendWords(groups_.back(), call);
    if (call.command->use == Use::kWrites)
      call.client->NoteWriteTo(call.division->parts[groups_.back().part]);
    RunInPart(call, groups_.back().part,
              [self = shared_from_this()](Call& done) { self->OnPart(done); });
  }

 private:
  struct Group {
    std::size_t part = 0;
    std::vector<std::size_t> places;  // Its keys are these of the words.
  };

  void AppendWords(const Group& group, Call& call) const {
    for (const std::size_t place : group.places) {
      for (std::size_t i = 0; i < step_; ++i) call.words.push_back(words_[place + i]);
    }
  }

  // A read that is routed anew begins anew, and a write goes on with the keys that are left.
  void OnPart(Call& call) {
    const Group group = std::move(groups_.back());
    groups_.pop_back();
    const bool writes = call.command->use == Use::kWrites;
    if (HasFailedPart(call) && writes) {
      for (const Group& left : groups_) AppendWords(left, call);
    } else if (HasFailedPart(call) || groups_.empty()) {
      call.words = std::move(words_);
    }
    if (HasFailedPart(call)) return;
    const PartReply reply(call);
    for (std::size_t i = 0; i < std::min(reply->elements.size(), group.places.size()); ++i)
      values_[group.places[i]] = reply->elements[i].raw;
    (writes ? call.carried.emplace(call.carried.value_or(0)) : count_) += reply->Integer();
    if (!groups_.empty()) return RunNext(call);
    if (step_ > 1) return call.reply.Ok();
    if (values_.empty()) return call.reply.Integer(count_);
    call.reply.Array(values_.size() - 1);
    call.reply.EndWith(std::move(values_));
  }

  const std::size_t step_;
  std::vector<Bytes> words_;
  std::vector<Group> groups_;  // The last one runs next.
  std::vector<Bytes> values_;  // These are for MGET, by the places of their keys.
  std::int64_t count_ = 0;
};

// Returns what all keys begin with that the call can find.
Bytes BeginningOfMatches(const Call& call) {
  Bytes pattern;
  if (call.command->run.start == ScanKeys) {
    pattern = ScanOptionsOf(call.words, std::nullopt).pattern;
  } else if (call.command->run.start == KeysMatching) {
    pattern = call.words[1];
  }
  return pattern.substr(0, pattern.find_first_of("*?[\\"));
}

// Returns the places of the parts that the token allows, or else of one that it will be refused.
// Parts without a possible match are left out, so that a merged prefix is listed without its home.
std::vector<std::size_t> UsablePlacesOf(const Call& call) {
  std::vector<std::size_t> places;
  for (std::size_t place = 0; place < call.division->parts.size(); ++place) {
    if (MayUseSpace(*call.client, call.division->parts[place].space)) places.push_back(place);
  }
  if (places.empty()) return {call.division->PlaceOf({})};
  const DatabaseRouting& routing = *call.division->routing;
  const Bytes beginning = BeginningOfMatches(call);
  const std::size_t first = places.front();
  std::erase_if(places, [&](std::size_t place) {
    return !routing.serving.HasAnyOf(routing.servers[place], beginning);
  });
  return places.empty() ? std::vector{first} : places;
}

// Another node may know of a commit that this one has yet to hear of, but not before the hold.
void RepeatIfKeysMoved(Call& call) {
  const std::vector<Database> databases = call.around->databases();
  if (call.database_number >= databases.size() || HasFailedPart(call)) return;
  const Database& present = databases[call.database_number];
  const bool is_held = present.division && present.division->routing->is_held;
  if (!is_held && present.committed_moves == call.database.committed_moves) return;
  call.may_have_written = false;
  call.FailWith({.status = api::Status::kBadRequest, .message = std::string(kHeldForMove)});
}

// KEYS joins the arrays, DBSIZE adds the numbers, and RANDOMKEY takes the first that is no null.
class AllKeysInNamespaces : public std::enable_shared_from_this<AllKeysInNamespaces> {
 public:
  explicit AllKeysInNamespaces(const Call& call) : places_(UsablePlacesOf(call)) {
    const auto first = static_cast<std::ptrdiff_t>(call.Dice().Below(places_.size()));
    std::ranges::rotate(places_, places_.begin() + first);
  }

  void RunNext(Call& call) {
    RunInPart(call, places_.back(),
              [self = shared_from_this()](Call& done) { self->OnPart(done); });
  }

 private:
  void OnPart(Call& call) {
    places_.pop_back();
    if (HasFailedPart(call)) return;
    const PartReply reply(call);
    const bool is_count = reply->raw.starts_with(':');
    const bool is_list = reply->raw.starts_with('*');
    if (is_count || is_list) count_ += reply->Integer();
    for (const ReplyView& key : reply->elements) keys_ += key.raw;
    if (!places_.empty() && (is_count || is_list || reply->IsNull())) return RunNext(call);
    if (is_list) call.reply.Array(static_cast<std::size_t>(count_));
    is_count ? call.reply.Integer(count_) : call.reply.Append(is_list ? keys_ : reply->raw);
    RepeatIfKeysMoved(call);
  }

  std::vector<std::size_t> places_;
  std::int64_t count_ = 0;
  Bytes keys_;
};

// It has a mark, the commits that it knows of, the place of a part, and most of that part's cursor.
// One from before a commit begins anew, because keys may have moved behind it.
struct SpanningCursor {
  static constexpr std::uint64_t kMark = std::uint64_t{1} << 51;
  static constexpr unsigned kPositionBits = 41;
  static constexpr unsigned kDroppedBits = 7;
  static constexpr std::uint64_t kValuesOfAField = 32;

  static bool IsOne(std::uint64_t number) { return number / kMark == 1; }
  static SpanningCursor Of(std::uint64_t number, std::uint32_t commits) {
    const std::uint64_t fields = (number - kMark) >> kPositionBits;
    if (!IsOne(number) || fields / kValuesOfAField != commits % kValuesOfAField) return {};
    return {fields % kValuesOfAField, (number & ((std::uint64_t{1} << kPositionBits) - 1))
                                          << kDroppedBits};
  }
  std::uint64_t Number(std::uint32_t commits) const {
    const std::uint64_t fields = (commits % kValuesOfAField * kValuesOfAField) + place;
    return kMark + (fields << kPositionBits) + (position >> kDroppedBits);
  }

  std::size_t place = 0;
  std::uint64_t position = 0;
};

std::uint64_t CursorBaseOf(const Database& part) {
  return part.is_home ? 0 : kScanCursorBase;
}

// An empty part costs no reply, so that a small database is listed by few calls.
void ScanPart(Call& call, const Bytes& given, SpanningCursor cursor) {
  const std::vector<std::size_t> places = UsablePlacesOf(call);
  const auto place = std::ranges::lower_bound(places, cursor.place);
  if (place == places.end()) return ReplyWithPage(call.reply, 0, {});
  const std::uint64_t base = CursorBaseOf(call.division->parts[*place]);
  const bool goes_on = *place == cursor.place && cursor.position != 0;
  call.words[1] = std::to_string(goes_on ? base + cursor.position : 0);
  RunInPart(call, *place, [given, base, at = *place, last = places.back()](Call& done) {
    done.words[1] = given;
    if (HasFailedPart(done)) return;
    const PartReply reply(done);
    if (reply->elements.size() != 2) return done.FailWith(DamagedResult());
    const auto inner = static_cast<std::uint64_t>(reply->elements[0].Integer());
    const SpanningCursor next =
        inner == 0 ? SpanningCursor{at + 1} : SpanningCursor{at, inner - base};
    const bool has_ended = next.place > last;
    if (!has_ended && inner == 0 && reply->elements[1].elements.empty())
      return ScanPart(done, given, next);
    done.reply.Array(2);
    done.reply.Text(std::to_string(has_ended ? 0 : next.Number(done.database.committed_moves)));
    done.reply.Append(reply->elements[1].raw);
    RepeatIfKeysMoved(done);
  });
}

}  // namespace

void RunAcrossNamespaces(Call& call) {
  const RedisCommand& command = *call.command;
  if (command.Has(kSplitsBySlot)) return std::make_shared<KeysInNamespaces>(call)->RunNext(call);
  if (command.Has(kDeletesAllKeys)) {
    call.after = RepeatIfKeysMoved;
    return command.run.start(call);
  }
  if (command.run.start != ScanKeys)
    return std::make_shared<AllKeysInNamespaces>(call)->RunNext(call);
  const ScanOptions options = ScanOptionsOf(call.words, std::nullopt);
  if (!options.error.empty()) return call.Fail(options.error);
  const Bytes given = call.words[1];
  ScanPart(call, given, SpanningCursor::Of(options.cursor, call.database.committed_moves));
}

void ForgetSpanningCursor(Call& call) {
  if (call.division || call.command->run.start != ScanKeys) return;
  const std::int64_t cursor = IntegerIn(call.words[1]).value_or(0);
  if (SpanningCursor::IsOne(static_cast<std::uint64_t>(cursor))) call.words[1] = "0";
}

}  // namespace meridian::redis
