"""Runs the programs of the tarball in a root directory that contains nothing else. Run `packaging/package.sh` first."""

import os
import pathlib
import re
import tempfile
import unittest
import urllib.request

from support import ROOT, TIMEOUT, main, run, single_node


class TarballTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.root = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        (tarball,) = (ROOT / "build/package").glob("raftly-*-linux-*.tar.gz")
        run("tar", "--extract", "--file", tarball, "--directory", cls.root)
        (cls.unpacked,) = cls.root.iterdir()

    def in_root(self, name):
        """Returns the command that runs a program of the tarball in the empty root directory."""
        as_root = [] if os.geteuid() == 0 else ["--map-root-user"]
        return "unshare", *as_root, f"--root={self.root}", f"/{self.unpacked.name}/bin/{name}"

    def test_server_keeps_a_write_across_a_restart_and_serves_the_dashboard(self):
        server = *self.in_root("raftly-server"), "-id", "node1"
        with single_node(*server) as address:
            run(*self.in_root("raftly-client"), address, "put", "hello", "world")
        with single_node(*server) as address:
            self.assertEqual(run(*self.in_root("raftly-client"), address, "get", "hello"), "hello = world\n")
            with urllib.request.urlopen(f"http://{address}/", timeout=TIMEOUT) as page:
                self.assertIn(b"<title>Raftly", page.read())
        self.assertTrue((self.root / "data/node1/identity").exists())

    def test_lab_replays_an_incident(self):
        story = run(*self.in_root("raftly-lab"), "show", "ack-before-quorum")
        self.assertIn("The confirmed write order-17=paid is gone.", story)

    def test_program_runs_through_a_symbolic_link(self):
        link = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "server")
        link.symlink_to(self.unpacked / "bin/raftly-server")
        self.assertRegex(run(link, "-version"), r"^raftly \d")

    def test_licences_of_the_libraries_are_included(self):
        licences = self.unpacked / "share/doc/raftly/libraries"
        packages = {line.split()[0] for line in (licences / "VERSIONS").read_text().splitlines()}
        self.assertLessEqual({"libc6", "libssl3"}, packages)
        self.assertEqual({path.stem for path in licences.glob("*.copyright")}, packages)
        self.assertEqual([package for package in packages if package.endswith("-cross")], [])

    def test_each_library_of_the_build_has_a_notice(self):
        documents = self.unpacked / "share/doc/raftly"
        notices = (documents / "THIRD_PARTY_NOTICES").read_text() + (documents / "libraries/VERSIONS").read_text()
        libraries = set(re.findall(r"^set\(about_(\S+)", (ROOT / "cmake/dependencies.cmake").read_text(), re.M))
        libraries -= {"Threads", "GTest", "benchmark", "yaml-cpp", "SQLite3", "Python3"}  # in glibc, or not shipped
        self.assertIn("nlohmann_json", libraries)
        self.assertEqual([name for name in libraries if name.lower() not in notices.lower()], [])


if __name__ == "__main__":
    main()
