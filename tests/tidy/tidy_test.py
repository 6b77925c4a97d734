#!/usr/bin/env python3
"""Each rule of scripts/tidy.py fires on a bad sample, and none on a good tree."""

import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent.parent
from scripts import tidy

HEADER = "// A thing.\n\n#pragma once\n\n"


class TidyTest(unittest.TestCase):

    def complaints(self, files):
        """What tidy says of a tree of these files, path -> text."""
        with tempfile.TemporaryDirectory() as directory:
            root = Path(directory).resolve()
            for name, text in files.items():
                path = root / name
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_text(text, encoding="utf-8")
            return tidy.check(root)

    def says(self, files, *parts):
        found = self.complaints(files)
        self.assertTrue(any(all(part in line for part in parts) for line in found),
                        f"{parts} not in {found}")

    def silent(self, files):
        self.assertEqual(self.complaints(files), [])

    def test_a_good_tree_is_silent(self):
        self.silent({
            "src/base/a.h": HEADER + "#include <vector>\n",
            "src/base/a.cc": '#include "base/a.h"\n',
            "tests/unit/base/a_test.cc": "TEST(ATest, Holds) {}\n",
            "src/local/ring.h": HEADER + '#include "crdt/row.h"\n#include "base/a.h"\n',
            "src/io/loop.cc": "#include <thread>\nauto t = std::chrono::steady_clock::now();\n",
            "README.md": "# Title\n[docs](docs/a.md#some-words) [web](https://example.org)\n",
            "docs/a.md": "## Some words\n`[not](a-link)`\n",
        })

    def test_a_continuation_outside_the_jobs(self):
        for code in ("call.Ask({get}, [](Call& done) {});", "call->Ask(gets, Next);",
                     "void Read(Call::Then next);", "call.answers[0];"):
            self.says({"src/redis/a.h": HEADER + code + "\n"}, "a.h:5", "a continuation")
            self.silent({"src/redis/jobs/a.h": HEADER + code + "\n"})

    def test_a_handler_that_knows_more_than_its_slot(self):
        for code in ("api::Get get;", "std::function<void()> later;", "Call* call;"):
            handler = "void Get(Words words, Slot& slot, Reply& reply) {\n  " + code + "\n}\n"
            self.says({"src/redis/a.h": HEADER + handler}, "a.h:6", "a handler knows only")
        self.silent({"src/redis/a.h": HEADER + "void Get(Words, Slot& slot) {\n  slot.Open();\n}\n"
                                               "void Ping(Call& call) {\n  api::Role role;\n}\n"})

    def test_a_kind_outside_the_files_of_its_type(self):
        text = HEADER + "bool is_ranked = kind == crdt::Kind::kSortedSet;\n"
        for path in ("src/node/a.h", "src/types/keys/set_key.h"):
            self.says({path: text}, ".h:5", "Kind::kSortedSet is named outside")
        for path in ("src/types/keys/sorted_set_key.h", "src/crdt/kind_traits.h", "src/sim/a.h"):
            self.silent({path: text})

    def test_a_relative_or_unnamed_format(self):
        for code in ("format >= kNewestFormat", "format < kPreviousFormat", "ring.format() >= 4",
                     "speaks == kNewestProtocol", "formats.is_final()"):
            text = HEADER + f"bool is_on = {code};\n"
            self.says({"src/node/a.h": text}, "a.h:5", "ask for a capability")
            self.silent({"src/local/upgrade/a.h": text})

    def test_a_command_name_that_decides(self):
        for code in ('call.command->name == "get"', 'command.name.ends_with("scan")',
                     'FindCommand(words[0])->group != "hash"', "name = call.command->name",
                     'Bytes(command.name) == "get"', 'IsWord(call.words[0], "get")',
                     'call.words[0] == "GET"'):
            self.says({"src/io/a.cc": f"int a;\nauto b = {code};\n"}, "src/io/a.cc:2:", "a flag")
        self.silent({"src/io/a.cc": 'auto b = "ERR " + Upper(call.command->name) + " failed";\n'})
        self.silent({"src/io/a.cc": "auto b = call.command->Has(kScript);\n"})

    def test_a_file_over_its_size(self):
        self.silent({"src/io/a.cc": "int a;\n" * 400})
        self.says({"src/io/a.cc": "int a;\n" * 401}, "src/io/a.cc:401:", "warning: 401 lines")

    def test_a_private_name_that_a_neighbour_has_too(self):
        def keeps(what):
            return "namespace m {\nnamespace {\n\n" + what + "\n\n}  // namespace\n}\n"
        one = {"src/io/a.cc": keeps("constexpr int kFew = 1;")}
        self.silent({**one, "src/io/b.cc": keeps("constexpr int kMany = 1;")})
        self.silent({**one, "tests/io/b_test.cc": keeps("constexpr int kFew = 1;")})
        self.silent({**one, "src/io/b.cc": keeps("int F() {\n  constexpr int kFew = 1;\n}")})
        self.silent({"src/io/a.cc": keeps("enum class A {};"), "src/io/b.cc": keeps("enum class B {};")})
        self.says({**one, "src/io/b.cc": keeps("const std::map<int, int> kFew{};")},
                  "src/io/b.cc:4:", "a.cc has a kFew of its own")
        self.says({"tests/sim/a_test.cc": keeps("struct World {};"),
                   "tests/scenario/b_test.cc": keeps("using World = int;")}, "World")

    def test_a_function_that_a_neighbour_has_too(self):
        def keeps(what):
            return "namespace m {\nnamespace {\n\n" + what + "\n\n}  // namespace\n}\n"
        one = {"src/io/a.cc": keeps("std::string Text(const Row& row, int size) {\n}")}
        self.silent({**one, "src/io/b.cc": keeps("std::string Text(const Row& row) {\n}")})
        self.says({**one, "src/io/b.cc": keeps("std::string Text(const Row& it, int length) {\n}")},
                  "src/io/b.cc:4:", "a.cc has a Text(const Row&, int) of its own")
        self.says({**one, "src/io/b.cc": keeps("using Text = int;")}, "src/io/b.cc:4:", "Text")
        self.says({"src/io/a.cc": keeps("using Text = int;"),
                   "src/io/b.cc": keeps("int Text(int a) {\n}")}, "src/io/b.cc:4:", "Text")

    def test_a_line_over_its_length(self):
        self.silent({"apps/a.cc": "// " + "a" * 97 + "\n"})
        self.says({"apps/a.cc": "\n// " + "a" * 98 + "\n"}, "apps/a.cc:2:", "101 columns")

    def test_a_function_over_its_size(self):
        def body(lines, head="void F(int a) {"):
            return "namespace m {\n" + head + "\n" + "  a();\n" * lines + "}\n}\n"
        self.silent({"src/io/a.cc": body(58)})
        heads = ["void F(int a) {", "Foo::Foo() : state_{}, b_{1} {", "TEST(A, B) {",
                 "template <class T>\nvoid F(T a) {", "struct A {\n  int F() const {",
                 "class B : public A {\n public:\n  B() {", "const auto f = [](int a) {"]
        for head in heads:
            closing = "}\n" if head.startswith(("struct", "class")) else ""
            self.says({"src/io/a.cc": body(59, head) + closing}, "a function of", "at most 60")

    def test_types_and_tables_have_no_function_size(self):
        lines = "  int a;\n" * 80
        self.silent({"src/io/a.h": HEADER + "template <class T>\nstruct A {\n" + lines + "};\n"})
        self.silent({"src/io/a.cc": "const int kTable[] = {\n" + "  1,\n" * 80 + "};\n"})

    def test_braces_in_literals_and_comments_do_not_count(self):
        self.silent({"src/io/a.cc": 'void F() {\n  a("{", \'{\', R"({)");  // {\n}\n' + "int b;\n" * 80})

    def test_a_header_opens_with_a_comment_and_pragma_once(self):
        self.says({"src/io/a.h": "#pragma once\n"}, "opens with a comment")
        self.says({"src/io/a.h": "// A thing.\n"}, "#pragma once")

    def test_words_of_unfinished_work(self):
        for word in tidy.SPLIT_WORDS:
            self.says({"src/io/a.cc": f"\n// {word}: later\n"}, "src/io/a.cc:2:", word)
        self.silent({"src/io/a.cc": 'char name[] = "/tmp/' + "X" * 6 + '";\n'})

    def test_layers(self):
        bad = [("base", "crdt/row.h"), ("crdt", "topology/ring.h"), ("topology", "api/command.h"),
               ("api", "local/replica/replica.h"), ("local", "wan/batch.h"), ("wan", "node/node.h"),
               ("node", "io/loop.h"), ("io", "topology/topology.h"), ("io", "node/ring_node.h"),
               ("sim", "io/loop.h"), ("client", "cli/text.h"), ("cli", "node/ring_node.h"),
               ("node", "sim/network.h"), ("base", "ids.h")]
        for folder, header in bad:
            self.says({f"src/{folder}/a.h": HEADER + f'#include "{header}"\n'},
                      f"src/{folder}/a.h:5:", header)
        self.silent({"src/io/a.cc": '#include "api/answer.h"\n'})
        self.says({"src/new/a.h": HEADER}, "not in the layer table")

    def test_rooms_of_a_folder_form_no_loop(self):
        there = {"src/io/http/a.h": HEADER + '#include "io/tcp/b.h"\n',
                 "src/io/tcp/b.h": HEADER + '#include "io/loop/c.h"\n'}
        self.silent({**there, "src/io/loop/c.h": HEADER, "src/io/all.h": HEADER +
                     '#include "io/http/a.h"\n'})
        self.says({**there, "src/io/loop/c.h": HEADER + '#include "io/http/a.h"\n'},
                  "src/io/loop/c.h:5:", "io/http -> io/tcp -> io/loop")

    def test_restricted_includes(self):
        bad = [("node", "zmq.hpp"), ("node", "rocksdb/db.h"), ("wan", "openssl/ssl.h"),
               ("client", "curl/curl.h"), ("node", "boost/asio.hpp"), ("wan", "zstd.h"),
               ("local", "thread"), ("node", "mutex"), ("crdt", "atomic"), ("sim", "future"),
               ("client", "sys/socket.h"), ("node", "unistd.h"), ("node", "fstream"),
               ("sim", "random"), ("local", "unordered_map"), ("local", "yaml-cpp/yaml.h"),
               ("api", "nlohmann/json.hpp"), ("node", "CLI/CLI.hpp"), ("crdt", "cereal/cereal.hpp"),
               ("base", "cereal/cereal.hpp"), ("crdt", "xxhash.h"), ("node", "spdlog/spdlog.h"),
               ("node", "condition_variable"), ("sim", "prometheus/registry.h"), ("io", "sodium.h")]
        for folder, header in bad:
            self.says({f"src/{folder}/a.h": HEADER + f"#include <{header}>\n"},
                      f"src/{folder}/a.h:5:", f"<{header}>")
        self.silent({"src/base/codec.h": HEADER + "#include <cereal/cereal.hpp>\n"})
        self.silent({"src/cli/a.h": HEADER + "#include <mutex>\n#include <CLI/CLI.hpp>\n"})
        self.silent({"apps/a.cc": "#include <thread>\n#include <nlohmann/json.hpp>\n"})

    def test_banned_calls(self):
        bad = ["std::chrono::steady_clock::now()", "std::chrono::system_clock::now()",
               "std::random_device seed", "rand()", "std::rand()", "time(nullptr)",
               "std::unordered_map<int, int> m", "std::unordered_set<int> s",
               "std::this_thread::sleep_for(1s)", "usleep(5)"]
        for call in bad:
            self.says({"src/sim/a.cc": f"\nvoid F() {{ {call}; }}\n"}, "src/sim/a.cc:2:")
            self.says({"tests/unit/base/a_test.cc": f"void F() {{ {call}; }}\n"}, "a_test.cc:1:")
            self.silent({"src/io/a.cc": f"void F() {{ {call}; }}\n"})
        self.silent({"src/sim/a.cc": "// not rand(), nor steady_clock::now()\nint b = operand(1);\n"})

    def test_storage_calls(self):
        self.says({"src/io/a.cc": "auto s = batch.DeleteRange(a, b);\n"}, "range tombstones")
        self.says({"src/io/a.cc": "auto* i = db.NewIterator({});\n"}, "CheckedReadOptions")
        self.silent({"src/io/a.cc": "auto* i = db.NewIterator(CheckedReadOptions());\n"})
        self.says({"src/io/a.cc": "int e = ::rename(a, b);\n"}, "io::WriteFile")
        self.says({"apps/a.cc": "std::ofstream file(path);\n"}, "io::WriteFile")
        self.silent({"src/io/process/files.cc": "int e = ::rename(a, b);\n"})

    def test_a_source_without_a_unit_test(self):
        self.says({"src/base/a.cc": ""}, "has no tests/unit/base/a_test.cc")
        self.silent({"src/io/a.cc": "", "src/sim/a.cc": "", "src/client/a.cc": ""})

    def test_an_exemption_names_a_test_that_exists(self):
        tidy.UNTESTED_FILES["node/a.cc"] = "tests/scenario/a_test.cc"
        self.addCleanup(tidy.UNTESTED_FILES.pop, "node/a.cc")
        self.says({"src/node/a.cc": ""}, "exempt because of tests/scenario/a_test.cc")
        self.silent({"src/node/a.cc": "", "tests/scenario/a_test.cc": ""})

    def test_links_that_lead_nowhere(self):
        self.says({"README.md": "\n[a](docs/a.md)\n"}, "README.md:2:", "docs/a.md")
        self.says({"docs/adr/a.md": "[a](../b.md)\n"}, "docs/adr/a.md:1:", "../b.md")
        self.says({"README.md": "[a](#gone)\n# Here\n"}, "no heading #gone")

    def test_each_runbook_is_run_by_a_test(self):
        page = {"docs/runbooks/kill.md": "Kill it.\n"}
        test = "tests/process/a_test.cc"
        self.says(page, "kill.md:1", "no test runs it")
        self.says(page | {test: '// Runbook("other")\n'}, "no test runs it")
        self.silent(page | {test: 'void Run() { Runbook("kill").RunAll(cluster); }\n'})
        self.silent({"docs/runbooks/README.md": "All of them.\n"})


if __name__ == "__main__":
    unittest.main()
