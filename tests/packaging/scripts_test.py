"""Tests the scripts that a newcomer runs first, for systems that this machine is not."""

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


class MacosTest(unittest.TestCase):
    def test_scripts_need_neither_bash_4_nor_gnu_tools(self):
        for script in FIRST_SCRIPTS:
            code = [line for line in script.read_text().splitlines() if not line.lstrip().startswith("#")]
            for what, pattern in NOT_ON_MACOS.items():
                self.assertEqual([line for line in code if re.search(pattern, line)], [], f"{script.name} uses {what}")


if __name__ == "__main__":
    main()
