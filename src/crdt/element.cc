#include "crdt/element.h"
#include <array>
#include <charconv>
#include <span>
#include "base/big_endian.h"

namespace meridian::crdt {
namespace {

constexpr char kLifeTag = 'a';
constexpr char kNodeOwner = 'a';
constexpr char kContributorOwner = 'i';
constexpr ByteView kEscapedZero{"\x00\xff", 2};
constexpr ByteView kEndOfField{"\x00\x01", 2};

char TagOf(Kind kind) {
  return TraitsOf(kind).tag;
}

// Returns what follows the end of the field's name.
std::optional<ByteView> BehindField(ByteView bytes) {
  for (std::size_t i = bytes.find('\0'); i != ByteView::npos; i = bytes.find('\0', i + 2)) {
    const char mark = i + 1 < bytes.size() ? bytes[i + 1] : '\0';
    if (mark == kEndOfField.back()) return ByteView(bytes.begin() + i + 2, bytes.end());
    if (mark != kEscapedZero.back()) break;
  }
  return std::nullopt;
}

Bytes Unescaped(ByteView name) {
  Bytes plain;
  for (std::size_t i = 0; i < name.size(); i += name[i] == '\0' ? kEscapedZero.size() : 1) {
    plain.push_back(name[i]);
  }
  return plain;
}

}  // namespace

Bytes MemberElement(ByteView member) {
  return TagOf(Kind::kSet) + Bytes(member);
}

Bytes FieldElement(ByteView field) {
  return ElementOfName(Kind::kMap, field);
}

Bytes ElementOfName(Kind kind, ByteView name) {
  if (!HasFields(kind)) return MemberElement(name);
  Bytes element(1, TagOf(kind));
  element.reserve(name.size() + 3);
  for (const char c : name) {
    if (c == '\0') {
      element += kEscapedZero;
    } else {
      element.push_back(c);
    }
  }
  element += kEndOfField;
  return element;
}

Bytes CounterElement() {
  return {TagOf(Kind::kCounter)};
}

std::optional<ByteView> OwnerIn(ByteView element) {
  const Kind kind = KindOf(element);
  if (HasFields(kind)) return BehindField(element.substr(1));
  if (kind == Kind::kCounter) return element.substr(1);
  return element.empty() || IsCollection(kind) ? std::optional(ByteView()) : std::nullopt;
}

std::optional<Element> ParseElement(ByteView element) {
  const std::optional<ByteView> owner = OwnerIn(element);
  if (!owner) return std::nullopt;
  const Kind kind = KindOf(element);
  if (!IsCollection(kind)) return Element{kind, {}, Bytes(*owner)};
  ByteView name = element.substr(1);
  if (!HasFields(kind)) return Element{kind, Bytes(name), {}};
  name.remove_suffix(kEndOfField.size() + owner->size());
  return Element{kind, Unescaped(name), Bytes(*owner)};
}

Bytes OwnerOf(Actor actor, std::uint64_t generation) {
  Bytes owner(1, kNodeOwner);
  AppendBigEndian(owner, actor.packed);
  return generation == 0 ? owner : owner + std::to_string(generation);
}

Bytes OwnerOf(ByteView contributor) {
  return kContributorOwner + Bytes(contributor);
}

bool IsContributor(ByteView owner) {
  return owner.starts_with(kContributorOwner);
}

std::uint64_t GenerationOf(ByteView owner) {
  const std::size_t before = owner.starts_with(kNodeOwner) ? 1 + sizeof(Actor) : 1;
  std::uint64_t generation = 0;
  if (owner.size() > before)
    std::from_chars(&owner[before], owner.data() + owner.size(), generation);
  return generation;
}

Bytes LifeElement(Kind kind) {
  return {kLifeTag, TagOf(kind)};
}

std::optional<Kind> KindOfLife(ByteView element) {
  if (element.size() != 2 || element.front() != kLifeTag) return std::nullopt;
  const Kind kind = KindOf(element.substr(1));
  return kind == Kind::kRegister ? std::nullopt : std::optional(kind);
}

Kind KindOf(ByteView element) {
  static constexpr auto kByTag = [] {
    std::array<Kind, 256> kinds{};
    kinds.fill(Kind::kRegister);
    for (std::size_t place = kKindCount; place-- > 0;)
      kinds[static_cast<std::uint8_t>(kKindTraits[place].tag)] = kKindTraits[place].kind;
    return kinds;
  }();
  return element.empty() ? Kind::kRegister : kByTag[static_cast<std::uint8_t>(element.front())];
}

Bytes FirstOf(Kind kind) {
  return kind == Kind::kRegister ? Bytes() : Bytes(1, TagOf(kind));
}

Bytes EndOf(Kind kind) {
  return Bytes(1, static_cast<char>(TagOf(kind) + 1));
}

Bytes EndOfElement(ByteView element) {
  Bytes end(element);
  // The end of a field's name is 00 01, and all that belongs to it begins with that.
  HasFields(KindOf(element)) ? void(end.back() = '\x02') : end.push_back('\0');
  return end;
}

std::optional<Bytes> ElementBefore(ByteView end) {
  if (end.size() < 2) return std::nullopt;
  Bytes element(end.substr(0, end.size() - 1));
  if (HasFields(KindOf(end))) element += kEndOfField.back();
  if (!ParseElement(element) || EndOfElement(element) != end) return std::nullopt;
  return element;
}

}  // namespace meridian::crdt
