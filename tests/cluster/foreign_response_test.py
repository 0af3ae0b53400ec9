"""Tests that raftly-server and the backup command do not take a proxy's own response for that of a node."""

import http.client
import pathlib
import subprocess
import tempfile
import unittest

from support import ScriptedServer, eventually, foreign_response, free_ports, main, program, run, single_node


def get(address, path):
    connection = http.client.HTTPConnection(address)
    try:
        connection.request("GET", path)
        return connection.getresponse().read().decode()
    except OSError:
        return ""
    finally:
        connection.close()


class ForeignResponse(unittest.TestCase):
    def start_node(self, *flags):
        """Returns the node's HTTP address."""
        grpc, address = (f"127.0.0.1:{port}" for port in free_ports(2))
        directory = self.enterContext(tempfile.TemporaryDirectory())
        command = [program("raftly-server"), "-id", "node1", "-data-dir", directory, "-grpc-addr", grpc]
        node = self.enterContext(subprocess.Popen([*command, "-http-addr", address, *flags], stderr=subprocess.DEVNULL))
        self.addCleanup(node.kill)
        return address

    def test_health_check_fails(self):
        with ScriptedServer(foreign_response(200)) as proxy:
            command = [program("raftly-server"), "-health-check", f"http://{proxy.address}/healthz"]
            result = subprocess.run(command, capture_output=True, text=True)
        self.assertEqual(result.returncode, 1)
        self.assertIn("does not come from Raftly", result.stderr)

    def test_join_is_retried(self):
        with ScriptedServer(foreign_response(404)) as proxy:
            self.start_node("-join", f"http://{proxy.address}")
            self.assertTrue(eventually(lambda: len(proxy.requests) > 1))

    def test_peer_counts_as_unreachable(self):
        with ScriptedServer(foreign_response(200, "{}")) as proxy:
            address = self.start_node("-peers", "node2=127.0.0.1:1", "-http-peers", f"node2={proxy.address}")
            self.assertTrue(eventually(lambda: "does not come from Raftly" in get(address, "/api/cluster")))

    def test_earlier_backup_is_kept(self):
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        backup, part = directory / "backup", directory / "backup.part"
        with single_node(program("raftly-server"), "-id", "node1", "-data-dir", directory / "data") as address:
            run(program("raftly-client"), address, "backup", backup)
        earlier = backup.read_bytes()
        for status in (200, 404):
            with ScriptedServer(foreign_response(status, "Welcome" * 100)) as proxy:
                subprocess.run([program("raftly-client"), proxy.address, "backup", backup], capture_output=True)
            self.assertEqual(backup.read_bytes(), earlier)
            self.assertFalse(part.exists())


if __name__ == "__main__":
    main()
