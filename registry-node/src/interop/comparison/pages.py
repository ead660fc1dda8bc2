"""Writes the lists of intended differences into the manual. With --check, only fails if a page is out of date.

Run it in the parent folder: python3 -B -m comparison.pages [--check]
"""
import re
import sys
from pathlib import Path

from comparison import consul_intended, dns_intended, eureka_intended
from comparison.differences import Intended

DOCS = Path(__file__).resolve().parents[4] / "docs"
LISTS = {
    "internals/consul-api.md": ("Consul", consul_intended.INTENDED),
    "internals/dns.md": ("Consul", dns_intended.INTENDED),
    "reference/eureka-api.md": ("Eureka", eureka_intended.INTENDED),
}
TABLE = re.compile(r"(?<=<!-- generated: intended differences -->\n\n)(\|.*\n)+")


def table(program: str, intended: list[Intended]) -> str:
    rows = [("Subject", program, "The registry"), ("---",) * 3]
    rows += [(each.subject, each.real, each.ours) for each in intended]
    return "".join(f"| {' | '.join(row)} |\n" for row in rows)


def updated_pages() -> dict[Path, str]:
    pages = {}
    for name, (program, intended) in LISTS.items():
        page = DOCS / name
        text = page.read_text(encoding="utf-8")
        found = TABLE.search(text) or sys.exit(f"{page} has no table of intended differences")
        pages[page] = text[: found.start()] + table(program, intended) + text[found.end() :]
    return pages


def check() -> None:
    for page, text in updated_pages().items():
        if page.read_text(encoding="utf-8") != text:
            sys.exit(f"{page} does not show the comparison's list of intended differences: run .ci/generate")


if __name__ == "__main__":
    if sys.argv[1:] == ["--check"]:
        check()
    else:
        for path, content in updated_pages().items():
            path.write_text(content, encoding="utf-8")
