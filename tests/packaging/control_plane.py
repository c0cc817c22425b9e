"""A real Kubernetes API server, scheduler and controllers, with machines and volumes that are only objects."""
import http.client
import json
import os
import secrets
import ssl
from pathlib import Path

from suite import attempt, start, wait_for

NAMESPACE = "/api/v1/namespaces/default"
TOKEN = secrets.token_hex()
CONTROLLERS = ("statefulset,disruption,persistentvolume-binder,pvc-protection,garbagecollector,"
               "serviceaccount,root-ca-cert-publisher")


def api(path, method="GET", body=None):
    """Returns the reply, which after a failure is a Status object."""
    connection = http.client.HTTPSConnection("127.0.0.1", 6443, context=ssl.create_default_context(cafile="tls/ca.crt"))
    try:
        connection.request(method, path, body and json.dumps(body), {
            "Authorization": f"Bearer {TOKEN}",
            "Content-Type": "application/strategic-merge-patch+json" if method == "PATCH" else "application/json"})
        return json.load(connection.getresponse())
    finally:
        connection.close()


def change(path, method, body=None):
    reply = api(path, method, body)
    assert reply.get("status") != "Failure", reply
    return reply


def start_control_plane():
    """Needs the certificate in tls/. The default namespace enforces the restricted pod security standard."""
    Path("tokens.csv").write_text(f"{TOKEN},admin,admin,system:masters\n")
    Path("kubeconfig").write_text(json.dumps({
        "apiVersion": "v1", "kind": "Config", "current-context": "test",
        "clusters": [{"name": "test", "cluster": {"server": "https://127.0.0.1:6443", "certificate-authority": "tls/ca.crt"}}],
        "users": [{"name": "test", "user": {"token": TOKEN}}],
        "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}]}))
    os.environ["KUBECONFIG"] = os.path.abspath("kubeconfig")

    start("etcd", "etcd", "--data-dir=etcd")
    start("apiserver", "kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", "--bind-address=127.0.0.1",
          "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.0.0.0/24",
          "--tls-cert-file=tls/tls.crt", "--tls-private-key-file=tls/tls.key", "--token-auth-file=tokens.csv",
          "--authorization-mode=RBAC", "--service-account-issuer=test", "--service-account-key-file=tls/tls.crt",
          "--service-account-signing-key-file=tls/tls.key", "--disable-admission-plugins=TaintNodesByCondition")
    wait_for("the API server", lambda: attempt(
        "curl", "--fail", "--cacert", "tls/ca.crt", "https://127.0.0.1:6443/readyz").returncode == 0)
    options = ["--kubeconfig=kubeconfig", "--leader-elect=false", "--secure-port=0"]
    start("controllers", "kube-controller-manager", *options, f"--controllers={CONTROLLERS}", "--root-ca-file=tls/ca.crt",
          "--flex-volume-plugin-dir=plugins")
    # The scheduler can reject a pod from a stale copy of a claim that was just bound. No further event arrives,
    # and by default it tries again only after five minutes.
    start("scheduler", "kube-scheduler", *options, "--pod-max-in-unschedulable-pods-duration=1s")

    change(NAMESPACE, "PATCH", {"metadata": {"labels": {"pod-security.kubernetes.io/enforce": "restricted"}}})
    for number, zone in enumerate("aaabbc"):
        name = f"machine{number}"
        change("/api/v1/nodes", "POST", {
            "metadata": {"name": name, "labels": {"kubernetes.io/hostname": name, "kubernetes.io/arch": "amd64",
                                                  "topology.kubernetes.io/zone": f"zone-{zone}"}},
            "status": {"capacity": {"cpu": "8", "memory": "32Gi", "pods": "10"}}})
    for number in range(20):
        change("/api/v1/persistentvolumes", "POST", {
            "metadata": {"name": f"volume{number}"},
            "spec": {"capacity": {"storage": "10Gi"}, "accessModes": ["ReadWriteOnce"], "hostPath": {"path": "/unused"}}})
