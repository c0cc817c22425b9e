"""Builds what the suites test, and unpacks it into the current directory.

With REUSE=1, an existing archive is not built again. Debian and the image's layers are cached beside the
programs of ./dev install.
"""
import contextlib
import fcntl
import os
import shutil
import zlib
from pathlib import Path

import podman
from suite import CHECKOUT, attempt, run

CACHE = Path(os.environ.get("TEST_TOOLS", CHECKOUT / "target/deploy"))
IMAGE_RELEASE = "trixie"
BASE = f"localhost/{IMAGE_RELEASE}"


def archive():
    """Returns the archive that has a runtime."""
    directory = CHECKOUT / "packaging/distribution/target"
    pattern = f"logkv-{run(CHECKOUT / '.ci/version.sh')}-linux-*.tar.gz"
    if not (os.environ.get("REUSE") and any(directory.glob(pattern))):
        print("building the archive")
        run("./mvnw", "-B", "-q", "-DskipTests", "-Pdistribution", "-pl", "packaging/distribution", "-am", "package",
            cwd=CHECKOUT)
    return next(directory.glob(pattern))


def debian(release="bookworm"):
    """Returns a tar file of a minimal Debian, which has no Java."""
    file = CACHE / f"{release}.tar"
    if not file.exists():
        print("installing a minimal Debian")
        run("debootstrap", "--variant=minbase", release, "debian")
        authorities = Path("/usr/local/share/ca-certificates")  # for downloads through this machine's proxy
        if authorities.is_dir():
            shutil.copytree(authorities, f"debian{authorities}", dirs_exist_ok=True)
        pack("debian", file)
        shutil.rmtree("debian")
    return file


@contextlib.contextmanager
def built_image():
    """Builds localhost/logkv from the clone on such a Debian. Within the context, no other suite replaces it."""
    CACHE.mkdir(parents=True, exist_ok=True)
    with open(CACHE / "images.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        podman.configure(CACHE / "images", Path(f"/run/logkv-images-{zlib.crc32(bytes(CACHE))}"))
        if attempt("podman", "image", "exists", BASE).returncode != 0:
            run("podman", "import", debian(IMAGE_RELEASE), BASE)
        print("building the image")
        build(CHECKOUT, "from-clone", "--target=build")  # a stage with a name is not pruned
        build(CHECKOUT, "logkv")
        yield
        run("podman", "image", "prune", "--force")


def build(context, name, *options):
    """Runs the Dockerfile, with Maven's downloads cached."""
    (CACHE / "images/maven").mkdir(exist_ok=True)
    run("podman", "build", "--format=docker", "--network=host", "--pull-never", f"--volume={CACHE}/images/maven:/root/.m2",
        f"--build-arg=BASE={BASE}", f"--tag=localhost/{name}", f"--file={context}/deploy/image/Dockerfile", *options, context)


def image():
    """Leaves the image's files in root/, and its variables in variables.json."""
    with built_image():
        Path("variables.json").write_text(run("podman", "inspect", "--format={{json .Config.Env}}", "localhost/logkv"))
        run("cp", "-a", run("podman", "image", "mount", "localhost/logkv"), "root")
        run("podman", "image", "unmount", "localhost/logkv")


def unpack(file, directory, *options):
    os.mkdir(directory)
    run("tar", "--numeric-owner", "-xf", file, "-C", directory, *options)


def pack(directory, file):
    file.parent.mkdir(parents=True, exist_ok=True)
    run("tar", "--numeric-owner", "--exclude=*.deb", "-cf", f"{file}.new", "-C", directory, ".")
    os.rename(f"{file}.new", file)
