"""Writes the input of MkDocs to target/site-source.

The pages are written for GitHub. This script copies them in the repository's layout, converts the Markdown that MkDocs
reads differently, adds a page for each linked source file, and derives the navigation and the search ranking from
docs/README.md.
"""
from __future__ import annotations

import json
import re
import shutil
from collections import Counter
from collections.abc import Iterator
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
DOCS = ROOT / "docs"
INDEX = DOCS / "README.md"
STAGE = ROOT / "target/site-source"
PAGES = STAGE / "pages"

# Browsers display these files of docs/. They would download any other, so it gets a page whose name ends in SOURCE_PAGE.
ASSETS = {".json", ".png", ".svg"}
SOURCE_PAGE = ".source.md"
BUILD_OUTPUT = {"target", "node_modules", "__pycache__"}

CODE_SPAN = re.compile(r"`[^`\n]*`")
# Also matches code spans, without a path, so that their content is not taken for a link.
LINK = re.compile(CODE_SPAN.pattern + r"|\]\((?![a-z]+:)(?P<path>[^)#\s]+)(?:#[^)\s]*)?\)")
LIST_MARKER = re.compile(r"(?:[-*]|\d+\.) +")
HEADING = re.compile(r"#{1,6} (.*)")


def staged(file: Path) -> Path:
    """Returns the place of a repository file among the pages, and creates its directory."""
    path = PAGES / file.relative_to(ROOT)
    path.parent.mkdir(parents=True, exist_ok=True)
    return path


def stage_source(path: Path) -> None:
    """Writes a page that shows a file or lists a directory."""
    if path.is_dir():
        body = ""
        for child in sorted(path.iterdir()):
            if child.name not in BUILD_OUTPUT and not child.name.startswith("."):
                stage_source(child)
                body += f"- [`{child.name}`]({path.name}/{child.name}{SOURCE_PAGE})\n"
    else:
        body = f"````{path.suffix[1:]}\n{path.read_text('utf-8', 'replace').rstrip()}\n````\n"
    text = f"---\nsearch:\n  exclude: true\n---\n# {path.relative_to(ROOT)}\n\n{body}"
    staged(path.with_name(path.name + SOURCE_PAGE)).write_text(text, "utf-8")


def convert_link(page: Path, link: re.Match[str]) -> str:
    """Points a link to a source file at that file's page. Leaves a broken link for MkDocs to report."""
    if not link["path"]:
        return link[0]
    target = (page.parent / link["path"]).resolve()
    published = target.suffix == ".md" or (DOCS in target.parents and target.suffix in ASSETS)
    if published or ROOT not in target.parents or not target.exists():
        return link[0]
    stage_source(target)
    return f"]({link['path'].rstrip('/')}{SOURCE_PAGE})"


def convert_lists(lines: list[str]) -> Iterator[tuple[str, bool]]:
    """Yields each line, and whether it is code. MkDocs needs four spaces per list level, and a blank line before an item."""
    columns: list[int] = []  # where the content of each open item starts
    fence: int | None = None  # the indentation of the open code block
    previous = ""
    for line in lines:
        text = line.lstrip()
        indent = len(line) - len(text)
        if fence is not None:
            yield "    " * len(columns) + line[fence:], True
            if text.startswith("```"):
                fence = None
            continue
        marker = LIST_MARKER.match(text)
        if previous and not columns and text[:1].isdigit() and not text.startswith("1."):
            marker = None  # a wrapped sentence that ends in a number
        if text and (marker or not previous or text.startswith(("```", "#"))):
            columns = [column for column in columns if column <= indent]
        if marker and previous:
            yield "", False
        if text.startswith("```"):
            fence = indent
        yield "    " * len(columns) + text if columns or marker else line, fence is not None
        if marker:
            columns.append(indent + marker.end())
        previous = text


def convert_page(page: Path) -> Iterator[str]:
    """Yields the lines of a page in the dialect of MkDocs."""
    anchors: Counter[str] = Counter()
    for line, is_code in convert_lists(page.read_text("utf-8").splitlines()):
        if is_code:
            yield line
            continue
        if line.startswith("<!-- Generated"):
            continue  # MkDocs finds a title only at the start of a page
        if heading := HEADING.match(line):
            anchor = re.sub(r"[^\w -]", "", heading[1].lower()).replace(" ", "-")
            if anchors[anchor]:
                yield f'<a id="{anchor}-{anchors[anchor]}"></a>\n'  # GitHub's anchor of a repeated heading
            anchors[anchor] += 1
        if line.lstrip().startswith("|"):
            line = CODE_SPAN.sub(lambda span: span[0].replace("\\|", "|"), line)
        yield LINK.sub(lambda link: convert_link(page, link), line)


def linked_pages(page: Path, text: str) -> list[Path]:
    return [(page.parent / link["path"]).resolve() for link in LINK.finditer(text) if (link["path"] or "").endswith(".md")]


def navigation(pages: list[Path]) -> list[object]:
    """Makes a section of each section of the index, and a subsection of each table row that has several pages.

    A page that the index does not list goes below the first listed page of its directory that links to it.
    """
    index = INDEX.read_text("utf-8")
    unplaced = set(pages) - {ROOT / "README.md", INDEX}
    listed = set(linked_pages(INDEX, index))

    def take(candidates: list[Path]) -> list[Path]:
        taken = [page for page in dict.fromkeys(candidates) if page in unplaced]
        unplaced.difference_update(taken)
        return taken

    def entry(page: Path) -> object:
        text = page.read_text("utf-8")
        # The links in a table give the author's order; those in the introduction do not.
        links = linked_pages(page, "\n".join(sorted(text.splitlines(), key=lambda line: not line.startswith("|"))))
        children = take([child for child in links if child.parent == page.parent and child not in listed])
        path = str(page.relative_to(ROOT))
        return {HEADING.findall(text)[0]: [path, *map(entry, children)]} if children else path

    sections: list[object] = [{"Overview": "README.md"}, {"Contents": "docs/README.md"}]
    for section in index.split("\n## ")[1:]:
        title, *lines = section.splitlines()
        entries: list[object] = []
        for line in lines:
            found = [entry(page) for page in take(linked_pages(INDEX, line))]
            entries += [{line.split("|")[1].strip(): found}] if line.startswith("|") and len(found) > 1 else found
        sections.append({title: entries})
    return sections


def search_boost(page: Path, manual: list[Path]) -> float:
    """Returns the factor for a page's search scores. A match in a heading counts 1,000 times, hence the wide range."""
    if page in manual:
        return 4
    if DOCS / "internals" in page.parents or page.name == "CHANGELOG.md":
        return 0.0001
    return 0.1 if DOCS / "reference" in page.parents else 1


def main() -> None:
    shutil.rmtree(STAGE, ignore_errors=True)
    shutil.copytree(DOCS, staged(DOCS))
    index = INDEX.read_text("utf-8")
    manual = linked_pages(INDEX, "\n".join(re.findall(r"(?m)^\d+\. .*", index)))
    top_level = [page for page in linked_pages(INDEX, index) if page.parent == ROOT and page.exists()]
    pages = [ROOT / "README.md", *top_level, *DOCS.rglob("*.md")]
    for page in pages:
        front_matter = f"---\nsearch:\n  boost: {search_boost(page, manual):f}\n---\n"
        staged(page).write_text(front_matter + "\n".join(convert_page(page)) + "\n", "utf-8")
    settings = {
        "INHERIT": str(HERE / "mkdocs.yml"),
        "docs_dir": str(PAGES),
        "site_dir": str(ROOT / "target/site"),
        "nav": navigation(pages),
        "not_in_nav": "*" + SOURCE_PAGE,
    }
    (STAGE / "mkdocs.yml").write_text(json.dumps(settings, indent=2), "utf-8")


if __name__ == "__main__":
    main()
