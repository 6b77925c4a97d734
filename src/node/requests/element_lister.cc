#include "node/requests/element_lister.h"

#include "crdt/kind_traits.h"
#include "types/string.h"

namespace meridian::node {
namespace {

constexpr std::size_t kPageBytesMax = 4 << 20;

std::size_t BytesOf(const api::ListedElement& element) {
  std::size_t bytes = element.name.size() + element.context.size();
  for (const Bytes& value : element.values) bytes += value.size();
  return bytes;
}

// Returns the text of a field whose increments cannot be told as a count of their own.
std::optional<Bytes> SumOfField(const types::Entry& field, bool joins_increments) {
  const std::optional<crdt::Amount> count = field.counter.Value();
  const std::vector<Bytes>& values = field.value.values;
  if (!count || values.size() > 1) return std::nullopt;
  if (count->fraction == 0 && (values.empty() || !joins_increments)) return std::nullopt;
  const std::optional<types::Item> item = types::Item::Of(
      values.empty() ? std::nullopt : std::optional<ByteView>(values.front()), count);
  return item && item->IsSum() ? std::optional(item->computed) : std::nullopt;
}

}  // namespace

Bytes ElementLister::StartOf(const crdt::Element& name) const {
  const Bytes element = types::ElementOfName(name.kind, name.name);
  return options_.backward ? crdt::EndOfElement(element) : element;
}

bool ElementLister::Add(const types::KeyView& view, ByteView element, const crdt::Row& row) {
  std::optional<crdt::Element> name = crdt::ParseElement(element);
  if (!name) return true;  // nobody here writes such a row
  if (!open_ || open_->name != name->name) {
    Push();
    if (page_.elements.size() >= options_.limit || bytes_ >= kPageBytesMax) {
      page_.next = StartOf(*name);
      return false;
    }
    open_ = name;
  }
  const bool hides_cells =
      !cells_.empty() && view.TimersOfField(name->kind, row).HasAnyPassed(view.now_ms());
  if (hides_cells) entry_ = {};
  entry_.Add(view, *name, element, row);
  if (hides_cells) {
    for (const auto& [cell, held] : cells_) entry_.counter.Add(view, cell, held);
  }
  if (options_.backward && name->IsCell()) cells_.emplace_back(element, row);
  return true;
}

void ElementLister::Push() {
  types::Entry entry = std::exchange(entry_, {});
  std::optional<crdt::Element> name = std::exchange(open_, std::nullopt);
  has_passed_any_ = has_passed_any_ || name;
  cells_.clear();
  if (std::optional<Bytes> sum = SumOfField(entry, options_.joins_increments)) {
    if (!entry.context) entry.context.emplace();
    entry.context->sum_digest = crdt::DigestOfSum(*sum);
    entry.value.values = {*std::move(sum)};
    entry.counter = {};
  }
  const std::optional<crdt::Amount> count = entry.counter.Value();
  if (count && entry.context && entry.value.values.empty() && options_.joins_increments)
    entry.context->sum_digest = crdt::DigestOfSum(types::TextOfAmount(*count));
  const bool has_context = entry.context && (!entry.value.values.empty() || options_.with_deleted);
  if (!name || (!entry.Exists() && !has_context)) return;
  api::ListedElement listed{.expires_in_ms = entry.value.ttl_ms};
  if (count) listed.count = count->whole;
  if (has_context) {
    const crdt::RowKey field = options_.key.With(crdt::ElementOfName(name->kind, name->name));
    listed.context = crdt::SealToken(*entry.context, field, signer_);
    listed.values = std::move(entry.value.values);
  }
  if (crdt::HasScores(name->kind)) {
    listed.values = std::move(entry.value.values);
    if (entry.score.HasIncrements()) listed.count = 0;
  }
  listed.name = std::move(name->name);
  bytes_ += BytesOf(listed);
  page_.elements.push_back(std::move(listed));
}

void ElementLister::Close() {
  Push();
}

bool ElementLister::StopEarly() {
  if (!has_passed_any_ || !open_) return false;
  page_.next = StartOf(*open_);
  open_.reset();
  return true;
}

}  // namespace meridian::node
