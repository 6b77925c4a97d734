// A flag that was added to the end of a message. It takes no bytes unless it is set, which needs
// format 6.

#pragma once

namespace meridian {

struct TrailingFlag {
  bool is_set = false;

  bool empty() const { return !is_set; }
  template <class Archive>
  void serialize(Archive& archive) {
    archive(is_set);
  }
};

}  // namespace meridian
