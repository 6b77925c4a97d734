#include "redis/multi.h"

#include <algorithm>
#include <utility>

#include "redis/text.h"

namespace meridian::redis {

std::vector<ByteView> Queued::KeysBefore(std::size_t end) const {
  std::vector<ByteView> keys;
  keys.reserve(watched.size());
  for (const auto& one : watched) keys.emplace_back(one->key);
  for (std::size_t place = 0; place < end; ++place) {
    const std::vector<Bytes>& words = commands[place];
    if (!HasRun(place))
      std::ranges::copy(KeysOf(*FindCommand(words[0]), words), std::back_inserter(keys));
  }
  return keys;
}

std::vector<ByteView> Queued::KeysBeforeSelect() const {
  const auto is_select = [](const auto& words) { return FindCommand(words[0])->Has(kSelects); };
  const auto end = selects ? std::ranges::find_if(commands, is_select) : commands.end();
  return KeysBefore(static_cast<std::size_t>(end - commands.begin()));
}

Use Queued::use() const {
  const auto waits_for_all = [](const auto& words) {
    const Use use = FindCommand(words[0])->use;
    return use == Use::kAllKeys || use == Use::kNoKeys;
  };
  return std::ranges::any_of(commands, waits_for_all) ? Use::kAllKeys : Use::kWrites;
}

bool Multi::Admit(Call& call) {
  const MultiRole role = call.command->multi_role;
  if (role == MultiRole::kWatch) return Watch(call);
  if (role == MultiRole::kExecute || role == MultiRole::kDiscard) return Close(call);
  if (role == MultiRole::kReset || (role == MultiRole::kUnwatch && !is_open_)) *this = {};
  if (!is_open_) {
    is_open_ = role == MultiRole::kOpen;
    queued_.committed_moves = call.database.committed_moves;
    return false;
  }
  role == MultiRole::kOpen ? call.Fail("ERR MULTI calls can not be nested") : Queue(call);
  return true;
}

bool Multi::Count(Call& call) {
  std::size_t bytes = queued_.bytes;
  for (const Bytes& word : call.words) bytes += sizeof(Bytes) + word.size();
  if (const CommandLimits limits = call.around->Limits(); bytes > limits.queued_bytes()) {
    call.Fail(limits.Exceeded("ERR watched keys and queued commands are limited to " +
                              MebibytesText(limits.queued_bytes())));
    return false;
  }
  queued_.bytes = bytes;
  return true;
}

bool Multi::Watch(Call& call) {
  if (is_open_) call.Fail("ERR WATCH inside MULTI is not allowed");
  if (is_open_ || !Count(call)) return true;
  call.queued = std::make_shared<Queued>();
  call.queued->committed_moves = call.database.committed_moves;
  for (const ByteView key : KeysOf(*call.command, call.words)) {
    queued_.watched.push_back(std::make_shared<WatchedKey>(
        WatchedKey{call.database.space, Bytes(key), {}, call.database.committed_moves}));
    call.queued->watched.push_back(queued_.watched.back());
  }
  return false;
}

bool Multi::Close(Call& call) {
  if (!is_open_) {
    call.Fail("ERR " + Upper(call.command->name) + " without MULTI");
    return true;
  }
  Multi closed = std::exchange(*this, {});
  if (call.command->multi_role == MultiRole::kDiscard) return false;
  if (closed.is_spoiled_) {
    call.Fail("EXECABORT Transaction discarded because of previous errors.");
  } else {
    call.queued = std::make_shared<Queued>(std::move(closed.queued_));
  }
  return closed.is_spoiled_;
}

void Multi::Queue(Call& call) {
  const bool selects = call.command->Has(kSelects);
  const bool needs_home = selects || call.command->Has(kDeletesAllKeys);
  if (call.command->Has(kNoMulti) || (needs_home && !call.database.is_home)) {
    call.Fail("ERR Command not allowed inside a transaction");
    return Spoil();
  }
  const Division* const division = call.division.get();
  if (division != nullptr && call.command->use == Use::kAllKeys &&
      !division->routing->IsWhole(division->routing->servers.front())) {
    call.Fail(kAllKeysOfSeveral);
    return Spoil();
  }
  if (!Count(call)) return Spoil();
  queued_.selects |= selects;
  queued_.commands.push_back(std::move(call.words));
  call.reply.Simple("QUEUED");
}

}  // namespace meridian::redis
