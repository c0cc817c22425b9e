"""Builds what the suites test, and unpacks it into the current directory.

With REUSE=1, an existing archive is not built again. The image is cached in target/deploy,
and its Debian beside the programs of ./dev install.
"""
import os
import shutil
from pathlib import Path

from suite import CHECKOUT, run

CACHE = CHECKOUT / "target/deploy"


def archive():
    """Returns the archive that has a runtime."""
    directory = CHECKOUT / "distribution/target"
    pattern = f"logkv-{run(CHECKOUT / '.ci/version.sh')}-linux-*.tar.gz"
    if not (os.environ.get("REUSE") and any(directory.glob(pattern))):
        print("building the archive")
        run("./mvnw", "-B", "-q", "-DskipTests", "-Pdistribution", "-pl", "distribution", "-am", "package", cwd=CHECKOUT)
    return next(directory.glob(pattern))


def debian():
    """Returns a tar file of a minimal Debian, which has no Java."""
    file = Path(os.environ.get("TEST_TOOLS", CACHE), "debian.tar")
    if not file.exists():
        print("installing a minimal Debian")
        run("debootstrap", "--variant=minbase", "bookworm", "debian")
        pack("debian", file)
        shutil.rmtree("debian")
    return file


def image():
    """Builds the Dockerfile on that Debian, and leaves its files in root/ and its settings in image.json."""
    source = archive()
    files = CACHE / "image.tar"
    if not files.exists() or files.stat().st_mtime < source.stat().st_mtime:
        print("building the image")
        CACHE.mkdir(parents=True, exist_ok=True)
        unpack(source, "context", "--strip-components=1")
        storage = Path("buildah").resolve()
        buildah = ["buildah", "--storage-driver=vfs", f"--root={storage}/root", f"--runroot={storage}/run"]
        base = run(*buildah, "from", "scratch")
        run(*buildah, "add", base, debian(), "/")
        run(*buildah, "commit", "--rm", base, "localhost/base")
        run(*buildah, "build", "--isolation=chroot", "--pull-never", "--format=docker", "--tag=localhost/logkv",
            "--build-arg=BASE=localhost/base", "--file=context/deploy/image/Dockerfile", "context")
        (CACHE / "image.json").write_text(run(*buildah, "inspect", "--type=image", "localhost/logkv"))
        pack(run(*buildah, "mount", run(*buildah, "from", "--pull-never", "localhost/logkv")), files)
        shutil.rmtree(storage)
    unpack(files, "root")
    shutil.copy(CACHE / "image.json", ".")


def unpack(file, directory, *options):
    os.mkdir(directory)
    run("tar", "--numeric-owner", "-xf", file, "-C", directory, *options)


def pack(directory, file):
    file.parent.mkdir(parents=True, exist_ok=True)
    run("tar", "--numeric-owner", "--exclude=*.deb", "-cf", f"{file}.new", "-C", directory, ".")
    os.rename(f"{file}.new", file)
