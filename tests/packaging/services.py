"""What a server under test depends on: certificates, an S3 server and a client."""
import os
import shutil

from suite import attempt, run, start, wait_for

BACKUP_KEY = "5e" * 32
S3_VARIABLES = {
    "AWS_ENDPOINT_URL": "http://127.0.0.1:8333",
    "AWS_ACCESS_KEY_ID": "test",
    "AWS_SECRET_ACCESS_KEY": "test-secret",
    "AWS_EC2_METADATA_DISABLED": "true",
}


def start_s3():
    """Starts SeaweedFS with the bucket 'backups'."""
    os.mkdir("weed")
    start("weed", "weed", "server", "-s3", "-dir=weed", "-ip=127.0.0.1", "-ip.bind=127.0.0.1",
          "-master.telemetry=false", "-master.peers=none", "-master.volumeSizeLimitMB=100", "-volume.max=100",
          "-s3.port.iceberg=0", "-s3.localSocket=s3.sock", "-filer.localSocket=filer.sock",
          env=os.environ | S3_VARIABLES)
    wait_for("the bucket", lambda: attempt(
        "curl", "--fail", "-X", "PUT", "--aws-sigv4", "aws:amz:us-east-1:s3", "--user", "test:test-secret",
        S3_VARIABLES["AWS_ENDPOINT_URL"] + "/backups").returncode == 0)


def make_certificate(*hosts):
    """Writes tls.crt, tls.key and ca.crt to tls/."""
    os.mkdir("tls")
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "30",
        "-subj", "/CN=test", "-keyout", "tls/tls.key", "-out", "tls/tls.crt",
        "-addext", ",".join(["subjectAltName=IP:127.0.0.1", *(f"DNS:{host}" for host in hosts)]))
    os.chmod("tls/tls.key", 0o644)
    shutil.copy("tls/tls.crt", "tls/ca.crt")


def redis(*arguments, password=None, tls=False):
    """Returns what redis-cli prints."""
    options = ["--no-auth-warning", "-a", password] if password else []
    if tls:
        options += ["--tls", "--cacert", "tls/ca.crt", "--cert", "tls/tls.crt", "--key", "tls/tls.key"]
    result = attempt("timeout", "30", "redis-cli", *options, *arguments)
    return (result.stdout + result.stderr).strip()
