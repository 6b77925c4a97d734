"""Sorted sets in real regions: through a cut, over HTTP, in the feed, and from a backup."""

import collections
import concurrent.futures
import itertools
import json
import random
import unittest

from tests.harness.case import SandboxTest
from tests.harness.checks import eventually
from tests.harness.layout import REGIONS
from tests.harness.web import fetch


def http(method, path, body=None):
    status, text = fetch(7101, f"/ns/cache{path}", body, method)
    if status >= 300:
        return status
    lines = [json.loads(line) for line in text.splitlines()]
    return lines[0] if len(lines) == 1 else lines


def play(client, seed):
    dice = random.Random(seed)
    gains = [(f"p{dice.randrange(200)}", dice.randrange(-8, 400) / 4) for _ in range(600)]
    for first in range(0, len(gains), 20):
        client.many(
            [
                words
                for player, gain in gains[first:][:20]
                for words in (("ZINCRBY", "board", gain, player), ("ZREVRANGE", "board", 0, 2))
            ]
        )
    return gains


class SortedSetsTest(SandboxTest):
    def test_a_leaderboard_written_through_a_cut_ends_equal_and_exact(self):
        self.sandbox(regions=3, nodes=2)
        clients = [self.connect(base + node) for base in REGIONS.values() for node in (31, 32)]
        scores = collections.Counter()
        for turn, change in enumerate(("heal", "cut", "heal")):
            for one, other in itertools.combinations(REGIONS, 2):
                self.shell(f"meridian dev {change} {one} {other}")
            with concurrent.futures.ThreadPoolExecutor(len(clients)) as pool:
                for player, gain in itertools.chain(
                    *pool.map(play, clients, itertools.count(10 * turn))
                ):
                    scores[player.encode()] += gain
        wanted = tuple(
            word
            for score, name in sorted((score, name) for name, score in scores.items())
            for word in (name, b"%.17g" % score)
        )
        for client in clients:
            eventually(
                lambda one=client: one("ZRANGE", "board", 0, -1, "WITHSCORES").items == wanted
            )

    def test_http_and_the_feed(self):
        self.sandbox()
        self.assertEqual(http("PUT", "/zset/board/ada", {"score": 10}), {"score": 10})
        self.assertEqual(http("POST", "/zset/board/ada", {"by": 2.5}), {"score": 12.5})
        self.assertEqual(http("POST", "/zset/board/b%2Fb"), {"score": 1})
        self.assertEqual(http("PUT", "/zset/board/top", {"score": "inf"}), {"score": "inf"})
        self.assertEqual(
            http("GET", "/zset/board/b%2Fb"), {"score": 1, "rank": 0, "reverse_rank": 2}
        )
        self.assertEqual(
            http("GET", "/zset/board?reverse=true&offset=1&min=2"),
            {"members": [{"member": "ada", "score": 12.5}], "size": 3},
        )
        self.assertEqual(http("GET", "/keys")["keys"], [{"key": "board", "types": ["zset"]}])
        *lines, end = http("GET", "/changes")
        self.assertIn({"key": "board", "type": "zset", "member": "ada", "score": 12.5}, lines)
        self.assertEqual(http("DELETE", "/zset/board/ada"), {"removed": 1})
        self.assertIn(
            {"key": "board", "type": "zset", "member": "ada", "deleted": True},
            http("GET", f"/changes?wait=10&after={end['next']}"),
        )
        http("PUT", "/kv/text", {"value": "x"})
        self.assertEqual(
            [
                http("GET", "/zset/board/ada"),
                http("PUT", "/zset/board/a", {"score": "1"}),
                http("POST", "/zset/board/top", {"by": "-inf"}),
                http("GET", "/zset/board?min=x"),
                http("POST", "/zset/text/a"),
            ],
            [404, 400, 400, 400, 409],
        )
        http("PUT", "/zset/board?TTL=1000")
        self.assertGreater(http("GET", "/zset/board")["expires_in"], 900)
        self.assertEqual(http("DELETE", "/zset/board"), {"removed": 2})

    def test_a_backup_brings_scores_and_the_ttl_back(self):
        self.sandbox()
        client = self.connect(7131)
        client.many(
            [
                ("ZADD", "board", 1, "ada", 2, "bob"),
                ("ZINCRBY", "board", 0.5, "ada"),
                ("ZINCRBY", "board", 7, "eve"),
                ("EXPIRE", "board", 9000),
            ]
        )
        read = ("ZRANGE", "board", 0, -1, "WITHSCORES")
        saved = client(*read)
        self.shell("meridian backup saved")
        for damage in ([("ZINCRBY", "board", 5, "ada"), ("ZREM", "board", "bob")], [("FLUSHDB",)]):
            client.many(damage)
            self.assertNotEqual(client(*read), saved)
            self.shell("meridian restore saved --namespace cache --key board --undelete")
            self.assertEqual(client(*read), saved)
            self.assertGreater(client("TTL", "board"), 8000)


if __name__ == "__main__":
    unittest.main()
