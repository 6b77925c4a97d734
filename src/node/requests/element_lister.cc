#include "node/requests/element_lister.h"

#include "crdt/kind_traits.h"

namespace meridian::node {
namespace {

constexpr std::size_t kPageBytesMax = 4 << 20;

std::size_t BytesOf(const api::ListedElement& element) {
  std::size_t bytes = element.name.size() + element.context.size();
  for (const Bytes& value : element.values) bytes += value.size();
  return bytes;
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
  entry_.Add(view, *name, element, row);
  return true;
}

void ElementLister::Push() {
  types::Entry entry = std::exchange(entry_, {});
  std::optional<crdt::Element> name = std::exchange(open_, std::nullopt);
  has_passed_any_ = has_passed_any_ || name;
  const bool has_context = entry.context && (!entry.value.values.empty() || options_.with_deleted);
  if (!name || (!entry.Exists() && !has_context)) return;
  api::ListedElement listed{.count = entry.counter.Value(), .expires_in_ms = entry.value.ttl_ms};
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
