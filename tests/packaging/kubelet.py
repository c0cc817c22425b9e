"""A stand-in for the kubelet and DNS, which runs the scheduled pods in the image's file system.

Pods share a network, so each binds a new loopback address instead of 0.0.0.0. Resources are not limited.
"""
import base64
import os
import re
import signal
import threading
import time
import traceback
from pathlib import Path

from container import Container, image_variables, shared_directory, stop
from control_plane import NAMESPACE, api, change
from suite import attempt, run, start

pods = {}  # the newest pod of each name


def start_kubelet():
    def fail(error):
        traceback.print_exception(error.exc_value)
        os._exit(1)

    threading.excepthook = fail
    Path("hosts").write_text("127.0.0.1 localhost\n")
    run("mount", "--bind", "hosts", "/etc/hosts")  # only in the suite's mount namespace
    threading.Thread(target=follow_pods, daemon=True).start()


def follow_pods():
    known = {}
    while True:
        for manifest in api(f"{NAMESPACE}/pods")["items"]:
            metadata = manifest["metadata"]
            if "nodeName" not in manifest["spec"]:
                continue
            if metadata["uid"] not in known:
                pod = known[metadata["uid"]] = pods[metadata["name"]] = Pod(manifest, f"127.0.1.{len(known) + 10}")
                with open("hosts", "r+") as hosts:  # never truncated, because pods are reading it
                    hosts.write("127.0.0.1 localhost\n" + "".join(f"{p.address} {p.host}\n" for p in pods.values()))
                pod.start()
            if "deletionTimestamp" in metadata:
                known[metadata["uid"]].deleted.set()
        time.sleep(1)


def secret(name):
    return {key: base64.b64decode(value).decode() for key, value in api(f"{NAMESPACE}/secrets/{name}")["data"].items()}


class Pod(threading.Thread):
    def __init__(self, manifest, address):
        super().__init__(name=manifest["metadata"]["name"], daemon=True)
        self.manifest = manifest
        self.spec = manifest["spec"]
        self.address = address
        self.host = f"{self.spec['hostname']}.{self.spec['subdomain']}.default.svc.cluster.local"
        assert api(f"{NAMESPACE}/services/{self.spec['subdomain']}")["spec"]["publishNotReadyAddresses"]
        self.volumes = {volume["name"]: self.make_volume(volume) for volume in self.spec["volumes"]}
        self.deleted = threading.Event()
        self.is_ready = False
        self.container = self.process = None

    def run(self):
        if all(self.launch(spec).wait() == 0 for spec in self.spec.get("initContainers", [])):
            (spec,) = self.spec["containers"]
            while not self.deleted.is_set():
                self.launch(spec)
                self.probe(spec)
                self.report(False)
                stop(self.process, signal.SIGTERM, self.spec["terminationGracePeriodSeconds"])
                self.deleted.wait(10)
        self.deleted.wait()
        change(f"{NAMESPACE}/pods/{self.name}", "DELETE", {"gracePeriodSeconds": 0})

    def launch(self, spec):
        variables = image_variables() | {
            "LOGKV_BIND": self.address, "KUBERNETES_SERVICE_HOST": "127.0.0.1", "KUBERNETES_SERVICE_PORT": "6443"}
        for source in spec.get("envFrom", []):
            variables |= secret(source["secretRef"]["name"])
        variables |= {entry["name"]: self.value_of(entry) for entry in spec["env"]}
        mounts = {mount["mountPath"]: self.volumes[mount["name"]] for mount in spec["volumeMounts"]}
        user = "{runAsUser}:{runAsGroup}".format_map(self.spec["securityContext"])
        self.container = Container(user, variables, mounts | {"/etc/hosts": "hosts"})
        command = [re.sub(r"\$\((\w+)\)", lambda match: variables.get(match[1], match[0]), word)
                   for word in spec["command"] + spec.get("args", [])]
        self.process = start(self.name, *self.container(*command))
        return self.process

    def probe(self, spec):
        """Returns when the container has ended or must stop. All probes have the readiness probe's period."""
        results = {"startupProbe": [], "livenessProbe": [], "readinessProbe": []}

        def has_reached(probe, threshold):
            count = spec[probe][threshold]
            return results[probe][-count:] == [threshold == "successThreshold"] * count

        while not self.deleted.wait(spec["readinessProbe"]["periodSeconds"]) and self.process.poll() is None:
            for probe in ["livenessProbe", "readinessProbe"] if any(results["startupProbe"]) else ["startupProbe"]:
                results[probe].append(attempt(*self.container(*spec[probe]["exec"]["command"])).returncode == 0)
            assert not has_reached("livenessProbe", "failureThreshold"), f"{self.name} fails its liveness probe"
            if has_reached("readinessProbe", "failureThreshold" if self.is_ready else "successThreshold"):
                self.report(not self.is_ready)

    def report(self, is_ready):
        # A rolling update waits until the pod is available, which the controller derives from the time of the transition.
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        ready = {"type": "Ready", "status": str(is_ready), "lastTransitionTime": now}
        change(f"{NAMESPACE}/pods/{self.name}/status", "PATCH", {"status": {"phase": "Running", "conditions": [ready]}})
        self.is_ready = is_ready

    def value_of(self, entry):
        match entry:
            case {"valueFrom": {"secretKeyRef": {"name": name, "key": key}}}:
                return secret(name)[key]
            case {"valueFrom": {"fieldRef": {"fieldPath": path}}}:
                section, field = path.split(".")
                return self.manifest[section][field]
        return entry["value"]

    def make_volume(self, volume):
        directory = f"volumes/{self.address}-{volume['name']}"
        files, mode = {}, 0
        match volume:
            case {"persistentVolumeClaim": {"claimName": claim}}:
                directory = "volumes/" + api(f"{NAMESPACE}/persistentvolumeclaims/{claim}")["spec"]["volumeName"]
                os.makedirs(f"{directory}/lost+found", 0o700, exist_ok=True)
            case {"secret": {"secretName": name, "defaultMode": mode}}:
                files = secret(name)
            case {"projected": {"sources": [{"serviceAccountToken": token}, {"configMap": config}], "defaultMode": mode}}:
                issued = change(f"{NAMESPACE}/serviceaccounts/{self.spec['serviceAccountName']}/token", "POST", {"spec": {}})
                files = api(f"{NAMESPACE}/configmaps/{config['name']}")["data"] | {token["path"]: issued["status"]["token"]}
            case _:
                assert "emptyDir" in volume, volume
        shared_directory(directory)
        for name, content in files.items():
            file = Path(directory, name)
            file.write_text(content)
            file.chmod(mode)
            os.chown(file, 0, self.spec["securityContext"]["fsGroup"])
        return directory
