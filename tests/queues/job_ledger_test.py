"""The ledger finds the losses and repeats that faults_test.py must not meet."""

import unittest

from tests.queues.job_ledger import JobLedger, Outage


def violations(*deliveries):
    return JobLedger(acknowledged=[1], uncertain=[2], deliveries=list(deliveries),
                     outages=[Outage(["a"], began=100, ended=110)]).violations()


class JobLedgerTest(unittest.TestCase):
    def test_only_an_acknowledged_job_has_to_run(self):
        self.assertEqual(violations((1, "a", 5)), [])
        self.assertEqual(violations((2, "a", 5)), ["job 1 was lost"])

    def test_a_refused_job_must_not_run(self):
        self.assertIn("job 3 was refused", *violations((1, "a", 5), (3, "a", 6)))

    def test_a_job_may_run_again_after_its_node_has_failed(self):
        self.assertEqual(violations((1, "b", 160), (1, "a", 99.9)), [])

    def test_nothing_else_excuses_a_repeat(self):
        for earlier in ([("a", 50)], [("b", 99.9)], [("a", 120)], [("a", 99.9), ("b", 130)]):
            deliveries = [(1, *delivery) for delivery in (*earlier, ("b", 160))]
            self.assertIn("job 1 has run again", *violations(*deliveries))


if __name__ == "__main__":
    unittest.main()
