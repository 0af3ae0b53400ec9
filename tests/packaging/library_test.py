"""Uses Raftly's libraries from other CMake projects, and builds Raftly in unusual places. Run `make build` first."""

import itertools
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
SIMULATOR_LIBRARIES = {"absl", "ZLIB"}
COUNTER_LIBRARIES = CLIENT_LIBRARIES | {"gRPC", "Protobuf", "ZLIB"}
ALL_LIBRARIES = COUNTER_LIBRARIES | {"asio", "mimalloc", "nlohmann_json", "prometheus-cpp"}
# The pkg-config module of each component, and an example that uses it.
COMPONENTS = {"node": ("raftly", "counter"), "core": ("raftly-core", "core"), "client": ("raftly-client", "client"),
              "simulator": ("raftly-simulator", "bank")}
COMBINATIONS = [*itertools.permutations(COMPONENTS, 2), tuple(COMPONENTS), tuple(reversed(COMPONENTS))]

# Raftly's messages once had this namespace, so this destructor was replaced by that of the message.
OWN_NAMESPACE_RAFT = """
#include <string>
#include <vector>
#include "raft/core/config.h"
namespace raft {
struct LogEntry { std::string command; std::vector<int> parts; };
}
static int Use() { raft::LogEntry entry{"hello", {1, 2, 3}}; return int(entry.parts.size()) + OwnSettings().size; }
static const int used = Use();
"""


def add_colliding_headers(project):
    """Gives a project its own raft/core/config.h, and a broken header with the name of each private one of Raftly."""
    headers = {path.relative_to(ROOT): "#error Raftly has included a header of the project\n"
               for folder in ("base", "raft", "transport", "library") for path in (ROOT / folder).rglob("*.h")}
    headers["raft/core/config.h"] = "struct OwnSettings { int size = 0; };\n"
    for name, text in headers.items():
        (project / "include" / name).parent.mkdir(parents=True, exist_ok=True)
        (project / "include" / name).write_text(text)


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
        self.assertEqual(projects, {"bank", "client", "core", "counter", "sessions", "sqlite"})

    def test_core_needs_no_other_library(self):
        self.build(ROOT / "examples/core", self.find_raftly, *only(set()))
        self.assert_core_example_works(self.home / "build/core")

    def test_core_needs_no_other_library_after_a_static_one_of_the_user(self):
        source = shutil.copytree(ROOT / "examples/core", self.home / "source")
        with open(source / "main.cc", "a") as main:
            print("#include <gtest/gtest.h>\nTEST(Core, Links) {}", file=main)
        project = source / "CMakeLists.txt"
        project.write_text(project.read_text().replace("PRIVATE raftly::core", "PRIVATE gtest raftly::core"))
        self.build(source, self.find_raftly, *only(set()))

    def test_client_needs_neither_grpc_nor_the_libraries_of_the_server(self):
        self.build(ROOT / "examples/client", self.find_raftly, *only(CLIENT_LIBRARIES))
        self.assert_client_example_works(self.home / "build/client")

    def test_one_archive_is_installed_with_the_licences(self):
        self.assertEqual({path.resolve(strict=True).name for path in self.prefix.rglob("*.a")}, {"libraftly.a"})
        self.assertLessEqual({"LICENSE", "THIRD_PARTY_NOTICES"}, {path.name for path in self.prefix.rglob("*")})

    def test_simulator_passes_the_sessions_but_finds_an_early_expiry(self):
        source = shutil.copytree(ROOT / "examples/sessions", self.home / "source")
        command = self.home / "build/sessions-sim", "--seeds", "1-20"
        self.build(source, self.find_raftly, *only(SIMULATOR_LIBRARIES))
        self.assertIn("20 passed, 0 failed", run(*command, cwd=self.home))
        self.assertNotRegex(run("ldd", command[0]), "grpc|protobuf|ssl")
        header = source / "sessions.h"
        header.write_text(header.read_text().replace("if (!std::exchange(session.fresh, false)) ", ""))
        run("cmake", "--build", self.home / "build")
        self.assertIn("has expired early", subprocess.run(command, cwd=self.home, capture_output=True, text=True).stdout)

    def test_only_the_public_headers_are_installed(self):
        def files(root):
            return {path.relative_to(root) for path in root.rglob("*") if path.is_file()}

        self.assertEqual(files(self.prefix / "include"), files(ROOT / "include"))
        self.assertEqual([path.name for path in (self.prefix / "include").iterdir()], ["raftly"])

    def test_installed_headers_include_only_installed_headers(self):
        include = self.prefix / "include"
        source = "".join(f'#include "{header}"\n' for header in include.rglob("*.h"))
        self.assertIn("raftly/node.h", source)
        run("g++", "-std=c++20", "-M", "-I", include, "-x", "c++", "-", input=source, cwd=self.home)

    def test_every_symbol_is_in_the_namespace_raftly(self):
        lines = run("nm", "--extern-only", "--defined-only", *self.prefix.rglob("*.a")).splitlines()
        symbols = {tuple(line.split()[1:]) for line in lines if len(line.split()) == 3}
        self.assertGreater(len(symbols), 1000)
        # Inline functions and templates of other libraries are weak symbols, which every user of those libraries has.
        weak = {name for kind, name in symbols if kind in "WVu"}
        self.assertEqual([name for name in weak if re.match(r"_Z[A-Z]*4raft", name)], [])
        # protoc puts two tables into the global namespace, and names them after the file raftly.proto.
        ours = re.compile(r"_Z[A-Za-z]*?\d*_?NK?6raftly|.*_proto_2fraftly_2eproto")
        # protoc also specializes a template of Protobuf for each message.
        specialized = re.compile(r"_ZN6google8protobuf.*N6raftly2v1")
        strong = {name for _, name in symbols} - weak
        self.assertEqual([name for name in strong if not ours.match(name) and not specialized.match(name)], [])

    def test_project_may_have_its_own_namespace_raft_and_its_own_folder_raft(self):
        source = shutil.copytree(ROOT / "examples/counter", self.home / "source")
        add_colliding_headers(source)
        (source / "own.cc").write_text(OWN_NAMESPACE_RAFT)
        with open(source / "CMakeLists.txt", "a") as project:
            project.write("target_include_directories(counter PRIVATE include)\n")
            project.write("target_sources(counter PRIVATE own.cc)\n")
        self.build(source, self.find_raftly)
        self.assert_counter_counts_alone()

    def pkg_config(self, *arguments):
        environment = os.environ | {"PKG_CONFIG_PATH": str(next(self.prefix.rglob("pkgconfig")))}
        return tuple(run("pkg-config", *arguments, env=environment).split())

    def pkg_config_build(self, module, example, *flags):
        flags += self.pkg_config("--cflags", "--libs", module)
        (self.home / "build").mkdir(exist_ok=True)
        run("g++", "-std=c++20", ROOT / "examples" / example / "main.cc", "-o", self.home / "build" / example, *flags)
        return self.home / "build" / example

    def test_pkg_config_provides_the_node(self):
        self.pkg_config_build("raftly", "counter")
        self.assert_counter_counts_alone()

    def test_pkg_config_provides_the_other_components(self):
        self.assert_core_example_works(self.pkg_config_build("raftly-core", "core"))
        self.assert_client_example_works(self.pkg_config_build("raftly-client", "client"))
        self.assertIn("--seeds", run(self.pkg_config_build("raftly-simulator", "bank"), "--help"))

    def test_components_link_together_in_any_order(self):
        project = ["cmake_minimum_required(VERSION 3.25)", "project(all CXX)",
                   f"find_package(raftly REQUIRED COMPONENTS {' '.join(COMPONENTS)})"]
        for name, (module, example) in COMPONENTS.items():
            run("g++", "-std=c++20", "-c", ROOT / "examples" / example / "main.cc", "-o", self.home / f"{name}.o",
                *self.pkg_config("--cflags", module))
        for combination in COMBINATIONS:
            libraries = self.pkg_config("--libs", *(COMPONENTS[name][0] for name in combination))
            for name in combination:
                with self.subTest(combination=combination, program=name):
                    run("g++", "-Wl,--as-needed", self.home / f"{name}.o", *libraries, "-o", self.home / "program")
                target = "-".join((name, *combination))
                project += [f"add_executable({target} {name}.o)",
                            f"set_target_properties({target} PROPERTIES LINKER_LANGUAGE CXX)",
                            f"target_link_libraries({target} {' '.join(f'raftly::{one}' for one in combination)})"]
        (self.home / "CMakeLists.txt").write_text("\n".join(project))
        run(*self.configure(self.home, self.find_raftly, "-DCMAKE_EXE_LINKER_FLAGS=-Wl,--as-needed"))
        run("cmake", "--build", self.home / "build")

    def test_two_modules_need_no_grpc_after_a_static_library_of_the_user(self):
        (self.home / "test.cc").write_text("#include <gtest/gtest.h>\nTEST(Core, Links) {}\n")
        run("g++", "-c", "test.cc", cwd=self.home)
        for modules in itertools.permutations(("raftly-core", "raftly-simulator")):
            run("g++", "test.o", "-lgtest_main", "-lgtest", *self.pkg_config("--libs", *modules), cwd=self.home)

    def test_standard_library_can_be_linked_statically(self):
        self.assertNotIn("libstdc++", run("ldd", self.pkg_config_build("raftly-core", "core", "-static-libstdc++")))

    def test_sql_service_keeps_its_rows_across_a_restart(self):
        self.build(ROOT / "examples/sqlite", self.find_raftly, *only(COUNTER_LIBRARIES))
        command = self.home / "build/sql-node", f"127.0.0.1:{free_ports(1)[0]}"
        options = {"cwd": self.home, "timeout": TIMEOUT}
        self.assertEqual(run(*command, input="write CREATE TABLE t(a); INSERT INTO t VALUES (7)\n", **options), "ok\n")
        self.assertEqual(run(*command, input="read SELECT a FROM t\n", **options), "ok 7\n")

    def test_missing_library_of_a_component_is_named(self):
        error = failure(*self.configure(ROOT / "examples/counter", self.find_raftly, *only(ALL_LIBRARIES - {"gRPC"})))
        self.assertIn("raftly::node needs these missing libraries: gRPC.", error)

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
        taken = re.search(r"(n\d) finishes the snapshot at index (\d+)\.", page)
        self.assertTrue(taken, output)
        self.assertTrue(re.search(rf"loads the snapshot at index {taken[2]} that (it|{taken[1]}) has taken", page), output)
        self.assertTrue("Compare what Save() writes with what Load() reads" in page, output)

        status, output = shell(test)
        self.assertEqual(status, 1, output)
        seed, replay = re.search(r"(FAILED seed \d+).*?reproduce: ([^\n]*)", output, re.S).groups()
        self.assertRegex(shell(replay)[1], rf"(?s){seed} .*\n0 passed, 1 failed")

        context, added = re.search(r"```diff\n (.*\n)\+(.*\n)", tutorial).groups()
        (bank / "bank.h").write_text((bank / "bank.h").read_text().replace(context, context + added))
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

    def assert_counter_counts_alone(self):
        address = f"127.0.0.1:{free_ports(1)[0]}"
        counter = self.start_counter(address, [address])
        self.assertLess(self.increment(counter), self.increment(counter))
        counter.stdin.close()
        self.assertEqual(counter.wait(TIMEOUT), 0)

    def test_counter_survives_a_crash_and_a_restart(self):
        self.build(ROOT / "examples/counter", self.find_raftly, "-DCMAKE_CXX_FLAGS=-fno-rtti", *only(COUNTER_LIBRARIES))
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

    def test_warnings_of_the_project_do_not_apply_to_raftly_and_no_compile_commands_appear(self):
        source = shutil.copytree(ROOT / "tests/packaging/subdirectory", self.home / "source")
        (source / "main.cc").touch()
        (source / "raftly").symlink_to(ROOT)
        run("cmake", "-S", source, "-B", self.home / "build", "-GNinja", "-DCOMPONENT=core", *only(set()),
            "-DCMAKE_CXX_FLAGS=-Wall -Wextra -Wconversion -Wpadded -Werror")
        run("ninja", "-C", self.home / "build", "raftly_core")
        self.assertFalse((self.home / "build/compile_commands.json").exists())

    def test_only_linked_libraries_are_compiled(self):
        compiled = self.build_with("client")
        parts = ("address", "client", "http_client", "json", "os", "tls", "url")
        self.assertEqual(compiled, {f"raftly_{part}.dir" for part in parts})
        self.assert_client_example_works(self.home / "build/program")

    def test_linked_component_names_a_missing_library_and_accepts_that_of_the_project(self):
        source = shutil.copytree(ROOT / "tests/packaging/subdirectory", self.home / "source")
        shutil.copy(ROOT / "examples/counter/main.cc", source)
        (source / "raftly").symlink_to(ROOT)
        configure = self.configure(source, "-DCOMPONENT=node", *only(COUNTER_LIBRARIES))
        self.assertIn("missing-library::nlohmann_json", failure(*configure))
        own = source / "own.cmake"
        own.write_text("add_library(nlohmann_json::nlohmann_json INTERFACE IMPORTED)\n")
        run(*configure, f"-DCMAKE_PROJECT_raftly_INCLUDE={own}")

    def test_simulator_needs_neither_the_programs_nor_their_libraries(self):
        # Compiling the simulator again would take minutes, so this test only asks Ninja what it would compile.
        source = shutil.copytree(ROOT / "tests/packaging/subdirectory", self.home / "source")
        shutil.copy(ROOT / "examples/bank/main.cc", source)
        (source / "raftly").symlink_to(ROOT)
        run(*self.configure(source, "-DCOMPONENT=simulator", *only(SIMULATOR_LIBRARIES | {"nlohmann_json"})))
        commands = run("ninja", "-C", self.home / "build", "-t", "commands", "program")
        self.assertIn("libraftly_simulator.a", commands)
        self.assertNotRegex(commands, r"raftly_(kv|sim_kv|api|lab|grpc|tls)\b")


class FetchContentTest(ProjectTest):
    def project(self, example):
        source = shutil.copytree(ROOT / "tests/packaging/fetch_content", self.home / "source")
        shutil.copy(ROOT / "examples" / example / "main.cc", source)
        add_colliding_headers(source)
        return source

    def test_core_builds_and_runs(self):
        self.build(self.project("core"), f"-DRAFTLY_SOURCE={ROOT}", "-DCOMPONENT=core", *only(set()))
        self.assert_core_example_works(self.home / "build/program")

    def test_node_and_project_see_only_their_own_private_headers(self):
        # Compiling the whole node again would take minutes, so this test compiles the program and one part of Raftly.
        source = self.project("counter")
        run(*self.configure(source, f"-DRAFTLY_SOURCE={ROOT}", "-DCOMPONENT=node",
                            *only(COUNTER_LIBRARIES | {"nlohmann_json"})))
        run("ninja", "-C", self.home / "build", "raftly_os")
        commands = json.loads((self.home / "build/compile_commands.json").read_text())
        own = next(one for one in commands if one["file"] == str(source / "main.cc"))
        self.assertEqual(re.findall(r" -I(\S+)", own["command"]), [f"{source}/include", f"{ROOT}/include"])
        run("sh", "-c", own["command"], cwd=own["directory"])
        self.assertIn("libraftly_library.a", run("ninja", "-C", self.home / "build", "-t", "commands", "program"))


class CheckoutTest(ProjectTest):
    def test_programs_need_no_test_libraries_and_warnings_are_no_errors(self):
        hidden = [f"-DCMAKE_DISABLE_FIND_PACKAGE_{name}=ON"
                  for name in ("mimalloc", "GTest", "benchmark", "yaml-cpp", "Python3")]
        environment = {name: value for name, value in os.environ.items() if name != "RAFTLY_WERROR"}
        run("cmake", "--preset", "release", "-B", self.home / "build", *hidden, cwd=ROOT, env=environment)
        commands = (self.home / "build/compile_commands.json").read_text()
        self.assertIn("-Wall", commands)
        self.assertNotIn("-Werror", commands)

    def test_all_missing_libraries_are_listed_at_once(self):
        error = failure(*self.configure(ROOT, *only(ALL_LIBRARIES - {"gRPC", "prometheus-cpp"})))
        self.assertRegex(error, r"Raftly needs these libraries.* gRPC .* prometheus-cpp ")

    def test_library_alone_needs_the_libraries_of_the_requested_components(self):
        configure = self.configure(ROOT, "-DRAFTLY_BUILD_PROGRAMS=OFF", *only(SIMULATOR_LIBRARIES | {"nlohmann_json"}))
        self.assertRegex(failure(*configure), r"Raftly needs these libraries.* gRPC ")
        self.assertIn("'nod' is none of", failure(*configure, "-DRAFTLY_COMPONENTS=nod"))
        for component in ("core", "simulator"):
            run(*configure, f"-DRAFTLY_COMPONENTS={component}")

    def test_lab_needs_no_libraries_of_the_server(self):
        needed = SIMULATOR_LIBRARIES | {"OpenSSL", "PkgConfig", "asio", "nlohmann_json"}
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
