#include "cli/admin/region_progress.h"

#include <algorithm>
#include <utility>

#include "base/printable.h"
#include "cli/admin/region_states.h"
#include "cli/text.h"

namespace meridian::cli {
namespace {

using nlohmann::json;

std::uint64_t NumberAt(const json& object, const std::string& name) {
  const auto field = object.find(name);
  return field != object.end() && field->is_number_integer() ? field->get<std::uint64_t>() : 0;
}

// Nodes are filled at the same time, so the longest counts of what is left, and the sum of the
// rest.
void AddMoving(const json& page, json& sum) {
  const auto moving = page.find("moving");
  if (moving == page.end() || !moving->is_object()) return;
  for (const auto& [name, field] : moving->items()) {
    if (!field.is_number_integer()) continue;
    const std::uint64_t before = NumberAt(sum, name);
    const auto here = field.get<std::uint64_t>();
    sum[name] = name == "left_ms" ? std::max(before, here) : before + here;
  }
}

std::string AwaitedText(const json& progress) {
  const json silent = progress.value("silent", json::array());
  std::string names;
  for (const json& name : progress.value("awaited", json::array())) {
    const bool is_silent = std::ranges::find(silent, name) != silent.end();
    names += (names.empty() ? "" : ", ") + name.get<std::string>() + (is_silent ? " (silent)" : "");
  }
  return names.empty() ? "" : ", waiting for " + names;
}

// Only the node that drives a move knows it.
std::string MoveProgressIn(const json& page) {
  return page.contains("key_move") ? page["key_move"].value("progress", "") : "";
}

}  // namespace

std::uint64_t EpochOf(const json& page) {
  return page.is_object() ? NumberAt(page, "epoch") : 0;
}

json RegionProgress(const std::vector<json>& pages) {
  json furthest;
  for (const json& page : pages) {
    if (!page.is_object()) continue;
    if (furthest.is_null() || NumberAt(page, "view") > NumberAt(furthest, "view")) furthest = page;
  }
  if (furthest.is_null()) return furthest;
  json sum = json::object();
  for (const json& page : pages) {
    if (!page.is_object() || EpochOf(page) != EpochOf(furthest)) continue;
    AddMoving(page, sum);
    if (!MoveProgressIn(page).empty()) furthest["key_move"] = page["key_move"];
  }
  furthest["moving"] = std::move(sum);
  return furthest;
}

std::string ProgressLine(const std::string& region, const json& progress,
                         std::uint64_t newest_epoch) {
  if (progress.is_null()) return region + ": no node answers";
  std::string line = region + ": epoch " + std::to_string(EpochOf(progress)) + ", view " +
                     std::to_string(NumberAt(progress, "view")) + ", " +
                     progress.value("stage", "?");
  if (EpochOf(progress) < newest_epoch) {
    return line + ", has not heard of epoch " + std::to_string(newest_epoch) + " yet";
  }
  if (progress.value("complete", false)) return line + ", complete";
  if (progress.contains("key_move")) line += ", moving keys";
  for (const json& name : progress.value("giving_up", json::array())) {
    line += ", giving up placement " + name.get<std::string>() + " (see `meridian region status`)";
  }
  if (progress.value("joining", false)) {
    line += ", joining (see `meridian region status`)";
    const RegionLook look(topology::RegionState::kServing, progress.value("region_state", json()));
    if (look.IsReceiving()) line += ": " + look.FillText();
  }
  line += AwaitedText(progress);
  const json awaited = progress.value("awaited", json::array());
  if (progress.value("stage", "") == "stable" && !awaited.empty() &&
      awaited == progress.value("silent", json::array())) {
    return line + "; the change is in force, and only their confirmation is missing";
  }
  const json moving = progress.value("moving", json::object());
  if (NumberAt(moving, "partitions") == 0) return line;
  line += "; " + std::to_string(NumberAt(moving, "filled")) + " of " +
          std::to_string(NumberAt(moving, "partitions")) + " partitions, " +
          FormatBytes(NumberAt(moving, "bytes"));
  if (moving.contains("left_ms")) {
    line += ", " + std::to_string(NumberAt(moving, "left_ms") / 1000) + " s left";
  }
  return line;
}

std::string KeyMoveLines(const json& regions) {
  const auto newest =
      std::max_element(regions.begin(), regions.end(), [](const json& one, const json& other) {
        return std::pair(EpochOf(one), MoveProgressIn(one)) <
               std::pair(EpochOf(other), MoveProgressIn(other));
      });
  if (newest == regions.end() || !newest->contains("key_move")) return {};
  const json& move = newest->at("key_move");
  const std::string progress = MoveProgressIn(*newest);
  std::string text = "move of keys: " + move.value("stage", "?") +
                     (progress.empty() ? "" : "; " + Printable(progress)) + '\n';
  for (const json& keys : move.value("pending", json::array()))
    text += "  " + Printable(keys.get<std::string>()) + '\n';
  return text;
}

}  // namespace meridian::cli
