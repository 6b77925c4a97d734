// One of many types, held in place. This is for the lists of messages, where std::variant costs too
// much: with a hundred alternatives, its members take g++ up to a minute in each object file.
//
//     TaggedUnion<Ping, PingAck> message = Ping{};
//     if (const Ping* ping = message.If<Ping>()) ...
//     message.Visit(Overloaded{[](const Ping&) { ... }, [](const PingAck&) { ... }});
//
// A value carries a pointer to the functions that copy, move and destroy its type. So only a file
// that makes or visits an alternative compiles anything for it.

#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <new>
#include <type_traits>
#include <utility>

#include "base/check.h"

namespace meridian {
namespace tagged {

struct Operations {
  void (*copy)(const void* from, void* to);
  void (*move)(void* from, void* to) noexcept;
  void (*destroy)(void* value) noexcept;
};

template <class T, class Void>
T& ValueAt(Void* storage) {
  return *std::launder(static_cast<T*>(storage));
}

template <class T>
inline constexpr Operations kOperationsOf = {
    [](const void* from, void* to) { new (to) T(ValueAt<const T>(from)); },
    [](void* from, void* to) noexcept { new (to) T(std::move(ValueAt<T>(from))); },
    [](void* value) noexcept { ValueAt<T>(value).~T(); }};

template <class T, class Visitor, class Void>
decltype(auto) VisitAt(Visitor& visitor, Void* storage) {
  return visitor(ValueAt<T>(storage));
}

// The place of T among All, or their number if it is none of them.
template <class T, class... All>
consteval std::size_t IndexOf() {
  constexpr bool matches[] = {std::is_same_v<T, All>..., true};
  std::size_t index = 0;
  while (!matches[index]) ++index;
  return index;
}

}  // namespace tagged

template <class First, class... Rest>
class TaggedUnion {
 public:
  static constexpr std::size_t kAlternatives = 1 + sizeof...(Rest);

  TaggedUnion() : TaggedUnion(std::in_place_type<First>) {}

  template <class T, class... Arguments>
  explicit TaggedUnion(std::in_place_type_t<T>, Arguments&&... arguments)
      : operations_(&tagged::kOperationsOf<T>), index_(IndexOf<T>()) {
    new (storage_) T(std::forward<Arguments>(arguments)...);
  }

  template <class Value, class T = std::remove_cvref_t<Value>>
  requires(tagged::IndexOf<T, First, Rest...>() < kAlternatives)
      TaggedUnion(Value&& value)  // NOLINT: implicit on purpose
      : TaggedUnion(std::in_place_type<T>, std::forward<Value>(value)) {}

  TaggedUnion(const TaggedUnion& other) : operations_(other.operations_), index_(other.index_) {
    operations_->copy(other.storage_, storage_);
  }
  TaggedUnion(TaggedUnion&& other) noexcept : operations_(other.operations_), index_(other.index_) {
    operations_->move(other.storage_, storage_);
  }
  TaggedUnion& operator=(TaggedUnion other) noexcept {
    this->~TaggedUnion();
    new (this) TaggedUnion(std::move(other));
    return *this;
  }
  ~TaggedUnion() { operations_->destroy(storage_); }

  // Replaces the value with a default one of this type.
  template <class T>
  T& Emplace() noexcept {
    this->~TaggedUnion();
    new (this) TaggedUnion(std::in_place_type<T>);
    return tagged::ValueAt<T, void>(storage_);
  }

  // The place of the value's type in the list.
  std::size_t index() const { return index_; }

  template <class T>
  bool Is() const {
    return index_ == IndexOf<T>();
  }

  // These return null if the value has another type.
  template <class T>
  T* If() {
    return Is<T>() ? &tagged::ValueAt<T, void>(storage_) : nullptr;
  }
  template <class T>
  const T* If() const {
    return Is<T>() ? &tagged::ValueAt<const T, const void>(storage_) : nullptr;
  }

  // These require Is<T>().
  template <class T>
  T& As() {
    MERIDIAN_CHECK(Is<T>());
    return tagged::ValueAt<T, void>(storage_);
  }
  template <class T>
  const T& As() const {
    MERIDIAN_CHECK(Is<T>());
    return tagged::ValueAt<const T, const void>(storage_);
  }

  // The visitor must take every alternative, and return the same type for all.
  template <class Visitor>
  decltype(auto) Visit(Visitor visitor) {
    static constexpr std::array kCalls = {&tagged::VisitAt<First, Visitor, void>,
                                          &tagged::VisitAt<Rest, Visitor, void>...};
    return kCalls[index_](visitor, storage_);
  }
  template <class Visitor>
  decltype(auto) Visit(Visitor visitor) const {
    static constexpr std::array kCalls = {&tagged::VisitAt<const First, Visitor, const void>,
                                          &tagged::VisitAt<const Rest, Visitor, const void>...};
    return kCalls[index_](visitor, storage_);
  }

 private:
  template <class T>
  static consteval std::size_t IndexOf() {
    constexpr std::size_t place = tagged::IndexOf<T, First, Rest...>();
    static_assert(place < kAlternatives, "this type is not in the list");
    return place;
  }

  const tagged::Operations* operations_;
  std::size_t index_;
  alignas(First) alignas(Rest...) std::byte storage_[std::max({sizeof(First), sizeof(Rest)...})];
};

}  // namespace meridian
