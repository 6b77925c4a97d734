"""Stands in for the kubelets, the DNS and the proxies of a cluster, by way of engine.py."""

import base64
import contextlib
import os
import re
import signal
import ssl
import threading
import urllib.error
import urllib.request
from pathlib import Path

from tests.containers.control_plane import CORE, NAMESPACE, PORT
from tests.containers.engine import BRIDGE_ADDRESS

DOMAIN = f"{NAMESPACE}.svc.cluster.local"
SLICES = f"/apis/discovery.k8s.io/v1/namespaces/{NAMESPACE}/endpointslices"
PROBER = urllib.request.build_opener(
    urllib.request.ProxyHandler({}),
    urllib.request.HTTPSHandler(context=ssl._create_unverified_context()))


class Pod:
    def __init__(self, description, folder):
        self.name, self.uid = description["metadata"]["name"], description["metadata"]["uid"]
        self.spec, self.folder = description["spec"], folder / self.uid
        [self.wanted] = self.spec["containers"]
        self.group = self.spec["securityContext"]["fsGroup"]
        self.container = self.status = self.token = None
        self.has_started = self.is_stopping = False

    def passes(self, probe):
        if probe not in self.wanted:
            return True
        ask = self.wanted[probe]["httpGet"]
        [port] = [port["containerPort"] for port in self.wanted["ports"]
                  if port["name"] == ask["port"]]
        url = f"{ask['scheme'].lower()}://{self.container.address}:{port}{ask['path']}"
        try:
            PROBER.open(url, timeout=self.wanted[probe]["timeoutSeconds"]).close()
        except OSError:
            return False
        return True

    def environment(self):
        variables = {"KUBERNETES_SERVICE_HOST": BRIDGE_ADDRESS,
                     "KUBERNETES_SERVICE_PORT": str(PORT)}
        for variable in self.wanted.get("env", []):
            if "valueFrom" in variable:
                assert variable["valueFrom"]["fieldRef"]["fieldPath"] == "metadata.name"
            variables[variable["name"]] = variable.get("value", self.name)
        return variables


class Kubelet:
    """`events` has a pod's name and "ready", "stopping" or its exit status, in their order."""

    def __init__(self, api, test):
        self.api, self.test = api, test
        self.pods, self.events, self.failure = {}, [], None
        self.ended = threading.Event()
        self.thread = threading.Thread(target=self.loop)
        self.thread.start()

    def close(self):
        self.ended.set()
        self.thread.join()
        for pod in self.pods.values():
            if pod.container:
                pod.container.stop(signal.SIGKILL)
        self.check()

    def check(self):
        if self.failure:
            raise AssertionError("the kubelet has failed") from self.failure

    def pod(self, prefix):
        [pod] = [pod for pod in list(self.pods.values()) if pod.name.startswith(prefix)]
        return pod

    def loop(self):
        try:
            while not self.ended.wait(0.5):
                self.sources = {(kind, item["metadata"]["name"]): item.get("data", {})
                                for kind in ["configmaps", "secrets"] for item in
                                self.api.get(f"{CORE}/{kind}?labelSelector=owner!=helm")["items"]}
                for description in self.api.get(f"{CORE}/pods")["items"]:
                    if description["spec"].get("nodeName"):
                        self.follow(description)
                self.publish_names()
        except Exception as failure:
            self.failure = failure

    def follow(self, description):
        uid = description["metadata"]["uid"]
        pod = self.pods.setdefault(uid, Pod(description, self.test.folder / "pods"))
        try:
            if "deletionTimestamp" in description["metadata"]:
                self.end(pod)
            else:
                self.keep_running(pod)
        except urllib.error.HTTPError as error:
            # The pod was deleted or replaced meanwhile.
            if error.code not in (404, 409):
                raise

    def end(self, pod):
        if pod.container and pod.container.process.poll() is None:
            if not pod.is_stopping:
                pod.is_stopping = True
                self.events.append((pod.name, "stopping"))
                os.kill(pod.container.pid, signal.SIGTERM)
            return
        code = self.reap(pod) if pod.container else None
        if not pod.status or pod.status["phase"] == "Running":
            self.report(pod, "Succeeded" if code == 0 else "Failed")
        del self.pods[pod.uid]
        self.api.send("DELETE", f"{CORE}/pods/{pod.name}",
                      {"gracePeriodSeconds": 0, "preconditions": {"uid": pod.uid}})

    def reap(self, pod):
        code = pod.container.wait()
        self.events.append((pod.name, code))
        pod.container, pod.has_started = None, False
        return code

    def keep_running(self, pod):
        if pod.status and pod.status["phase"] != "Running":
            return
        mounts = [(self.volume(pod, mount["name"]), mount["mountPath"],
                   "ro" if mount.get("readOnly") else "rw") for mount in pod.wanted["volumeMounts"]]
        if not all(source for source, _, _ in mounts):
            return
        if not pod.container:
            variables, context = pod.environment(), pod.spec["securityContext"]
            for source in pod.wanted.get("envFrom", []):
                secret = {"secretName": source["secretRef"]["name"]}
                variables |= self.files_of(pod, "secret", secret)
            arguments = [re.sub(r"\$\((\w+)\)", lambda name: variables[name[1]], word)
                         for word in pod.wanted["args"]]
            pod.container = self.test.launch(
                *arguments, mounts=mounts, environment=variables, label=pod.name,
                user=f"{context['runAsUser']}:{context['runAsGroup']}")
        elif pod.container.process.poll() is not None:
            code = self.reap(pod)
            if pod.spec["restartPolicy"] == "Never":
                return self.report(pod, "Failed" if code else "Succeeded")
        elif not pod.has_started:
            pod.has_started = pod.passes("startupProbe") and pod.passes("livenessProbe")
        self.report(pod, "Running", pod.has_started and pod.passes("readinessProbe"))

    def report(self, pod, phase, is_ready=False):
        status = {"phase": phase, "conditions": [{"type": "Ready", "status": str(is_ready)}],
                  "containerStatuses": [{"name": pod.wanted["name"], "ready": is_ready}]}
        if pod.container:
            status |= {"podIP": pod.container.address, "podIPs": [{"ip": pod.container.address}]}
        if status != pod.status:
            self.api.send("PATCH", f"{CORE}/pods/{pod.name}/status",
                          {"metadata": {"uid": pod.uid}, "status": status})
            pod.status = status
            if is_ready:
                self.events.append((pod.name, "ready"))

    def volume(self, pod, name):
        """Returns the volume's folder, brought up to date, or None while its source is missing."""
        [volume] = [volume for volume in pod.spec["volumes"] if volume["name"] == name]
        folder = pod.folder / name
        if claim := volume.get("persistentVolumeClaim"):
            if not folder.exists():
                disk = self.api.get(f"{CORE}/persistentvolumeclaims/{claim['claimName']}")
                path = Path(self.api.get(f"/api/v1/persistentvolumes/{disk['spec']['volumeName']}")
                            ["spec"]["hostPath"]["path"])
                os.chown(path, 0, pod.group)
                path.chmod(0o2775)
                pod.folder.mkdir(parents=True, exist_ok=True)
                folder.symlink_to(path)
            return folder
        if "emptyDir" in volume:
            folder.mkdir(parents=True, exist_ok=True)
            folder.chmod(0o777)
            return folder
        [(kind, source)] = [entry for entry in volume.items() if entry[0] != "name"]
        files = self.files_of(pod, kind, source)
        if files is None:
            return None
        folder.mkdir(parents=True, exist_ok=True)
        for file, text in files.items():
            with contextlib.suppress(FileNotFoundError):
                if (folder / file).read_text() == text:
                    continue
            fresh = folder / "..new"
            fresh.write_text(text)
            os.chown(fresh, 0, pod.group)
            fresh.chmod(source["defaultMode"])
            fresh.replace(folder / file)
        return folder

    def files_of(self, pod, kind, source):
        if kind == "configMap":
            return self.sources.get(("configmaps", source["name"]))
        if kind == "secret":
            data = self.sources.get(("secrets", source["secretName"]))
            return data and {name: base64.b64decode(text).decode() for name, text in data.items()}
        assert kind == "projected", kind
        account = f"{CORE}/serviceaccounts/{pod.spec['serviceAccountName']}"
        pod.token = pod.token or self.api.create(f"{account}/token", "", spec={})["status"]["token"]
        return {"token": pod.token, "namespace": NAMESPACE,
                **self.sources["configmaps", "kube-root-ca.crt"]}

    def publish_names(self):
        """A service's name leads straight to one of its ready endpoints, on the same ports."""
        names = {}
        for entry in self.api.get(SLICES)["items"]:
            service = f"{entry['metadata']['labels']['kubernetes.io/service-name']}.{DOMAIN}"
            for endpoint in entry["endpoints"] or []:
                if endpoint["conditions"]["ready"]:
                    names[service] = endpoint["addresses"][0]
                    if "hostname" in endpoint:
                        names[f"{endpoint['hostname']}.{service}"] = endpoint["addresses"][0]
        if names != self.test.network.names:
            self.test.network.names = names
            self.test.network.publish()
