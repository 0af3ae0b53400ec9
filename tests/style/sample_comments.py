#!/usr/bin/env python3
"""Prints comments that are drawn at random from the whole repository, for a review of their wording.

    tests/style/sample_comments.py SEED [COUNT]

Each comment appears with its location and one line of code. Ask somebody who has not seen the code to mark the comments
that they had to read twice. At least 90 of 100 should be clear at the first reading.
"""
import random
import re
import subprocess
import sys
from pathlib import Path
from typing import Iterator, NamedTuple

ROOT = Path(__file__).resolve().parents[2]
SLASHES = {".h", ".cc", ".ts", ".tsx", ".js", ".mjs", ".proto"}
HASHES = {".sh", ".py", ".cmake", ".yml", ".yaml"}
# Matches the comments that are not prose: instructions for tools, section headings, and labels of closing braces.
NOT_PROSE = re.compile(r"(//|#)\s*(!|----|namespace|NOLINT|clang-format|shellcheck|noqa|prettier-|@vitest|@ts-|/ <reference)")


class Comment(NamedTuple):
    path: str
    line: int
    text: list[str]  # the lines of the comment, and the line of code that it describes


def comment_marks(path: Path) -> tuple[str, ...]:
    if path.suffix in SLASHES:
        return ("//", "/*", "{/*", "* ", "*/")
    return ("#",) if path.suffix in HASHES or path.name in ("CMakeLists.txt", "Makefile") else ()


def comments_of(path: str) -> Iterator[Comment]:
    marks = comment_marks(Path(path))
    if not marks:
        return
    lines = [line.strip() for line in (ROOT / path).read_text().splitlines()]
    is_comment = [line.startswith(marks) or line == "*" for line in lines] + [False]
    start = None
    for i, line in enumerate(lines):
        if NOT_PROSE.search(line):
            continue
        if is_comment[i]:
            start = i if start is None else start
            if not is_comment[i + 1]:
                yield Comment(path, start + 1, [text for text in lines[start : i + 2] if text])
                start = None
        elif f" {marks[0]} " in line:
            yield Comment(path, i + 1, [line])


def all_comments() -> list[Comment]:
    paths = subprocess.check_output(["git", "ls-files", ":!web/dist"], cwd=ROOT, text=True).splitlines()
    return [comment for path in paths for comment in comments_of(path)]


if __name__ == "__main__":
    if len(sys.argv) not in (2, 3):
        sys.exit(__doc__)
    count = int(sys.argv[2]) if len(sys.argv) == 3 else 100
    for number, comment in enumerate(random.Random(sys.argv[1]).sample(all_comments(), count), 1):
        print(f"[{number}] {comment.path}:{comment.line}", *comment.text, "", sep="\n")
