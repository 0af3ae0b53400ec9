"""Tests the scripts that a newcomer runs first, for systems that this machine is not, and the release check."""

import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

from support import ROOT, main

# The scripts behind make cluster, scenario, sim, lab and bench.
FIRST_SCRIPTS = [ROOT / "tools" / f"{name}.sh" for name in ("build", "certificates", "cluster", "deps", "with_dots")]
NOT_ON_MACOS = {
    "bash 4": r"\b(mapfile|readarray|coproc)\b|(declare|local) -[Ang]|\[-\d\]|\$\{\w+(\^|,|@[A-Z])|\|&|&>>|;;&|wait -n",
    "set -u, which rejects empty arrays in bash 3": r"^set -\w*u",
    "a GNU program": r"(^|[;|&(]\s*|\$\()\s*(setsid|timeout|nproc|realpath|tac)\b",
    "a GNU option": r"\bsed\b.*(\\[|+?]| -[ir] )|\b(cp|rm|mv|ls|ln|sort|head|tail|grep|find|mktemp)\b[^|;]* --\w|\bstat -c|readlink -f",
}


class DependenciesTest(unittest.TestCase):
    def deps(self, programs, *arguments):
        """Runs deps.sh on a system that has only the given programs."""
        with tempfile.TemporaryDirectory() as folder:
            for program in programs:
                pathlib.Path(folder, program).symlink_to(shutil.which("false"))
            return subprocess.run([ROOT / "tools/deps.sh", *arguments], env={"PATH": folder}, text=True, capture_output=True)

    def test_each_package_manager_gets_its_own_command(self):
        commands = {
            "dnf": r"dnf install -y gcc-c\+\+ .* grpc-devel ",
            "pacman": r"pacman -S --needed gcc .* grpc ",
            "brew": r"\n  brew install cmake .* grpc ",
        }
        for manager, command in commands.items():
            result = self.deps([manager, "cmake"], "server")
            self.assertEqual(result.returncode, 1)
            self.assertIn("missing: g++ ninja ", result.stderr)
            self.assertRegex(result.stderr, command)

    def test_nothing_is_printed_if_the_programs_exist(self):
        result = self.deps(["dnf", "g++", "cmake", "ninja", "pkg-config", "gzip"], "build")
        self.assertEqual((result.returncode, result.stdout, result.stderr), (0, "", ""))

    def test_lab_needs_no_libraries_of_the_server(self):
        command = self.deps(["apt-get"], "--print", "build").stdout
        self.assertIn("libabsl-dev", command)
        self.assertNotRegex(command, "grpc|proto|httplib|prometheus|gtest")


class ReleaseCheckTest(unittest.TestCase):
    """Runs release_check.sh in a repository whose targets only print their names, or fail if a file tells them to."""

    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.root / "packaging").mkdir()
        shutil.copy(ROOT / "packaging/release_check.sh", self.root / "packaging")
        (self.root / "Makefile").write_text("lint mutants:\n\t@echo ran $@; test ! -e build/$@.fails\n")
        (self.root / "CMakeLists.txt").write_text("project(raftly VERSION 1.0.0)\n")
        (self.root / ".gitignore").write_text("build\n")
        (self.root / "build").mkdir()
        for command in ("init", "add .", "-c user.name=a -c user.email=a@b commit -m first"):
            subprocess.run(["git", *command.split()], cwd=self.root, check=True, capture_output=True)

    def check(self):
        """Returns the steps that have run, and the last line."""
        command = [self.root / "packaging/release_check.sh", "lint", "mutants"]
        output = subprocess.run(command, text=True, capture_output=True).stdout
        return re.findall(r"^ran (\w+)", output, re.M), output.splitlines()[-1]

    def test_second_run_repeats_only_the_steps_that_have_not_passed(self):
        (self.root / "build/mutants.fails").touch()
        self.assertEqual(self.check(), (["lint", "mutants"], "1 passed, 1 failed: mutants"))
        (self.root / "build/mutants.fails").unlink()
        self.assertEqual(self.check(), (["mutants"], "2 passed, 0 failed"))
        self.assertEqual(self.check(), ([], "2 passed, 0 failed"))

    def test_changed_or_new_file_repeats_all_steps(self):
        self.check()
        (self.root / "new.cc").touch()
        self.assertEqual(self.check()[0], ["lint", "mutants"])
        # That run has not checked the commit, so it does not count for it.
        (self.root / "new.cc").unlink()
        self.assertEqual(self.check()[0], ["lint", "mutants"])
        (self.root / "CMakeLists.txt").write_text("project(raftly VERSION 1.0.1)\n")
        self.assertEqual(self.check()[0], ["lint", "mutants"])


class MacosTest(unittest.TestCase):
    def test_scripts_need_neither_bash_4_nor_gnu_tools(self):
        for script in FIRST_SCRIPTS:
            code = [line for line in script.read_text().splitlines() if not line.lstrip().startswith("#")]
            for what, pattern in NOT_ON_MACOS.items():
                self.assertEqual([line for line in code if re.search(pattern, line)], [], f"{script.name} uses {what}")


if __name__ == "__main__":
    main()
