"""Runs examples/shop, and shows that its audit notices each kind of wrong order."""

import re
import shlex
import socket
import unittest

from examples.shop.audit import discrepancies
from tests.harness import ROOT
from tests.harness.case import SandboxTest
from tests.harness.layout import HOST, REGIONS

RUN = shlex.quote(str(ROOT / "examples/shop/run"))


def without_what_varies(output):
    return re.sub("|".join([r"[\d.]+", *REGIONS]), "_", " ".join(output.split()))


class ShopTest(SandboxTest):
    def test_no_order_is_lost_with_the_region_of_the_home(self):
        self.box.environment |= {"MERIDIAN_BIN": str(self.box.binaries), "TMPDIR": str(self.folder)}
        said = self.shell(RUN)
        shown = re.search(r"(?s)\$ examples/shop/run\n(.*?)\n\n",
                          (ROOT / "examples/README.md").read_text())[1]
        self.assertIn(without_what_varies(shown), without_what_varies(said))

        killed, before = re.search(r"killing (\S+) after (\d+) orders", said).groups()
        self.assertNotIn(f"the home is now in {killed}", said)
        total = re.search(r"orders: (\d+) confirmed, \1 stored, \1 shipped", said)
        self.assertTrue(total, said)
        self.assertGreaterEqual(int(before), 30)
        self.assertGreaterEqual(int(total[1]), int(before) + 30)

        self.assertEqual(list(self.folder.iterdir()), [])
        for port in 7900, 8131, 8231, 8331:
            self.assertRaises(ConnectionRefusedError, socket.create_connection, (HOST, port))

    def test_wrong_usage_is_explained(self):
        self.says(f"{RUN} --fast", 2, "unknown argument --fast")
        self.says(f"MERIDIAN_BIN=nowhere {RUN}", 2, "nowhere, which has no program")


class AuditTest(unittest.TestCase):
    def test_each_kind_of_wrong_order_is_named(self):
        receipts = {"a": {"milk": 2}}
        self.assertEqual(discrepancies(receipts, receipts, ["a"]), [])
        for orders, shipped, complaint in [
                ({}, ["a"], "order a was lost"),
                ({"a": {"milk": 1}}, ["a"], "order a differs from its receipt"),
                (receipts, [], "order a was shipped 0 times"),
                (receipts, ["a", "a"], "order a was shipped 2 times"),
                (receipts, ["a", "b"], "order b has no receipt"),
                (receipts | {"b": {"tea": 1}}, ["a"], "order b has no receipt")]:
            self.assertEqual(discrepancies(receipts, orders, shipped), [complaint])


if __name__ == "__main__":
    unittest.main()
