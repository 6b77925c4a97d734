"""Each check of `scripts/drill --homes` accepts a sound history, and notices a planted fault."""

import unittest

from tests.drills.homes import history
from tests.drills.homes.history import Call, Hold, Transfer
from tests.harness.checks import Failure

FIRST = Transfer("t-1", "account:0", "account:1", 5)
SECOND = Transfer("t-2", "account:1", "account:2", 7)
BALANCES = [-5, -2, 7] + [0] * 7
ACKNOWLEDGED = {FIRST: Call(1000, 1010), SECOND: Call(5000, 5010)}


class HomeChecksTest(unittest.TestCase):
    def notices(self, complaint, check, *arguments):
        with self.assertRaisesRegex(Failure, complaint):
            check(*arguments)

    def test_a_job_must_wait_or_have_been_delivered(self):
        delivered = [("a", Call(1, 2))]
        history.check_jobs(["a", "b"], ["b", "unacknowledged"], delivered, [])
        self.notices("lost: 1, such as b", history.check_jobs, ["a", "b"], [], delivered, [])

    def test_only_an_unfinished_job_may_be_delivered_again(self):
        twice = [("a", Call(1, 2)), ("a", Call(5, 6))]
        history.check_jobs(["a"], [], twice, [("a", Call(7, 8))])
        self.notices("again", history.check_jobs, ["a"], [], twice,
                     [("a", Call(3, 4)), ("a", Call(7, 8))])

    def test_a_lock_has_one_holder_at_a_time(self):
        history.check_lock([Hold(5, 9, "b", 3), Hold(1, 5, "a", 1)])
        self.notices("two holders", history.check_lock, [Hold(4, 5, "b", 2), Hold(1, 9, "a", 1)])

    def test_a_lock_forgets_no_holder(self):
        self.notices("forgot", history.check_lock, [Hold(1, 2, "a", 1), Hold(3, 4, "b", 1)])

    def test_half_a_transfer_is_noticed(self):
        history.check_sum(BALANCES, "eu-west")
        self.notices("through eu-west", history.check_sum, [-5] + [0] * 9, "eu-west")

    def test_balances_that_add_up_must_also_match_the_journal(self):
        history.check_books(BALANCES, [Transfer.of(FIRST.line), SECOND], "eu-west")
        self.notices("journal gives", history.check_books, BALANCES, [FIRST], "eu-west")

    def test_a_transfer_runs_once(self):
        self.notices("twice", history.check_books, [-10, 10] + [0] * 8, [FIRST, FIRST], "eu-west")

    def test_a_whole_transfer_that_is_lost_is_found(self):
        self.assertEqual(history.lost_transfers(ACKNOWLEDGED, [SECOND, FIRST]), {})
        self.assertEqual(list(history.lost_transfers(ACKNOWLEDGED, [FIRST])), [SECOND])

    def test_at_most_five_seconds_are_lost(self):
        history.check_loss_is_bounded([])
        history.check_loss_is_bounded([Call(0, 10), Call(5010, 5020)])
        self.notices("5001 ms", history.check_loss_is_bounded, [Call(0, 10), Call(5011, 5020)])

    def test_the_announced_time_is_neither_late_nor_early(self):
        history.check_announcement(ACKNOWLEDGED, [SECOND], 1005, 9000)
        self.notices("from before", history.check_announcement, ACKNOWLEDGED, [SECOND], 5011, 9000)
        self.notices("are there", history.check_announcement, ACKNOWLEDGED, [], 1005, 9000)

    def test_a_write_at_the_new_home_may_follow_the_announced_time(self):
        history.check_announcement(ACKNOWLEDGED, [], 1005, 4000)

    def test_every_lost_write_is_listed(self):
        listed = [f'"RPUSH" "journal" "{FIRST.line}"', f'"RPUSH" "journal" "{SECOND.line}0"']
        history.check_discarded([FIRST], listed)
        self.notices("omits.*t-2", history.check_discarded, [FIRST, SECOND], listed)

    def test_a_gap_counts_from_the_last_answer_and_need_not_have_ended(self):
        self.assertEqual(history.longest_gap_ms([0, 50, 58, 70, 71], 60, 72), 12)
        self.assertEqual(history.longest_gap_ms([0, 50, 61, 200], 60, 100), 39)
        self.assertEqual(history.longest_gap_ms([], 60, 100), 40)


if __name__ == "__main__":
    unittest.main()
