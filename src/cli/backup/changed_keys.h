// Counts the keys that a restore changes or would change, and lists them or keeps some as examples.
//
//     rewrite cart
//     delete junk
//     2 keys of namespace default would change: 1 rewritten, 0 brought back, 1 deleted

#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "base/bytes.h"

namespace meridian::cli {

enum class KeyChange : std::uint8_t { kRewrite, kBringBack, kDelete };

class ChangedKeys {
 public:
  // If it `lists`, it prints a line for each key at once.
  explicit ChangedKeys(bool lists) : lists_(lists) {}

  // Requires that no key is added twice.
  void Add(const Bytes& key, KeyChange change);

  bool IsEmpty() const { return Total() == 0; }
  // `verb` is "changed" or "would change".
  std::string Summary(const std::string& space, const std::string& verb) const;
  // Returns the lines of the first few keys of each kind of change.
  std::vector<std::string> Examples() const;

 private:
  struct Keys {
    std::uint64_t count = 0;
    std::vector<std::string> examples;
  };

  std::uint64_t Total() const;

  bool lists_;
  std::array<Keys, 3> by_change_;
};

}  // namespace meridian::cli
