// What backups have to do with the revoked tokens and the audit log of a region's nodes.

#pragma once

#include <optional>

#include "api/admin_log_commands.h"
#include "cli/backup/backup_folder.h"

namespace meridian::cli {

// Tells whether this process shows a token to the region's nodes.
bool UsesCredentials(const topology::Region& region);

// Returns the tokens that any node of the region knows as revoked. It tries for half a minute.
Result<TokenIds> RevocationsIn(const topology::Region& region);

// Has a node of the region store those that it lacks, from where they spread. Returns how many
// these were.
Result<std::size_t> RestoreRevocations(const topology::Region& region, const TokenIds& saved);

// Has a node of the region log the note.
Result<Done> NoteInAuditLog(const topology::Region& region, const api::NoteRestore& note);

// Returns the details of the restores since then, as far as the processes that answer have logged
// them.
std::set<std::string> RestoresLoggedSince(const topology::Topology& topology,
                                          std::uint64_t time_ms);

// Makes the backup the region's last good one, whose age its nodes report.
Result<Done> NoteGoodBackup(const topology::Region& region, bool omits_homes);

}  // namespace meridian::cli
