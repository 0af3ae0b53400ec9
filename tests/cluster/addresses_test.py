"""Tests the addresses of members. Loopback would hide a wrong one, so each node runs in its own network namespace."""

import http.client
import json
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

from support import eventually, main, program, run

INSIDE = "TEST_HAS_OWN_NETWORK"
UNSHARE = ["unshare", "--net"] + (["--map-root-user"] if os.geteuid() else [])
BRIDGE = "ip link set lo up; ip link add br0 type bridge; ip addr add 10.0.0.254/24 dev br0; ip link set br0 up"
PEERS = {i: "-peers=" + ",".join(f"node{j}=10.0.0.{j}:7001" for j in (1, 2, 3) if j != i) for i in (1, 2, 3)}
HTTP_PEERS = "-http-peers=" + ",".join(f"node{i}=10.0.0.{i}:8001" for i in (1, 2, 3))


def request(machine, method, path, body=None):
    """Returns the status and the decoded body, or (None, {}) if the node does not answer."""
    connection = http.client.HTTPConnection(f"10.0.0.{machine}", 8001, timeout=20)
    try:
        connection.request(method, path, body and json.dumps(body))
        response = connection.getresponse()
        return response.status, json.loads(response.read())
    except (OSError, http.client.HTTPException):
        return None, {}
    finally:
        connection.close()


def writes(machine):
    return request(machine, "PUT", "/keys/k", {"value": "v"})[0] == 200


def addresses(machine):
    members = request(machine, "GET", "/api/cluster/members")[1].get("members", [])
    return {member["id"]: (member["grpc"], member["http"]) for member in members}


def right_addresses(*machines):
    return {f"node{i}": (f"10.0.0.{i}:7001", f"10.0.0.{i}:8001") for i in machines}


@unittest.skipUnless(INSIDE in os.environ, "this user cannot create network namespaces, or the program ip is missing")
class Addresses(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.machines = {i: self.add_machine(i) for i in (1, 2, 3)}

    def add_machine(self, i):
        """Returns the words that run a command on the machine 10.0.0.`i`."""
        holder = self.spawn(["unshare", "--net", "sh", "-c", "echo; exec cat"], stdin=subprocess.PIPE,
                            stdout=subprocess.PIPE)
        holder.stdout.readline()
        there = ["nsenter", f"--target={holder.pid}", "--net"]
        run("sh", "-ec", f"ip link add v{i} master br0 up type veth peer name eth0 netns {holder.pid}")
        self.addCleanup(run, "ip", "link", "delete", f"v{i}")
        run(*there, "sh", "-ec", f"ip link set lo up; ip link set eth0 address 02:00:00:00:00:0{i} up; "
            f"ip addr add 10.0.0.{i}/24 dev eth0")
        return there

    def spawn(self, command, **options):
        process = self.enterContext(subprocess.Popen(command, **options))
        self.addCleanup(process.kill)
        return process

    def start(self, i, *flags, host="0.0.0.0"):
        command = [program("raftly-server"), f"-id=node{i}", f"-data-dir={self.directory}/{i}", "-election-timeout=1000",
                   f"-grpc-addr={host}:7001", f"-http-addr={host}:8001", *flags]
        with open(self.directory / f"{i}.log", "a") as log:
            return self.spawn(self.machines[i] + command, stderr=log)

    def start_cluster(self, *flags):
        nodes = [self.start(i, PEERS[i], HTTP_PEERS, *flags) for i in (1, 2, 3)]
        for i in (1, 2, 3):
            self.assertTrue(eventually(lambda: writes(i)), self.log(i))
        return nodes

    def log(self, i):
        return (self.directory / f"{i}.log").read_text()

    def test_wildcard_is_not_stored(self):
        self.start_cluster()
        self.assertEqual(addresses(1), right_addresses(1, 2, 3))

    def test_restore_stores_no_wildcard(self):
        backup = self.directory / "backup"
        first = self.start(1)
        self.assertTrue(eventually(lambda: writes(1)))
        run(program("raftly-client"), "10.0.0.1:8001", "backup", backup)
        first.kill()
        self.start(2, f"-restore={backup}", "-http-peers=node2=10.0.0.2:8001")
        self.assertTrue(eventually(lambda: writes(2)), self.log(2))
        self.start(3, "-join=http://10.0.0.2:8001")
        self.assertTrue(eventually(lambda: writes(3)), self.log(3))
        self.assertEqual(addresses(2), right_addresses(2, 3))

    def test_founder_without_an_address_is_refused(self):
        self.assertEqual(self.start(1, PEERS[1]).wait(), 1)
        self.assertRegex(self.log(1), "loopback address.*-http-peers")

    def test_join_is_refused_until_the_founder_leaves_loopback(self):
        self.start(1)
        self.assertTrue(eventually(lambda: writes(1)))
        joiner = self.start(2, "-join=http://10.0.0.1:8001")
        self.assertTrue(eventually(lambda: "loopback address" in self.log(2)), self.log(2))
        self.assertEqual(list(addresses(1)), ["node1"])
        joiner.kill()
        joiner.wait()

        run(program("raftly-client"), "10.0.0.1:8001", "member", "replace", "node1", "node1", "10.0.0.1:7001",
            "10.0.0.1:8001")
        self.start(2, "-join=http://10.0.0.1:8001")
        self.assertTrue(eventually(lambda: writes(2)), self.log(2))
        self.assertEqual(addresses(1), right_addresses(1, 2))

    def test_node_with_its_own_cluster_does_not_join_another(self):
        self.start(1, host="10.0.0.1")
        own = self.start(2, host="10.0.0.2")
        self.assertTrue(eventually(lambda: writes(1) and writes(2)))
        own.kill()
        own.wait()
        self.start(2, "-join=http://10.0.0.1:8001", host="10.0.0.2")
        self.assertTrue(eventually(lambda: "-join is ignored" in self.log(2) and writes(2)), self.log(2))
        self.assertEqual(list(addresses(1)), ["node1"])

    def test_node_that_has_founded_a_cluster_alone_refuses_peers(self):
        alone = self.start(1)
        self.assertTrue(eventually(lambda: writes(1)))
        alone.kill()
        alone.wait()
        again = self.start(1, PEERS[1], HTTP_PEERS, "-initial-cluster-state=existing")
        self.assertTrue(eventually(lambda: again.poll() is not None or writes(1)))
        self.assertEqual(again.poll(), 1)
        self.assertIn("has founded alone", self.log(1))
        self.start(1)
        self.assertTrue(eventually(lambda: request(1, "GET", "/keys/k")[0] == 200))

    def test_cluster_that_has_shrunk_to_one_node_may_keep_its_peers(self):
        alone = self.start(1, host="10.0.0.1")
        self.assertTrue(eventually(lambda: writes(1)))
        run(program("raftly-client"), "10.0.0.1:8001", "member", "add", "node2", "10.0.0.2:7001", "10.0.0.2:8001")
        run(program("raftly-client"), "10.0.0.1:8001", "member", "remove", "node2")
        alone.kill()
        alone.wait()
        self.start(1, PEERS[1], HTTP_PEERS)
        self.assertTrue(eventually(lambda: writes(1)), self.log(1))

    def test_founder_with_one_address_for_two_peers_is_refused(self):
        node = self.start(1, "-peers=node2=10.0.0.2:7001,node3=10.0.0.2:7001", HTTP_PEERS)
        self.assertTrue(eventually(lambda: node.poll() is not None or addresses(1)))
        self.assertIn("node2 and node3 both have the address 10.0.0.2:7001", self.log(1))

    def test_offline_change_to_the_address_of_another_member_is_refused(self):
        for node in self.start_cluster():
            node.kill()
            node.wait()

        def change(flag):
            command = [program("raftly-server"), "-recover", self.directory / "3", flag]
            return subprocess.run(command, input="yes\n", capture_output=True, text=True)

        self.assertIn("node1 and node2 both have", change("-peers=node1=10.0.0.2:7001").stderr)
        self.assertIn("node1 and node2 both have", change("-http-peers=node1=new:1,node2=new:1").stderr)
        self.assertFalse((self.directory / "3/addresses").exists())
        self.assertEqual(change("-peers=node1=10.0.0.2:7001,node2=10.0.0.1:7001").returncode, 0)

    def test_health_notices_a_member_that_serves_another_cluster(self):
        self.start(1)
        for i in (2, 3):
            self.start(i, PEERS[i], HTTP_PEERS)
        evidence = "a node of another cluster responds"
        self.assertTrue(eventually(lambda: evidence in str(request(2, "GET", "/api/cluster/health"))))

    def test_health_notices_another_node_at_the_address_of_the_leader(self):
        self.start_cluster()
        self.spawn([program("raftly-server"), "-id=stranger", f"-data-dir={self.directory}/stranger"],
                   stderr=subprocess.DEVNULL)

        def is_noticed():
            leader = request(1, "GET", "/status")[1].get("leader_id")
            if leader and addresses(1)[leader][0] != "10.0.0.254:7001":
                subprocess.run([program("raftly-client"), "10.0.0.1:8001", "member", "replace", leader, leader,
                                "10.0.0.254:7001", addresses(1)[leader][1]], capture_output=True)
            problems = request(1, "GET", "/api/cluster/health")[1].get("problems", [])
            return any(problem["kind"] == "leader_unreachable" for problem in problems)

        self.assertTrue(eventually(is_noticed))


def can_create_network():
    try:
        return subprocess.run([*UNSHARE, "sh", "-ec", BRIDGE], capture_output=True).returncode == 0
    except FileNotFoundError:
        return False


if __name__ == "__main__":
    if INSIDE not in os.environ and can_create_network():
        os.execvpe("unshare", [*UNSHARE, "sh", "-ec", BRIDGE + '; exec "$@"', "sh", sys.executable, *sys.argv],
                   {**os.environ, "PYTHONPATH": os.pathsep.join(sys.path), INSIDE: "1"})
    main()
