"""Runs the Python program in docs/formats.md on the data directory of a real node."""

import hashlib
import json
import re
import subprocess
import sys
import unittest
import urllib.request

from support import ROOT, TIMEOUT, Cluster, eventually, main, program, single_node

import raftly

PAGE = (ROOT / "docs/formats.md").read_text()
READER = re.search(r"^```python\n(.*?)^```", PAGE, re.S | re.M)[1]
LARGE = "ä" * 300_000  # two such values fill a log segment, and a block of a snapshot
CLOCK = 6


def read(directory):
    result = subprocess.run([sys.executable, "-c", READER, directory], capture_output=True, text=True)
    return result, [json.loads(line) for line in result.stdout.splitlines()]


class FormatsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cluster = cls.enterClassContext(Cluster("-snapshot-log-mib", "4"))
        cls.directory = cluster.directory(0)
        client = raftly.Client(cluster.addresses[:1], deadline=TIMEOUT)
        cls.addClassCleanup(client.close)
        cls.lease = client.grant_lease(3600)
        client.put("large1", LARGE)
        client.put("large2", LARGE)
        client.add("counter", 42)
        cls.version = client.put("colour", "blue", lease=cls.lease, idempotency_key="once")
        step = {"op": "add", "key": "debt", "by": -1, "ttl_ms": 3_600_000}
        cls.transaction = client.transact({"colour": cls.version}, then=[step]).index

        def clock_has_advanced():
            return any(one.get("command", {}).get("op") == CLOCK and one["index"] > cls.version
                       for one in read(cls.directory)[1])

        assert eventually(clock_has_advanced)
        client.put("last", "")  # once this returns, the earlier "clock" command in the log is committed too
        # Request a backup, to make the node write a snapshot that contains all acknowledged writes.
        backup = cls.directory.with_name("backup")
        backup.write_bytes(urllib.request.urlopen(f"http://{cluster.addresses[0]}/api/snapshot", timeout=TIMEOUT).read())
        cluster.stop(0)
        cls.result, cls.found = read(cls.directory)
        # A restore creates the item "dropped" without the wait for a record to expire.
        restored = cls.directory.with_name("restored")
        with single_node(program("raftly-server"), "-id", "new", "-data-dir", restored, "-restore", backup):
            pass
        cls.restored = read(restored)[1]

    def assert_found(self, **fields):
        self.assertTrue(any(fields.items() <= one.items() for one in self.found), str(fields)[:200])

    def test_the_directory_contains_exactly_the_documented_types(self):
        self.assertEqual((self.result.returncode, self.result.stderr), (0, ""))
        documented = {"identity", "snapshot", "end", *re.findall(r'^    \d+: "(\w+)', READER, re.M)}
        self.assertEqual({one["type"] for one in self.found + self.restored}, documented)

    def test_the_page_lists_every_file(self):
        for path in self.directory.iterdir():
            self.assertTrue("| `%s` |" % re.sub(r"\d{20}", "<index>", path.name) in PAGE, path.name)

    def test_the_reader_finds_what_clients_wrote(self):
        self.assert_found(type="identity", node_id="node0")
        self.assert_found(type="owner", node="node0", incarnation=self.found[0]["incarnation"])
        self.assert_found(type="key", key="colour", value="blue", version=self.version, lease=self.lease)
        self.assert_found(type="key", key="large2", value=LARGE)
        self.assert_found(type="lease", id=self.lease, ttl=3_600_000)
        self.assert_found(type="record", key_hash=hashlib.sha256(b"once").hexdigest()[:32], version=self.version)
        self.assert_found(type="value", value="42")
        self.assert_found(type="end")
        commands = {one["index"]: one["command"] for one in self.found if one["type"] == "entry"}
        self.assertLessEqual({"key": "colour", "value": "blue", "lease": self.lease}.items(), commands[self.version].items())
        self.assertEqual(commands[self.transaction]["if"], [{"key": "colour", "version": self.version}])
        self.assertEqual(commands[self.transaction]["then"], [{"op": 3, "key": "debt", "by": -1, "ttl": 3_600_000}])
        self.assertTrue(any(one.get("key") == "debt" and one["expires"] > 3_600_000 for one in self.found))

    def test_the_reader_reports_a_flipped_bit_in_every_file(self):
        for name in {one["file"] for one in self.found}:
            path = self.directory / name
            intact = path.read_bytes()
            path.write_bytes(intact[:30] + bytes([intact[30] ^ 1]) + intact[31:])
            result, _ = read(self.directory)
            path.write_bytes(intact)
            self.assertEqual(result.returncode, 1)
            self.assertIn(f"{name}: wrong checksum", result.stderr)


if __name__ == "__main__":
    main()
