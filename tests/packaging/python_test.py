"""Installs the Python client with pip, and checks its type hints with mypy. Needs access to a package index."""

import pathlib
import sys
import tempfile
import unittest

from support import ROOT, main, run

MYPY = "mypy==1.18.2"
FOLDER = ROOT / "server/client/python"

# With --strict, mypy rejects this program if it does not see the hints, or if an ignored error does not occur.
PROGRAM = """
import raftly

with raftly.Client([":1"]) as client, client.lease(10, on_lost=print) as lease:
    lost: bool = lease.may_be_lost
    version: int = client.put("k", "v", lease=lease, if_absent=True)
    index: int = client.list().index + client.transact({"k": version}, [{"op": "delete", "key": "k"}]).index
    client.watch(start=index).close()
    client.put("k", b"bytes", ttl=1.5)
    if (found := client.get("k")) is not None:
        number: int = int(found.value) + int(client.add("k").value) + int(client.list().keys[0].value)
        data: bytes = found.data + next(client.watch()).data + client.transact({}).results[0].data
    copy: raftly.PrefixCopy = next(client.follow("k"))
    index = copy.index + copy.keys["k"].version
    with client.lock("lock", wait=1) as lock:
        lost = lock.may_be_lost or not client.transact({lock.key: lock.token})
    client.put("k", 5)  # type: ignore[arg-type]
    client.add("k", if_verison=3)  # type: ignore[call-arg]
"""


class InstalledClient(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.home = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        run(sys.executable, "-m", "venv", cls.home / "venv")
        cls.python("-m", "pip", "install", "--no-compile", FOLDER, MYPY)

    @classmethod
    def python(cls, *arguments):
        """Runs the Python of the virtual environment, which ignores PYTHONPATH because of -I."""
        return run(cls.home / "venv/bin/python", "-I", *arguments, cwd=cls.home)

    def test_can_be_imported_and_has_the_version_of_the_project(self):
        version = self.python("-c", "import importlib.metadata as m, raftly; raftly.Client; print(m.version('raftly'))")
        self.assertIn(f"project(raftly VERSION {version.strip()} ", (ROOT / "CMakeLists.txt").read_text())

    def test_contains_and_names_the_licence_of_the_project(self):
        [metadata] = self.home.glob("venv/lib/*/site-packages/raftly-*.dist-info")
        self.assertIn("License-Expression: MIT", (metadata / "METADATA").read_text())
        self.assertEqual((metadata / "licenses/LICENSE").read_text(), (ROOT / "LICENSE").read_text())

    def test_type_hints_are_complete_and_correct(self):
        self.python("-m", "mypy", "--strict", "--python-version", "3.9", FOLDER / "raftly")

    def test_type_checker_sees_the_hints(self):
        self.python("-m", "mypy", "--strict", "--python-version", "3.9", "-c", PROGRAM)


if __name__ == "__main__":
    main()
