"""A sandbox whose commands reach one S3 service, and nothing that the machine has configured."""

import random

from tests.harness.case import SandboxTest


class BucketTest(SandboxTest):
    def use_service(self, variables):
        self.box.environment = {
            name: value for name, value in self.box.environment.items()
            if not name.startswith("AWS_") and not name.lower().endswith("_proxy")
        } | variables | {"HOME": str(self.folder)}
        self.shell("umask 077 && for key in backup other; do openssl rand -hex 32 >$key.key; done")

    def fill_home(self, client, megabytes):
        """Writes values that do not compress, so that the snapshot is sent in parts."""
        chance = random.Random(1)
        client("SELECT", 2)
        for number in range(2 * megabytes):
            client("RPUSH", f"list-{number % 7}", chance.randbytes(500_000))
