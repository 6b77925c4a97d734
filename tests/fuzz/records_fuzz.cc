// Damaged files of records, as `meridian load` reads them. What is refused must say in which line;
// what is accepted must have no key twice and count its bytes. And damaged files of operations, as
// `meridian batch` reads them.

#include <set>

#include "cli/data/operations.h"
#include "cli/data/records.h"
#include "fuzz/fuzzing.h"

namespace meridian::fuzz {
namespace {

template <cli::RecordFormat kFormat>
bool Parses(ByteView bytes) {
  const auto parsed = cli::ParseRecords(bytes, kFormat);
  if (!parsed) {
    if (parsed.error().message.find("line") == std::string::npos) {
      Stop("ParseRecords", "refuses without a line", bytes);
    }
    return false;
  }
  std::set<Bytes> keys;
  std::uint64_t size = 0;
  for (const cli::Record& record : parsed->records) {
    if (!keys.insert(record.key).second) Stop("ParseRecords", "has a key twice", bytes);
    size += record.key.size() + record.value.size();
  }
  if (size != parsed->bytes) Stop("ParseRecords", "counts its bytes wrongly", bytes);
  return true;
}

// What is accepted must be understood by a node.
bool ParsesOperations(ByteView bytes) {
  const auto parsed = cli::ParseOperations(bytes, {});
  if (!parsed) return false;
  for (const io::Operation& operation : *parsed) {
    if (!api::DecodeCommand(api::EncodeKeyCommand(operation.command))) {
      Stop("ParseOperations", "makes a command that nobody reads", bytes);
    }
  }
  return true;
}

}  // namespace

std::vector<Target> Targets() {
  using cli::RecordFormat;
  return {{"ParseRecords, dpkg",
           {"Package: vim\nVersion: 2:9.0\nDescription: an editor\n of text\n\n"
            "Package: nano\nVersion: 7.2\n\n"},
           Parses<RecordFormat::kDpkg>},
          {"ParseRecords, lines", {"milk\t1\nbread\t2\nmilk\t3\n"}, Parses<RecordFormat::kLines>},
          {"ParseRecords, jsonl",
           {R"({"key": "milk", "value": "1"})"
            "\n"
            R"({"key": "br\u00e4d", "value": "//4=", "encoding": "base64"})"
            "\n"},
           Parses<RecordFormat::kJsonLines>},
          {"ParseOperations",
           {R"({"operations": [{"op": "put", "key": "a", "value": "x", "expires_in": 9}]})",
            R"({"op": "add", "key": "cart", "member": "milk"})"
            "\n"
            R"({"op": "increment", "key": "visits", "by": 2, "id": "0.order-17"})"
            "\n"},
           ParsesOperations}};
}

}  // namespace meridian::fuzz
