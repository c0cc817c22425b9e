#!/usr/bin/env python3
"""Follows the procedures of docs/operate/kubernetes.md with Helm, a real control plane and the image."""
import json
import re
import signal
import time
from pathlib import Path

import artifacts
from container import stop
from control_plane import NAMESPACE, api, change, start_control_plane
from kubelet import pods, secret, start_kubelet
from services import BACKUP_KEY, S3_VARIABLES, make_certificate, redis, start_s3
from suite import CHECKOUT, expect, log, main, refused, run, wait_for

CHART = CHECKOUT / "deploy/chart"
VALUES = {
    "image": {"repository": "localhost/logkv"},
    "args": [],
    "cluster": {"enabled": True, "zones": True, "shards": 2},
    "tls": {"secret": "tls"},
    "backup": {"repository": "s3://backups/cluster", "keySecret": "backup-key", "environmentSecret": "s3"},
    "monitoring": {"dashboard": True},
    "minReadySeconds": 1,
    "env": [{"name": "LOGKV_JAVA_OPTIONS", "value": "-Xmx256m -XX:TieredStopAtLevel=1"}],
}
SECOND = "backup.repository=s3://backups/second,tls.verifyClients=true"
STANDALONE = f"{SECOND},cluster.enabled=false,cluster.zones=false"
acknowledged = {"a": set(), "b": set()}  # the members of a set in each shard


def helm(*settings, action=("upgrade", "--install", "logkv")):
    return ["helm", *action, CHART, "--values=values.json", *(f"--set={setting}" for setting in settings)]


def deploy(*settings):
    run(*helm(*settings))
    wait_for("the rollout", is_rolled_out)


def is_rolled_out():
    found = api("/apis/apps/v1/namespaces/default/statefulsets/logkv")
    status = found["status"]
    return status.get("observedGeneration") == found["metadata"]["generation"] and all(
        status.get(count) == found["spec"]["replicas"] for count in ["replicas", "updatedReplicas", "readyReplicas"])


def uninstall():
    run("helm", "uninstall", "logkv")
    change(f"{NAMESPACE}/persistentvolumeclaims?labelSelector=app.kubernetes.io/instance=logkv", "DELETE")
    wait_for("the deletion", lambda: not api(f"{NAMESPACE}/persistentvolumeclaims")["items"])


def ready_pods():
    return [pod for pod in list(pods.values()) if pod.is_ready]


def ask(*command, pod=None):
    return redis("-c", "-h", (pod or ready_pods()[0]).host, *command, password=secret("logkv-password")["password"], tls=True)


def cluster(*arguments):
    pod = pods["logkv-0"]
    return run(*pod.container("logkv", "cluster", *arguments, f"--server={pod.host}:6379", "--tls-ca=/etc/logkv/tls/ca.crt"))


def write():
    """Returns whether both shards have acknowledged a write."""
    member = str(time.time_ns())
    for key, members in acknowledged.items():
        if ask("sadd", key, member) == "1":
            members.add(member)
    return all(member in members for members in acknowledged.values())


def check_writes():
    wait_for("a write", write)
    for key, members in acknowledged.items():
        wait_for(f"all members of {key}", lambda k=key, m=members: m <= set(ask("smembers", k).split()), 10)


def check_cluster(nodes):
    wait_for("a healthy cluster", lambda: ready_pods()[nodes - 1:] and all(
        run(*pod.container("sh", "-c", "logkv-health || :")) == "ok" for pod in ready_pods()))
    assert len(ask("cluster", "nodes").splitlines()) == nodes
    check_writes()


def wait_for_backup():
    begun = time.monotonic()

    def is_backed_up(pod):
        waited = time.monotonic() - begun
        info = ask("info", "persistence", pod=pod)
        return "backup_status:ok" in info and float(re.search(r"backup_lag_seconds:(\S+)", info)[1]) < waited - 1

    wait_for("the backup", lambda: all(map(is_backed_up, ready_pods())))


def lose_volume(name):
    pod = pods[name]
    stop(pod.process, signal.SIGKILL)
    change(f"{NAMESPACE}/persistentvolumeclaims/data-{name}", "DELETE")
    change(f"{NAMESPACE}/pods/{name}", "DELETE")
    wait_for("the new pod", lambda: pods[name] is not pod and is_rolled_out())
    assert pods[name].volumes["data"] != pod.volumes["data"]


def lint_and_bad_values():
    Path("values.json").write_text(json.dumps(VALUES))
    run(*helm("monitoring.prometheus=true", SECOND, action=["lint", "--strict"]))
    expect('up{job="default/logkv"}', run(*helm("monitoring.prometheus=true", action=["template", "logkv"])))
    for setting, reason in [("cluster.nodes=2", "nodes"), ("backup.keysecret=k", "keysecret"),
                            ("image.repository=", "image.repository"), ("restore.until=1h ago", "restore.from")]:
        refused(reason, *helm(setting, action=["template"]))


def control_plane_starts():
    make_certificate("*.logkv-pods.default.svc.cluster.local")
    start_s3()
    start_control_plane()
    start_kubelet()
    for name, content in [("tls", {file.name: file.read_text() for file in Path("tls").iterdir()}),
                          ("backup-key", {"backup.key": BACKUP_KEY}), ("s3", S3_VARIABLES)]:
        change(f"{NAMESPACE}/secrets", "POST", {"metadata": {"name": name}, "stringData": content})


def install_forms_a_cluster_in_three_zones():
    deploy()
    check_cluster(3)
    advice = re.search(r" -- (logkv cluster status .*)", run("helm", "get", "notes", "logkv"))[1]
    status = run(*pods["logkv-0"].container(*advice.split()))
    for zone in "abc":
        expect(f"zone-{zone}", status)
    assert ask("eval", "return 6 * 7", 0) == "42"


def rolling_update_keeps_a_majority():
    def is_done():
        assert len(ready_pods()) >= 2
        write()
        return is_rolled_out()

    old = ready_pods()
    VALUES["args"].append("--compression=zstd")
    Path("values.json").write_text(json.dumps(VALUES))
    run(*helm())
    wait_for("the update", is_done, 600)
    assert [pod.process.returncode for pod in old] == [0, 0, 0]
    check_cluster(3)


def second_disruption_is_refused():
    def evict(name):
        return api(f"{NAMESPACE}/pods/{name}/eviction", "POST",
                   {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}})["code"]

    assert [evict("logkv-1"), evict("logkv-2")] == [201, 429]
    wait_for("the eviction", lambda: not is_rolled_out())
    refused("logkv-1 is not ready", *helm())
    check_cluster(3)


def node_replaces_a_lost_volume():
    lose_volume("logkv-0")
    check_cluster(3)


def scaling_up_and_down():
    first = ready_pods()
    deploy("cluster.nodes=4")
    check_cluster(4)
    cluster("rebalance")
    refused("logkv-3 is still a member", *helm())
    cluster("remove", pods["logkv-3"].host + ":6379")
    wait_for("the removed node's exit", lambda: ready_pods() == first)
    deploy()
    change(f"{NAMESPACE}/persistentvolumeclaims/data-logkv-3", "DELETE")
    check_cluster(3)
    assert ready_pods() == first


def lost_cluster_is_restored():
    restore = "restore.from=s3://backups/cluster"
    refused("belongs to a cluster", *helm(restore))
    wait_for_backup()
    for pod in ready_pods():
        stop(pod.process, signal.SIGKILL)
    uninstall()
    deploy(restore)
    check_writes()
    deploy()
    check_cluster(3)
    wait_for_backup()
    uninstall()


def server_restores_a_lost_volume():
    for members in acknowledged.values():
        members.clear()
    deploy(STANDALONE)
    check_writes()
    wait_for_backup()
    lose_volume("logkv-0")
    check_writes()


def server_is_restored_to_a_point_in_time():
    wait_for_backup()
    restore = time.strftime("restore.from=s3://backups/second,restore.until=%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    wait_for_backup()
    assert ask("flushall") == "OK"
    wait_for_backup()
    run(*helm(STANDALONE, restore))
    wait_for("the refusal to overwrite", lambda: "nothing was restored" in log("logkv-0"))
    uninstall()
    deploy(STANDALONE, restore)
    check_writes()
    wait_for_backup()


def server_becomes_a_cluster():
    refused("cluster.fromStandalone", *helm(SECOND))
    deploy(SECOND, "cluster.fromStandalone=true")
    deploy(SECOND)
    check_cluster(3)
    wait_for_backup()
    uninstall()


def defaults_run_a_server():
    run("helm", "install", "logkv", CHART, "--set=image.repository=localhost/logkv")
    wait_for("the rollout", is_rolled_out)
    assert redis("-h", pods["logkv-0"].host, "set", "k", "v", password=secret("logkv-password")["password"]) == "OK"


main(artifacts.image, lint_and_bad_values, control_plane_starts, install_forms_a_cluster_in_three_zones,
     rolling_update_keeps_a_majority, second_disruption_is_refused, node_replaces_a_lost_volume, scaling_up_and_down,
     lost_cluster_is_restored, server_restores_a_lost_volume, server_is_restored_to_a_point_in_time,
     server_becomes_a_cluster, defaults_run_a_server)
