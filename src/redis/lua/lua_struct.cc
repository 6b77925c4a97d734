#include "redis/lua/lua_struct.h"

#include <algorithm>
#include <bit>
#include <climits>
#include <cmath>
#include <cstdint>
#include <lua5.1/lua.hpp>
#include <optional>

#include "redis/lua/lua_sandbox.h"

namespace meridian::redis {
namespace {

constexpr std::size_t kIntegerBytesMax = 32;
constexpr std::size_t kWordBytes = 8;
constexpr std::uint64_t kStepsOfAnOption = 10;

struct StructField {
  enum class Type : std::uint8_t { kSigned, kUnsigned, kFloat, kPadding, kText, kTerminatedText };

  Type type = Type::kPadding;
  std::size_t bytes = 0;    // It is 0 where the text decides.
  std::size_t padding = 0;  // So many bytes come before it.
  bool is_big_endian = false;
};

// Reads the format in a function's first argument, one field at a time.
class StructFormat {
 public:
  explicit StructFormat(lua_State* lua) : lua_(lua), rest_(luaL_checkstring(lua, 1)) {
    LuaSandbox::Count(lua, kStepsOfAnOption * rest_.size());
  }

  // Returns the next field, aligned for this offset in the record.
  std::optional<StructField> Next(std::size_t offset) {
    while (!rest_.empty()) {
      const char option = rest_.front();
      rest_.remove_prefix(1);
      if (TakeSetting(option)) continue;
      StructField field = FieldOf(option);
      field.is_big_endian = is_big_endian_;
      if (field.bytes != 0 && field.type != StructField::Type::kText) {
        const std::size_t unit = std::min(field.bytes, alignment_);
        field.padding = (unit - (offset & (unit - 1))) & (unit - 1);
      }
      return field;
    }
    return std::nullopt;
  }

 private:
  std::size_t TakeNumber(std::size_t otherwise) {
    const ByteView digits = rest_.substr(0, rest_.find_first_not_of("0123456789"));
    rest_.remove_prefix(digits.size());
    std::size_t number = 0;
    for (const char digit : digits) {
      number = 10 * number + static_cast<std::size_t>(digit - '0');
      if (number > INT_MAX) luaL_error(lua_, "integral size overflow");
    }
    return digits.empty() ? otherwise : number;
  }

  bool TakeSetting(char option) {
    if (option == '<' || option == '>') is_big_endian_ = option == '>';
    if (option == '!') alignment_ = TakeNumber(kWordBytes);
    if (!std::has_single_bit(alignment_)) {
      luaL_error(lua_, "alignment %d is not a power of 2", static_cast<int>(alignment_));
    }
    return ByteView("<>! ").find(option) != ByteView::npos;
  }

  std::size_t TakeIntegerBytes() {
    const std::size_t bytes = TakeNumber(4);
    if (bytes > kIntegerBytesMax) {
      luaL_error(lua_, "integral size %d is larger than limit of 32", static_cast<int>(bytes));
    }
    return bytes;
  }

  StructField FieldOf(char option) {
    using Type = StructField::Type;
    switch (option) {
      case 'b': return {Type::kSigned, 1};
      case 'B': return {Type::kUnsigned, 1};
      case 'h': return {Type::kSigned, 2};
      case 'H': return {Type::kUnsigned, 2};
      case 'i': return {Type::kSigned, TakeIntegerBytes()};
      case 'I': return {Type::kUnsigned, TakeIntegerBytes()};
      case 'l': return {Type::kSigned, kWordBytes};
      case 'L':
      case 'T': return {Type::kUnsigned, kWordBytes};
      case 'f': return {Type::kFloat, sizeof(float)};
      case 'd': return {Type::kFloat, sizeof(double)};
      case 'x': return {Type::kPadding, 1};
      case 'c': return {Type::kText, TakeNumber(1)};
      case 's': return {Type::kTerminatedText};
      default: luaL_argerror(lua_, 1, lua_pushfstring(lua_, "invalid format option '%c'", option));
    }
    return {};
  }

  lua_State* lua_;
  ByteView rest_;
  bool is_big_endian_ = false;
  std::size_t alignment_ = 1;
};

// Converting a number beyond 64 bits is undefined in C++, so those are clamped.
std::uint64_t BitsOfNumber(const StructField& field, double number) {
  if (field.type == StructField::Type::kFloat) {
    return field.bytes == sizeof(double) ? std::bit_cast<std::uint64_t>(number)
                                         : std::bit_cast<std::uint32_t>(static_cast<float>(number));
  }
  if (std::isnan(number) || number <= -0x1p63) return std::uint64_t{1} << 63;
  if (number >= 0x1p64) return UINT64_MAX;
  return number < 0 ? static_cast<std::uint64_t>(static_cast<std::int64_t>(number))
                    : static_cast<std::uint64_t>(number);
}

Bytes PackedNumber(const StructField& field, double number) {
  Bytes bytes;
  for (std::uint64_t bits = BitsOfNumber(field, number); bytes.size() < field.bytes; bits >>= 8) {
    bytes.push_back(static_cast<char>(bits));
  }
  if (field.is_big_endian) std::ranges::reverse(bytes);
  return bytes;
}

double UnpackedNumber(const StructField& field, Bytes bytes) {
  if (!field.is_big_endian) std::ranges::reverse(bytes);
  std::uint64_t bits = 0;
  for (const char byte : bytes) bits = bits << 8 | static_cast<std::uint8_t>(byte);
  if (field.type == StructField::Type::kFloat) {
    return field.bytes == sizeof(double) ? std::bit_cast<double>(bits)
                                         : std::bit_cast<float>(static_cast<std::uint32_t>(bits));
  }
  if (field.type == StructField::Type::kUnsigned || bytes.empty()) return static_cast<double>(bits);
  const std::size_t unused_bits = 8 * (kWordBytes - std::min(field.bytes, kWordBytes));
  return static_cast<double>(static_cast<std::int64_t>(bits << unused_bits) >> unused_bits);
}

// Takes the field's value from the argument at `index`, unless it is padding.
Bytes PackedField(lua_State* lua, const StructField& field, int& index) {
  using Type = StructField::Type;
  if (field.type == Type::kPadding) return {'\0'};
  ++index;
  if (field.type != Type::kText && field.type != Type::kTerminatedText) {
    return PackedNumber(field, luaL_checknumber(lua, index));
  }
  luaL_checkstring(lua, index);
  const ByteView text = TextAt(lua, index);
  luaL_argcheck(lua, text.size() >= field.bytes, index + 1, "string too short");
  Bytes bytes(field.bytes == 0 ? text : text.substr(0, field.bytes));
  if (field.type == Type::kTerminatedText) bytes.push_back('\0');
  return bytes;
}

int PackStruct(lua_State* lua) {
  StructFormat format(lua);
  lua_pushnil(lua);  // A missing argument must not find a part of the buffer on the stack.
  luaL_Buffer record;
  luaL_buffinit(lua, &record);
  std::size_t size = 0;
  int index = 1;
  while (const std::optional<StructField> field = format.Next(size)) {
    const Bytes bytes = Bytes(field->padding, '\0') + PackedField(lua, *field, index);
    LuaSandbox::Count(lua, bytes.size() / 2);
    luaL_addlstring(&record, bytes.data(), bytes.size());
    size += bytes.size();
  }
  luaL_pushresult(&record);
  return 1;
}

// The length of `c0` is the value before it, which is then not returned.
std::size_t PopTextLength(lua_State* lua, std::size_t available) {
  if (lua_gettop(lua) == 2 || lua_isnumber(lua, -1) == 0) {
    luaL_error(lua, "format 'c0' needs a previous size");
  }
  const double length = lua_tonumber(lua, -1);
  lua_pop(lua, 1);
  const bool fits = length > -1 && length < static_cast<double>(available + 1);
  luaL_argcheck(lua, fits, 2, "data string too short");
  return static_cast<std::size_t>(length);
}

// Pushes the field's value, if it has one, and returns how many bytes it took.
std::size_t PushField(lua_State* lua, const StructField& field, ByteView rest) {
  using Type = StructField::Type;
  if (field.type == Type::kTerminatedText) {
    const std::size_t length = rest.find('\0');
    LuaSandbox::Count(lua, std::min(length, rest.size()) / 2);
    if (length == ByteView::npos) luaL_error(lua, "unfinished string in data");
    PushText(lua, rest.substr(0, length));
    return length + 1;
  }
  if (field.type == Type::kText) {
    const std::size_t length = field.bytes != 0 ? field.bytes : PopTextLength(lua, rest.size());
    LuaSandbox::Count(lua, length / 2);
    PushText(lua, rest.substr(0, length));
    return length;
  }
  if (field.type != Type::kPadding) {
    lua_pushnumber(lua, UnpackedNumber(field, Bytes(rest.substr(0, field.bytes))));
  }
  return field.bytes;
}

int UnpackStruct(lua_State* lua) {
  StructFormat format(lua);
  luaL_checkstring(lua, 2);
  const ByteView record = TextAt(lua, 2);
  auto offset = static_cast<std::size_t>(luaL_optinteger(lua, 3, 1));
  luaL_argcheck(lua, offset != 0, 3, "offset must be 1 or greater");
  --offset;
  lua_settop(lua, 2);
  while (const std::optional<StructField> field = format.Next(offset)) {
    const bool fits =
        offset <= record.size() && field->padding + field->bytes <= record.size() - offset;
    luaL_argcheck(lua, fits, 2, "data string too short");
    luaL_checkstack(lua, 2, "too many results");
    offset += field->padding;
    offset += PushField(lua, *field, record.substr(offset));
  }
  lua_pushinteger(lua, static_cast<lua_Integer>(offset + 1));
  return lua_gettop(lua) - 2;
}

int SizeOfStruct(lua_State* lua) {
  using Type = StructField::Type;
  StructFormat format(lua);
  std::size_t size = 0;
  while (const std::optional<StructField> field = format.Next(size)) {
    luaL_argcheck(lua, field->type != Type::kTerminatedText, 1, "option 's' has no fixed size");
    luaL_argcheck(lua, field->type != Type::kText || field->bytes != 0, 1,
                  "option 'c0' has no fixed size");
    size += field->padding + field->bytes;
  }
  lua_pushinteger(lua, static_cast<lua_Integer>(size));
  return 1;
}

}  // namespace

void PushStructLibrary(lua_State* lua) {
  static constexpr luaL_Reg kFunctions[] = {
      {"pack", PackStruct}, {"unpack", UnpackStruct}, {"size", SizeOfStruct}, {nullptr, nullptr}};
  lua_newtable(lua);
  luaL_register(lua, nullptr, kFunctions);
}

}  // namespace meridian::redis
