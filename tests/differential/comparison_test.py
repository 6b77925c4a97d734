"""Shows that the differential test notices differences, and only those.

A second redis-server stands in for Meridian, so this needs no build and no port.
"""

import contextlib
import unittest

from tests.differential.comparison import differences, unfolded
from tests.differential.exclusions import has_malformed_bit_range
from tests.differential.generator import Generator
from tests.differential.home_generator import DATABASES, HomeGenerator
from tests.differential.player import Player, reference, state_steps
from tests.differential.shrinker import shrunk
from tests.differential.steps import Step, command
from tests.harness.resp import Line, Many, array

OK, NIL, QUEUED = Line(b"+OK"), Line(b"$-1"), Line(b"+QUEUED")


def agree(text, ours, theirs):
    return not differences(command(*text.split()), ours, theirs, slack_ms=100)


class ReplyTest(unittest.TestCase):
    def test_types_and_texts_count(self):
        for ours, theirs in [(1, b"1"), (OK, b"OK"), (NIL, b""), (NIL, Line(b"*-1")),
                             (Line(b"-ERR a"), Line(b"-ERR b")), (array(), Many("~", ()))]:
            self.assertFalse(agree("SMEMBERS k", ours, theirs), (ours, theirs))

    def test_order_counts_only_where_redis_promises_one(self):
        self.assertTrue(agree("SMEMBERS k", array(b"a", b"b"), array(b"b", b"a")))
        self.assertFalse(agree("MGET k l", array(b"a", b"b"), array(b"b", b"a")))
        self.assertFalse(agree("HVALS k", array(b"a", b"a", b"b"), array(b"a", b"b", b"b")))

    def test_a_value_stays_with_its_field(self):
        ours = array(b"f", b"1", b"g", b"2")
        self.assertTrue(agree("HGETALL k", ours, array(b"g", b"2", b"f", b"1")))
        self.assertFalse(agree("HGETALL k", ours, array(b"f", b"2", b"g", b"1")))

    def test_only_times_have_a_tolerance(self):
        self.assertTrue(agree("PTTL k", 5000, 5090))
        self.assertFalse(agree("PTTL k", 5000, 5200))
        self.assertFalse(agree("TTL k", 5000, 5002))
        self.assertFalse(agree("TTL k", -1, -2))
        self.assertFalse(agree("INCR k", 5000, 5001))

    def test_of_a_stream_only_times_and_storage_may_differ(self) -> None:
        def pending(idle: int, deliveries: int) -> Many:
            return array(array(b"1-0", b"c", idle, deliveries))

        self.assertTrue(agree("XPENDING k g - + 9", pending(500, 1), pending(590, 1)))
        self.assertFalse(agree("XPENDING k g - + 9", pending(500, 1), pending(700, 1)))
        self.assertFalse(agree("XPENDING k g - + 9", pending(500, 1), pending(500, 2)))
        for label, ours, theirs, is_open in [
                (b"idle", 5, 9, True), (b"inactive", -1, 0, False), (b"lag", 5, 6, False),
                (b"radix-tree-nodes", 2, 900, True), (b"pending", 5, 6, False),
                (b"pending", pending(5, 1), pending(9, 1), True)]:
            self.assertEqual(agree("XINFO STREAM k", array(label, ours), array(label, theirs)),
                             is_open, label)

    def test_coordinates_must_be_the_same_doubles(self) -> None:
        short = array(b"12.499997913837433", b"38.000000992563194")
        for longitude, is_same in [(b"12.49999791383743286", True),
                                   (b"12.49999791383743287", False), (b"12.4999979138", False)]:
            ours = array(longitude, b"38.0000009925631943")
            self.assertEqual(agree("GEOPOS k p", array(ours), array(short)), is_same)
            found = [array(array(b"p", place)) for place in (ours, short)]
            self.assertEqual(agree("GEOSEARCH k WITHCOORD", *found), is_same)
        distances = [array(array(b"1", distance)) for distance in (b"2.5", b"2.5000")]
        self.assertFalse(agree("GEOSEARCH k WITHDIST", *distances))

    def test_a_valid_range_of_bits_is_sent_to_every_redis(self) -> None:
        for text in "BITCOUNT k", "BITCOUNT k 0 -1 bit", "BITPOS k x", "BITPOS k 1 5":
            self.assertFalse(has_malformed_bit_range(command(*text.split())), text)
        for text in "BITCOUNT k 0", "BITCOUNT k 0 -0", "BITPOS k 1 x", "BITPOS k 1 0 1 k":
            self.assertTrue(has_malformed_bit_range(command(*text.split())), text)

    def test_a_pick_must_be_possible(self):
        at_redis = array(array(b"a", b"b"), array(b"a", b"b", b"c"))
        self.assertTrue(agree("SPOP k 2", array(b"c", b"a"), at_redis))
        self.assertTrue(agree("SRANDMEMBER k -2", array(b"c", b"c"), at_redis))
        for wrong in array(b"c", b"c"), array(b"c", b"x"), array(b"c"), b"c":
            self.assertFalse(agree("SPOP k 2", wrong, at_redis), wrong)
        at_redis = array(array(b"f", b"1"), array(b"f", b"1", b"g", b"2"))
        self.assertTrue(agree("HRANDFIELD k 1 WITHVALUES", array(b"g", b"2"), at_redis))
        self.assertFalse(agree("HRANDFIELD k 1 WITHVALUES", array(b"g", b"1"), at_redis))

    def test_queued_commands_get_their_replies(self):
        commands = [command("MULTI"), command("GET", "k"), command("EXEC")]
        self.assertEqual(unfolded(commands, [OK, QUEUED, array(b"v")])[1], b"v")
        too_long = [OK, QUEUED, array(b"v", b"w")]
        self.assertEqual(unfolded(commands, too_long), too_long)


class Altered:
    """A connection to a server with a planted bug: it runs other words than it was sent."""

    def __init__(self, connection, alter):
        self.connection = connection
        self.alter = alter

    def call(self, *words):
        return self.pipeline([words])[0]

    def pipeline(self, commands):
        return self.connection.pipeline([self.alter(words) for words in commands])


class PlayTest(unittest.TestCase):
    def setUp(self):
        stack = contextlib.ExitStack()
        self.addCleanup(stack.close)
        self.ours, self.theirs = (
            stack.enter_context(reference()) for _ in range(2))

    def player(self, alter):
        return Player([Altered(self.ours, alter)] * 3, self.theirs)

    def first_mismatch(self, player):
        for seed in range(20):
            generator = Generator(seed, f"r{seed}")
            keys = list(generator.keys)
            steps = generator.steps(200) + state_steps(keys, 3)
            if mismatch := player.play(steps, keys, protocol=2 + seed % 2):
                return mismatch, keys
        return None, None

    def test_redis_agrees_with_itself(self):
        player = self.player(lambda words: words)
        mismatch, _ = self.first_mismatch(player)
        self.assertIsNone(mismatch, mismatch and mismatch.describe(mismatch.history()))

    def test_planted_bugs_are_found(self):
        for meant, run in [(b"SDIFFSTORE", b"SUNIONSTORE"), (b"SPOP", b"SRANDMEMBER"),
                           (b"GT", b"LT"), (b"KEEPTTL", b"GET"), (b"DISCARD", b"EXEC"),
                           (b"HINCRBY", b"HSET"), (b"GETDEL", b"GET")]:
            with self.subTest(meant):
                self.ours.call(b"FLUSHALL")
                player = self.player(lambda words: [run if w == meant else w for w in words])
                self.assertIsNotNone(self.first_mismatch(player)[0])

    def differs_in_a_home(self, meant: bytes, run: bytes, number: int) -> bool:
        altered = Altered(self.ours, lambda words: [run if w == meant else w for w in words])
        generator = HomeGenerator(str(number), "r", number)
        return Player([altered] * 3, self.theirs, DATABASES).play(
            generator.steps(200), list(generator.keys)) is not None

    def test_rounds_for_a_home_agree_unless_a_bug_is_planted(self) -> None:
        for number in range(6):
            self.assertFalse(self.differs_in_a_home(b"", b"", number), number)
        for meant, run, first in [(b"MOVE", b"EXISTS", 0), (b"BRPOP", b"BLPOP", 1),
                                  (b"AFTER", b"BEFORE", 1), (b"JUSTID", b"FORCE", 2),
                                  (b"~", b"=", 2)]:
            self.assertTrue(any(self.differs_in_a_home(meant, run, number)
                                for number in range(first, 30, 3)), meant)

    def test_the_final_state_shows_what_no_reply_did(self):
        player = self.player(lambda words: words[:3] if words[0] == b"SET" else words)
        steps = [Step(0, (command("SET", "k", "v", "EX", 9000, keys=[b"k"]),)),
                 Step(1, (command("SADD", "other", "m", keys=[b"other"]),))]
        mismatch = player.play(steps + state_steps([b"k"], 3), [b"k"])
        self.assertEqual(str(mismatch.command), "PEXPIRETIME k")
        report = mismatch.describe(mismatch.history())
        self.assertIn("node 1: SET k v EX 9000", report)
        self.assertNotIn("other", report)

    def test_a_mismatch_shrinks(self):
        player = self.player(lambda words: [b"GET" if w == b"GETDEL" else w for w in words])
        mismatch = shrunk(player, *self.first_mismatch(player), protocol=2)
        self.assertLessEqual(len(mismatch.steps), 4)

    def test_a_seed_gives_the_same_steps(self):
        self.assertEqual(Generator(7, "a").steps(200), Generator(7, "a").steps(200))


if __name__ == "__main__":
    unittest.main()
