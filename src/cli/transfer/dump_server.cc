#include "cli/transfer/dump_server.h"

#include <algorithm>
#include <sstream>
#include <utility>
#include <vector>

#include "base/hash.h"
#include "io/loop/clocks.h"
#include "io/process/files.h"
#include "io/process/open_file.h"
#include "io/process/this_process.h"

namespace meridian::cli {
namespace {

constexpr Duration kBetweenLooksAtDump = std::chrono::milliseconds(20);
constexpr ByteView kLacksDatabases = "configured to handle more than";

// A process of its own keeps the server, because only that can clean up after a SIGKILL. It leads
// a process group, so its last line also ends what a wrapper of the server has started.
constexpr const char* kDumpKeeper = R"sh(
importer=$1 folder=$2 dump=$3 is_told= server=
shift 3
given_path=$PATH PATH=$PATH:/usr/bin:/bin
umask 077
ulimit -c 0
trap is_told=yes HUP INT TERM
mkdir "$folder" || exit
password=$(od -An -N24 -tx1 /dev/urandom | tr -d ' \n')
if [ "$password" ] && ln -s "$dump" "$folder/dump.rdb" &&
  printf %s "$password" > "$folder/password" &&
  echo "requirepass $password" > "$folder/server.conf"; then
  PATH=$given_path "$@" > "$folder/log" 2>&1 &
  server=$!
  while read -r _ _ _ parent _ < /proc/self/stat && [ "/proc/$parent" = "$importer" ]; do
    [ -z "$is_told" ] || break
    if [ "$server" ] && ! kill -0 "$server"; then
      wait "$server"
      status=$? server=
      printf %s "$status" > "$folder/status" || break
    fi
    sleep 0.1
  done
fi
[ -z "$server" ] || kill -KILL "$server"
wait
rm -rf "$folder"
kill -KILL -$$
)sh";

Failure UnusableDump(std::string why) {
  return Fail(ErrorCode::kInvalidArgument, std::move(why));
}

Bytes KeptFile(const std::string& folder, const char* name) {
  Result<Bytes> text = io::ReadFile(folder + '/' + name);
  return text ? std::move(*text) : Bytes();
}

// A server marks the dump that begins an append-only file or folder with one of these fields, which
// precede the keys. A replica may also use a plain dump as its base, and only the name shows that.
bool BeginsAppendOnlyFile(const std::string& path, ByteView head) {
  return path.ends_with(".base.rdb") ||
         head.find(
             "\xfa\x08"
             "aof-base\xc0\x01") != ByteView::npos ||
         head.find(
             "\xfa\x0c"
             "aof-preamble\xc0\x01") != ByteView::npos;
}

// A server takes a missing file for an empty one, and overlooks the commands that follow the dump
// in an append-only file. A dump ends with the byte 255 and a checksum.
Result<Done> CheckEndsOfDump(const std::string& dump) {
  static constexpr std::uint64_t kHeadBytes = 256;
  static constexpr std::uint64_t kEndBytes = 9;
  const Result<io::SharedFile> file = io::OpenFile::ToRead(io::CanonicalPath(dump));
  if (!file) return UnusableDump(file.error().message);
  if (!*file) return UnusableDump("there is no file " + dump);
  const Result<Bytes> head = (*file)->ReadAt(0, kHeadBytes);
  const Result<Bytes> tail =
      head ? (*file)->ReadAt(std::max((*file)->size(), kEndBytes) - kEndBytes, kEndBytes) : head;
  if (!tail) return UnusableDump(tail.error().message);
  if (!head->starts_with("REDIS") && !head->starts_with("VALKEY"))
    return UnusableDump(dump + " is damaged, or is no RDB file; unpack it if it is compressed");
  if (BeginsAppendOnlyFile(io::CanonicalPath(dump), *head)) {
    return UnusableDump(dump +
                        " is the base of an append-only file or folder, and lacks the writes that "
                        "follow it; start a redis-server with `--appendonly yes` on a copy of "
                        "the server's whole directory, and import from its URL");
  }
  if (tail->ends_with("\r\n") && !tail->starts_with('\xff')) {
    return UnusableDump(dump +
                        " is damaged, or is an append-only file; start a redis-server on such a "
                        "file, and import from its URL");
  }
  return Done{};
}

// Returns the first warning about the load, or else the last line.
std::string ComplaintOfServer(const Bytes& log) {
  std::istringstream lines(log);
  std::string last = "nothing";
  bool is_loading = false;
  for (std::string line; std::getline(lines, line);) {
    const std::size_t mark = line.find(" # ");
    const bool is_warning = mark != Bytes::npos;
    if (!line.empty()) last = is_warning ? line.substr(mark + 3) : line;
    if (is_loading && is_warning && !last.starts_with("WARNING")) break;
    is_loading = is_loading || line.ends_with("Server initialized");
  }
  return last;
}

}  // namespace

Result<std::unique_ptr<DumpServer>> DumpServer::Start(const std::string& dump,
                                                      const std::string& program) {
  if (const Result<Done> checked = CheckEndsOfDump(dump); !checked) return checked.failure();
  std::vector<std::string> programs = {"redis-server", "valkey-server"};
  if (!program.empty()) programs = {program};
  std::string why = (program.empty() ? "no server is on the PATH" : "cannot run " + program) +
                    "; a dump is read by a redis-server or valkey-server, so install one, or name "
                    "it with --redis-server";
  for (const std::string& one : programs) {
    std::unique_ptr<DumpServer> server(new DumpServer());
    const Result<bool> serves = server->Load(io::CanonicalPath(dump), one);
    if (!serves) return serves.failure();
    if (*serves) return server;
    const bool is_missing = server->exit_status_ == "126" || server->exit_status_ == "127";
    if (is_missing) continue;
    why = server->WhyEnded(dump, one);
    if (!server->IsTooOld()) break;
  }
  return UnusableDump(std::move(why));
}

DumpServer::~DumpServer() {
  Stop();
}

void DumpServer::Stop() {
  const io::Pid keeper = std::exchange(keeper_, 0);
  if (keeper == 0 || !io::SendSignal(keeper, io::ProcessSignal::kTerminate)) return;
  while (io::StateOf(keeper) == io::ProcessState::kRunning) io::SleepFor(kBetweenLooksAtDump);
}

// An import looks into each database, so the server does not get the most at once.
Result<bool> DumpServer::Load(const std::string& dump, const std::string& program) {
  static constexpr int kLaunchesMax = 8;
  static constexpr std::uint32_t kDumpDatabasesMax = 65'536;
  std::uint32_t databases = 256;
  for (int launches = 0; launches < kLaunchesMax; ++launches) {
    Result<bool> serves = Launch(dump, program, databases);
    if (!serves || *serves) return serves;
    Stop();
    if (HasLogged(kLacksDatabases) && databases < kDumpDatabasesMax) {
      databases *= 16;
    } else if (!HasLogged("Failed listening on port") && !HasLogged("already in use")) {
      break;
    }
  }
  return false;
}

Result<bool> DumpServer::Launch(const std::string& dump, const std::string& program,
                                std::uint32_t databases) {
  const Result<Bytes> chance = io::SecretRandomBytes(8);
  if (!chance) return chance.failure();
  const std::string parent = io::EnvironmentVariable("TMPDIR").value_or("");
  folder_ = io::AbsolutePath(parent.empty() ? "/tmp" : parent) + "/meridian-dump-" +
            std::to_string(HashOf(*chance));
  // These ports lie below those that the kernel gives to outgoing connections.
  url_.port = static_cast<std::uint16_t>(28'000 + HashOf(*chance) % 4000);
  std::vector<std::string> words = {"/bin/sh", "-c", kDumpKeeper, "meridian-dump"};
  words.insert(words.end(), {io::CanonicalPath("/proc/self"), folder_, dump});
  words.insert(words.end(), {program, folder_ + "/server.conf", "--dir", folder_, "--save", ""});
  words.insert(words.end(), {"--bind", url_.host, "--port", std::to_string(url_.port)});
  words.insert(words.end(), {"--databases", std::to_string(databases)});
  words.insert(words.end(), {"--sanitize-dump-payload", "yes"});
  const Result<io::Pid> keeper = io::StartDetached(words, "/dev/null");
  if (!keeper) return keeper.failure();
  keeper_ = *keeper;
  return AwaitLoaded(program);
}

// The log is asked and not the port, which may be another process's until the server has bound it.
// Loading itself may take any time.
Result<bool> DumpServer::AwaitLoaded(const std::string& program) {
  const Instant deadline = io::Now().monotonic + std::chrono::seconds(30);
  while (io::StateOf(keeper_) != io::ProcessState::kGone) {
    exit_status_ = KeptFile(folder_, "status");
    log_ = KeptFile(folder_, "log");
    if (!exit_status_.empty()) return false;
    if (HasLogged("Ready to accept connections")) {
      if (!HasLogged("DB loaded from disk"))
        return UnusableDump(program + " has started without reading the dump");
      url_.password = KeptFile(folder_, "password");
      return true;
    }
    if (!HasLogged("Server initialized") && io::Now().monotonic > deadline)
      return UnusableDump(program + " does not start as a redis-server or valkey-server does");
    io::SleepFor(kBetweenLooksAtDump);
  }
  keeper_ = 0;
  return UnusableDump("cannot set up a redis-server in " + io::ParentOf(folder_) +
                      "; TMPDIR must name a folder that can be written");
}

// The signature is known to be that of Redis or of Valkey.
bool DumpServer::IsTooOld() const {
  return HasLogged("Can't handle RDB format") || HasLogged("Wrong signature");
}

std::string DumpServer::WhyEnded(const std::string& dump, const std::string& program) const {
  const std::string said = "; it says: " + ComplaintOfServer(log_);
  if (IsTooOld()) {
    return dump + " is too new for " + program +
           ", so give --redis-server a Redis or Valkey like the one that wrote it" + said;
  }
  if (HasLogged("no matching module"))
    return dump + " has data of a module that " + program + " lacks" + said;
  if (exit_status_ == "137" || HasLogged("Out Of Memory"))
    return program + " was killed, or ran out of memory; all of " + dump + " must fit into it";
  if (!HasLogged("Server initialized") || HasLogged(kLacksDatabases) ||
      HasLogged("Failed listening on port"))
    return program + " ended with status " + exit_status_ + " instead of serving " + dump + said;
  return dump + " is damaged, and " + program + " cannot load it" + said;
}

}  // namespace meridian::cli
