"""Runs Kubernetes' own etcd, API server, controllers and scheduler on the containers' bridge."""

import json
import secrets
import ssl
import subprocess
import urllib.error
import urllib.request

from tests.containers.engine import BRIDGE_ADDRESS, run
from tests.harness.checks import eventually

PORT = 6443
NAMESPACE = "meridian"
CORE = f"/api/v1/namespaces/{NAMESPACE}"
CONTROLLERS = ("statefulset,deployment,replicaset,job,disruption,endpointslice,garbagecollector,"
               "serviceaccount,root-ca-cert-publisher,persistentvolume-binder")


class ControlPlane:
    def __init__(self, folder, logs, add_cleanup):
        self.folder, self.logs, self.add_cleanup = folder, logs, add_cleanup
        self.token, self.config = secrets.token_hex(), folder / "kubeconfig"
        self.url = f"https://{BRIDGE_ADDRESS}:{PORT}"
        key, certificate = folder / "api.key", folder / "api.pem"
        run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=api",
            "-addext", f"subjectAltName=IP:{BRIDGE_ADDRESS}", "-keyout", key, "-out", certificate)
        (folder / "tokens").write_text(f"{self.token},admin,admin,system:masters\n")
        self.write_config(certificate)
        self.opener = urllib.request.build_opener(
            urllib.request.ProxyHandler({}),
            urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=certificate)))

        self.start("etcd", f"--data-dir={folder}/etcd", "--unsafe-no-fsync")
        self.start("kube-apiserver", "--etcd-servers=http://127.0.0.1:2379",
                   f"--advertise-address={BRIDGE_ADDRESS}", f"--secure-port={PORT}",
                   f"--tls-cert-file={certificate}", f"--tls-private-key-file={key}",
                   f"--token-auth-file={folder}/tokens", "--authorization-mode=RBAC",
                   f"--service-account-key-file={certificate}",
                   f"--service-account-signing-key-file={key}",
                   f"--service-account-issuer={self.url}",
                   "--service-cluster-ip-range=10.89.0.0/24",
                   "--disable-admission-plugins=TaintNodesByCondition")
        eventually(lambda: self.send("GET", "/readyz"), 240)
        shared = [f"--kubeconfig={self.config}", "--leader-elect=false", "--secure-port=0"]
        self.start("kube-controller-manager", *shared, f"--controllers={CONTROLLERS}",
                   f"--root-ca-file={certificate}")
        self.start("kube-scheduler", *shared)
        self.create("/api/v1/namespaces", NAMESPACE,
                    labels={"pod-security.kubernetes.io/enforce": "restricted"})
        eventually(lambda: self.get(f"{CORE}/serviceaccounts/default"))

    def write_config(self, certificate):
        self.config.touch(0o600)
        self.config.write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "test",
            "clusters": [{"name": "test", "cluster": {"server": self.url,
                                                      "certificate-authority": str(certificate)}}],
            "users": [{"name": "test", "user": {"token": self.token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}]}))

    def start(self, *command):
        with (self.logs / f"{command[0]}.log").open("w") as log:
            process = subprocess.Popen(command, stdout=log, stderr=log)
        self.add_cleanup(process.wait)
        self.add_cleanup(process.kill)

    def send(self, method, path, body=None):
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        request = urllib.request.Request(
            self.url + path, body and json.dumps(body).encode(), method=method,
            headers={"Authorization": f"Bearer {self.token}", "Content-Type": kind})
        try:
            with self.opener.open(request, timeout=60) as answer:
                return answer.read()
        except urllib.error.HTTPError as error:
            with error:
                error.msg = error.read().decode()
            raise

    def get(self, path):
        return json.loads(self.send("GET", path))

    def create(self, path, name, labels=None, **fields):
        return json.loads(self.send("POST", path,
                                    {"metadata": {"name": name, "labels": labels}, **fields}))

    def add_machine(self, name, zone):
        room = {"cpu": "16", "memory": "64Gi", "pods": "100"}
        self.create("/api/v1/nodes", name,
                    {"topology.kubernetes.io/zone": zone, "kubernetes.io/hostname": name},
                    status={"capacity": room, "allocatable": room})

    def add_disk(self, name):
        path = self.folder / "disks" / name
        path.mkdir(parents=True)
        self.create("/api/v1/persistentvolumes", name, spec={
            "capacity": {"storage": "20Gi"}, "accessModes": ["ReadWriteOnce"],
            "hostPath": {"path": str(path)}})
