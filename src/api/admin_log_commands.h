// The commands that concern revoked tokens and the audit log (local/admin/admin_log.h). Nodes and
// gateways serve all of them.

#pragma once

#include <cstdint>
#include <string>
#include <variant>

#include "base/bytes.h"

namespace meridian::api {

// Who sent a request. A system without credentials knows only the host.
struct Caller {
  std::string subject;
  std::string token_id;
  std::string host;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(subject, token_id, host);
  }
};

// Runs an encoded administrative command, and logs it in the caller's name. Only a process's own
// servers may send this.
struct Attributed {
  static constexpr std::uint8_t kNumber = 0x76;
  Caller caller;
  Bytes command;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(caller, command);
  }
};

// The answer has one value: an encoded EventPage (api/admin_event.h).
struct GetEvents {
  static constexpr std::uint8_t kNumber = 0x77;
  static constexpr std::uint64_t kLimitMax = 1000;
  std::uint64_t limit = 50;
  std::string before{};  // This is the id of an event. If it is empty, the newest come first.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(limit, before);
  }
};

// A node answers once the revocation is on its disk. A gateway, which has none, answers at once.
struct RevokeToken {
  static constexpr std::uint8_t kNumber = 0x78;
  std::string token_id;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(token_id);
  }
};

// The answer is kOk if this process refuses the token, and kNotFound if it does not.
struct GetRevocation {
  static constexpr std::uint8_t kNumber = 0x79;
  std::string token_id;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(token_id);
  }
};

// The following only bring an action into the log that is carried out elsewhere.
struct NoteFlush {
  static constexpr std::uint8_t kNumber = 0x7a;
  std::string space;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(space);
  }
};

struct NoteCredentials {
  static constexpr std::uint8_t kNumber = 0x7b;
  std::string fingerprint;  // It identifies the process's new certificate.

  template <class Archive>
  void serialize(Archive& archive) {
    archive(fingerprint);
  }
};

// The command line sends this before it restores a namespace, or a key of it, by ordinary writes.
struct NoteRestore {
  static constexpr std::uint8_t kNumber = 0x7c;
  std::string space;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(space);
  }
};

using AdminLogCommand = std::variant<Attributed, GetEvents, RevokeToken, GetRevocation, NoteFlush,
                                     NoteCredentials, NoteRestore>;

}  // namespace meridian::api
