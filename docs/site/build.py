"""Build the manual as a searchable website: python build.py FOLDER, as `make site` does.

The site has the layout of the repository, so links between pages work unchanged. It holds the
README and the pages of the manual that can be reached from it. Source files, checklists and folders
are left out, and a link to one becomes its path in plain text. The menu is the table in
docs/README.md, followed by the pages of reference that it leaves to the guides.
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
    r"(?ms)^ *```.*?^ *```|`[^`\n]*`"
    r"|\[(?P<text>(?:`[^`\n]*`|[^][`])*)\]\((?P<path>[^()\s#:]+)(?:#[^()\s]*)?\)"
)
ENTRY = re.compile(r"\[([^]]+)\]\(([^)]+\.md)\)")
# The files that belong to the manual, by their paths in the repository.
MANUAL = re.compile(r"(README|CHANGELOG|SECURITY|sdk/\w+/README)\.md|docs/.+\.(md|png)")

Menu = list[dict[str, "str | Menu"]]


def markdown(source: Path) -> str:
    """Return a page as the generator needs it."""
    text = source.read_text("utf-8")
    # The generator continues a list only after four spaces, where code hosts accept three.
    return re.sub(r"(?m)^\d+\. .*\n(?:(?:   .*)?\n)+", indent, text)


def indent(item: re.Match[str]) -> str:
    """Indent the further lines of a numbered item by one more space."""
    return re.sub(r"(?m)^(?=   )", " ", item[0])


def without_link(text: str, path: str) -> str:
    """Return what stands in place of a link to a file that is not on the site."""
    if f"/{path}".endswith("/" + text.strip("`")):
        return f"`{path}`"
    return f"{text} (`{path}` in the repository)"


def copy(source: Path, pages: Path) -> None:
    """Put a file among the pages, together with all of the manual that it links to."""
    target = pages / source.relative_to(ROOT)
    if target.exists():
        return
    target.parent.mkdir(parents=True, exist_ok=True)
    shutil.copyfile(source, target)  # before its links are followed, since they may lead back

    def follow(link: re.Match[str]) -> str:
        if not link["path"]:
            return link[0]
        linked = (source.parent / link["path"]).resolve()
        if not linked.exists() or not linked.is_relative_to(ROOT):
            sys.exit(f"{source} links to {link['path']}, which is not in the repository")
        path = linked.relative_to(ROOT).as_posix()
        if not MANUAL.fullmatch(path):
            return without_link(link["text"], path)
        copy(linked, pages)
        return link[0]

    if source.suffix == ".md":
        target.write_text(LINK.sub(follow, markdown(source)), "utf-8")


def entries(text: str, folder: str) -> Menu:
    """Return the pages that a text in a folder links to."""
    return [{title: os.path.normpath(f"{folder}/{path}")} for title, path in ENTRY.findall(text)]


def heading(page: Path) -> str:
    """Return the title of a page."""
    titles: list[str] = re.findall(r"(?m)^# (.+)", markdown(page))
    return titles[0]


def menu() -> Menu:
    """Return a section for each row of the manual's index, and one for the other reference."""
    docs = ROOT / "docs"
    index = markdown(docs / "README.md")
    sections: Menu = [{"Overview": "README.md"}, {"Contents": "docs/README.md"}]
    for title, row in re.findall(r"(?m)^\| ([A-Z].*?) \| (.*)", index):
        sections.append({title: entries(row, "docs")})
    reference: Menu = []
    for page in sorted([*docs.glob("reference/*.md"), *docs.glob("design/*.md")], key=heading):
        path = page.relative_to(docs).as_posix()
        if f"]({path})" not in index:
            reference.append({heading(page): f"docs/{path}"})
    return [*sections, {"Rules and formats": reference}]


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
