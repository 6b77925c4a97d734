"""Runs `meridian advise` beside a small application, on a Redis and on a system of two regions."""

import itertools
import json
import unittest

from tests.harness.case import SandboxTest
from tests.harness.resp import Connection

SECRET = "a-secret-value"
LIMITER = ("redis.call('set', KEYS[1], 0, 'EX', 60, 'NX') "
           "return redis.call('incrby', KEYS[1], ARGV[1])")
UNLOCK = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end"
VERDICTS = {"sess:*": "strictly", "rl:*": "loosely", "token:*": "loosely", "lock:*": "no",
            "order:*": "no", "jobs": "no", "cart:*": "no", "stock:*": "no", "old:*": "no"}


class AdviseTest(SandboxTest):
    def advise(self, arguments: str, client: Connection, code: int = 0) -> dict:
        """The scripts are loaded before the sample begins, so MONITOR shows only their digests."""
        limiter, unlock = (client("SCRIPT", "LOAD", script) for script in (LIMITER, UNLOCK))
        client("RPUSH", "old:17", SECRET)
        run = self.start(f"meridian advise {arguments} --seconds 2 --json > report", "advise.log")
        for number in itertools.count(10):
            client.many([
                ("SET", f"sess:{number}", SECRET, "EX", 600), ("GET", f"sess:{number}"),
                ("EVALSHA", limiter, 1, "rl:10.0.0.1", 1), ("GETDEL", f"token:{number}"),
                ("SET", f"lock:{number}", SECRET, "EX", 60),
                ("EVALSHA", unlock, 1, f"lock:{number}", SECRET),
                ("INCR", "order:next"), ("LPUSH", "jobs", SECRET), ("LTRIM", "jobs", 0, 9),
                ("MULTI",), ("SETEX", "cart:17", 60, 1), ("SETEX", "stock:17", 60, 1), ("EXEC",)])
            if run.poll() is not None:
                break
        self.assertEqual(run.returncode, code, (self.folder / "advise.log").read_text())
        text = (self.folder / "report").read_text()
        self.assertNotIn(SECRET, text)
        report = json.loads(text)
        report["prefixes"] = {one["name"]: one for one in report["prefixes"]}
        self.assertEqual({name: one["can_merge"] for name, one in report["prefixes"].items()},
                         VERDICTS)
        self.assertIn("order:*", next(line for line in report["warnings"] if "ids" in line))
        self.assertTrue(any(line.startswith("cart:*") and line.endswith("with stock:*.")
                            for line in report["warnings"]), report["warnings"])
        self.assertRegex(report["lines"], r'merge: strict, prefixes: \["sess:"\]}\n')
        self.assertRegex(report["lines"], r'merge: loose, prefixes: \["rl:"\]}\n')
        self.assertIn('# "token:"', report["lines"])
        return report

    def test_a_redis_is_sampled_before_there_is_a_system(self) -> None:
        client = self.redis(7390, "--requirepass word")
        client("AUTH", "word")
        report = self.advise("redis://:word@127.0.0.1:7390", client)
        self.assertIn("app: {id: 2, placement: ordered, database: 0}", report["lines"])
        self.says("meridian advise redis://:wrong@127.0.0.1:7390", 2, "WRONGPASS")
        client("ACL", "SETUSER", "default", "-monitor")
        self.says("meridian advise redis://:word@127.0.0.1:7390", 2, "refuses MONITOR")

    def test_a_system_is_sampled_in_all_regions_that_answer(self) -> None:
        self.sandbox(regions=2, options="--wan-delay-ms 20", has_home=True)
        client = self.connect(7231)
        client("SELECT", 2)
        report = self.advise("", client)
        self.assertEqual(report["servers"], 2)
        self.assertIsNotNone(report["prefixes"]["sess:*"]["wan_wait_ms"])
        self.assertIn("db2-strict: {id: 5, placement: everywhere, policy: lww, database: 2,",
                      report["lines"])
        self.box.run("dev", "kill", "eu-west-1")
        self.says("meridian advise --seconds 1", 1, "the sample lacks commands of eu-west-1")


if __name__ == "__main__":
    unittest.main()
