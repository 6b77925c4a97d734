// How the node that serves a feed of changes reads the journals of all
// (node/listings/change_feed.h).
//
//     JournalRead(namespace, after 1700)  ─>
//                                         <─  JournalPage(rows that changed since, up to 1742)

#pragma once

#include <vector>

#include "api/pages.h"
#include "base/ids.h"
#include "local/messages/message.h"

namespace meridian::local {

struct JournalPlace {
  std::uint64_t journal = 0;  // drawn anew when a journal begins; 0: none was read yet
  std::uint64_t position = 0;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(journal, position);
  }
};

struct JournalRead {
  static constexpr std::uint8_t kNumber = 114;
  static constexpr Needs kNeeds{.room = true, .incarnation = true};

  std::uint64_t id = 0;
  NamespaceId space;
  JournalPlace after;
  std::uint32_t rows_max = 0;  // 0: only where it ends now

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, space, after, rows_max);
  }
};

struct JournalPage {
  static constexpr std::uint8_t kNumber = 115;
  static constexpr Needs kNeeds{};

  std::uint64_t id = 0;
  JournalPlace end;
  std::vector<api::ChangedRow> rows;
  bool has_gap = false;  // entries behind `after` were trimmed, or lost with a disk
  bool has_more = false;

  template <class Archive>
  void serialize(Archive& archive) {
    archive(id, end, rows, has_gap, has_more);
  }
};

}  // namespace meridian::local
