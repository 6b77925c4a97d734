"""An operator caps, pauses and resumes a link between two running regions."""

import json
import unittest
from typing import Any

from tests.harness.case import SandboxTest
from tests.harness.checks import eventually

GATEWAYS = ("us-east-gw-1", "eu-west-gw-1")
PAUSED = "link between us-east and eu-west is paused"


class LinkSettingsTest(SandboxTest):
    def apply(self, settings: str) -> str:
        links = f"links: [{{between: [us-east, eu-west], {settings}}}]\n"
        (self.folder / "next.yaml").write_text(self.box.topology.read_text() + links)
        return self.shell("meridian topology apply next.yaml --yes --watch")

    def caps(self) -> list[float]:
        status = json.loads(self.shell("meridian status --json"))
        return [status[name]["links"][0]["cap_mbit"] for name in GATEWAYS]

    def lags(self, field: str) -> list[Any]:
        return [lag[field] for lag in json.loads(self.shell("meridian lag --json"))["lag"]]

    def test_a_link_is_capped_paused_and_resumed_without_a_restart(self) -> None:
        self.box.environment["MERIDIAN_LINK_MBIT"] = "50"
        self.sandbox(regions=2, options="--wan-delay-ms 5")
        self.assertIn("is capped at 2.5 Mbit/s", self.apply("mbit: 2.5"))
        eventually(lambda: self.caps() == [2.5, 2.5])

        self.assertIn("held_percent", self.apply("paused: true"))
        eventually(lambda: self.caps() == [50, 50] and self.lags("paused") == [True, True])
        for region in ("us-east", "eu-west"):
            self.shell(f"meridian put --region {region} of-{region} waited")
        eventually(lambda: all(self.lags("mutations")))
        self.says("meridian lag", 0, "is paused")
        self.says("meridian repair diff us-east eu-west", 4, PAUSED)
        self.says("meridian region check eu-west", 1, PAUSED)
        reads = ("meridian get --region eu-west of-us-east",
                 "meridian get --region us-east of-eu-west")
        for read in reads:
            self.shell(read, 1)

        self.assertIn("is resumed", self.apply("paused: false"))
        eventually(lambda: all("waited" in self.shell(read, None) for read in reads))
        self.says("meridian repair diff us-east eu-west", 0, " 0 rows differ")

        self.shell("meridian region add sa-east --like us-east --from eu-west --out added.yaml")
        self.assertRegex(self.shell("meridian topology plan added.yaml"),
                         r"from eu-west that takes .* \(the cap of 50 Mbit/s\)")


if __name__ == "__main__":
    unittest.main()
