"""Checks the files that users give to the command line, and the text that it shows them."""

import contextlib
import csv
import itertools
import json
import os
import pty
import subprocess
import tty
import unittest

from tests.harness.case import SandboxTest
from tests.harness.layout import sample_topology

CONTROLS = "a\x1b[2J\x07\r\x7f\x9b'\\\nforged"
RAW_CONTROL = r"[\x00-\x08\x0b-\x1f\x7f-\x9f]"


class FilesTest(SandboxTest):
    def run_piped(self, *words: str, code: int = 0) -> bytes:
        done = subprocess.run(
            words, cwd=self.folder, env=self.box.environment, capture_output=True, check=False
        )
        self.assertEqual(done.returncode, code, done.stderr)
        return done.stdout + done.stderr

    def on_terminal(self, *words: str) -> str:
        screen, terminal = pty.openpty()
        self.addCleanup(os.close, screen)
        tty.setraw(terminal)
        shown = b""
        with subprocess.Popen(
            words, cwd=self.folder, env=self.box.environment, stdout=terminal, stderr=terminal
        ):
            os.close(terminal)
            with contextlib.suppress(OSError):  # Linux reports the end as EIO.
                while chunk := os.read(screen, 65536):
                    shown += chunk
        return shown.decode()

    def test_files_as_people_save_them(self) -> None:
        self.sandbox()
        redis = self.connect(7131)
        values = ["007", "1,50", ' a;"b"\t', "two\r\nlines", "Zürich 😀", ""]
        encodings = ["utf-8", "utf-16-le", "utf-16-be"]
        for number, (delimiter, end) in enumerate(itertools.product(",;\t", ["\n", "\r\n", "\r"])):
            rows = [(f"{number}-{i}", value) for i, value in enumerate(values)]
            encoding = encodings[(number + number // 3) % 3]
            with (self.folder / "in").open("w", encoding=encoding, newline="") as file:
                file.write("\ufeff")
                writer = csv.writer(file, delimiter=delimiter, lineterminator=end)
                writer.writerows([("Key", "Value"), *rows])
            self.shell("meridian load in -n cache && meridian verify - -n cache < in")
            self.assertEqual([redis("GET", key).decode() for key, _ in rows], values)

        (self.folder / "in").write_text("id,name\n7,Ada\n8,Grace,Hopper\n")
        load = "meridian load in -n cache --key-column id --row-as-json"
        self.assertIn("in: line 3: ", self.shell(load, 2))
        self.shell("meridian get 7 -n cache", 1)
        (self.folder / "in").write_text(f"id,name\n7,Ada\n8,{'x' * 2_000_000}\n")
        self.assertIn("line 3: 8: too_large", self.shell(load, 2))
        self.assertEqual(json.loads(redis("GET", 7)), {"id": "7", "name": "Ada"})

        (self.folder / "in").write_text(",shop\nKöln,“Grün”\n", encoding="cp1252")
        load = "meridian load in -n cache --key-column '' --value-column shop"
        self.assertIn("--encoding", self.shell(load, 2))
        self.shell(f"{load} --encoding windows-1252")
        self.assertEqual(redis("GET", "Köln").decode(), "“Grün”")
        (self.folder / "in").write_text('{"id": 9, "price": 1.50}\n')
        self.shell("meridian load in -n cache --format jsonl --key-column id --row-as-json")
        self.assertEqual(redis("GET", 9), b'{"id": 9, "price": 1.50}')

        for command, name in [("changes", "cursor"), ("set add s a b", "session")]:
            line = f"meridian {command} --{name} {name} -n cache"
            path = self.folder / name
            self.shell(line)
            path.write_text(f"\r\n{path.read_text().strip()} \r\n", encoding="utf-16")
            self.shell(line)
            path.write_text("my notes")
            self.assertIn(f"{name}: line 1: 'my notes' is not a {name}", self.shell(line, 2))
            self.assertEqual(path.read_text(), "my notes")

    def test_data_is_escaped_on_a_terminal_and_exact_in_a_pipe(self) -> None:
        self.sandbox()
        value = CONTROLS + "東" * 9000 + "\udcff"
        writes = ["put", CONTROLS, value], ["put", "k", CONTROLS], ["set", "add", "s", CONTROLS]
        for words in writes:
            self.run_piped("meridian", *words, "-n", "cache")
        get = ["meridian", "get", CONTROLS, "--raw", "-n", "cache"]
        self.assertEqual(self.run_piped(*get), os.fsencode(value))
        self.assertTrue(self.on_terminal(*get).endswith("東" * 9000 + r"\xff"))
        commands = (
            "get @, get @ --raw, keys, keys --json, set list s, changes, where k, "
            "conflicts @, ring @, get k -r @, get k --level @, load @"
        )
        for command in commands.split(", "):
            words = [word.replace("@", CONTROLS) for word in command.split()]
            shown = self.on_terminal("meridian", *words, "-n", "cache")
            self.assertIn("[2J", shown, command)
            self.assertNotRegex(shown, RAW_CONTROL, command)
            if "--raw" not in words:
                self.assertNotIn("\nforged", shown, command)
        members = ["meridian", "set", "list", "s", "--json", "-n", "cache"]
        self.assertEqual(json.loads(self.on_terminal(*members))["member"], CONTROLS)
        self.assertIn("\x7f\x9b".encode(), self.run_piped(*members))

        for sibling in "12":
            self.run_piped("meridian", "put", CONTROLS, sibling)
        advice = self.run_piped("meridian", "get", CONTROLS, code=3).decode()
        self.assertNotRegex(advice, RAW_CONTROL)
        self.run_piped("bash", "-c", advice.splitlines()[-1])
        self.assertEqual(self.run_piped("meridian", "get", CONTROLS, "--raw"), b"VALUE")

        self.shell("meridian dev kill us-east-1")
        status = self.on_terminal("meridian", "status", "--color", "always")
        self.assertIn("\x1b[31mno\x1b[0m", status)

    def test_startup_errors_are_escaped(self) -> None:
        name = "\x1b[2J\nforged"
        (self.folder / name).write_text('a: "\\\x1b"\n')
        for line in (
            f"meridian topology validate '{name}'",
            f"meridian status -t '{name}'",
            f"meridiand --topology '{name}' --name a --data d",
            f"meridiand --topology 'missing{name}' --name a --data d",
            f"meridiand --topology t --name a --data d '--{name}'",
        ):
            with self.subTest(line=line):
                shown = self.shell(line, None)
                self.assertIn(r"\x1b[2J\nforged", shown)
                self.assertNotRegex(shown, RAW_CONTROL)


class PurgeTest(SandboxTest):
    def files(self):
        return {str(path.relative_to(self.box.home)) for path in self.box.home.rglob("*")
                if not path.is_dir()} - {"lock"}

    def plant(self, *names):
        for name in names:
            (self.box.home / name).parent.mkdir(parents=True, exist_ok=True)
            (self.box.home / name).write_text("mine")
        return set(names)

    def purge_and_expect(self, names):
        told = self.shell("meridian dev down --purge && meridian dev up -t topology.yaml")
        self.shell("meridian dev down --purge")
        self.assertEqual(self.files(), names)
        return told

    def test_only_what_dev_up_has_made_is_removed(self):
        own = self.plant("data/customers.csv", "logs/app.log", "credentials/authority.keys",
                         "run/app.pid", "settings.json")
        self.says("meridian dev down --purge", 2, "nothing was started")
        self.box.topology.write_text(sample_topology("one-node"))
        self.says("meridian dev up -t topology.yaml", 2, "is not a sandbox's")
        self.assertEqual(self.files(), own)
        self.shell("rm home/settings.json && meridian dev up -t topology.yaml")
        self.addCleanup(self.box.try_run, "dev", "down")
        own = own - {"settings.json"} | self.plant("data/later/notes", "logs/later.log")
        self.assertIn("kept data/later", self.purge_and_expect(own))

        # An earlier release kept no list.
        self.shell("meridian dev up -t topology.yaml && rm home/made-by-dev-up")
        self.purge_and_expect(own)

    def test_the_keys_of_its_own_ca_go_and_those_of_another_stay(self):
        self.box.up(sample_topology("one-node"), "--encrypted")
        self.addCleanup(self.box.try_run, "dev", "down")
        self.shell("meridian credentials token web && meridian credentials init --dir real")
        self.shell("cp -p real/admin.keys home/credentials/real.keys && meridian dev down --purge")
        self.assertEqual(self.files(), {"credentials/real.keys"})


if __name__ == "__main__":
    unittest.main()
