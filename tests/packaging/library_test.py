"""Uses Raftly's libraries from other CMake projects, and builds Raftly in unusual places. Run `make build` first."""

import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

from support import ROOT, TIMEOUT, Cluster, eventually, free_ports, main, program, run

import raftly

BUILD = program("raftly-server").parents[1]
CLIENT_LIBRARIES = {"absl", "OpenSSL", "PkgConfig"}
SIMULATOR_LIBRARIES = {"absl", "PkgConfig", "ZLIB"}
COUNTER_LIBRARIES = CLIENT_LIBRARIES | {"gRPC", "Protobuf", "ZLIB"}
ALL_LIBRARIES = COUNTER_LIBRARIES | {"mimalloc", "nlohmann_json", "prometheus-cpp"}


def only(libraries):
    """Returns the CMake flags that hide all other libraries, as on a machine that lacks them."""
    return [f"-DCMAKE_DISABLE_FIND_PACKAGE_{library}=ON" for library in ALL_LIBRARIES - libraries]


def failure(*command, **options):
    """Returns the error output of a command that must fail, with single spaces between its words."""
    result = subprocess.run(command, capture_output=True, text=True, **options)
    assert result.returncode != 0, f"{command} succeeded"
    return " ".join(result.stderr.split())


class ProjectTest(unittest.TestCase):
    def setUp(self):
        self.home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def configure(self, source, *flags):
        return "cmake", "-S", source, "-B", self.home / "build", "-GNinja", "-DCMAKE_EXPORT_COMPILE_COMMANDS=ON", *flags

    def build(self, source, *flags):
        """Builds a project, and checks that Raftly has added no warning flags to its main.cc."""
        run(*self.configure(source, *flags))
        run("cmake", "--build", self.home / "build")
        commands = json.loads((self.home / "build/compile_commands.json").read_text())
        self.assertNotIn(" -W", next(one["command"] for one in commands if one["file"] == str(source / "main.cc")))

    def assert_core_example_works(self, path):
        self.assertEqual(run(path, timeout=TIMEOUT), "committed x=1\ncommitted y=2\n")

    def assert_client_example_works(self, path):
        with Cluster() as cluster, raftly.Client(cluster.addresses, deadline=TIMEOUT) as client:
            client.put("colour", "green")
            self.assertEqual(run(path, *cluster.addresses, timeout=TIMEOUT), "colour = red\n")
            self.assertEqual(client.get("colour").value, "red")


class InstalledLibraryTest(ProjectTest):
    def setUp(self):
        super().setUp()
        # An installation must still work after it was moved.
        run("cmake", "--install", BUILD, "--component", "library", "--prefix", self.home / "installed")
        self.prefix = (self.home / "installed").rename(self.home / "moved")
        self.find_raftly = f"-DCMAKE_PREFIX_PATH={self.prefix}"

    def test_no_example_lacks_a_test(self):
        projects = {path.parent.name for path in ROOT.glob("examples/*/CMakeLists.txt")}
        self.assertEqual(projects, {"bank", "client", "core", "counter"})

    def test_core_needs_no_other_library(self):
        self.build(ROOT / "examples/core", self.find_raftly, *only(set()))
        self.assert_core_example_works(self.home / "build/core")

    def test_client_needs_neither_grpc_nor_the_libraries_of_the_server(self):
        self.build(ROOT / "examples/client", self.find_raftly, *only(CLIENT_LIBRARIES))
        self.assert_client_example_works(self.home / "build/client")

    def test_header_of_the_client_includes_only_abseil_and_the_standard_library(self):
        header = self.prefix / "include/raftly/server/client/raftly_client.h"
        includes = [line for line in header.read_text().splitlines() if line.startswith("#include")]
        for line in includes:
            self.assertRegex(line, r'^#include ("absl/.*"|<\w+>)$')

    def test_installed_headers_include_only_installed_headers(self):
        include = self.prefix / "include/raftly"
        source = "".join(f'#include "{header}"\n' for header in include.rglob("*.h"))
        self.assertIn("raft_node.h", source)
        run("g++", "-std=c++20", "-M", "-I", include, "-x", "c++", "-", input=source, cwd=self.home)

    def test_missing_library_of_a_component_is_named(self):
        error = failure(*self.configure(ROOT / "examples/counter", self.find_raftly, *only(ALL_LIBRARIES - {"gRPC"})))
        self.assertIn("raftly::grpc needs these missing libraries: gRPC.", error)

    def test_reader_of_the_tutorial_finds_and_fixes_the_bug_of_the_bank(self):
        """Runs the commands of docs/simulator.md, on a machine without gRPC, OpenSSL and nlohmann/json."""
        tutorial = (ROOT / "docs/simulator.md").read_text()
        prose = re.sub(r"```.*?```", "", tutorial, flags=re.S)
        _, build, find, verify, test = re.findall(r"(?:^    \S.*\n)+", prose, re.M)
        self.prefix.rename(self.home / ".local")
        bank = self.home / "bank"

        def shell(commands, cwd=bank):
            result = subprocess.run(["bash", "-ec", commands], cwd=cwd, env=os.environ | {"HOME": str(self.home)},
                                    stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
            return result.returncode, result.stdout

        def succeeds(commands, cwd=bank):
            status, output = shell(commands, cwd)
            self.assertEqual(status, 0, output)
            return output

        succeeds(build.replace("-G Ninja", " ".join(["-G Ninja", *only(SIMULATOR_LIBRARIES)])), cwd=ROOT)
        self.assertNotRegex(run("nm", "-C", bank / "build/bank-sim"), r"KvStore|Http|grpc")
        status, output = shell(find)
        self.assertEqual(status, 1, output)
        page = (bank / re.search(r"page: (.*)", output)[1]).read_text()
        taken = re.search(r"(n\d) finishes the snapshot at index (\d+)\. Meanwhile, it has also applied", page)
        self.assertTrue(taken, output)
        self.assertTrue(re.search(rf"loads the snapshot at index {taken[2]} that (it|{taken[1]}) has taken", page), output)
        self.assertTrue("Look at the exporter that Save() returns" in page, output)

        status, output = shell(test)
        self.assertEqual(status, 1, output)
        seed, replay = re.search(r"(FAILED seed \d+).*?reproduce: ([^\n]*)", output, re.S).groups()
        self.assertRegex(shell(replay)[1], rf"(?s){seed} .*\n0 passed, 1 failed")

        wrong, right = re.search(r"```diff\n-(.*)\n\+(.*)\n", tutorial).groups()
        (bank / "bank.h").write_text((bank / "bank.h").read_text().replace(wrong, right))
        self.assertIn("\n20 passed, 0 failed\n", succeeds(verify))
        self.assertIn("\n20 passed, 0 failed\n", succeeds(test))

    def start_counter(self, own, addresses):
        command = [self.home / "build/counter", own, *(address for address in addresses if address != own)]
        counter = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL,
                                   text=True, cwd=self.home)
        self.enterContext(counter)
        self.addCleanup(counter.kill)
        return counter

    def increment(self, counter):
        """Presses Enter until the counter prints a number instead of an error, and returns that number."""
        lines = []

        def counts():
            print(file=counter.stdin, flush=True)
            lines.append(counter.stdout.readline().strip())
            return lines[-1].isdigit()

        self.assertTrue(eventually(counts), lines[-1])
        return int(lines[-1])

    def test_counter_survives_a_crash_and_a_restart(self):
        self.build(ROOT / "examples/counter", self.find_raftly, *only(COUNTER_LIBRARIES))
        addresses = [f"127.0.0.1:{port}" for port in free_ports(3)]
        counters = [self.start_counter(address, addresses) for address in addresses]
        counts = [self.increment(counter) for counter in counters]
        counters[0].kill()
        counts += [self.increment(counter) for counter in counters[1:]]
        for counter in counters[1:]:
            counter.stdin.close()
            self.assertEqual(counter.wait(TIMEOUT), 0)
        counters = [self.start_counter(address, addresses) for address in addresses[:2]]
        counts += [self.increment(counter) for counter in counters]
        # A command that timed out may still be applied, so the counts may have gaps.
        self.assertEqual(counts, sorted(set(counts)))


class SubdirectoryTest(ProjectTest):
    def build_with(self, component, *flags):
        """Builds the example of a component with add_subdirectory. Returns the libraries that were compiled."""
        source = shutil.copytree(ROOT / "tests/packaging/subdirectory", self.home / "source")
        shutil.copy(ROOT / "examples" / component / "main.cc", source)
        (source / "raftly").symlink_to(ROOT)
        self.build(source, f"-DCOMPONENT={component}", *flags)
        return {path.parts[-3] for path in (self.home / "build/raftly").rglob("*.o")}

    def test_core_builds_without_any_other_library(self):
        self.assertEqual(self.build_with("core", *only(set())), {"raftly_core.dir"})
        self.assert_core_example_works(self.home / "build/program")

    def test_only_linked_libraries_are_compiled(self):
        compiled = self.build_with("client")
        self.assertEqual(compiled, {f"raftly_{part}.dir" for part in ("client", "http_client", "json", "os", "tls", "url")})
        self.assert_client_example_works(self.home / "build/program")

    def test_simulator_needs_neither_the_programs_nor_their_libraries(self):
        # Compiling the simulator again would take minutes, so this test only asks Ninja what it would compile.
        source = shutil.copytree(ROOT / "tests/packaging/subdirectory", self.home / "source")
        shutil.copy(ROOT / "examples/bank/main.cc", source)
        (source / "raftly").symlink_to(ROOT)
        run(*self.configure(source, "-DCOMPONENT=simulator", *only(SIMULATOR_LIBRARIES | {"nlohmann_json"})))
        commands = run("ninja", "-C", self.home / "build", "-t", "commands", "program")
        self.assertIn("libraftly_simulator.a", commands)
        self.assertNotRegex(commands, r"raftly_(kv|sim_kv|api|lab|grpc|tls)\b")


class CheckoutTest(ProjectTest):
    def test_programs_need_no_test_libraries_and_warnings_are_no_errors(self):
        hidden = [f"-DCMAKE_DISABLE_FIND_PACKAGE_{name}=ON" for name in ("GTest", "benchmark", "yaml-cpp", "Python3")]
        environment = {name: value for name, value in os.environ.items() if name != "RAFTLY_WERROR"}
        run("cmake", "--preset", "release", "-B", self.home / "build", *hidden, cwd=ROOT, env=environment)
        commands = (self.home / "build/compile_commands.json").read_text()
        self.assertIn("-Wall", commands)
        self.assertNotIn("-Werror", commands)

    def test_all_missing_libraries_are_listed_at_once(self):
        error = failure(*self.configure(ROOT, *only(ALL_LIBRARIES - {"gRPC", "mimalloc"})))
        self.assertRegex(error, r"Raftly needs these libraries.* gRPC .* mimalloc ")

    def test_lab_needs_no_libraries_of_the_server(self):
        needed = SIMULATOR_LIBRARIES | {"OpenSSL", "nlohmann_json"}
        run(*self.configure(ROOT, "-DRAFTLY_BUILD_SERVER=OFF", *only(needed)))
        commands = run("ninja", "-C", self.home / "build", "-t", "commands", "raftly-lab", "raftly-sim", "raftly-scenarios")
        self.assertNotRegex(commands, r"grpc|httplib|protobuf|prometheus")

    def test_copied_or_renamed_checkout_builds_its_own_files(self):
        original = self.home / "original"
        ignored = shutil.ignore_patterns(".git", "bin", "build", "data", "node_modules")
        shutil.copytree(ROOT, original, ignore=ignored, symlinks=True)
        run(original / "tools/build.sh", "release", "2", "launcher")

        copy = shutil.copytree(original, self.home / "a copy", symlinks=True)
        (original / "packaging/launcher.cc").write_text("#error the copy must not compile this file")
        run(copy / "tools/build.sh", "release", "2", "launcher")

        renamed = copy.rename(self.home / "renamed")
        run(renamed / "tools/build.sh", "release", "2", "launcher")


if __name__ == "__main__":
    main()
