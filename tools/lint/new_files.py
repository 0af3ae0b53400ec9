#!/usr/bin/env python3
"""Runs the usual linter of each language on the new files, which are those that old_files.txt does not list.

Files that are not committed yet count too, unless git ignores them. The script installs the linters that it needs. The
variable JOBS limits how many compilers run at once.
"""

import argparse
import json
import os
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
GO_VERSION = "1.26.8"
SUFFIXES = {
    "C++": (".cc", ".h"),
    "TypeScript": (".ts", ".tsx", ".mts", ".cts", ".js", ".jsx", ".mjs", ".cjs"),
    "Python": (".py", ".pyi"),
    "shell": (".sh", ".bash"),
    "Go": (".go",),
}
FIRST_LINES = {"Python": rb"#!.*\bpython", "shell": rb"#!.*\b(ba|da)?sh\b"}


def output_of(*command: str, **variables: str) -> str:
    return subprocess.check_output(command, env=os.environ | variables, text=True)


def files_under(*paths: str) -> list[str]:
    names = output_of("git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", "--", *paths)
    return sorted({name for name in names.split("\0") if os.path.isfile(name)})


def language_of(name: str) -> str | None:
    for language, suffixes in SUFFIXES.items():
        if name.endswith(suffixes):
            return language
    with open(name, "rb") as file:
        first_line = file.readline()
    return next((language for language, pattern in FIRST_LINES.items() if re.match(pattern, first_line)), None)


def is_test(name: str) -> bool:
    return name.startswith("tests/")


def new_files(*paths: str) -> dict[str, list[str]]:
    """Returns the new files by language. Leaves out web/dist, whose generated files get new names with each change."""
    old = set(Path("tools/lint/old_files.txt").read_text().splitlines())
    files: dict[str, list[str]] = {}
    for name in files_under(*paths):
        if name not in old and not name.startswith("web/dist/") and (language := language_of(name)):
            files.setdefault(language, []).append(name)
    files["typed Python"] = [name for name in files.get("Python", []) if not is_test(name)]
    return files


def translation_units(files: list[str]) -> list[str]:
    """Returns what clang must compile to see all of `files`.

    clang analyzes a template only where it is used. So a header is checked through the nearest source file that
    includes it, and on its own only if there is none. Tests have fewer checks, so they count only for test headers.
    """
    includes = {name: set(re.findall(r'#include ["<](.*?)[">]', Path(name).read_text()))
                for name in files_under("*.cc", "*.h")}
    units = [name for name in files if name.endswith(".cc")]
    for header in (name for name in files if name.endswith(".h")):
        others = {name for name in includes if is_test(name) == is_test(header)}
        users = {header}
        while users and not any(name.endswith(".cc") for name in users):
            others -= users
            spellings = {name.removeprefix("include/") for name in users}
            users = {name for name in others if includes[name] & spellings}
        if users.isdisjoint(units):
            sources = sorted(name for name in users if name.endswith(".cc"))
            units.append(min(sources, key=os.path.getsize, default=header))
    return units


def is_located_in(files: list[str], diagnostic: str) -> bool:
    return os.path.relpath(os.path.realpath(diagnostic.partition(":")[0])) in files


def passes(*command: str, **variables: str) -> bool:
    return subprocess.call(command, env=os.environ | variables) == 0


def clang_tidy(files: list[str]) -> bool:
    def problems_of(unit: str) -> list[str]:
        # With these options, clang-tidy fails only if the code does not compile.
        command = ["clang-tidy-14", "-p=build/clang-tidy", "--quiet", "--header-filter=.*", "--warnings-as-errors=-*",
                   "--checks=clang-diagnostic-*", "--extra-arg=-Wno-error", unit]
        result = subprocess.run(command, text=True, capture_output=True, check=False)
        if result.returncode != 0:
            return [result.stdout + result.stderr]
        # The option --line-filter would keep a warning about an old header if one of its notes is in a new file.
        warnings = re.split(r"^(?=\S.*:\d+:\d+: warning: )", result.stdout, flags=re.MULTILINE)[1:]
        return [warning for warning in warnings if is_located_in(files, warning)]

    subprocess.check_call(["tools/deps.sh", "lint"])
    jobs = output_of("tools/compilers.sh", os.environ.get("JOBS", "")).strip()
    # This writes compile_commands.json, and the only headers that are generated.
    subprocess.check_call(["tools/build.sh", "clang-tidy", jobs, "generated/proto/raftly.pb.h", "bench/etcd/etcd.pb.h"])
    with ThreadPoolExecutor(int(jobs)) as pool:
        problems = {problem for found in pool.map(problems_of, translation_units(files)) for problem in found}
    print(*sorted(problems), sep="", end="")
    return not problems


def eslint(files: list[str]) -> bool:
    subprocess.check_call(["tools/deps.sh", "node"])
    subprocess.check_call(["tools/web.sh", "install"])
    return passes("web/node_modules/.bin/eslint", "--config=web/eslint.config.js", "--max-warnings=0", *files)


def python_tool(name: str) -> str:
    subprocess.check_call(["tools/venv.sh", "build/lint/venv", "tools/lint/requirements.txt"])
    return f"build/lint/venv/bin/{name}"


def ruff(files: list[str]) -> bool:
    return passes(python_tool("ruff"), "check", "--quiet", *files)


def mypy(files: list[str]) -> bool:
    command = [python_tool("mypy"), "--strict", "--follow-imports=silent", "--no-error-summary",
               "--cache-dir=build/lint/mypy"]
    # Each file gets its own run, because mypy refuses two scripts of the same name.
    results = [passes(*command, name, MYPYPATH="server/client/python") for name in files]
    return all(results)


def shellcheck(files: list[str]) -> bool:
    subprocess.check_call(["tools/deps.sh", "lint"])
    return passes("shellcheck", "--external-sources", *files)


def go_vet(files: list[str]) -> bool:
    # The Go of Debian 12 is too old for our modules. But it can download a newer toolchain, which is a module too.
    subprocess.check_call(["tools/deps.sh", "go"])
    platform = "-".join(output_of("go", "env", "GOHOSTOS", "GOHOSTARCH").split())
    module = f"golang.org/toolchain@v0.0.1-go{GO_VERSION}.{platform}"
    output_of("go", "mod", "download", "-modcacherw", module, GOMODCACHE=f"{ROOT}/build/lint/go")
    goroot = f"{ROOT}/build/lint/go/{module}"
    subprocess.check_call(["chmod", "-R", "+x", f"{goroot}/bin", f"{goroot}/pkg/tool"])
    # go vet checks whole packages, which may contain old files. With -json, it fails only if the code does not compile.
    report = "".join(output_of(f"{goroot}/bin/go", "vet", "-C", package, "-json", GOROOT=goroot)
                     for package in sorted({os.path.dirname(name) for name in files}))
    found = re.findall(r'"posn": (".*")[^{]*?"message": (".*")', report)
    problems = [f"{json.loads(position)}: {json.loads(message)}\n" for position, message in found]
    problems = [problem for problem in problems if is_located_in(files, problem)]
    print(*problems, sep="", end="")
    return not problems


LINTERS = [("ShellCheck", "shell", shellcheck), ("Ruff", "Python", ruff), ("mypy", "typed Python", mypy),
           ("ESLint", "TypeScript", eslint), ("go vet", "Go", go_vet), ("clang-tidy", "C++", clang_tidy)]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("paths", nargs="*", metavar="PATH", help="a file or folder (default: the whole repository)")
    paths = [os.path.realpath(path) for path in parser.parse_args().paths]
    for path in paths:
        if not (os.path.exists(path) and Path(path).is_relative_to(ROOT)):
            parser.error(f"{path} is not in this repository")
    os.chdir(ROOT)

    files = new_files(*paths)
    status = 0
    for name, language, linter in LINTERS:
        chosen = files.get(language, [])
        try:
            passed = not chosen or linter(chosen)
        except subprocess.CalledProcessError as error:
            print(f"{os.path.basename(error.cmd[0])} exited with status {error.returncode}")
            passed = False
        print(f"{name}: {'ok' if passed else 'FAILED'} (new files: {len(chosen)})", flush=True)
        status |= not passed
    return status


if __name__ == "__main__":
    sys.exit(main())
