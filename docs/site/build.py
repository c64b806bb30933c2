"""Build the manual as a searchable website: python build.py FOLDER, as `make site` does.

The site has the layout of the repository, so links between pages work unchanged. It holds the
README and whatever can be reached from it. A link to a source file or a folder leads to a page that
shows it, so the site is complete without a code host. The menu is the table in docs/README.md.
"""

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# Code is matched too, so that what looks like a link in it is passed over.
LINK = re.compile(
    r"(?ms)^ *```.*?^ *```|`[^`\n]*`|\]\((?P<path>[^()\s#:]+)(?P<anchor>#[^()\s]*)?\)"
)
ENTRY = re.compile(r"\[([^]]+)\]\(([^)]+\.md)\)")
UNSEARCHED = "---\nsearch:\n  exclude: true\n---\n"

Menu = list[dict[str, "str | Menu"]]


def place(source: Path) -> Path:
    """Return where a file or folder of the repository is among the pages."""
    name = source.relative_to(ROOT)
    if source.suffix in (".md", ".png"):
        return name
    # Hidden files would be left out, and hosts do not serve a folder like a.json as a page.
    return Path("source", *(part.replace(".", "-") for part in name.parts)).with_suffix(".md")


def markdown(source: Path) -> str:
    """Return the page for a file or folder, with links as in the repository."""
    title = f"{UNSEARCHED}# `{source.relative_to(ROOT)}`\n\n"
    if source.is_dir():
        names = sorted(each.name for each in source.iterdir())
        return title + "".join(f"- [{name}]({source.name}/{name})\n" for name in names)
    text = source.read_text("utf-8")
    if source.suffix != ".md":
        return f"{title}``````{source.suffix[1:] or 'text'}\n{text}\n``````\n"
    # The generator continues a list only after four spaces, where code hosts accept three.
    return re.sub(r"(?m)^\d+\. .*\n(?:(?:   .*)?\n)+", indent, text)


def indent(item: re.Match[str]) -> str:
    """Indent the further lines of a numbered item by one more space."""
    return re.sub(r"(?m)^(?=   )", " ", item[0])


def copy(source: Path, pages: Path) -> None:
    """Put a file among the pages, together with all that it links to."""
    target = pages / place(source)
    if target.exists():
        return
    target.parent.mkdir(parents=True, exist_ok=True)
    if source.suffix == ".png":
        shutil.copyfile(source, target)
        return
    text = markdown(source)
    target.write_text(text, "utf-8")

    def follow(link: re.Match[str]) -> str:
        if not link["path"]:
            return link[0]
        linked = (source.parent / link["path"]).resolve()
        if not linked.exists() or not linked.is_relative_to(ROOT):
            sys.exit(f"{source} links to {link['path']}, which is not in the repository")
        copy(linked, pages)
        return f"]({os.path.relpath(pages / place(linked), target.parent)}{link['anchor'] or ''})"

    if source.is_dir() or source.suffix == ".md":
        target.write_text(LINK.sub(follow, text), "utf-8")


def entries(text: str, folder: str) -> Menu:
    """Return the pages that a text in a folder links to."""
    return [{title: os.path.normpath(f"{folder}/{path}")} for title, path in ENTRY.findall(text)]


def menu() -> Menu:
    """Return a section for each row of the manual's index."""
    sections: Menu = [{"Overview": "README.md"}, {"Contents": "docs/README.md"}]
    for title, row in re.findall(r"(?m)^\| ([A-Z].*?) \| (.*)", markdown(ROOT / "docs/README.md")):
        sections.append({title: entries(row, "docs")})
    return sections


def main() -> None:
    """Collect the pages, and run the generator on them."""
    folder = Path(sys.argv[1]).resolve()
    shutil.rmtree(folder / "pages", ignore_errors=True)
    copy(ROOT / "README.md", folder / "pages")
    config = folder / "mkdocs.yml"
    settings = Path(__file__).with_name("settings.yml").read_text("utf-8")
    config.write_text(f"{settings}nav: {json.dumps(menu())}\n", "utf-8")
    build = [sys.executable, "-m", "zensical", "build", "--strict", "--clean", "-f", str(config)]
    sys.exit(subprocess.run(build, check=False).returncode)


if __name__ == "__main__":
    main()
