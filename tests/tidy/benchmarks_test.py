"""Checks the arithmetic of benchmarks/replication, and which settings reach a sandbox."""

import os
import tempfile
import unittest
from pathlib import Path
from unittest import mock
from xml.etree import ElementTree

from benchmarks.replication_runs import meter, report
from benchmarks.sandboxes import measured_sandbox
from tests.harness.checks import Failure
from tests.harness.sandbox import temporary_sandbox

FIGURES = {"rows": 100_000, "store": {"value_bytes": 1000}, "whole_s": 20, "middle_s": [6, 14],
           "cpu_us": {"a": 1e6, "b": 2e6}, "peak_mib": {"a": 90, "b": 70}, "memory_mb": 128,
           "wan_bytes": 102e6}


class BenchmarksTest(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_the_middle_leaves_out_the_waits_at_both_ends(self) -> None:
        self.assertEqual(meter.middle_of([(0, 0), (5, 0), (10, 0.5), (15, 1), (20, 1)]), [6, 14])

    def test_there_is_no_middle_without_samples_of_it(self) -> None:
        self.assertIsNone(meter.middle_of([(0, 0), (1, 0), (2, 1)]))
        self.assertIsNone(meter.middle_of([(0, 0), (1, 0.5), (2, 0.6)]))

    def test_separate_runs_make_one_report(self) -> None:
        file = self.folder / "results.json"
        report.keep(file, "plain", "restore", FIGURES)
        report.keep(file, "plain", "new-region", FIGURES | {"middle_s": None})
        tables = report.tables(report.read(file))
        self.assertIn("| A restore | 100,000 | 20.0 | 5 | 10 | 5,000 |", tables)
        self.assertIn("| A new region | 100,000 | 20.0 | 5 | - | 5,000 |", tables)
        self.assertIn("| A restore | 30 | a 10, b 20 | 1,020 | 90 of 128 |", tables)
        bars = ElementTree.fromstring(report.plot(report.read(file))).findall("{*}rect")
        whole, middle = (float(bar.attrib["width"]) for bar in bars[-2:])
        self.assertEqual(middle, 2 * whole)

    def test_another_file_is_not_overwritten(self) -> None:
        for text in ("notes", '{"name": 1}'):
            (file := self.folder / "other").write_text(text)
            self.assertRaises(Failure, report.keep, file, "plain", "restore", FIGURES)
            self.assertEqual(file.read_text(), text)

    def test_only_benchmarks_take_the_callers_settings(self) -> None:
        program = self.folder / "meridian"
        program.write_text('#!/bin/sh\necho "$MERIDIAN_HINTS_MB,$MERIDIAN_CREDENTIALS"\n')
        program.chmod(0o755)
        self.enterContext(mock.patch.dict(os.environ, MERIDIAN_HINTS_MB="7", MERIDIAN_HOME="real",
                                          MERIDIAN_CREDENTIALS="real.keys"))
        for sandbox, seen in ((measured_sandbox, "7,\n"), (temporary_sandbox, ",\n")):
            with sandbox(self.folder, "") as box:
                self.assertEqual(box.run(), seen)
                self.assertEqual(box.environment["MERIDIAN_HOME"], str(box.home))


if __name__ == "__main__":
    unittest.main()
