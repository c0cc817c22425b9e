"""MkDocs hooks that add the libraries' Javadoc to the site, with a page that lists it. Maven builds the Javadoc."""

import re
import shutil
from pathlib import Path

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.exceptions import PluginError
from mkdocs.structure.files import File, Files

ROOT = Path(__file__).resolve().parent.parent
PAGE = "javadoc/index.md"

# The artifacts whose classes programs use, each with its module and its subject.
LIBRARIES = {
    "logkv": ("engine", "the store"),
    "logkv-server": ("server", "an embedded server or cluster node"),
    "logkv-s3": ("plugins/s3", "backups in S3"),
    "logkv-jcache": ("plugins/jcache", "the JCache provider"),
    "logkv-kafka-streams": ("plugins/kafka-streams", "state stores for Kafka Streams"),
    "logkv-micrometer": ("plugins/micrometer", "Micrometer meters"),
}


def on_config(config: MkDocsConfig) -> None:
    config.nav.append({"Javadoc": PAGE})


def on_files(files: Files, config: MkDocsConfig) -> None:
    # The links are HTML, because MkDocs rejects Markdown links to files that are copied after its build.
    items = [f'* <a href="{name}/index.html">{name}</a>: {subject}\n' for name, (_, subject) in LIBRARIES.items()]
    files.append(File.generated(config, PAGE, content="# Javadoc\n\n" + "".join(items)))


def on_page_markdown(markdown: str, **_: object) -> str:
    """Points links to the Javadoc at its page. In the repository, they lead to the command that builds it."""
    return re.sub(r"how to build (the Javadoc\]\([\w./]*)README\.md#as-a-site", rf"\1../{PAGE}", markdown)


def on_post_build(config: MkDocsConfig) -> None:
    for name, (module, _) in LIBRARIES.items():
        built = ROOT / module / "target/reports/apidocs"
        if not (built / "index.html").is_file():
            raise PluginError(f"{module} has no Javadoc; run ./mvnw package -DskipTests -Pjavadoc")
        shutil.copytree(built, Path(config.site_dir, "javadoc", name), dirs_exist_ok=True)
