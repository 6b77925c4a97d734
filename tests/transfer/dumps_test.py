"""Imports RDB files, and copies into and out of a region whose nodes list only their own slots."""

import gzip
import re
import signal
import unittest
from pathlib import Path

from tests.harness.case import SandboxTest
from tests.harness.checks import eventually

SOURCE, BACK = "redis://127.0.0.1:7390", "redis://127.0.0.1:7391"
LIBRARY = "#!lua name=shop\nredis.register_function('one', function() return 1 end)"


class DumpTest(SandboxTest):
    def setUp(self) -> None:
        super().setUp()
        self.sandbox(has_home=True)
        self.private = self.folder / "private files"
        self.private.mkdir()
        self.box.environment["TMPDIR"] = str(self.private)
        self.source = self.redis(7390, "--databases 400")
        self.source.many([("SET", "text", "intact", "PXAT", 2**42), ("SELECT", 2),
                          ("RPUSH", "jobs", 1, 2), ("SAVE",)])
        self.dump = self.folder / "dump.rdb"

    def wrapper(self, lines: str) -> str:
        (self.folder / "server").write_text(f"#!/bin/sh\n{lines}\n")
        (self.folder / "server").chmod(0o755)
        return "meridian import dump.rdb --redis-server ./server"

    def test_a_dump_is_copied_and_what_stays_behind_is_named(self) -> None:
        self.source.many([("FUNCTION", "LOAD", LIBRARY),
                          ("SET", "brief", 1, "PX", 500), ("SAVE",)])
        eventually(lambda: self.source("EXISTS", "brief") == 0)
        before = self.dump.read_bytes(), self.dump.stat().st_mtime_ns
        self.says("meridian import dump.rdb --verify", 1, "2 differences")
        said = self.shell("meridian import dump.rdb")
        for text in ("copied 2 keys", "function library shop", "1 keys of the dump have expired"):
            self.assertIn(text, said)
        self.assertEqual((self.dump.read_bytes(), self.dump.stat().st_mtime_ns), before)
        self.says(f"meridian import {SOURCE} --verify", 0, "function library shop")
        self.source("ACL", "SETUSER", "default", "-function")
        self.says(f"meridian import {SOURCE}", 0, "functions are left behind")

        self.source.many([("SELECT", 399), ("SET", "far", 1), ("SAVE",)])
        self.dump.rename(self.folder / "it's a $copy")
        self.says("meridian import it*copy", 1, "database 399, key far")
        self.says("meridian import it*copy --dump-db 399 --db 1", 0, "copied 1 keys")
        self.assertEqual(list(self.private.iterdir()), [])

    def test_a_file_or_a_server_that_will_not_do_is_refused(self) -> None:
        whole = self.dump.read_bytes()
        for content, complaint in [
            (b"REDIS0999" + whole[9:], "too new"),
            (b"VALKEY999" + whole[9:], "too new"),
            (whole[:-15], "is damaged"),
            (whole.replace(b"intact", b"broken"), "is damaged"),
            (whole + b"*2\r\n$3\r\nDEL\r\n$4\r\ntext\r\n", "append-only"),
            (gzip.compress(whole), "unpack it"),
            (b"", "no RDB file"),
        ]:
            (self.folder / "bad.rdb").write_bytes(content)
            self.says("meridian import bad.rdb", 2, complaint)
        for line, complaint in [
            ("meridian import absent.rdb", "no file absent.rdb"),
            ("meridian import dump.rdb --follow", "need a URL"),
            ("meridian import dump.rdb --redis-server ./absent", "cannot run ./absent"),
            ("PATH=$PWD $(command -v meridian) import dump.rdb", "no server is on the PATH"),
            ("TMPDIR=absent meridian import dump.rdb", "TMPDIR must name"),
            (self.wrapper("echo no licence; exit 3"), "no licence"),
            (f"meridian import {SOURCE} --dump-db 1", "need an RDB file"),
            ("meridian export dump.rdb", "invalid Redis URL"),
        ]:
            self.says(line, 2, complaint)
        self.assertEqual(self.connect(7131)("DBSIZE"), 0)
        self.assertEqual(list(self.private.iterdir()), [])

    def test_the_base_of_an_append_only_folder_is_no_dump(self) -> None:
        self.source("CONFIG", "SET", "appendonly", "yes")
        [base] = eventually(lambda: list(self.folder.glob("appendonlydir/*.base.rdb")))
        (self.folder / "renamed.rdb").write_bytes(base.read_bytes())
        (self.folder / "of-a-replica.base.rdb").write_bytes(self.dump.read_bytes())
        for name in (base, "renamed.rdb", "of-a-replica.base.rdb"):
            self.says(f"meridian import '{name}'", 2, "is the base of an append-only")
        self.assertEqual(self.connect(7131)("DBSIZE"), 0)

    def test_the_server_is_private_and_ends_with_the_command(self) -> None:
        # The command does not get the log, and so keeps waiting.
        line = self.wrapper('echo $$ "$@" > started; exec redis-server "$@" > /dev/null')
        started = self.folder / "started"
        for number in (signal.SIGTERM, signal.SIGKILL):
            started.write_text("")
            command = self.start(line, "import.log")
            [(pid, port)] = eventually(
                lambda: re.findall(r"^(\d+) .* 127.0.0.1 --port (\d+) ", started.read_text()))
            self.assertRaisesRegex(OSError, "NOAUTH", self.connect(int(port)), "GET", "text")
            self.assertEqual([one.stat().st_mode & 0o77 for one in self.private.iterdir()], [0])
            command.send_signal(number)
            eventually(lambda: not list(self.private.iterdir()))
            self.assertFalse(Path("/proc", pid).exists())


class ShardedTest(SandboxTest):
    def test_no_key_is_missed_in_any_database(self) -> None:
        self.sandbox(nodes=3, settings=("partitions: 16", "redis_cluster: true"), has_home=True)
        source, back = self.redis(7390), self.redis(7391)
        for database in range(3):
            source.many([("SELECT", database), *(("SET", f"k{n}", n) for n in range(700))])
        self.says(f"meridian import {SOURCE}", 0, "copied 2,100 keys")
        itself = "meridian import redis://127.0.0.1:7132 --verify"
        self.says(itself, 0, "2,100 keys are equal")

        follower = self.start(f"meridian export {BACK} --follow", "follow.log")
        self.await_line("follow.log", "behind")
        self.shell("sed -i 's/redis_cluster: true/redis_cluster: sharded/' topology.yaml && "
                   "meridian topology apply topology.yaml --yes --watch")
        node = self.connect(7131)
        self.assertLess(node("DBSIZE"), 700)
        for database in range(3):
            node.many([("SELECT", database), *(("SET", f"new{n}", n) for n in range(30))])
        eventually(lambda: back.text("INFO keyspace").count("keys=730,") == 3)
        follower.kill()

        self.says(itself, 0, "2,190 keys are equal")
        self.says(f"meridian import {SOURCE} --verify", 1, "2,100 keys are equal; 90 differences")
        self.shell(f"meridian import {SOURCE} --replace")
        back("FLUSHALL")
        self.shell("meridian dev kill us-east-2")
        self.says(f"meridian export {BACK}", 0, "copied 2,100 keys")
        self.assertEqual(back.text("INFO keyspace").count("keys=700,"), 3)


if __name__ == "__main__":
    unittest.main()
