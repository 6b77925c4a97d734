// How `meridian backup` tells the audit log that a good backup of a region is complete.
//
// It is a NoteRestore with a name that no namespace can have. Release 0.3 would log that as a
// restore, so it is sent only to nodes that list their revocations.

#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "api/admin_log_commands.h"

namespace meridian::api {

inline constexpr std::string_view kBackupNotePrefix = "/backup/";
// The detail of an event with this action is the region's name.
inline constexpr const char* kBackupCompleteAction = "backup complete";
// This follows the name if the backup has left out the region's homes.
inline constexpr const char* kWithoutHomes = " without homes";

inline NoteRestore BackupNoteOf(const std::string& region) {
  return {std::string(kBackupNotePrefix) + region};
}

// Returns nothing for the note of a restore.
inline std::optional<std::string> BackedUpRegionIn(const NoteRestore& note) {
  if (!note.space.starts_with(kBackupNotePrefix)) return std::nullopt;
  return note.space.substr(kBackupNotePrefix.size());
}

// `meridian home give-up` tells the log in the same way. The home's name follows this.
inline constexpr std::string_view kGiveUpNotePrefix = "/give-up/";

}  // namespace meridian::api
