"""The judgement of scripts/soak notices planted rises, and accepts what is level in the end."""

import random
import unittest

from tests.drills.soak.gauges import CPU, DISK, MEMORY, TOLERANCES
from tests.drills.soak.trend import keeps_rising, levels
from tests.harness.checks import Failure

SAMPLES = 400


def rises(gauge, shape, noise=0.0):
    """`shape` gives the value at each part of the run, from 0 to 1."""
    chance = random.Random(1)
    series = [shape(n / SAMPLES) * (1 + chance.uniform(-noise, noise)) for n in range(SAMPLES)]
    return keeps_rising(series, TOLERANCES[gauge])


def sawtooth(part):
    return 200 * (part * 11 % 1)


class SoakTrendTest(unittest.TestCase):
    def test_a_steady_leak_rises(self):
        self.assertTrue(rises(MEMORY, lambda part: 40 + 15 * part, noise=0.03))
        self.assertTrue(rises(CPU, lambda part: 500 + 500 * part, noise=0.3))

    def test_noise_does_not(self):
        self.assertFalse(rises(MEMORY, lambda part: 40, noise=0.2))
        self.assertFalse(rises(CPU, lambda part: 500, noise=0.3))

    def test_a_sawtooth_is_judged_by_its_floor(self):
        self.assertFalse(rises(DISK, lambda part: 30 + sawtooth(part)))
        self.assertTrue(rises(DISK, lambda part: 30 + 60 * part + sawtooth(part)))

    def test_a_rise_that_ends_is_no_trend(self):
        self.assertFalse(rises(MEMORY, lambda part: 10 + 100 * min(part, 0.5)))
        self.assertFalse(rises(MEMORY, lambda part: 40 if part < 0.6 else 60))
        self.assertFalse(rises(MEMORY, lambda part: 100 - 50 * part))

    def test_a_leak_that_begins_late_rises_if_it_doubles_the_level(self):
        self.assertTrue(rises(DISK, lambda part: 20 + 1000 * max(0, part - 0.74)))

    def test_a_spike_at_the_end_does_not(self):
        self.assertFalse(rises(CPU, lambda part: 500 if part < 0.95 else 50_000))

    def test_a_rise_must_exceed_both_the_share_and_the_amount(self):
        self.assertFalse(rises(DISK, lambda part: 1 + 4 * part))
        self.assertFalse(rises(DISK, lambda part: 1000 + 40 * part))

    def test_the_first_quarter_is_left_out_and_the_last_sample_is_not(self):
        self.assertEqual(levels([9] * 8 + [1] * 5 + [2] * 5 + [3] * 4 + [0], TOLERANCES[DISK]),
                         [1, 2, 0])

    def test_too_few_samples_fail(self):
        with self.assertRaisesRegex(Failure, "19 samples are too few"):
            keeps_rising([1] * 19, TOLERANCES[DISK])


if __name__ == "__main__":
    unittest.main()
