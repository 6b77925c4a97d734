// What the Redis connections of all threads have in common: scripts, cursors and the client list.

#pragma once

#include <atomic>
#include <map>
#include <mutex>
#include <set>
#include <utility>
#include <vector>

#include "redis/client.h"
#include "redis/scan_places.h"
#include "redis/script_cache.h"

namespace meridian::io::redis {

class SharedScripts final : public meridian::redis::ScriptCache {
  void Clear() override {
    const std::scoped_lock lock(mutex_);
    ScriptCache::Clear();
  }
  void Keep(const Bytes& sha, const Bytes& script, bool is_reader) override {
    const std::scoped_lock lock(mutex_);
    ScriptCache::Keep(sha, script, is_reader);
  }
  bool Find(const Bytes& sha, Bytes* script) const override {
    const std::scoped_lock lock(mutex_);
    return ScriptCache::Find(sha, script);
  }

  mutable std::mutex mutex_;
};

class SharedPlaces final : public meridian::redis::ScanPlaces {
 public:
  using ScanPlaces::ScanPlaces;

  std::uint64_t Note(Bytes place) override {
    const std::scoped_lock lock(mutex_);
    return ScanPlaces::Note(std::move(place));
  }
  std::optional<Bytes> Find(std::uint64_t cursor) const override {
    const std::scoped_lock lock(mutex_);
    return ScanPlaces::Find(cursor);
  }

 private:
  mutable std::mutex mutex_;
};

// Copies of what CLIENT LIST shows of the connections of one loop, for the other loops to read.
class ClientList {
 public:
  using Client = meridian::redis::Client;

  void Show(const Client& client) {
    const std::scoped_lock lock(mutex_);
    if (killed_.contains(client.id)) return;
    Client& shown = clients_[client.id];
    shown.id = client.id;
    shown.address = client.address;
    shown.local_address = client.local_address;
    shown.since = client.since;
    shown.resp = client.resp;
    shown.database = client.database;
    shown.name = client.name;
    shown.library = client.library;
    shown.library_version = client.library_version;
    shown.grant = client.grant;
    shown.last_command = client.last_command;
    shown.last_command_at = client.last_command_at;
    shown.channels = client.channels;
    shown.patterns = client.patterns;
    shown.shard_channels = client.shard_channels;
    shown.queued_commands = client.queued_commands;
    shown.is_blocked = client.is_blocked;
    shown.is_monitor = client.is_monitor;
  }
  // Those of them that it shows vanish from it at once, and their loop has to close them.
  void Kill(const std::set<std::uint64_t>& ids) {
    const std::scoped_lock lock(mutex_);
    for (const std::uint64_t id : ids) {
      if (clients_.erase(id) != 0) killed_.insert(id);
    }
    has_killed_ = !killed_.empty();
  }
  bool has_killed() const { return has_killed_; }
  std::set<std::uint64_t> TakeKilled() {
    const std::scoped_lock lock(mutex_);
    has_killed_ = false;
    return std::exchange(killed_, {});
  }
  void Remove(std::uint64_t id) {
    const std::scoped_lock lock(mutex_);
    clients_.erase(id);
  }
  void AddTo(std::vector<Client>& all) const {
    const std::scoped_lock lock(mutex_);
    for (const auto& [id, client] : clients_) all.push_back(client);
  }

 private:
  mutable std::mutex mutex_;
  std::map<std::uint64_t, Client> clients_;
  std::set<std::uint64_t> killed_;
  std::atomic<bool> has_killed_ = false;
};

}  // namespace meridian::io::redis
