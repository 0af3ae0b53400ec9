"""Checks that a server never serves data that it cannot read, and that the commands in its errors get the data out."""

import contextlib
import os
import pathlib
import shlex
import shutil
import subprocess
import tempfile
import unittest
import zlib

from support import ROOT, TIMEOUT, free_ports, main, program, run, single_node

# isort: split
import raftly  # support has put it on the path

GOLDEN = ROOT / "tests/golden"
SERVER = program("raftly-server")


def contents(directory):
    return {path.name: path.read_bytes() for path in directory.iterdir()}


def rewrite_record(log, old, new):
    """Replaces bytes in the record that contains them, and gives it a valid checksum."""
    data, at = bytearray(log.read_bytes()), 0
    while old not in (record := data[at + 4 : at + 4 + int.from_bytes(data[at : at + 4], "big")]):
        assert record, "no record contains these bytes"
        at += len(record) + 8
    record = record.replace(old, new)
    data[at + 4 : at + 8 + len(record)] = record + zlib.crc32(record).to_bytes(4, "big")
    log.write_bytes(data)


class ServerTest(unittest.TestCase):
    def setUp(self):
        self.home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.data = self.home / "the data"

    def serve(self, *flags):
        address = self.enterContext(single_node(SERVER, "-id", "node1", "-data-dir", self.data, *flags))
        return self.enterContext(raftly.Client([address], deadline=TIMEOUT))

    def refused(self, *flags):
        """Returns the error of a start, and the commands that it recommends."""
        grpc, http = (f"127.0.0.1:{port}" for port in free_ports(2))
        start = SERVER, "-id", "node1", "-data-dir", f"{self.data}/", "-grpc-addr", grpc, "-http-addr", http
        result = subprocess.run([*start, *flags], capture_output=True, text=True, timeout=TIMEOUT, check=False)
        self.assertEqual(result.returncode, 1, result.stderr)
        return result.stderr, [line for line in result.stderr.splitlines() if line.startswith("  ")]

    def follow(self, commands):
        path = f"{SERVER.parent}:{os.environ['PATH']}"
        return run("sh", "-ec", "\n".join(commands), input="yes\n", env=os.environ | {"PATH": path})

    def inspect(self):
        return subprocess.run([SERVER, "-inspect", self.data], capture_output=True, text=True, check=False)


class Format0Test(ServerTest):
    """Commit c9c64fc8 has written tests/golden/v0, with the version of write_data.py of that time."""

    def assert_serves(self, client, *parts):
        for part in parts:
            values = {one.key.removeprefix(part): one.value for one in client.list_all(part)}
            lease, versions = int(values.pop("lease")), values.pop("versions")
            self.assertEqual(values, {"text": 'grüße "ä"\n, appended', "number": "42", "leased": "", "then": "done"})
            self.assertEqual(versions, " ".join(str(client.get(part + key).version) for key in ("text", "number")))
            self.assertEqual(client.get_lease(lease).keys, [part + "leased"])
            with contextlib.suppress(raftly.Error):  # An old snapshot cannot tell a retry from another request.
                client.add(part + "number", 42, idempotency_key=part)
            self.assertEqual(client.add(part + "number", 1).value, "43", "the retry has no effect")

    def test_start_changes_nothing_and_prints_the_commands_that_migrate(self):
        shutil.copytree(GOLDEN / "v0/data", self.data)
        error, (move, start) = self.refused("-initial-cluster-state=existing")
        self.assertIn("has format 0", error)
        self.assertEqual(contents(self.data), contents(GOLDEN / "v0/data"))
        self.follow([move])
        self.assert_serves(self.serve(*shlex.split(start)[1:]), "snapshot/", "log/")

    def test_restore_only_reads_a_directory_and_may_be_repeated(self):
        old = shutil.copytree(GOLDEN / "v0/data", self.home / "old")
        with single_node(SERVER, "-id", "node1", "-data-dir", self.data, "-restore", f"{old}/"):
            self.assertEqual(contents(old), contents(GOLDEN / "v0/data"))
        client = self.serve("-restore", f"{old}/")
        self.assertEqual(client.add("log/number", 42, idempotency_key="log/").value, "42", "a retry gets its result")
        self.assert_serves(client, "snapshot/", "log/")

    def test_restore_takes_a_backup(self):
        client = self.serve("-restore", shutil.copy(GOLDEN / "v0/backup.snap", self.home))
        self.assert_serves(client, "snapshot/")
        self.assertEqual(client.list("log/").keys, [])

    def test_restore_refuses_a_directory_of_format_1(self):
        error, _ = self.refused("-restore", shutil.copytree(GOLDEN / "v1/data", self.home / "new"))
        self.assertIn("needs no migration", error)

    def test_tools_name_the_format(self):
        for number in (0, 1):
            golden = GOLDEN / f"v{number}"
            self.assertIn(f"format {number}", run(program("raftly-client"), "verify", golden / "backup.snap"))
            self.data = shutil.copytree(golden / "data", self.home / str(number))
            self.assertRegex(self.inspect().stdout, rf"\nformat +{number}\n")
            self.assertEqual(self.inspect().returncode, 1 - number)

    def test_directory_with_writes_of_both_formats_is_refused_and_can_be_saved(self):
        shutil.copytree(GOLDEN / "v0/data", self.data)
        whole = (self.data / "raft.wal").read_bytes()
        old = whole[whole.rindex(b'{"op":"revoke"') :].partition(b"}")[0] + b"}"
        head = b"\1\0\0\0\1\1" + b"\2\0\0\0\3new" + b"\3"
        value = b"v" * (len(old) - len(head) - 4)
        rewrite_record(self.data / "raft.wal", old, head + len(value).to_bytes(4, "big") + value)
        before = contents(self.data)
        error, commands = self.refused()
        self.assertIn("a server of format 1 has added writes", error)
        source, self.data = self.data, self.home / "target"
        self.assertIn("a server of format 1 has added writes", self.refused("-restore", source)[0])
        self.assertEqual(contents(source), before)
        self.assertIn("applied on top", self.follow(commands))
        self.data = source
        client = self.serve()
        self.assertEqual(client.get("new").data, value)
        self.assert_serves(client, "snapshot/")


class UnknownEntryTest(ServerTest):
    def test_node_stops_at_an_unknown_operation_or_field_and_the_other_data_can_be_saved(self):
        put = b"\1\0\0\0\1\1\2\0\0\0\1b\3"
        for name, unknown in (("operation", put.replace(b"\1\1\2", b"\1\x63\2")), ("field", put[:-1] + b"\x63")):
            self.data = self.home / name
            with (
                single_node(SERVER, "-id", "node1", "-data-dir", self.data) as address,
                raftly.Client([address], deadline=TIMEOUT) as client,
            ):
                index = [client.put(key, "v") for key in "abc"][1]
            rewrite_record(self.data / "raft.wal", put, unknown)
            self.assertIn(f"cannot decode the entry at index {index}", self.inspect().stdout)
            error, commands = self.refused()
            self.assertIn(f"cannot decode the committed entry at index {index}", error)
            self.assertIn(f"left out: 1, from index {index}", self.follow(commands))
            self.assertEqual([one.key for one in self.serve().list_all("")], ["a", "c"])


if __name__ == "__main__":
    main()
