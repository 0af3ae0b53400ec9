"""Checks that the current build keeps the frozen interfaces, and serves the data that version 0.1.0 has written."""

import json
import pathlib
import shutil
import tempfile
import unittest
import urllib.request

from support import ROOT, TIMEOUT, main, program, run, single_node

import interface
import raftly
from interface import GOLDEN


class InterfaceTest(unittest.TestCase):
    def assert_kept(self, describe):
        frozen = interface.frozen(describe)
        self.assertGreater(len(frozen), 50)
        broken = sorted(frozen - describe())
        self.assertFalse(broken, "users of earlier releases rely on these facts:\n" + "\n".join(broken))

    def test_protocol_between_nodes_is_only_extended(self):
        self.assert_kept(interface.wire)

    def test_http_api_is_only_extended(self):
        self.assert_kept(interface.http)

    def test_flags_are_only_extended(self):
        self.assert_kept(interface.flags)

    def test_metrics_are_only_extended(self):
        self.assert_kept(interface.metrics)

    def facts_broken_by(self, old, new):
        """Returns the facts about the HTTP API that no longer hold if a text in openapi.yaml is replaced."""
        specification = (ROOT / "server/api/openapi.yaml").read_text()
        self.assertIn(old, specification)
        with tempfile.NamedTemporaryFile("w") as changed:
            print(specification.replace(old, new, 1), file=changed, flush=True)
            return interface.http() - interface.http(changed.name)

    def test_changes_of_the_http_api_are_noticed_and_additions_are_allowed(self):
        field, parameter = "required: [keys, next, index]", "- { name: after, in: query,"
        self.assertEqual(self.facts_broken_by(field, "required: [keys, next]"), {"get /keys 200 $.index: is present"})
        required = parameter + " required: true,"
        self.assertEqual(self.facts_broken_by(parameter, required), {"get /keys: requires nothing"})
        self.assertEqual(self.facts_broken_by(field, "required: [keys, next, index, more]"), set())

    def test_fields_of_the_dashboards_feed_may_change_but_not_its_routes_or_what_nodes_read(self):
        facts = interface.http()
        for route, has_fields in (("events", False), ("cluster/history", False), ("history", True), ("links", True)):
            self.assertIn(f"get /api/{route} 200: is possible", facts)
            self.assertEqual(any(fact.startswith(f"get /api/{route} 200 $") for fact in facts), has_fields, route)


class DataTest(unittest.TestCase):
    """The expectations follow from the writes in write_data.py."""

    def setUp(self):
        self.home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def serve(self, *flags):
        server = program("raftly-server"), "-id", "node1", "-data-dir", self.home / "data", *flags
        self.address = self.enterContext(single_node(*server))
        return self.enterContext(raftly.Client([self.address], deadline=TIMEOUT))

    def assert_serves(self, client, *parts):
        for part in parts:
            found = {one.key.removeprefix(part): one for one in client.list_all(part)}
            self.assertEqual(found.pop("binary").data, bytes(range(256)))
            with urllib.request.urlopen(f"http://{self.address}/keys/{part}binary", timeout=TIMEOUT) as response:
                self.assertGreater(json.load(response)["remaining_ms"], 364 * 24 * 3600 * 1000)
            values = {key: one.value for key, one in found.items()}
            lease = int(values.pop("lease"))
            versions = values.pop("versions")
            self.assertEqual(values, {"text": 'grüße "ä"\n, appended', "number": "42", "leased": "", "then": "done"})
            self.assertEqual(versions, " ".join(str(client.get(part + key).version) for key in ("text", "number")))
            self.assertEqual(client.get_lease(lease).keys, [part + "leased"])
            self.assertEqual(client.add(part + "number", 42, idempotency_key=part).value, "42", "a retry has no effect")
            self.assertEqual(client.add(part + "number", 1).value, "43")

    def test_server_serves_the_snapshot_and_the_log_of_a_data_directory(self):
        shutil.copytree(GOLDEN / "data", self.home / "data")
        run(program("raftly-server"), "-inspect", self.home / "data")
        self.assert_serves(self.serve("-initial-cluster-state=existing"), "snapshot/", "log/")

    def test_server_restores_a_backup(self):
        backup = shutil.copy(GOLDEN / "backup.snap", self.home)
        run(program("raftly-client"), "verify", backup)
        client = self.serve("-restore", backup)
        self.assert_serves(client, "snapshot/")
        self.assertEqual(client.list("log/").keys, [])


if __name__ == "__main__":
    main()
