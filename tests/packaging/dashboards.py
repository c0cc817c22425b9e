#!/usr/bin/env python3
"""Runs the dashboard's queries and the alert rules in a Prometheus that scrapes a server and a node."""
import json
import re
import urllib.parse
import urllib.request
from pathlib import Path

import artifacts
from container import serve
from services import make_certificate, redis
from suite import CHECKOUT, log, main, run, start, wait_for

MONITORING = CHECKOUT / "deploy/chart/monitoring"
PASSWORD = "secret"
JOBS = {"logkv-server": (7001, []), "logkv-cluster": (7002, ["--cluster-init", "--shards=2"])}

# For each alert, a series without its job, a course that must not fire, and one that must: a value per minute.
COURSES = {
    "Down": ("up{}", "1x39 0", "0x40"),
    "Missing": ("up{}", "1x39 stale", "1x30 stale"),
    "Restarting": ("process_start_time_seconds{}", "1x30 2x10", "1+1x40"),
    "ReadOnly": ("logkv_writable{}", "1x40", "0x40"),
    "Corruption": ("logkv_corrupt_files{}", "0x40", "1x40"),
    "DiskFull": ("logkv_server_headroom_bytes{}", "100x40", "0x40"),
    "DiskLow": ("logkv_server_headroom_bytes{}", "300x40", "200x40"),
    "WritesRefused": ('logkv_server_errors_total{code="OOM"}', "1x38 2 2", "1+1x40"),
    "WritesStalled": ('logkv_stalls_seconds_sum{cause="backlog"}', "0+6x40", "0+30x40"),
    "RequestsDelayed": ('logkv_server_delay_seconds{cause="event_loop"}', "0.2x38 30 30", "0.2x30 2x10"),
    "TaskFailing": ("logkv_task_failures_total{}", "0x37 1x3", "0+1x40"),
    "ConnectionsRejected": ("logkv_server_rejected_connections_total{}", "5x40", "0+1x40"),
    "BackupFailing": ("logkv_server_backup_warnings{}", "0x38 1 1", "1x40"),
    "CertificateExpiring": ("logkv_server_certificate_expiry_timestamp_seconds{}", "700000x40", "500000x40"),
    "NoLeader": ("logkv_cluster_leaderless_shards{}", "0x39 1", "1x40"),
    "Degraded": ('logkv_cluster_warnings{kind="behind"}', "0x35 1x5", "1x40"),
    "FrequentElections": ("logkv_cluster_term{}", "1x34 2+1x6", "1+1x40"),
}


def prepare():
    artifacts.unpack(artifacts.archive(), "logkv", "--strip-components=1")


def api(path, **parameters):
    with urllib.request.urlopen(f"http://127.0.0.1:9090/api/v1/{path}?{urllib.parse.urlencode(parameters)}") as reply:
        return json.load(reply)["data"]


def query(expression):
    return api("query", query=expression)["result"]


def rules():
    return api("rules")["groups"][0]["rules"]


def prometheus_scrapes_with_tls_and_a_password():
    make_certificate()
    Path("password").write_text(PASSWORD)
    for job, (port, options) in JOBS.items():
        serve(job, "env", "LOGKV_JAVA_OPTIONS=-Xmx128m", "logkv/bin/logkv", "serve", job, f"--port={port}",
              f"--http-port={port + 100}", "--password-file=password", "--tls-cert=tls/tls.crt",
              "--tls-key=tls/tls.key", f"--backup={job}-backup", *options)
    Path("prometheus.json").write_text(json.dumps({
        "global": {"scrape_interval": "2s", "evaluation_interval": "2s"},
        "rule_files": [str(MONITORING / "alerts.yaml")],
        "scrape_configs": [{
            "job_name": job, "scheme": "https", "tls_config": {"ca_file": "tls/ca.crt"},
            "authorization": {"credentials_file": "password"},
            "static_configs": [{"targets": [f"127.0.0.1:{port + 100}"]}],
        } for job, (port, _) in JOBS.items()]}))
    start("prometheus", "prometheus", "--config.file=prometheus.json", "--web.listen-address=127.0.0.1:9090")
    wait_for("Prometheus", lambda: "Server is ready" in log("prometheus"))

    def has_seen_load():
        for port, _ in JOBS.values():
            for command in [["-r", 20, "set", "k", "v" * 100_000], ["get", "k"], ["eval", "return {err='OOM test'}", 0]]:
                redis("-p", port, *command, password=PASSWORD, tls=True)
        return all(len(query(f"sum by (job) (rate({metric}[1m])) > 0")) == len(JOBS)
                   for metric in ["logkv_server_errors_total", "jvm_gc_pause_seconds_sum", "logkv_appended_bytes_total"])

    wait_for("rates", has_seen_load, 90)


def every_query_has_data():
    dashboard = json.loads((MONITORING / "dashboard.json").read_text())
    queries = [target["expr"] for panel in dashboard["panels"] for target in panel.get("targets", [])]
    queries += [re.sub(r"label_values\((.*), (\w+)\)", r"count by (\2) (\1)", variable["query"])
                for variable in dashboard["templating"]["list"] if variable["type"] == "query"]
    filled = [text.replace("$job", job).replace("$instance", ".*").replace("$__rate_interval", "1m")
              for text in queries for job in JOBS if "logkv_cluster_" not in text or job == "logkv-cluster"]
    empty = [text for text in filled if not query(text)]
    assert not empty, "\n".join(empty)
    print(f"{len(queries)} queries")


def every_rule_reads_real_series():
    for rule in rules():
        assert rule["health"] == "ok", rule
        for selector in re.findall(r"\w+\{.*?\}", rule["query"]):
            assert query(selector), f"{rule['name']}: nothing matches {selector}"


def alerts_follow_the_servers():
    def active():
        return {rule["name"] for rule in rules() if rule["alerts"]} - {"LogKVWritesRefused"}

    wait_for("only the alert for a single node", lambda: active() == {"LogKVDegraded"}, 60)
    redis("-p", 7001, "shutdown", password=PASSWORD, tls=True)
    wait_for("the alert for the stopped server", lambda: "LogKVDown" in active(), 60)


def every_rule_fires_only_when_it_should():
    tests = []
    for rule in rules():
        series, *courses = COURSES[rule["name"].removeprefix("LogKV")]
        tests += [{
            "interval": "1m",
            "input_series": [{"series": series.replace("{", '{job="logkv",'), "values": course},
                             {"series": 'logkv_disk_bytes{job="logkv"}', "values": "1000x40"}],
            "promql_expr_test": [{
                "expr": f'count(ALERTS{{alertname="{rule["name"]}",alertstate="firing"}}) or vector(0)',
                "eval_time": "40m", "exp_samples": [{"labels": "{}", "value": firing}]}],
        } for firing, course in enumerate(courses)]
    Path("tests.json").write_text(json.dumps({"rule_files": [str(MONITORING / "alerts.yaml")], "tests": tests}))
    run("promtool", "test", "rules", "tests.json")
    print(f"{len(rules())} rules")


main(prepare, prometheus_scrapes_with_tls_and_a_password, every_query_has_data, every_rule_reads_real_series,
     alerts_follow_the_servers, every_rule_fires_only_when_it_should)
