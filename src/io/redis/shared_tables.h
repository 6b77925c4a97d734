// What the Redis connections of all threads have in common: scripts, cursors and the client list.

#pragma once

#include <map>
#include <mutex>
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
    Client& shown = clients_[client.id];
    shown.id = client.id;
    shown.address = client.address;
    shown.since = client.since;
    shown.resp = client.resp;
    shown.database = client.database;
    shown.name = client.name;
    shown.library = client.library;
    shown.library_version = client.library_version;
    shown.grant = client.grant;
    shown.last_command = client.last_command;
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
};

}  // namespace meridian::io::redis
