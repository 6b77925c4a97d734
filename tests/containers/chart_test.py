"""Installs, upgrades and grows the Helm chart under Kubernetes' own control plane."""

import base64
import concurrent.futures
import contextlib
import json
import os
import re
import shutil
import tempfile
import unittest
import urllib.error

from tests.buckets.mock_s3 import MockS3
from tests.containers.control_plane import CORE, NAMESPACE, ControlPlane
from tests.containers.engine import BRIDGE_ADDRESS, VOLUME, ContainerTest, run
from tests.containers.kubelet import DOMAIN, SLICES, Kubelet
from tests.harness import ROOT
from tests.harness.checks import eventually

CHART = ROOT / "packaging/helm"
EXAMPLE = ["--values", CHART / "three-regions.yaml", "--set", "image=meridian:1"]
BACKUP = "backup.to=s3://backups,backup.bucketSecret=bucket,adminSecret=admin"
NODES = ["us-east-a-0", "us-east-b-0", "us-east-c-0"]
GATEWAYS = ["us-east-gw-0", "us-east-gw-1"]
SYSTEM = {
    "image": "meridian:1",
    "regions": {"us-east": {"id": 1, "zones": ["east-1", "east-2", "east-3"]},
                "eu-west": {"id": 2, "zones": ["west-1"], "gateways": 1}},
    "topology": {
        "system": "shop", "epoch": 1, "partitions": 16, "limits": {"value_bytes": 2097152},
        "placements": {"everywhere": {"id": 1, "replicas": {"us-east": 3, "eu-west": 1}},
                       "queues": {"id": 2, "replicas": {"us-east": 3}, "home": "us-east"}},
        "namespaces": {"default": {"id": 1, "placement": "everywhere"},
                       "db": {"id": 100, "placement": "queues", "databases": "0-15"}}},
    "nodes": {"env": {"MERIDIAN_MEMORY": "256M", "MERIDIAN_HINTS_MB": 1048576}},
}


def helm(*arguments, config="/dev/null", code=0):
    with tempfile.TemporaryDirectory() as home:
        return run("helm", "--namespace", NAMESPACE, *arguments, code=code,
                   env={"PATH": os.environ["PATH"], "HOME": home, "KUBECONFIG": str(config)})


def topology_of(*values):
    """Cuts the file out as the manual does."""
    rendered = helm("template", "us-east", CHART, *values, "-s", "templates/topology.yaml")
    return run("sed", "-n", "s/^    //p", input=rendered)


def pod_name(pod):
    return f"{pod}.{pod.rsplit('-', 2)[0]}-pods.{DOMAIN}"


class TemplateTest(unittest.TestCase):
    def test_the_example_passes_the_linter(self):
        helm("lint", "--strict", CHART, *EXAMPLE, "--set", "region=us-east")

    def test_the_chart_has_the_version_of_the_project(self):
        [version] = re.findall(r"project\(Meridian VERSION (\S+)",
                               (ROOT / "CMakeLists.txt").read_text())
        self.assertIn(f"appVersion: {version}\n", (CHART / "Chart.yaml").read_text())

    def test_other_clusters_dial_the_hosts_that_are_given(self):
        topology = topology_of(*EXAMPLE, "--set", "regions.eu-west.wanHosts={a.example,b.example}")
        self.assertRegex(topology, r'eu-west-gw-1: .* wan: \{host: "b.example", port: 7129\}')

    def test_only_values_that_ask_for_the_sentinel_port_get_it(self):
        self.assertEqual(topology_of(*EXAMPLE).count(", sentinel: 26379}"), 9)
        rendered = helm("template", "us-east", CHART, *EXAMPLE)
        self.assertIn("{name: sentinel, port: 26379, targetPort: sentinel}", rendered)
        self.assertEqual(rendered.count("{name: sentinel, containerPort: 26379}"), 3)
        with tempfile.NamedTemporaryFile("w") as values:
            print(json.dumps(SYSTEM), file=values, flush=True)
            self.assertNotIn("sentinel", helm("template", "us-east", CHART, "-f", values.name))

    def test_only_values_that_name_prefixes_merge_them(self):
        self.assertNotIn("prefixes", topology_of(*EXAMPLE))
        with tempfile.NamedTemporaryFile("w") as values:
            text = (CHART / "three-regions.yaml").read_text()
            print(text.replace("# local-strict:", "local-strict:"), file=values, flush=True)
            self.assertRegex(topology_of("--values", values.name, "--set", "image=meridian:1"),
                             r"prefixes:\s+- 'session:'\s+- 'cache:'\n")

    def test_every_server_leaves_its_service_before_it_stops(self):
        rendered = helm("template", "us-east", CHART, *EXAMPLE)
        waits = re.findall(r'preStop:\s+exec: \{command: \[sleep, "10"\]\}', rendered)
        self.assertEqual(len(waits), rendered.count("kind: StatefulSet"))

    def test_prometheus_gets_the_token_of_its_own_secret(self):
        self.assertNotIn("PodMonitor", helm("template", "us-east", CHART, *EXAMPLE))
        self.assertIn('{credentials: {name: "watch", key: token}}',
                      helm("template", "us-east", CHART, *EXAMPLE, "--set", "monitorSecret=watch"))

    def test_backups_are_unencrypted_only_on_request(self):
        for choice, count in [("backup.unencrypted=true", 1), ("backup.options={--unencrypted}", 1),
                              ("backup.keySecret=key", 0)]:
            rendered = helm("template", "us-east", CHART, *EXAMPLE, "--set", f"{BACKUP},{choice}")
            self.assertEqual(rendered.count('"--unencrypted"'), count, choice)

    def test_mistakes_are_named(self):
        for setting, complaint in [
            ("image=", "set image"),
            ("region=mars", "regions has no mars"),
            ("regions.us-east.namespace=other", "pass --namespace other"),
            ("regions.eu-west.wanHosts={a.example}", "each of its 2 gateways"),
            ("regions.us-east.nodesPerZone=0", "nodesPerZone"),
            ("regions.us-east.replicas=3", "replicas"),
            ("backup.to=/backups", "s3://"),
            ("backup.to=s3://backups", "needs backup.bucketSecret"),
            ("backup.to=s3://backups,backup.bucketSecret=bucket", "needs adminSecret"),
            (BACKUP, "needs either backup.keySecret"),
            (f"{BACKUP},backup.keySecret=key,backup.unencrypted=true", "needs either"),
            ("topology.epoch=null", "set topology.epoch"),
        ]:
            self.assertIn(complaint,
                          helm("template", "us-east", CHART, *EXAMPLE, "--set", setting, code=1))


class ClusterTest(ContainerTest):
    def setUp(self):
        super().setUp()
        self.api = ControlPlane(self.folder, self.kept_logs, self.addCleanup)
        for region in SYSTEM["regions"].values():
            for zone in region["zones"]:
                self.api.add_machine(f"machine-{zone}", zone)
        for number in range(5):
            self.api.add_disk(f"disk-{number}")
        self.kubelet = Kubelet(self.api, self)
        self.addCleanup(self.kubelet.close)
        self.background = self.enterContext(concurrent.futures.ThreadPoolExecutor())
        (self.folder / "system.json").write_text(json.dumps(SYSTEM))
        self.values = ["--values", self.folder / "system.json"]
        self.desk = self.volume("operator")
        shutil.rmtree(self.desk / "credentials")

    def helm(self, *arguments, code=0):
        return helm(*arguments, config=self.api.config, code=code)

    def deploy(self, region, *options, code=0):
        admin = ["--set", "adminSecret=admin"] if region == "us-east" else []
        return self.helm("upgrade", "--install", region, CHART, *self.values, *admin, *options,
                         code=code)

    def until(self, condition):
        return eventually(lambda: self.kubelet.check() or condition(), 180)

    def meridian(self, *arguments):
        """Runs the image's command line in the operator's folder."""
        container = self.start("meridian", *arguments, mounts=[(self.desk, VOLUME, "rw")])
        self.assertEqual(container.wait(), 0, container.logs())
        return container.logs()

    def store_secret(self, name, pattern):
        self.store_texts(name, {file.name: file.read_text()
                                for file in (self.desk / "credentials").glob(pattern)})

    def store_texts(self, name, texts):
        data = {key: base64.b64encode(text.encode()).decode() for key, text in texts.items()}
        with contextlib.suppress(urllib.error.HTTPError):
            self.api.create(f"{CORE}/secrets", name)
        self.api.send("PATCH", f"{CORE}/secrets/{name}", {"data": data})

    def make_credentials(self, verb, *names):
        (self.desk / "topology.yaml").write_text(topology_of(*self.values))
        self.meridian("credentials", verb, *names, "--topology", "topology.yaml")
        for region in SYSTEM["regions"]:
            self.store_secret(f"{region}-credentials", f"{region}-*.keys")
        self.store_secret("admin", "admin.keys")

    def ask(self, pod, *command):
        with contextlib.closing(self.connect(pod_name(pod), self.authority, self.password)) as link:
            return link(*command)

    def await_budget(self):
        budget = f"/apis/policy/v1/namespaces/{NAMESPACE}/poddisruptionbudgets/us-east-nodes"
        self.until(lambda: self.api.get(budget)["status"]["disruptionsAllowed"] == 1)

    def events_since(self, mark):
        return [event for event in self.kubelet.events[mark:] if "rollout" not in event[0]
                and "admin" not in event[0]]

    def test_the_life_of_a_system(self):
        self.install()
        self.check_zones_and_services()
        self.check_backup()
        self.check_budget()
        self.upgrade_under_load()
        self.roll_a_broken_upgrade_back()
        self.add_a_node()
        self.assertEqual(self.ask("eu-west-a-1", "LINDEX", "jobs", 0), b"first")

    def install(self):
        self.helm("install", "ap-south", CHART, *EXAMPLE, "--dry-run=server")
        self.make_credentials("init")
        self.password = self.meridian("credentials", "token", "app", "--role", "write").strip()
        self.deploy("us-east")
        self.deploy("eu-west", "--wait")
        self.deploy("us-east", "--wait")
        self.admin = self.kubelet.pod("us-east-admin").container
        self.authority = self.admin.execute("meridian-container", "ca")
        self.until(lambda: self.admin.succeeds("meridian", "status"))
        self.until(lambda: self.ask("eu-west-a-0", "LLEN", "jobs") == 0)
        self.ask("eu-west-a-0", "RPUSH", "jobs", "first")
        self.admin.execute("meridian", "put", "cart", "milk", "--region", "us-east")
        self.until(lambda: self.admin.succeeds("meridian", "get", "cart", "--region", "eu-west"))

    def check_zones_and_services(self):
        racks = re.findall(r'(\S+): \{id: \d+, rack: "(\S+)"', topology_of(*self.values))
        self.assertEqual(len(racks), 4)
        for name, rack in racks:
            self.assertEqual(self.kubelet.pod(name).spec["nodeName"], f"machine-{rack}")
        for service, pods in [("us-east", NODES), ("us-east-gw-1", ["us-east-gw-1"])]:
            [entry] = self.api.get(
                f"{SLICES}?labelSelector=kubernetes.io/service-name={service}")["items"]
            self.assertCountEqual([end["targetRef"]["name"] for end in entry["endpoints"]], pods)
            self.assertCountEqual([port["port"] for port in entry["ports"]],
                                  [port["port"] for port in
                                   self.api.get(f"{CORE}/services/{service}")["spec"]["ports"]])
        authority = self.folder / "ca.pem"
        authority.write_text(self.authority)
        self.assertEqual(run("redis-cli", "-h", self.network.names[f"us-east.{DOMAIN}"], "--tls",
                             "--cacert", authority, "-a", self.password, "LLEN", "jobs"), "1\n")

    def check_backup(self):
        """Runs the cron job at once, as `kubectl create job --from` does, and restores."""
        s3 = self.enterContext(MockS3(BRIDGE_ADDRESS))
        self.store_texts("bucket", s3.environment)
        self.store_texts("key", {"backup.key": "a" * 64})
        self.deploy("us-east", "--set", "backup.to=s3://backups/shop/,backup.bucketSecret=bucket,"
                    "backup.keySecret=key,backup.schedule=0 0 29 2 *")
        batch = f"/apis/batch/v1/namespaces/{NAMESPACE}"
        job = self.api.get(f"{batch}/cronjobs/us-east-backup")["spec"]["jobTemplate"]
        self.api.create(f"{batch}/jobs", "backup-now", spec=job["spec"])
        self.until(lambda: self.api.get(f"{batch}/jobs/backup-now")["status"].get("succeeded"))
        self.assertTrue(s3.objects["shop/us-east/1/manifest"].startswith(b"MRDSEAL1"))
        [admin] = self.until(lambda: [
            pod.container for pod in list(self.kubelet.pods.values())
            if "admin" in pod.name and "envFrom" in pod.wanted and pod.container])
        self.until(lambda: admin.succeeds("meridian", "--version"))
        self.ask("eu-west-a-0", "DEL", "jobs")
        admin.execute("meridian", "restore", "s3://backups/shop/us-east", "--home", "queues",
                      "--replace")
        self.assertEqual(self.ask("eu-west-a-0", "LINDEX", "jobs", 0), b"first")

    def check_budget(self):
        def evict(pod):
            self.api.create(f"{CORE}/pods/{pod}/eviction", pod, apiVersion="policy/v1",
                            kind="Eviction")

        self.await_budget()
        mark = len(self.kubelet.events)
        evict(NODES[1])
        with self.assertRaisesRegex(urllib.error.HTTPError, "429.*disruption budget"):
            evict(NODES[2])
        self.until(lambda: (NODES[1], "ready") in self.events_since(mark))
        self.await_budget()

    def upgrade_under_load(self):
        mark, count = len(self.kubelet.events), 0
        upgrade = self.background.submit(self.deploy, "us-east", "--set", "image=meridian:2")
        client = self.connect(pod_name("eu-west-a-0"), self.authority, self.password)
        client.link.settimeout(60)
        while not concurrent.futures.wait([upgrade], 0.05).done:
            count += 1
            self.assertEqual(client("INCR", "count"), count)
        upgrade.result()
        self.assertGreater(count, 0)
        self.assertEqual(self.events_since(mark), [
            (pod, event) for pod in NODES + GATEWAYS for event in ["stopping", 0, "ready"]])
        for pod in NODES + GATEWAYS:
            self.assertEqual(self.kubelet.pod(pod).wanted["image"], "meridian:2")
        self.values += ["--set", "image=meridian:2"]
        self.deploy("eu-west")

    def roll_a_broken_upgrade_back(self):
        mark = len(self.kubelet.events)
        upgrade = self.background.submit(self.deploy, "us-east", "--set",
                                         "nodes.env.MERIDIAN_MEMORY=1M", code=1)
        self.until(lambda: self.events_since(mark).count((NODES[0], 2)) >= 3)
        self.until(lambda: self.ask(NODES[1], "LLEN", "jobs") == 1)
        self.api.send("PATCH", f"/apis/batch/v1/namespaces/{NAMESPACE}/jobs/us-east-rollout",
                      {"spec": {"activeDeadlineSeconds": 1}})
        self.assertIn("us-east-rollout", upgrade.result())
        self.helm("rollback", "us-east")
        self.assertEqual([event for event in self.events_since(mark) if event[0] != NODES[0]], [])
        self.assertEqual(self.events_since(mark)[-1], (NODES[0], "ready"))

    def add_a_node(self):
        mark = len(self.kubelet.events)
        self.values += ["--set", "regions.eu-west.nodesPerZone=2,topology.epoch=2"]
        self.make_credentials("issue", "eu-west-a-1")
        for region in SYSTEM["regions"]:
            self.deploy(region)
        admin = self.kubelet.pod("us-east-admin").container
        self.until(lambda: admin.succeeds("grep", "eu-west-a-1", "/etc/meridian/topology.yaml"))
        self.until(lambda: pod_name("eu-west-a-1") in self.network.names)
        admin.execute("meridian", "topology", "apply", "/etc/meridian/topology.yaml",
                      "--version", "2", "--yes", "--watch")
        self.until(lambda: self.events_since(mark))
        self.assertEqual(self.events_since(mark), [("eu-west-a-1", "ready")])


if __name__ == "__main__":
    unittest.main()
