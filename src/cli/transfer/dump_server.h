// Serves an RDB file from a redis-server or valkey-server that only this process can use.
//
// The server listens on loopback, has a random password, and sees the dump through a symbolic link
// in a private folder, so that not even a save could replace it. The server and the folder go with
// this object, or with this process, however that ends.

#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "base/bytes.h"
#include "base/result.h"
#include "io/process/processes.h"
#include "io/redis/redis_url.h"

namespace meridian::cli {

class DumpServer {
 public:
  // Returns once the dump is loaded. Without a `program`, both servers are tried from the PATH.
  static Result<std::unique_ptr<DumpServer>> Start(const std::string& dump,
                                                   const std::string& program);
  ~DumpServer();
  DumpServer(const DumpServer&) = delete;
  DumpServer& operator=(const DumpServer&) = delete;

  const io::redis::RedisUrl& url() const { return url_; }

 private:
  DumpServer() = default;

  // These return false if the server has ended instead of serving. `Load` repeats the launch if
  // another port or more databases can help.
  Result<bool> Load(const std::string& dump, const std::string& program);
  Result<bool> Launch(const std::string& dump, const std::string& program, std::uint32_t databases);
  Result<bool> AwaitLoaded(const std::string& program);
  void Stop();

  bool HasLogged(ByteView text) const { return log_.find(text) != Bytes::npos; }
  bool IsTooOld() const;
  std::string WhyEnded(const std::string& dump, const std::string& program) const;

  io::Pid keeper_ = 0;
  std::string folder_;
  io::redis::RedisUrl url_{"127.0.0.1"};
  Bytes log_;
  Bytes exit_status_;  // It is empty while the server runs.
};

}  // namespace meridian::cli
