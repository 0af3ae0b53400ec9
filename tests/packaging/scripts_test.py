"""Tests the scripts that a newcomer runs first, for systems that this machine is not, and the release check."""

import os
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


class OldToolsTest(unittest.TestCase):
    def build(self, cmake_version):
        """Runs build.sh with a CMake of that version, and with a deps.sh that only says that it has run."""
        root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (root / "tools").mkdir()
        shutil.copy(ROOT / "tools/build.sh", root / "tools")
        for name, text in (("cmake", f"echo cmake version {cmake_version}"), ("deps.sh", "echo installing; exit 1")):
            (root / "tools" / name).write_text(f"#!/bin/sh\n{text}\n")
            (root / "tools" / name).chmod(0o755)
        environment = {"PATH": f"{root}/tools:{os.environ['PATH']}"}
        return subprocess.run([root / "tools/build.sh", "release", "1"], env=environment, text=True, capture_output=True)

    def test_old_cmake_is_refused_before_anything_is_installed(self):
        result = self.build("3.22.1")
        self.assertEqual((result.returncode, result.stdout), (1, ""))
        self.assertIn("CMake 3.22.1 is too old", result.stderr)

    def test_newer_cmake_is_accepted(self):
        for version in ("3.25.0", "4.0.1-rc1"):
            self.assertEqual(self.build(version).stdout, "installing\n")

    def test_old_compiler_is_refused(self):
        for name, version, refused in (("GNU", "11.4.0", True), ("GNU", "12.2.0", False), ("Clang", "13.0.1", True),
                                       ("AppleClang", "15.0.0", True), ("Other", "1.0", False)):
            command = ["cmake", f"-DCMAKE_CXX_COMPILER_ID={name}", f"-DCMAKE_CXX_COMPILER_VERSION={version}", "-P",
                       ROOT / "cmake/compiler.cmake"]
            result = subprocess.run(command, text=True, capture_output=True)
            self.assertEqual((result.returncode != 0, "too old" in result.stderr), (refused, refused), result.stderr)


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


class CertificatesTest(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def create(self, *arguments):
        return subprocess.run([ROOT / "tools/certificates.sh", self.folder, *arguments], text=True, capture_output=True)

    def files(self):
        return {file.name: file.read_bytes() for file in self.folder.iterdir()}

    def test_incomplete_authority_is_not_replaced(self):
        server = shutil.which("true")
        self.assertEqual(self.create(server, "node1").returncode, 0)
        for name in ("ca.crt", "ca.key"):
            moved = (self.folder / name).rename(self.folder / "moved")
            before = self.files()
            self.assertIn(f"{name} is missing", self.create(server, "node2").stderr)
            self.assertEqual(self.files(), before)
            moved.rename(self.folder / name)

    def test_nothing_is_created_without_the_server(self):
        self.assertIn("Usage", self.create("node1", "node2", "node3").stderr)
        self.assertEqual(self.files(), {})


class UnitTest(unittest.TestCase):
    """Runs a command of the unit without systemd. debian_inside.sh tests the whole unit."""

    def test_stop_withdraws_an_unused_permission_to_found_a_cluster(self):
        [command] = re.findall(r"^ExecStopPost=\+(.*)", (ROOT / "packaging/raftly@.service").read_text(), re.M)
        once = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "once")
        for flags, remains in ((None, False), ("-join=node1:8001", True), ("-initial-cluster-state=new", False)):
            if flags:
                once.write_text(f"ONCE={flags}\n")
            subprocess.run(command.replace("/run/raftly-%i.once", str(once)), shell=True, check=True)
            self.assertEqual(once.exists(), remains)


class MacosTest(unittest.TestCase):
    def test_scripts_need_neither_bash_4_nor_gnu_tools(self):
        for script in FIRST_SCRIPTS:
            code = [line for line in script.read_text().splitlines() if not line.lstrip().startswith("#")]
            for what, pattern in NOT_ON_MACOS.items():
                self.assertEqual([line for line in code if re.search(pattern, line)], [], f"{script.name} uses {what}")


if __name__ == "__main__":
    main()
