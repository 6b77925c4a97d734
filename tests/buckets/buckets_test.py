"""Backs up into a mock S3 service, and restores from it. minio_test.py has a real one."""

import collections
import os
import threading
import unittest

from tests.buckets.bucket_case import BucketTest
from tests.buckets.mock_s3 import KEY_ID, SECRET, MockS3, Refusal
from tests.harness.checks import eventually
from tests.harness.web import fetch_metrics

PREFIX = "a b+c&ü=/us-east"
URL = f"'s3://backups/{PREFIX}'"
KEY = "--encryption-key backup.key"
PLAIN = f"{URL} --unencrypted"


class MockTest(BucketTest):
    def setUp(self):
        super().setUp()
        self.s3 = self.enterContext(MockS3())
        self.use_service(self.s3.environment)

    def listed(self, place=URL):
        lines = self.shell(f"meridian backup {place} --list {KEY}").splitlines()
        return [int(line.split()[0]) for line in lines[1:]]

    def has_age(self, port=7101):
        return "meridian_node_backup_age_seconds" in fetch_metrics(port)

    def fail_each_request_in_turn(self):
        """Each request about a home's snapshot is refused, and then loses its reply."""
        tries = collections.Counter()

        def fault(request):
            if "home" not in request.key:
                return None
            kind = request.command, *request.query.items()
            tries[kind] += 1
            if tries[kind] == 1:
                raise Refusal(503, "SlowDown")
            if tries[kind] == 2 and request.command == "POST":
                raise Refusal(200, "InternalError")
            if tries[kind] == 2 and request.command == "GET":
                return "half"
            return "silence" if tries[kind] == 2 + (request.command == "POST") else None

        self.s3.fault = fault

    def test_an_encrypted_chain_with_a_home_comes_back_through_faults(self):
        self.sandbox(has_home=True)
        client = self.connect(7131)
        client.many([("SET", f"key-{number}", "in clear") for number in range(200)])
        self.fill_home(client, 9)
        wanted = client("LRANGE", "list-3", 0, -1)
        self.fail_each_request_in_turn()
        self.says(f"meridian backup {URL} {KEY}", 0, "backup 1 of us-east")
        self.assertIn("2", [query.get("partNumber") for _, _, query, _ in self.s3.requests])
        self.assertTrue(self.has_age())
        self.shell("meridian put later yes")
        self.says(f"meridian backup {URL} {KEY} --keep 1 --mb-per-second 500", 0, "pruned 1 ")
        self.assertEqual(self.listed(), [2])
        self.says(f"meridian backup {URL} {KEY} --list", 0, " incremental")
        self.assertNotIn(f"{PREFIX}/1/2-home.zst", self.s3.objects)
        self.assertFalse([body for body in self.s3.objects.values() if b"us-east" in body])

        self.shell("meridian dev down && rm -r home/data/* && meridian dev up")
        eventually(lambda: "lost nothing" in self.shell(f"meridian restore {URL} {KEY}", None))
        self.assertTrue(any(resumed for *_, resumed in self.s3.requests))
        client = self.connect(7131)
        self.assertEqual(client("MGET", *[f"key-{n}" for n in range(200)]).items,
                         (b"in clear",) * 200)
        client("SELECT", 2)
        self.assertEqual(client("LRANGE", "list-3", 0, -1), wanted)
        self.says("meridian get later", 0, "yes")

        self.s3.fault = lambda request: None
        before = set(self.s3.objects)
        self.s3.capacity = sum(map(len, self.s3.objects.values())) + 8_600_000
        self.says(f"meridian backup {URL} {KEY} --full", 4, "3/2-home.zst: the bucket is full")
        self.assertEqual(set(self.s3.objects) - before, {f"{PREFIX}/3/claim"})
        self.assertEqual(self.s3.uploads, {})

        self.shell("meridian backup saved")
        self.start("meridian restore saved --home queues --replace --mb-per-second 0.1", "slow.log")
        eventually(lambda: "run the restore again" in self.shell("meridian backup other", None))

    def test_what_goes_wrong_is_named(self):
        self.sandbox()
        self.says(f"meridian restore {URL}", 2, "there is no backup in s3://backups/a b")
        self.says(f"meridian backup {URL} {KEY}", 0, "this backup of us-east is empty")
        self.says(f"meridian backup {URL} {KEY} --keep 1", 1, "nothing is pruned")
        self.says(f"meridian backup {URL} {KEY} --prune --keep 1", 1, "nothing is pruned")
        self.assertEqual(self.listed(), [1, 2])
        self.assertFalse(self.has_age())
        self.shell(f"meridian put cart milk && meridian backup {URL} {KEY}")
        self.check_keys()
        self.check_damage()
        self.check_settings()
        self.check_overlap()

    def check_keys(self):
        before = dict(self.s3.objects)
        self.says("meridian backup s3://backups", 2, "--encryption-key FILE, or --unencrypted")
        self.says(f"meridian backup {PLAIN} {KEY}", 2, "excludes")
        for command in ["restore", "backup", "backup --full", "backup --prune --keep 1"]:
            place = URL if command == "restore" else PLAIN
            self.says(f"meridian {command} {place}", 2, "is encrypted; pass --encryption-key")
            self.says(f"meridian {command} {URL} --encryption-key other.key", 2, "another key")
        self.says(f"meridian backup {URL} --encryption-key topology.yaml", 2, "topology.yaml")
        self.says(f"meridian backup {URL} --encryption-key ''", 2, "cannot read")
        self.assertEqual(self.s3.objects, before)
        self.shell("meridian backup s3://backups --unencrypted")
        self.shell("meridian restore s3://backups/ --check")
        self.says(f"meridian backup s3://backups {KEY}", 2, "1/manifest is not encrypted")
        for _ in range(2):
            self.shell("MERIDIAN_BACKUP_KEY_FILE=backup.key meridian backup folder --full --keep 1")
        self.assertEqual(sorted(os.listdir(self.folder / "folder")), ["2", "lock"])
        self.shell(f"meridian restore folder --check {KEY}")
        self.says("meridian restore folder --check", 2, "is encrypted")
        self.check_damaged_headers()

    def check_damaged_headers(self):
        rows = min(self.folder.glob("folder/2/*.zst")).name
        for name in ("description", rows, "manifest"):
            file = self.folder / "folder/2" / name
            whole = file.read_bytes()
            for damaged in (whole[:8] + bytes(8) + whole[16:], bytes(len(whole))):
                file.write_bytes(damaged)
                self.says(f"meridian restore folder --check {KEY}", 1, f"2/{name} is damaged")
            if name != "manifest":
                file.write_bytes(whole)
        self.says("meridian backup folder --full", 2, "is encrypted; pass --encryption-key")
        self.says("meridian backup folder --full --encryption-key other.key", 2, "the same")
        self.shell(f"meridian backup folder --full {KEY} && meridian restore folder --check {KEY}")
        (self.folder / "folder/4").symlink_to("4")  # Even root cannot list this.
        for command in ("restore folder --check", "backup folder --prune --keep 1"):
            self.says(f"meridian {command} {KEY}", 4, "cannot list folder/4")

    def check_damage(self):
        objects, check = self.s3.objects, f"meridian restore {URL} {KEY} --check"
        prune = f"meridian backup {URL} {KEY} --prune --keep 1"
        for name in [name for name in objects if "/3/" in name and "claim" not in name]:
            whole = objects[name]
            for damaged in [whole[:-1], whole[:60] + bytes([whole[60] ^ 1]) + whole[61:],
                            objects[f"{PREFIX}/2/manifest"]]:
                objects[name] = damaged
                self.says(check, 1, f"s3://backups/{name} is damaged")
            self.says(prune, 1, "nothing is pruned")
            del objects[name]
            if "manifest" in name:
                self.says(check, 0, "backup 3 is incomplete, so backup 2 is used")
            else:
                self.says(check, 1, f"s3://backups/{name} is missing")
                self.says(prune, 1, "nothing is pruned")
            objects[name] = whole
        self.assertEqual(self.listed(), [1, 2, 3])

        def refuse_rows(request):
            if request.key.endswith(".zst"):
                raise Refusal(500, "InternalError")

        self.s3.fault = refuse_rows
        self.says(f"AWS_MAX_ATTEMPTS=2 {check}", 4, "the mock says so (tried 2 times)")
        self.s3.fault = lambda request: None

    def check_settings(self):
        listing = f"meridian backup {URL} {KEY} --list"
        unset = "AWS_ACCESS_KEY_ID= AWS_SECRET_ACCESS_KEY="
        for variables, complaint in [
            ("AWS_ENDPOINT_URL=", "set AWS_ENDPOINT_URL"),
            ("AWS_SECRET_ACCESS_KEY=wrong", "SignatureDoesNotMatch"),
            ("AWS_SECRET_ACCESS_KEY=", "set both"),
            ("AWS_ACCESS_KEY_ID='two\nlines'", "line break"),
            ("AWS_MAX_ATTEMPTS=0", "positive number"),
            (unset, "a bucket needs credentials"),
        ]:
            self.says(f"{variables} {listing}", 2, complaint)
        self.shell(f'AWS_SECRET_ACCESS_KEY="$AWS_SECRET_ACCESS_KEY\n" {listing}')
        for place, complaint in [("s3://other", "NoSuchBucket"), ("s3://", "is not like"),
                                 ("s3://backups/../x", "is not like"), ("gs://b", "is neither")]:
            self.says(f"meridian backup {place} {KEY}", 2, complaint)
        self.shell(f"AWS_ENDPOINT_URL_S3=$AWS_ENDPOINT_URL/{{bucket}}/ {listing}")

        file = self.folder / ".aws/credentials"
        file.parent.mkdir()
        file.touch(0o600)
        file.write_text(f"# A comment.\n[a.b]\naws_access_key_id = {KEY_ID}\n"
                        f"aws_secret_access_key={SECRET}\naws_session_token = t+/=\n")
        self.says(f"{unset} {listing}", 2, "under [default]")
        self.s3.session_token = "t+/="
        self.shell(f"{unset} AWS_PROFILE=a.b {listing}")
        self.s3.session_token = None

    def check_overlap(self):
        """An upload of the earlier run lands after the later run has ended."""
        is_held, may_land = threading.Event(), threading.Event()
        self.addCleanup(may_land.set)

        def hold(request):
            if request.command == "PUT" and request.key.endswith("/4/description"):
                is_held.set()
                may_land.wait()

        self.s3.fault = hold
        earlier = self.start(f"meridian backup {URL} {KEY}", "earlier.log")
        eventually(is_held.is_set)
        self.says(f"meridian put cart tea && meridian backup {URL} {KEY}", 0, "backup 5 of")
        may_land.set()
        self.assertEqual(earlier.wait(), 4)
        self.says("cat earlier.log", 0, "a later backup into the same place has begun")
        self.shell(f"meridian backup {URL} {KEY} --prune --keep 2 --keep-days 1")
        self.assertEqual(self.listed(), [1, 2, 3, 5])
        self.assertFalse([name for name in self.s3.objects if "/4/" in name])
        self.shell(f"meridian restore {URL} {KEY} --check")

    def test_a_run_whose_files_a_later_one_prunes_reports_no_damage(self):
        self.sandbox()
        is_held, may_land = threading.Event(), threading.Event()
        self.addCleanup(may_land.set)

        def hold(request):
            if request.command == "PUT" and request.key.endswith("/1/description"):
                is_held.set()
                may_land.wait()

        self.s3.fault = hold
        self.shell("meridian put cart milk")
        earlier = self.start(f"meridian backup {PLAIN}", "earlier.log")
        eventually(is_held.is_set)
        self.says(f"meridian backup {PLAIN} --keep 1", 0, "backup 2 of")
        may_land.set()
        self.assertEqual(earlier.wait(), 4)
        self.says("cat earlier.log", 0, "a later backup into the same place has begun")

    def test_a_schedule_does_not_bury_the_backups_of_a_region_that_awaits_its_restore(self):
        scheduled = f"meridian backup {URL} {KEY} --keep 1"
        self.sandbox(has_home=True)
        self.connect(7131).many([("SET", "cart", "milk"), ("SELECT", 2), ("RPUSH", "jobs", "a")])
        self.shell(scheduled)

        self.sandbox(has_home=True)
        refusal = "has lost writes that backup 1 holds of cache, sessions, default, jobs"
        self.says(scheduled, 2, refusal)
        client = self.connect(7131)
        client.many([("SET", "cart", "tea"), ("SELECT", 2), ("SET", "heartbeat", 1)])
        self.says(f"{scheduled} --full", 2, refusal)
        self.assertEqual(self.listed(), [1])
        self.assertFalse(self.has_age())

        self.says(f"meridian restore {URL} {KEY}", 1, "this command with `--home queues --replace`")
        self.says(scheduled, 2, "backup 1 holds of jobs, so")
        self.says(f"meridian restore {URL} {KEY} -n jobs", 2, "this command with `--replace`")
        self.shell(f"meridian restore {URL} {KEY} -n jobs --replace")
        self.assertEqual(client("LPOP", "jobs"), b"a")
        self.assertNotIn("has lost", self.shell(scheduled))
        [restored] = self.listed()

        self.sandbox(has_home=True)
        self.says(f"meridian backup {URL} {KEY}", 2, "--accept-loss")
        self.says(f"{scheduled} --accept-loss", 2, "excludes")
        self.assertEqual(self.listed(), [restored])
        self.says(f"meridian backup {URL} {KEY} --accept-loss", 0, f"now needs --backup {restored}")
        told = self.shell(f"meridian restore {URL} {KEY}")
        self.assertIn("this backup is empty", told)
        self.assertNotIn("lost nothing", told)
        self.says(f"meridian put cart rice && {scheduled}", 0, "pruned 2 ")

    def test_a_region_that_lacks_writes_makes_no_good_backup(self):
        self.sandbox(regions=2)
        self.shell("meridian region check eu-west --wait 90")
        self.shell("meridian put cart milk -r eu-west && meridian dev cut us-east eu-west")
        self.shell("meridian put bag tea -r us-east")
        self.says(f"meridian backup {PLAIN} -r eu-west", 0, "is stale. eu-west lacks")
        self.assertFalse(self.has_age(7201))
        self.shell("meridian dev kill us-east-gw-1")
        self.says(f"meridian backup {PLAIN} -r eu-west", 0, "may be stale. No gateway of us-east")
        self.assertEqual([self.has_age(7101), self.has_age(7201)], [False, True])
        self.says(f"meridian backup {URL}-whole --unencrypted", 1, "--region us-east accepts that")

    def test_a_revoked_token_stays_revoked_after_all_disks_are_lost(self):
        self.sandbox(options="--encrypted")
        self.shell("meridian credentials token web --role write && meridian put cart milk")
        read = "meridian get cart --credentials home/credentials/web.keys"
        self.shell(f"{read} && meridian credentials revoke home/credentials/web.keys")
        self.shell("meridian credentials token reader --role read")
        self.says(f"meridian backup {PLAIN} --credentials home/credentials/reader.keys", 2,
                  'answers: "reader" has the role read')
        self.shell(f"meridian backup {PLAIN}")
        self.shell("meridian dev down && rm -r home/data/* && meridian dev up")
        self.assertNotIn("revoked", self.shell(read, 1))
        self.says(f"meridian restore {URL}", 0, "1 tokens are revoked again")
        self.says(read, None, "was revoked")
        self.assertNotIn("revoked", self.shell(f"meridian restore {URL}"))
        del self.s3.objects[f"{PREFIX}/2/revocations"]
        self.says(f"meridian restore {URL}", 0, "holds no revocations")

    def test_an_older_backup_gets_the_revocations_of_those_beside_it(self):
        self.sandbox(regions=2, options="--encrypted")
        self.shell("meridian put cart milk")
        for name, region in (("first", "us-east"), ("later", "us-east"), ("far", "eu-west")):
            self.shell(f"meridian credentials token {name} && "
                       f"meridian credentials revoke home/credentials/{name}.keys && "
                       f"meridian backup s3://backups/{region} -r {region} {KEY}")
        for option in ("", "--key cart"):
            self.shell("meridian dev down && rm -r home/data/* && meridian dev up")
            self.says(f"meridian restore s3://backups/us-east/ --backup 1 {KEY} {option}", 0,
                      "3 tokens are revoked again")
        self.says("meridian get cart --credentials home/credentials/far.keys", None, "was revoked")

    def test_the_servers_do_not_load_libcurl(self):
        for program in ["meridian", "meridiand", "meridian-gateway"]:
            needed = self.shell(f"readelf --dynamic $(command -v {program})")
            self.assertEqual("libcurl" in needed, program == "meridian", program)


if __name__ == "__main__":
    unittest.main()
