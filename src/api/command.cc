#include "api/command.h"

#include "base/codec.h"
#include "base/overloaded.h"

namespace meridian::api {
namespace {

constexpr std::uint8_t kCommandVersion = 3;  // 2 had keys without elements

// With room for these, a large value need not move while the fields behind it are encoded.
template <class Other>
std::size_t PayloadBytesOf(const Other&) {
  return 0;
}
std::size_t PayloadBytesOf(const Put& put) {
  return put.key.size() + put.value.size() + put.context.size();
}
std::size_t PayloadBytesOf(const Transact& transact) {
  return transact.key.size() + transact.ProgramBytes();
}

template <class Group>
Bytes EncodeAny(const Group& group) {
  Bytes out;
  Visit(
      [&](const auto& command) {
        out.reserve(kUsualBytes + PayloadBytesOf(command));
        out.push_back(static_cast<char>(kCommandVersion));
        out.push_back(static_cast<char>(command.kNumber));
        EncodeTo(out, command);
      },
      group);
  return out;
}

// The commands of a group by their numbers.
template <class T>
struct Numbered {
  static constexpr int CountOf(std::uint8_t number) { return number == T::kNumber ? 1 : 0; }
  // False if this is not the number's command.
  static bool DecodeInto(Result<Command>& into, std::uint8_t number, ByteView fields);
};
template <class... Members>
struct Numbered<std::variant<Members...>> {
  static constexpr int CountOf(std::uint8_t number) {
    return (Numbered<Members>::CountOf(number) + ...);
  }
  static bool DecodeInto(Result<Command>& into, std::uint8_t number, ByteView fields) {
    return (Numbered<Members>::DecodeInto(into, number, fields) || ...);
  }
};

template <class T>
bool Numbered<T>::DecodeInto(Result<Command>& into, std::uint8_t number, ByteView fields) {
  static_assert(Numbered<Command>::CountOf(T::kNumber) == 1, "two commands have one number");
  if (number != T::kNumber) return false;
  Result<T> command = Decode<T>(fields);
  if (command) {
    into = Command(std::move(*command));
  } else {
    into = command.failure();
  }
  return true;
}

}  // namespace

void Transact::Carry(std::shared_ptr<const Program> whole, std::size_t place_of_unit) {
  commands = std::move(whole);
  if (home_use == HomeUse::kNone) return CarryOtherUnit(place_of_unit);
  unit = nullptr;
  commands_bytes = SizeOf(*commands);
}

void Transact::CarryOtherUnit(std::size_t place_of_unit) {
  unit = &commands->units.at(place_of_unit);
  commands_bytes = SizeOfSlotProgram(space, *unit);
}

Bytes Transact::EncodeCommands() const {
  if (unit != nullptr) return EncodeSlotProgram(space, *commands, *unit, room);
  Bytes out;
  out.reserve(commands_bytes);
  EncodeTo(out, *commands);
  return out;
}

Bytes EncodeCommand(const Command& command) {
  return EncodeAny(command);
}
Bytes EncodeKeyCommand(const KeyCommand& command) {
  return EncodeAny(command);
}

Result<Command> DecodeCommand(ByteView bytes) {
  if (bytes.size() < 2) return Fail(ErrorCode::kCorrupt, "cut short");
  const auto version = static_cast<std::uint8_t>(bytes[0]);
  const auto number = static_cast<std::uint8_t>(bytes[1]);
  if (version != kCommandVersion) {
    return Fail(ErrorCode::kUnsupportedVersion,
                "it has version " + std::to_string(version) + " of the format, and version " +
                    std::to_string(kCommandVersion) + " is spoken here");
  }
  Result<Command> command = Command();
  if (!Numbered<Command>::DecodeInto(command, number, bytes.substr(2))) {
    return Fail(ErrorCode::kUnsupportedVersion,
                "this release has no command " + std::to_string(number));
  }
  const auto* on_key = command ? std::get_if<KeyCommand>(&*command) : nullptr;
  if (on_key != nullptr && OnKeyOf(*on_key).options.level > Level::kGlobalQuorum) {
    return Fail(ErrorCode::kCorrupt, "unknown level");
  }
  return command;
}

ByteView ContextOf(const KeyCommand& command) {
  return Visit(Overloaded{
                   [](const Get&) { return ByteView(); },
                   [](const GetConflicts&) { return ByteView(); },
                   [](const List&) { return ByteView(); },
                   [](const GetCounter&) { return ByteView(); },
                   [](const Put& put) { return ByteView(put.context); },
                   [](const Delete& erase) { return ByteView(erase.context); },
                   [](const Increment&) { return ByteView(); },
                   [](const Clear&) { return ByteView(); },
                   [](const WriteIf& write) { return ByteView(write.context); },
                   [](const Expire&) { return ByteView(); },
                   [](const Transact&) { return ByteView(); },
               },
               command);
}

bool CanChangeData(const KeyCommand& command) {
  const auto* const transact = WriteIn<Transact>(command);
  return transact != nullptr ? transact->writes : IsWrite(command);
}

bool IsOnce(const KeyCommand& command) {
  return Visit(
      Overloaded{
          [](const Get&) { return false; },
          [](const GetConflicts&) { return false; },
          [](const List&) { return false; },
          [](const GetCounter&) { return false; },
          [](const Put&) { return false; },
          [](const Delete& erase) { return erase.context.empty(); },
          [](const Increment& increment) { return increment.contributor.empty(); },
          // The first page covers whatever it finds; later ones name what was there then.
          [](const Clear& clear) { return clear.after.empty(); },
          // A second attempt would meet the first one's value.
          [](const WriteIf&) { return true; },
          // Once more, it would take back an end that somebody else has given since.
          [](const Expire&) { return true; },
          [](const Transact& transact) { return transact.writes && transact.ticket.empty(); },
      },
      command);
}

}  // namespace meridian::api
