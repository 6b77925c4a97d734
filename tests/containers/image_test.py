"""Tries the image with no configuration, as docs/containers.md tells a new user to."""

import os
import re
import signal
import ssl
import unittest
from pathlib import Path

from tests.containers.engine import VOLUME, ContainerTest, run
from tests.harness import ROOT
from tests.harness.checks import eventually


def password_of(container):
    return container.execute("meridian-container", "password").strip()


def server_of(container):
    """Returns the folder in /proc of the only child of the container's first process."""
    [child] = Path(f"/proc/{container.pid}/task/{container.pid}/children").read_text().split()
    return Path("/proc", child)


class ImageTest(ContainerTest):
    def create(self, *arguments, mounts=(), volume="data", names=("meridian",), **options):
        return self.start(*arguments, names=names,
                          mounts=[(self.volume(volume), VOLUME, "rw"), *mounts], **options)

    def serve(self, *arguments, **options):
        container = self.create(*arguments, **options)
        container.await_health()
        return container

    def first_start(self):
        container = self.serve()
        password = password_of(container)
        self.assertNotIn(password, container.logs())
        return container, container.execute("meridian-container", "ca"), password

    def test_the_archive_has_the_name_and_the_ports_of_the_manual(self):
        self.assertEqual({tag.split("/")[-1] for tag in self.image.tags}, {"meridian:latest"})
        self.assertEqual(set(self.image.config["ExposedPorts"]),
                         {"6379/tcp", "7101/tcp", "26379/tcp"})
        self.assertEqual(set(self.image.config["Volumes"]), {VOLUME})

    def test_redis_benchmark_and_sidekiq_run(self):
        container, authority, password = self.first_start()
        file = self.folder / "ca.pem"
        file.write_text(authority)
        report = container.beside("redis-benchmark", "--tls", "--cacert", file, "-a", password,
                                  "-n", "300", "--csv")
        for test in ["PING_INLINE", "SET", "INCR", "LPUSH", "RPOP", "ZADD", "LRANGE_600", "MSET"]:
            self.assertIn(f'\n"{test}', report)
        self.connect("meridian", authority, password)("FLUSHALL")
        url = f"rediss://:{password}@localhost:6379"
        life = container.beside("ruby", ROOT / "tests/queues/programs/sidekiq_life.rb", url, url,
                                env=os.environ | {"SSL_CERT_FILE": str(file)})
        self.assertIn("the statistics count the jobs", life)

    def test_data_and_password_outlive_a_stop_and_a_kill(self):
        container, authority, password = self.first_start()
        self.connect("meridian", authority, password)("RPUSH", "list", "stopped")
        self.assertEqual(container.stop(), 0)
        self.assertRegex(container.logs(), r"local-1: stopped\n$")
        container = self.serve()
        self.assertEqual(password_of(container), password)
        self.connect("meridian", authority, password)("RPUSH", "list", "killed")
        container.stop(signal.SIGKILL)
        self.serve()
        found = self.connect("meridian", authority, password)("LRANGE", "list", 0, -1)
        self.assertEqual(found.items, (b"stopped", b"killed"))

    def test_a_given_password_serves_redis_benchmark_and_sidekiq_without_tls(self):
        container = self.serve(environment={"MERIDIAN_PASSWORD": "chosen-word",
                                            "MERIDIAN_REDIS_TLS": "optional"})
        self.assertNotRegex(container.logs(), "password|chosen-word")
        self.assertRaisesRegex(OSError, "NOAUTH", self.connect("meridian"), "GET", "key")
        url = "redis://:chosen-word@localhost:6379"
        life = container.beside("ruby", ROOT / "tests/queues/programs/sidekiq_life.rb", url, url)
        self.assertIn("the statistics count the jobs", life)
        self.assertIn('\n"MSET', container.beside("redis-benchmark", "-a", "chosen-word",
                                                  "-n", "300", "--csv"))

    def test_a_given_password_lasts_only_while_it_is_given(self):
        secrets = self.folder / "secrets"
        secrets.mkdir()
        (secrets / "redis").write_bytes(b"from a $file\\\r\n")
        container = self.serve(mounts=[(secrets, "/mnt", "ro")],
                               environment={"MERIDIAN_PASSWORD_FILE": "/mnt/redis"})
        authority = container.execute("meridian-container", "ca")
        self.assertEqual(self.connect("meridian", authority, "from a $file\\")("INCR", "n"), 1)
        container.stop()
        for forgetful in ([], ["node", "local-1"], ["credentials"]):
            container = self.create(*forgetful)
            self.assertEqual(container.wait(), 2)
            self.assertIn("which every start needs", container.logs())
        (self.volume("data") / "credentials/password-is-given").unlink()
        container, _, printed = self.first_start()
        with self.assertRaisesRegex(OSError, "WRONGPASS"):
            self.connect("meridian", authority, "from a $file\\")
        self.assertEqual(self.connect("meridian", authority, printed)("INCR", "n"), 2)
        container.stop()
        container = self.serve(environment={"MERIDIAN_PASSWORD": "next"})
        container.execute(*re.search(r"unless you have run: (.*)", container.logs())[1].split())
        self.assertRaisesRegex(OSError, "WRONGPASS", self.connect, "meridian", authority, printed)
        self.assertEqual(self.connect("meridian", authority, "next")("INCR", "n"), 3)

    def test_it_runs_as_an_ordinary_user_and_asks_for_the_password(self):
        container, authority, _ = self.first_start()
        self.assertRegex((server_of(container) / "status").read_text(),
                         r"^Name:\tmeridiand\n(.*\n)*Uid:(\t999){4}\n")
        self.assertNotIn("PRIVATE", authority)
        with self.assertRaisesRegex(OSError, "NOAUTH"):
            self.connect("meridian", authority)("GET", "key")
        with self.assertRaisesRegex(OSError, "WRONGPASS"):
            self.connect("meridian", authority, "guess")

    def test_the_command_line_needs_no_options_and_makes_another_password(self):
        container, authority, _ = self.first_start()
        self.assertRegex(container.execute("meridian", "status"), r"local-1 +local +up +yes")
        password = container.execute("meridian", "credentials", "token", "web", "--role", "write")
        self.assertEqual(self.connect("meridian", authority, password.strip())("INCR", "n"), 1)

    def test_an_encrypted_backup_is_made_and_restored_under_a_read_only_root(self):
        container, authority, password = self.first_start()
        client = self.connect("meridian", authority, password)
        client("RPUSH", "list", "saved")
        container.execute("sh", "-c", f"umask 077; echo {os.urandom(32).hex()} > key")
        backup = ["saved", "--encryption-key", "key"]
        container.execute("meridian", "backup", *backup, "--region", "local")
        client("DEL", "list")
        container.execute("meridian", "restore", *backup, "--home", "queues", "--replace")
        self.assertEqual(client("LPOP", "list"), b"saved")

    def test_the_certificate_follows_the_host_name(self):
        container, authority, password = self.first_start()
        self.network.names["cache.example"] = container.address
        with self.assertRaises(ssl.SSLCertVerificationError):
            self.connect("cache.example", authority)
        container.stop()
        self.serve(names=["cache.example"], environment={"MERIDIAN_HOST": "cache.example"})
        self.assertEqual(self.connect("cache.example", authority, password)("INCR", "n"), 1)

    def test_a_restart_gives_a_reissued_certificate_its_host_name_back(self):
        container, authority, password = self.first_start()
        container.execute("meridian", "credentials", "issue")
        container.stop()
        self.serve()
        self.assertEqual(self.connect("meridian", authority, password)("INCR", "n"), 1)

    def test_credentials_can_be_made_beforehand_and_given_without_the_ca(self):
        keys = self.volume("keys", f"{VOLUME}/credentials")
        maker = self.start("credentials", mounts=[(keys, f"{VOLUME}/credentials", "rw")])
        self.assertEqual(maker.wait(), 0, maker.logs())
        (keys / "authority.keys").unlink()
        container = self.serve(mounts=[(keys, f"{VOLUME}/credentials", "ro")], names=["localhost"])
        client = self.connect("localhost", container.execute("meridian-container", "ca"),
                              password_of(container))
        self.assertEqual(client("INCR", "n"), 1)

    def test_a_first_start_that_was_interrupted_is_completed(self):
        container = self.serve()
        container.stop()
        for name in ["credentials/app.keys", "credentials/admin.keys", "certified.yaml"]:
            (self.volume("data") / name).unlink()
        _, authority, password = self.first_start()
        self.assertEqual(self.connect("meridian", authority, password)("LPUSH", "list", 1), 1)

    def test_plaintext_lasts_only_while_it_is_asked_for(self):
        container = self.serve(environment={"MERIDIAN_PLAINTEXT": "yes"})
        self.assertIn("no TLS and no password", container.logs())
        self.connect("meridian")("RPUSH", "list", "plain")
        container.execute("env", "MERIDIAN_CREDENTIALS=", "meridian", "status")
        self.assertEqual(container.stop(), 0)
        _, authority, password = self.first_start()
        self.assertEqual(self.connect("meridian", authority, password)("LPOP", "list"), b"plain")

    def test_any_user_who_owns_the_volume_will_do(self):
        run("chown", "--recursive", "1234:1234", self.volume("data"))
        refused = self.create()
        self.assertEqual(refused.wait(), 2)
        self.assertIn(f"user 999 cannot write to {VOLUME}", refused.logs())
        self.assertTrue(password_of(self.serve(user="1234:1234")))

    def test_memory_and_threads_follow_the_files_of_a_cgroup(self):
        cases = {
            "2": ({"memory.max": 600 << 20, "cpu.max": "50000 100000"}, True),
            "1": ({"memory/memory.limit_in_bytes": 600 << 20, "cpu/cpu.cfs_quota_us": 100000,
                   "cpu/cpu.cfs_period_us": 100000}, True),
            "no-quota": ({"memory.max": 600 << 20, "cpu.max": "max 100000"}, False),
        }
        groups = Path("/proc/self/cgroup").read_text()
        for name, (files, has_quota) in cases.items():
            for file, value in files.items():
                (self.folder / name / file).parent.mkdir(parents=True, exist_ok=True)
                (self.folder / name / file).write_text(f"{value}\n")
            container = self.serve(mounts=[(self.folder / name, "/sys/fs/cgroup", "ro")],
                                   environment={"MERIDIAN_PLAINTEXT": "yes"})
            # The node reads the files of those versions that this machine's kernel lists.
            if re.search(r"[:,]cpu[:,]" if name == "1" else "0::", groups):
                threads = [file.read_text() for file in server_of(container).glob("task/*/comm")]
                self.assertEqual("connections\n" in threads,
                                 not has_quota and len(os.sched_getaffinity(0)) > 1, name)
            if (":memory:" if name == "1" else "0::") in groups:
                metrics = container.execute("curl", "--silent", "http://127.0.0.1:7101/metrics")
                [budget] = re.findall(r"(?m)^meridian_node_memory_budget_bytes (\S+)$", metrics)
                self.assertEqual(float(budget), 300 << 20, name)
            self.assertEqual(container.stop(), 0)

    def test_a_stop_during_the_first_start_leaves_a_volume_that_serves(self):
        container = self.create()
        eventually(lambda: (self.volume("data") / "local-1").exists())
        self.assertIn(container.stop(), [0, 128 + signal.SIGTERM])
        _, authority, password = self.first_start()
        client = self.connect("meridian", authority, password)
        self.assertEqual(client("LPUSH", "list", 1), 1)

    def test_wrong_settings_are_refused(self):
        for arguments, environment, complaint in [
            ([], {"MERIDIAN_PASSWORD": "secret", "MERIDIAN_PLAINTEXT": "yes"}, "TLS=optional"),
            ([], {"MERIDIAN_PASSWORD": ""}, "is empty"),
            ([], {"MERIDIAN_PASSWORD_FILE": "/absent"}, "names no file"),
            ([], {"MERIDIAN_PASSWORD": "a", "MERIDIAN_PASSWORD_FILE": "/a"}, "not both"),
            ([], {"MERIDIAN_PLAINTEXT": "false"}, "must be yes or no"),
            ([], {"MERIDIAN_HOST": "a b"}, "one host name"),
            (["--memory", "1M"], {}, "at least 128M"),
            (["node"], {}, "needs its name"),
            (["node", "other"], {}, "no such node"),
        ]:
            container = self.create(*arguments, environment=environment)
            self.assertEqual(container.wait(), 2, container.logs())
            self.assertIn(complaint, container.logs())


if __name__ == "__main__":
    unittest.main()
