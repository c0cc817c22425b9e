"""MkDocs hooks that publish the repository's Markdown where it is, so that the same links work in both."""

import posixpath
import re
from pathlib import Path

from mkdocs.structure.files import File

ROOT = Path(__file__).resolve().parent.parent
INDEX = "docs/README.md"
LINK = re.compile(r"(?<=\]\()[^)#:\s]+(?=[)#])")
DISPLAYED = (".md", ".png", ".svg")


def on_config(config):
    """Makes a tab of each section of the index, and a group of each bullet."""
    config.nav = [{"Home": [{"LogKV": "README.md"}, {"Contents": INDEX}]}]
    for section in read(INDEX).split("\n## ")[1:]:
        heading, *bullets = section.split("\n* ")
        groups = [{bullet.split(":")[0].strip("*"): entries(bullet)} for bullet in bullets]
        if groups:
            config.nav.append({heading.splitlines()[0]: groups})


def on_files(files, config):
    """Adds the pages, and every file that they link to."""
    pages = [*ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md")]
    paths = {page.relative_to(ROOT).as_posix() for page in pages}
    paths |= {resolve(page, link) for page in paths for link in LINK.findall(read(page))}
    for path in sorted(paths):
        source = ROOT / path
        if source.is_file():
            files.append(File.generated(config, published(path), abs_src_path=str(source)))
        elif source.is_dir():
            names = "".join(sorted(f"{child.name}\n" for child in source.iterdir()))
            files.append(File.generated(config, published(path), content=f"{path}/ in the repository:\n\n{names}"))


def on_page_markdown(markdown, **_):
    return LINK.sub(lambda link: published(link[0]), markdown)


def on_page_content(html, **_):
    """Unescapes the pipes in a table's code spans, as GitHub does."""
    return re.sub(r"<td.*?</td>", lambda cell: cell[0].replace("\\|", "|"), html)


def entries(bullet):
    links = re.findall(r"\[([^]]+)\]\(([^)#]+\.md)\)", bullet)
    return [{title[0].upper() + title[1:]: resolve(INDEX, link)} for title, link in links]


def published(path):
    """Source files become plain text, which a browser shows. MkDocs would omit a hidden directory."""
    return path if path.endswith(DISPLAYED) else re.sub(r"(^|/)\.(?=\w)", r"\1", path.rstrip("/")) + ".txt"


def resolve(page, link):
    return posixpath.normpath(posixpath.join(posixpath.dirname(page), link))


def read(path):
    return (ROOT / path).read_text(encoding="utf-8")
