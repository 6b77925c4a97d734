#include "types/collection.h"

#include "base/double_text.h"
#include "crdt/kind_traits.h"

namespace meridian::types {

ElementRange RowsBetween(Kind kind, ByteView from, ByteView to) {
  return {from.empty() ? crdt::FirstOf(kind) : ElementOfName(kind, from),
          to.empty() ? crdt::EndOf(kind) : ElementOfName(kind, to)};
}

void Entry::Add(const KeyView& view, const crdt::Element& name, ByteView element,
                const crdt::Row& row) {
  if (crdt::HasScores(name.kind)) {
    score.Add(view, name, element, row);
    value.values.clear();
    if (const std::optional<double> sum = score.Value()) value.values = {ShortestText(*sum)};
    return;
  }
  if (name.IsCell()) return counter.Add(view, name, row);
  value = ReadRegister(view, element, row);
  FieldTimers timers = view.TimersOfField(name.kind, row);
  if (value.values.empty()) value.ttl_ms = timers.TtlMsAt(view.now_ms());
  counter.SetTimers(std::move(timers));
  if (crdt::HasContexts(name.kind)) context = {row.context, value.latest, std::nullopt};
}

}  // namespace meridian::types
