"""Tests the scripts that a newcomer runs first, for systems that this machine is not, and the release check."""

import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

from support import ROOT, main

# The scripts behind make build, cluster, test, scenario, sim, lab, bench, install and docker-up.
FIRST_SCRIPTS = [ROOT / "tools" / f"{name}.sh"
                 for name in ("build", "certificates", "cluster", "compilers", "deps", "docker", "test", "with_dots")]
FIRST_SCRIPTS += [ROOT / "packaging/manuals" / name for name in ("generate.sh", "candidates.sh", "completion.bash")]
WITHOUT_ROOT = "conda env create -f environment.yml"
NOT_ON_MACOS = {
    "bash 4": r"\b(mapfile|readarray|coproc)\b|(declare|local) -[Ang]|\[-\d\]|\$\{\w+(\^|,|@[A-Z])|\|&|&>>|;;&|wait -n",
    "set -u, which rejects empty arrays in bash 3": r"^set -\w*u",
    "a GNU program": r"(^|[;|&(]\s*|\$\()\s*(setsid|timeout|nproc(?!.*getconf)|realpath|tac)\b",
    "a GNU option": r"\bsed\b.*(\\[|+?]| -[ir] )|\b(cp|rm|mv|ls|ln|sort|head|tail|grep|find|mktemp)\b[^|;]* --\w|\bstat -c|readlink -f",
}


class FakeSystemTest(unittest.TestCase):
    """Runs copies of the scripts on a system that has only a few basic programs, and those that the test adds."""

    def setUp(self):
        self.root = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(ROOT / "tools", self.root / "tools")
        (self.root / "bin").mkdir()
        for name in "awk bash cat dirname env fold grep mkdir rm sed sleep tail touch tr uniq".split():
            (self.root / "bin" / name).symlink_to(shutil.which(name))

    def add(self, names, script="exit 1", folder="bin"):
        for name in names.split():
            (self.root / folder / name).write_text(f"#!/bin/sh\n{script}\n")
            (self.root / folder / name).chmod(0o755)

    def call(self, command, **environment):
        return subprocess.run(f"tools/{command}".split(), cwd=self.root, env={"PATH": self.root / "bin", **environment},
                              text=True, capture_output=True, stdin=subprocess.DEVNULL)


class DependenciesTest(FakeSystemTest):
    BUILD_TOOLS = "g++ cmake ninja pkg-config gzip"

    def add_apt(self, failing):
        self.add("dpkg-query", "echo 'ii  gzip '")
        self.add("sudo", '[ "$1" = -n ] || exec "$@"')
        self.add("apt-get", f'case "$*" in *{failing}*) exit 100; esac; echo apt-get "$@"')

    def test_pacman_gets_its_own_command(self):
        self.add("pacman cmake")
        result = self.call("deps.sh server")
        self.assertEqual(result.returncode, 1)
        self.assertIn("missing: g++ ninja ", result.stderr)
        self.assertRegex(result.stderr, r"pacman -S --needed gcc .* grpc ")
        self.assertIn(WITHOUT_ROOT, result.stderr)

    def test_fedora_is_sent_to_conda(self):
        self.add("dnf")
        message = self.call("deps.sh server").stderr
        self.assertIn(WITHOUT_ROOT, message)
        self.assertNotRegex(message, "dnf|this command")

    def test_homebrew_installs_only_missing_formulae_without_sudo(self):
        self.add(f"{self.BUILD_TOOLS} sudo python3")
        self.add("brew", 'if [ "$1" = --prefix ]; then pwd; else echo brew "$@"; shift; cd opt; mkdir "$@"; fi')
        for formula in ("cmake", "ninja", "pkgconf", "openssl"):
            (self.root / "opt" / formula).mkdir(parents=True)
        self.assertIn("\nbrew install abseil nlohmann-json asio\n", self.call("deps.sh build python").stdout)
        again = self.call("deps.sh build")
        self.assertEqual((again.returncode, again.stdout), (0, ""))

    def test_mac_without_homebrew_is_told_to_get_it(self):
        message = self.call("deps.sh server", OSTYPE="darwin24").stderr
        self.assertRegex(message, r"\n  brew install cmake .* grpc .*https://brew.sh")
        self.assertNotIn(WITHOUT_ROOT, message)

    def test_apt_is_not_used_in_a_conda_environment_with_a_compiler(self):
        self.add_apt(failing="nothing")
        self.assertIn("apt-get -q install", self.call("deps.sh build", CONDA_PREFIX=self.root).stdout)
        self.add(self.BUILD_TOOLS)
        result = self.call("deps.sh build", CONDA_PREFIX=self.root)
        self.assertEqual((result.returncode, result.stdout, result.stderr), (0, "", ""))

    def test_conda_is_offered_and_nothing_installed_if_apt_fails_or_is_too_old(self):
        for failing in ("update", "check", "satisfy", "install"):
            self.add_apt(failing)
            result = self.call("deps.sh build")
            self.assertEqual(result.returncode, 1)
            self.assertNotIn("apt-get -q install", result.stdout)
            self.assertIn(WITHOUT_ROOT, result.stderr)

    def test_apt_may_remove_no_package(self):
        self.add_apt(failing="nothing")
        for command in ("deps.sh build", "deps.sh --print build"):
            self.assertRegex(self.call(command).stdout, "apt-get (-q )?install .*--no-remove")

    def test_each_lock_of_apt_is_waited_for_with_one_message(self):
        self.add_apt(failing="nothing")
        (self.root / "bin/sleep").unlink()
        self.add("sleep", "true")
        for locked in ("update", "check", "install"):
            self.add("apt-get", f"""[ $2 = {locked} ] && echo >>{locked} && [ "$(grep -c '' {locked})" -le 3 ] || exit 0
                                    echo 'E: Could not get lock /var/lib/a/lock. It is held by process 7' >&2; exit 100""")
            result = self.call("deps.sh build")
            self.assertEqual((result.returncode, result.stderr), (0, ""))
            self.assertEqual(result.stdout.count("Waiting for another program that uses apt"), 1)
            self.assertEqual((self.root / locked).read_text(), "\n" * 4)

    def test_other_errors_of_apt_are_shown_without_waiting(self):
        self.add_apt(failing="nothing")
        self.add("apt-get", "echo 'E: Could not open lock file (30: Read-only file system)' >&2; exit 100")
        result = self.call("deps.sh build")
        self.assertEqual(result.returncode, 1)
        self.assertIn("Read-only file system", result.stderr)
        self.assertNotIn("Waiting", result.stdout)

    def test_nothing_is_printed_if_the_programs_exist(self):
        self.add(f"dnf {self.BUILD_TOOLS}")
        result = self.call("deps.sh build")
        self.assertEqual((result.returncode, result.stdout, result.stderr), (0, "", ""))

    def test_lab_needs_no_libraries_of_the_server(self):
        self.add("apt-get")
        command = self.call("deps.sh --print build").stdout
        self.assertIn("libabsl-dev", command)
        self.assertNotRegex(command, "grpc|proto|httplib|prometheus|gtest")


class CompilersTest(FakeSystemTest):
    def compilers(self, jobs, available_mib=None, limit="max"):
        files = {"sys/fs/cgroup/memory.max": limit}
        if available_mib:
            files["proc/meminfo"] = f"MemTotal: 99999999 kB\nMemAvailable:   {available_mib * 1024} kB"
        for name, text in files.items():
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).write_text(f"{text}\n")
        return int(self.call(f"compilers.sh {jobs} {self.root}").stdout)

    def test_memory_of_the_machine_and_of_the_container_limits_the_compilers(self):
        self.assertEqual(self.compilers(4, 64000), 4)
        self.assertEqual(self.compilers(16, 5000), 3)
        self.assertEqual(self.compilers(16, 64000, limit=4 << 30), 2)
        self.assertEqual(self.compilers(16, 500), 1)

    def test_macos_is_asked_for_its_memory_and_unknown_memory_is_no_limit(self):
        self.assertEqual(self.compilers(16), 16)
        self.add("sysctl", f'[ "$2" = hw.memsize ] && echo {8 << 30}')
        self.assertEqual(self.compilers(16), 5)

    def test_default_is_the_number_of_processors(self):
        self.add("getconf", "echo 1")
        self.assertEqual(self.call("compilers.sh").stdout, "1\n")
        self.assertIn("JOBS must be a positive number", self.call("compilers.sh many").stderr)

    def test_limit_applies_to_the_build_but_not_to_the_tests(self):
        self.add("compilers.sh", "echo 3", "tools")
        self.add("deps.sh", "true", "tools")
        self.add("cmake ctest uname", 'echo "$@"')
        self.assertRegex(self.call("test.sh dev 8").stdout, r"(?s)--build build/dev --parallel 3\n.*--parallel 8 ")


class BuildTest(FakeSystemTest):
    def test_only_a_first_build_names_its_time_and_does_so_after_the_installation(self):
        self.add("cmake ln", "true")
        self.add("deps.sh", "echo installing", "tools")
        self.assertRegex(self.call("build.sh release 1 raftly-server").stdout, r"^installing\nThe first build takes")
        (self.root / "build/release/bin").mkdir()
        (self.root / "build/release/bin/raftly-server").touch()
        self.assertNotIn("minutes", self.call("build.sh release 1 raftly-server").stdout)
        self.assertIn("minutes", self.call("build.sh release 1").stdout)

    def test_old_cmake_is_refused_before_anything_is_installed(self):
        self.add("cmake", "echo cmake version 3.22.1")
        self.add("brew", "echo installing")
        result = self.call("build.sh release 1")
        self.assertEqual((result.returncode, result.stdout), (1, ""))
        self.assertIn("CMake 3.22.1 is too old", result.stderr)
        self.assertIn(WITHOUT_ROOT, result.stderr)

    def test_newer_cmake_is_accepted(self):
        self.add("deps.sh", "echo installing; exit 1", "tools")
        for version in ("3.25.0", "4.0.1-rc1"):
            self.add("cmake", f"echo cmake version {version}")
            self.assertEqual(self.call("build.sh release 1").stdout, "installing\n")

    def test_build_of_a_conda_environment_is_neither_continued_nor_deleted_outside_of_it(self):
        self.add("cmake g++", "true")
        self.add("deps.sh", "echo installing", "tools")
        cache = self.root / "build/dev/CMakeCache.txt"
        cache.parent.mkdir(parents=True)
        cache.write_text(f"CMAKE_HOME_DIRECTORY:INTERNAL={self.root}\nRAFTLY_ENVIRONMENT:INTERNAL={self.root}\n")
        result = self.call("build.sh dev 1")
        self.assertEqual((result.returncode, result.stdout), (1, ""))
        self.assertIn(f"conda activate {self.root}", result.stderr)
        self.assertEqual(self.call("build.sh dev 1", CONDA_PREFIX=self.root).returncode, 0)
        self.assertTrue(cache.exists())
        # A build with the system's compiler starts from scratch in an environment.
        cache.write_text(f"CMAKE_HOME_DIRECTORY:INTERNAL={self.root}\n")
        self.assertEqual(self.call("build.sh dev 1", CONDA_PREFIX=self.root).returncode, 0)
        self.assertFalse(cache.exists())

    def test_system_compiler_ignores_conda_environments_whether_active_or_only_in_the_path(self):
        self.add("cmake", 'echo "$@"')
        self.add("deps.sh", "true", "tools")
        (self.root / "conda/conda-meta").mkdir(parents=True)
        self.call("build.sh dev 1", CONDA_PREFIX="/active", PATH=f"{self.root}/conda/bin:{self.root}/bin")
        self.assertIn(f"IGNORE_PREFIX_PATH=/active;{self.root}/conda ", (self.root / "build/dev/configure.log").read_text())

    def test_failed_configuration_keeps_no_cache_and_is_repeated_only_if_it_had_one(self):
        self.add("deps.sh", "true", "tools")
        cache, attempts = self.root / "build/dev/CMakeCache.txt", self.root / "attempts"
        self.add("cmake", f"""[ "$1" = --preset ] || exit 0; echo >>attempts
                              echo CMAKE_HOME_DIRECTORY:INTERNAL={self.root} >>{cache}
                              ! grep -q outdated {cache} && [ -z "$BROKEN" ]""")

        def build(**environment):
            attempts.write_text("")
            return self.call("build.sh dev 1", **environment).returncode, len(attempts.read_text()), cache.exists()

        self.assertEqual(build(BROKEN="yes"), (1, 1, False))
        self.assertEqual(build(), (0, 1, True))
        cache.write_text(cache.read_text() + "outdated\n")
        self.assertEqual(build(), (0, 2, True))
        self.assertEqual(build(BROKEN="yes"), (1, 2, False))

    def test_git_for_windows_leaves_line_endings_alone(self):
        shutil.copy(ROOT / ".gitattributes", self.root)
        for command in ("init", "add .gitattributes tools", "-c core.autocrlf=true checkout-index --all --prefix=clone/"):
            subprocess.run(["git", *command.split()], cwd=self.root, check=True, capture_output=True)
        self.assertNotIn(b"\r\n", (self.root / "clone/tools/deps.sh").read_bytes())

    def test_make_build_uses_the_preset(self):
        self.assertIn("build.sh asan ", subprocess.check_output(["make", "-n", "build", "PRESET=asan"], cwd=ROOT, text=True))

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

    def test_upgrade_starts_from_the_last_tag_or_says_that_it_has_none(self):
        def upgrade(*git_commands):
            for command in git_commands:
                subprocess.run(["git", *command.split()], cwd=self.root, check=True, capture_output=True)
            environment = {name: value for name, value in os.environ.items() if name != "RELEASE"}
            command = [self.root / "packaging/release_check.sh", "upgrade"]
            return subprocess.run(command, text=True, capture_output=True, env=environment).stdout

        self.assertRegex(upgrade(), r"compares the build with itself.\nUpgrading from \w+ \(first\)")
        self.assertIn("compares the build with itself", upgrade("tag v1.0.0"))
        output = upgrade("-c user.name=a -c user.email=a@b commit --allow-empty -m second")
        self.assertRegex(output, r"=== upgrade\nUpgrading from \w+ \(first\)")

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

    def test_stop_withdraws_an_unused_permission_to_bootstrap(self):
        [command] = re.findall(r"^ExecStopPost=\+(.*)", (ROOT / "packaging/raftly@.service").read_text(), re.M)
        once = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "once")
        for flags, remains in ((None, False), ("-join=node1:8001", True), ("-initial-cluster-state=new", False)):
            if flags:
                once.write_text(f"ONCE={flags}\n")
            subprocess.run(command.replace("/run/raftly-%i.once", str(once)), shell=True, check=True)
            self.assertEqual(once.exists(), remains)


class PublishTest(FakeSystemTest):
    def test_new_release_is_created_with_its_files(self):
        # A release that is immutable accepts no files after it has been published.
        self.add("gh", 'case $2 in create) cat >/dev/null; echo "$@" ;; *) exit 1 ;; esac')
        subprocess.run("touch raftly.deb && sha256sum raftly.deb >SHA256SUMS", shell=True, check=True, cwd=self.root)
        result = subprocess.run([ROOT / "packaging/publish.sh", "v0.1.0", self.root], capture_output=True, text=True,
                                env={"PATH": f"{self.root}/bin:{os.environ['PATH']}"})
        self.assertEqual(result.returncode, 0, result.stderr)
        self.assertRegex(result.stdout, r"release create v0.1.0 .*/SHA256SUMS .*/raftly.deb\n")


class MacosTest(FakeSystemTest):
    def test_make_test_runs_and_says_what_it_has_left_out(self):
        self.add("uname", "echo Darwin")
        self.add("build.sh", "mkdir -p build/release", "tools")
        self.add("ctest", """cd build/release; mkdir test-reports; echo '<testsuite tests="2">' >test-reports/a.xml""")
        self.assertRegex(self.call("test.sh release 1").stdout, r"left out.*\n2 passed, 0 failed\n$")

    def test_scripts_need_neither_bash_4_nor_gnu_tools(self):
        for script in FIRST_SCRIPTS:
            code = [line for line in script.read_text().splitlines() if not line.lstrip().startswith("#")]
            for what, pattern in NOT_ON_MACOS.items():
                self.assertEqual([line for line in code if re.search(pattern, line)], [], f"{script.name} uses {what}")


if __name__ == "__main__":
    main()
