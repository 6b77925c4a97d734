#include "node/element_lister.h"

#include "crdt/types/types.h"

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
  const Bytes element = name.kind == crdt::Kind::kMap ? crdt::FieldElement(name.name)
                                                      : crdt::MemberElement(name.name);
  return options_.backward ? crdt::EndOfElement(element) : element;
}

bool ElementLister::Add(ByteView element, const crdt::Row& row) {
  std::optional<crdt::Element> name = crdt::ParseElement(element);
  if (!name) return true;  // nobody here writes such a row
  if (!open_ || open_->name != name->name) {
    Push();
    if (page_.elements.size() >= options_.limit || bytes_ >= kPageBytesMax) {
      page_.next = StartOf(*name);
      return false;
    }
    open_ = std::move(*name);
    AddRow(*open_, element, row);
  } else {
    AddRow(*name, element, row);
  }
  return true;
}

void ElementLister::AddRow(const crdt::Element& name, ByteView element, const crdt::Row& stored) {
  const std::uint64_t horizon_ms = life_.HorizonAt(options_.now_ms);
  if (name.IsCell()) return sum_.Add(name.owner, stored, horizon_ms);
  const crdt::Row younger = horizon_ms == 0 ? crdt::Row{} : crdt::WithoutEnded(stored, horizon_ms);
  const crdt::Row& row = horizon_ms == 0 ? stored : younger;
  const crdt::Type type = crdt::TypeOf(options_.policy, element);
  std::vector<Bytes> values = crdt::ValuesOf(type, row, options_.now_ms);
  if (values.empty() && !options_.with_deleted) return;
  is_live_ = true;
  listed_.expires_in_ms = crdt::ExpiresInMs(type, row, options_.now_ms);
  if (name.kind != crdt::Kind::kMap) return;
  listed_.values = std::move(values);
  crdt::RowKey key = options_.key;
  key.element = Bytes(element);
  listed_.context = crdt::SealToken({row.context, row.MaxStamp(), std::nullopt}, key, signer_);
}

void ElementLister::Push() {
  listed_.count = std::exchange(sum_, {}).Value();
  if (open_ && (is_live_ || listed_.count)) {
    listed_.name = std::move(open_->name);
    bytes_ += BytesOf(listed_);
    page_.elements.push_back(std::move(listed_));
  }
  open_.reset();
  listed_ = {};
  is_live_ = false;
}

void ElementLister::Close() {
  Push();
}

bool ElementLister::StopEarly() {
  if (page_.elements.empty() || !open_) return false;
  page_.next = StartOf(*open_);
  open_.reset();
  return true;
}

}  // namespace meridian::node
