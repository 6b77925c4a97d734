"""Backs three regions up into MinIO, destroys them, and restores them as docs/backup.md says.

scripts/check-buckets runs this, in namespaces of its own for the network and for mounts.
"""

import os
import re
import shutil
import unittest

from tests.buckets.bucket_case import BucketTest
from tests.harness import ROOT
from tests.harness.checks import eventually, poll
from tests.transfer.homes_test import contents, fill

REGIONS = {"us-east": 7131, "eu-west": 7231, "ap-south": 7331}
USER, PASSWORD = "tester", "a/secret+of-tests"
BACKUP = "meridian backup s3://backups/us-east --region us-east"
CHECK = "meridian restore s3://backups/us-east --check"


def commands_of(section):
    """Returns each command of a section of the manual, with what it prints."""
    page = (ROOT / "docs/backup.md").read_text()
    text = page.split(f"\n## {section}\n")[1].split("\n## ")[0]
    return re.findall(r"^    \$ (.*)\n((?:    [^$].*\n)*)", text, re.MULTILINE)


class MinioTest(BucketTest):
    def setUp(self):
        super().setUp()
        self.use_service({
            "AWS_ENDPOINT_URL": "https://127.0.0.1:9000", "AWS_CA_BUNDLE": "certs/public.crt",
            "AWS_ACCESS_KEY_ID": USER, "AWS_SECRET_ACCESS_KEY": PASSWORD,
            "MERIDIAN_BACKUP_KEY_FILE": "backup.key",
            "MINIO_ROOT_USER": USER, "MINIO_ROOT_PASSWORD": PASSWORD, "MINIO_UPDATE": "off",
            "MINIO_CALLHOME_ENABLE": "off", "MINIO_BROWSER": "off",
        })
        self.shell("mkdir certs disk && mount -t tmpfs -o size=1g none disk && mkdir disk/backups")
        self.addCleanup(self.shell, "umount --lazy disk")
        self.shell("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=minio -keyout "
                   "certs/private.key -out certs/public.crt -addext subjectAltName=IP:127.0.0.1")
        self.start_minio()
        eventually(lambda: "no backup" in self.shell(f"{BACKUP} --list", None))

    def start_minio(self):
        program = os.environ["MERIDIAN_MINIO"]
        self.minio = self.start(f"{program} server --address 127.0.0.1:9000 --certs-dir certs disk",
                                "minio.log")

    def follow(self, section):
        for command, prints in commands_of(section):
            line = command.replace(" backups/", " s3://backups/")
            patterns = [".*".join(map(re.escape, one.strip().split("...")))
                        for one in prints.splitlines()]

            def is_as_written():
                self.last = self.shell(f"{line} && echo succeeded", None)
                return all(re.search(one, self.last) for one in [*patterns, "succeeded"])

            # The command that starts empty nodes ends with an error while they wait to be restored.
            if "waits to join" in prints:
                self.shell(line, None)
                continue
            if not poll(is_as_written):
                self.fail(f"$ {line}\n{self.last}")

    def everything(self, port):
        client, found = self.connect(port), {}
        for database in range(3):
            eventually(lambda: client("SELECT", database))
            found |= {(database, key): value
                      for key, value in eventually(lambda: contents(client)).items()}
        return found

    def write(self, port, generation):
        client = self.connect(port)
        for database in range(2):
            client("SELECT", database)
            for number in range(generation, 1500, generation):
                client.many([("SET", f"{port}-text-{number}", f"{generation}" * 100),
                             ("HSET", f"hash-{number % 50}", f"{port}-{number}", generation),
                             ("INCRBY", f"count-{number % 20}", number),
                             ("DEL", f"{port}-text-{number // 2}")])

    def await_regions(self):
        for region in REGIONS:
            check = f"meridian region check {region} && echo succeeded"
            eventually(lambda: "succeeded" in self.shell(check, None))

    def await_parts(self):
        uploads = self.folder / "disk/.minio.sys/multipart"
        known = set(uploads.rglob("part.1"))
        return lambda: eventually(lambda: set(uploads.rglob("part.1")) - known)

    def test_all_regions_come_back_from_the_encrypted_bucket_alone(self):
        self.sandbox(regions=3, nodes=3, options="--no-wan-emulation", has_home=True)
        home = self.connect(7131)
        self.fill_home(home, 30)
        fill(home)
        for port in REGIONS.values():
            self.write(port, 1)
        self.follow("Make a backup")
        self.write(7331, 7)
        self.kill_the_command()
        self.kill_the_service()
        self.await_regions()
        self.follow("Make a backup")
        self.says(f"{BACKUP} --keep 1", 0, "pruned 3 backups")
        wanted = self.everything(7131)

        self.shell("meridian dev down && rm -r home/data/* topology.yaml")
        self.name_errors()
        self.follow("Restore all regions from nothing")
        again = "meridian restore s3://backups/us-east"
        eventually(lambda: "lost nothing" in self.shell(again, None))
        self.await_regions()
        for region, port in REGIONS.items():
            found = self.everything(port)
            differences = [key for key in wanted | found if wanted.get(key) != found.get(key)]
            print(f"{region}: {len(found)} keys, {len(differences)} differences")
            self.assertEqual(differences, [])
        self.fill_the_bucket()

    def kill_the_command(self):
        wait = self.await_parts()
        backup = self.start(f"{BACKUP} --mb-per-second 20", "killed.log")
        wait()
        backup.kill()
        self.assertEqual(backup.wait(), -9)
        self.says(CHECK, 0, "backup 1 of us-east is intact")

    def kill_the_service(self):
        wait = self.await_parts()
        backup = self.start(f"{BACKUP} --mb-per-second 20", "survivor.log")
        wait()
        self.minio.kill()
        self.minio.wait()
        self.assertIsNone(backup.poll())
        self.start_minio()
        self.assertEqual(backup.wait(), 0, (self.folder / "survivor.log").read_text())
        self.says(CHECK, 0, "backup 3 of us-east is intact")

    def name_errors(self):
        self.says(f"{CHECK} --encryption-key other.key", 2, "is encrypted with another key")
        self.says(f"AWS_SECRET_ACCESS_KEY=wrong {CHECK}", 2, "SignatureDoesNotMatch")
        self.says(f"AWS_CA_BUNDLE= {CHECK}", 2, "certificate")
        self.says("meridian restore s3://absent/us-east", 2, "NoSuchBucket")
        self.says("meridian restore 's3://backups/a b+ü&='", 2, "there is no backup")
        self.shell("mv disk/backups/us-east/1/1-3.zst disk/backups/aside")
        self.says(CHECK, 1, "s3://backups/us-east/1/1-3.zst is missing")
        self.shell("mv disk/backups/aside disk/backups/us-east/1/1-3.zst")

    def fill_the_bucket(self):
        self.shell("meridian backup 's3://backups/a b+ü&=' --without-homes")
        self.says("meridian restore 's3://backups/a b+ü&=' --check", 0, "is intact")
        free = shutil.disk_usage(self.folder / "disk").free
        self.shell(f"fallocate --length {free - 20_000_000} disk/other")
        self.says(BACKUP, 4, "the bucket is full")
        self.says(CHECK, 0, "is intact")
        self.shell(f"rm disk/other && {BACKUP} --keep 1 && {CHECK}")


if __name__ == "__main__":
    unittest.main()
