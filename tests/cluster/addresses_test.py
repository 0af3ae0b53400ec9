"""Tests mistakes with the addresses of members, and the ways in which a second cluster could begin."""

import os
import socket
import subprocess

from machines import Machines, addresses, main, peer_flags, request, right_addresses, writes
from support import eventually, program, run

PEERS = {i: "-peers=" + ",".join(f"node{j}=10.0.0.{j}:7001" for j in (1, 2, 3) if j != i) for i in (1, 2, 3)}
USUAL = peer_flags(right_addresses(1, 2, 3))
HTTP_PEERS = USUAL[1]


def accepts(host, port):
    try:
        socket.create_connection((host, port)).close()
        return True
    except OSError:
        return False


class LocalCluster(Machines):
    """The nodes run on the test's own machine, whose address in the network is 10.0.0.254."""

    def start_here(self, i, *flags):
        self.machines[i] = []
        return self.start(i, f"-grpc-addr=:700{i}", f"-http-addr=:800{i}", *flags)

    def start_two(self, *flags_of_second, one="", two=""):
        flags = peer_flags({"node1": (f"{one}:7001", f"{one}:8001"), "node2": (f"{two}:7002", f"{two}:8002")})
        self.start_here(1, *flags)
        self.start_here(2, *flags, *flags_of_second)
        self.wait_for(lambda: writes(f"{one or '127.0.0.1'}:8001") and writes(f"{two or '127.0.0.1'}:8002"))

    def test_addresses_without_a_host_mean_loopback(self):
        self.start_two()
        self.start_here(3, "-join=localhost:8001")
        self.wait_for(lambda: writes("127.0.0.1:8003"))
        has_ipv6 = "::1" in run("ip", "address", "show", "lo")
        for port in (7001, 8001, 7003, 8003):
            self.assertEqual([accepts(host, port) for host in ("127.0.0.1", "::1", "10.0.0.254")],
                             [True, has_ipv6, False], port)
        self.wait_for(lambda: "0.0.0.0:8001" in self.log(1))
        self.assertNotIn("other machines can reach", self.log(1))

    def test_wildcard_shares_the_dashboard_with_a_warning(self):
        self.start_two("-http-addr=0.0.0.0:8002")
        self.assertTrue(writes("10.0.0.254:8002"))
        self.assertFalse(accepts("10.0.0.254", 7002))
        self.assertIn("other machines can reach", self.log(2))

    def test_other_loopback_addresses_work(self):
        self.start_two(one="127.0.0.2", two="127.0.0.3")
        self.assertFalse(accepts("10.0.0.254", 8001))

    def test_node_alone_or_with_a_remote_peer_listens_to_the_network(self):
        self.start_here(1)
        self.start_here(2, *peer_flags({"node2": ("10.0.0.254:7002", "10.0.0.254:8002"), **right_addresses(3)}))
        self.wait_for(lambda: all(accepts("10.0.0.254", port) for port in (7001, 8001, 7002, 8002)))

    def test_port_that_is_taken_in_ipv4_only_stops_the_start(self):
        for port in (7001, 8001):
            with socket.create_server(("127.0.0.1", port)):
                self.assertEqual(self.wait_for(self.start_here(1, "-peers=node2=:7002").poll), 75)


class Addresses(Machines):
    def test_name_that_leads_to_loopback_causes_a_warning(self):
        for i, host in enumerate(["myself", "localhost", "machine3"], 1):
            self.start(i, "-log-level=debug", host=host)
            self.wait_for(lambda: "serving" in self.log(i))
        self.assertRegex(self.log(1), "leads to loopback.* for=peers .*address=127.0.1.1:7001")
        self.assertRegex(self.log(1), "leads to loopback.* for=clients .*address=127.0.1.1:8001")
        self.assertNotIn("leads to loopback", self.log(2) + self.log(3))
        self.assertIn("address=10.0.0.3:7001", self.log(3))

    def test_more_than_100_first_members_are_refused(self):
        self.start(1, *peer_flags(right_addresses(*range(1, 102))))
        self.wait_for(lambda: "at most 100 members" in self.log(1))

    def test_empty_nodes_bootstrap_only_when_all_nodes_are_empty(self):
        self.start_cluster()
        for i in (2, 3):
            self.wipe(i)
            self.start(i, *USUAL)
            self.wait_for(lambda: "has a new data directory" in self.log(i))
        self.assertEqual(request(2, "GET", "/keys/k")[0], 503)
        self.wait_for(lambda: "cluster_on=node" in self.log(2))
        self.assertNotIn("'command'", str(request(1, "GET", "/api/cluster/health")))
        self.wipe(1)
        self.assertIn("If that cluster is gone for good, restart node2", str(request(2, "GET", "/api/cluster/health")))
        self.start(1, *USUAL)
        self.await_voters(right_addresses(1, 2, 3))

    def test_new_nodes_without_join_wait_until_they_are_added(self):
        self.start(1, host="10.0.0.1")
        self.await_voters(right_addresses(1))
        for i in (2, 3):
            self.start(i, HTTP_PEERS, USUAL[0].replace("10.0.0.1", "machine1"))
            self.wait_for(lambda: "cluster_on=node1" in self.log(i))
        self.assertEqual(request(2, "PUT", "/keys/k", {"value": "second cluster"})[0], 503)
        self.wait_for(lambda: "'bootstrap_blocked'" in str(request(2, "GET", "/api/cluster/health")))
        for i in (2, 3):
            self.do(f"raftly-client 10.0.0.1:8001 member add node{i} 10.0.0.{i}:7001 10.0.0.{i}:8001")
        self.await_voters(right_addresses(1, 2, 3))

    def test_health_fails_for_nodes_of_different_clusters(self):
        self.start(1)
        self.start(2)
        self.start(3, "-join=http://10.0.0.5:8001")
        self.wait_for(lambda: "different clusters" in self.shell("raftly-client 10.0.0.1:8001,10.0.0.2:8001 health").stderr)
        self.wait_for(lambda: "serving" in self.log(3))
        self.assertEqual(self.shell("raftly-client 10.0.0.3:8001,10.0.0.1:8001 health").stderr, "")

    def test_root_is_refused_only_where_it_would_harm_another_user(self):
        data = self.directory / "1"
        data.mkdir()
        (data / ".gitkeep").touch()
        try:
            for path in (data, data / ".gitkeep"):
                os.chown(path, 1000, 1000)
        except OSError:
            self.skipTest("the test needs root")
        self.assertEqual(self.start(1, "-restore=backup").wait(), 1)
        self.assertIn("sudo -u '#1000'", self.log(1))
        for _ in range(2):
            self.start(1)
            self.wait_for(lambda: writes(1))
            self.stop(1)
        os.chown(data / "identity", 1000, 1000)
        self.assertIn("sudo -u '#1000'", self.shell(f"raftly-server -recover '{data}' -new-cluster").stderr)
        self.start(1)
        self.wait_for(lambda: "sudo -u '#1000'" in self.log(1))

    def test_initial_member_without_an_address_is_refused(self):
        self.assertEqual(self.start(1, PEERS[1]).wait(), 1)
        self.assertRegex(self.log(1), "loopback address.*-http-peers")

    def test_node_with_its_own_cluster_does_not_join_another(self):
        self.start(1, host="10.0.0.1")
        own = self.start(2, host="10.0.0.2")
        self.assertTrue(eventually(lambda: writes(1) and writes(2)))
        own.kill()
        own.wait()
        self.start(2, "-join=http://10.0.0.1:8001", host="10.0.0.2")
        self.assertEqual(self.wait_for(self.servers[2].poll), 1)
        self.assertIn("bootstrapped alone", self.log(2))
        self.assertEqual(list(addresses(1)), ["node1"])

    def test_cluster_that_has_shrunk_to_one_node_may_keep_its_peers(self):
        alone = self.start(1, host="10.0.0.1")
        self.assertTrue(eventually(lambda: writes(1)))
        run(program("raftly-client"), "10.0.0.1:8001", "member", "add", "node2", "10.0.0.2:7001", "10.0.0.2:8001")
        run(program("raftly-client"), "10.0.0.1:8001", "member", "remove", "node2")
        alone.kill()
        alone.wait()
        self.start(1, PEERS[1], HTTP_PEERS)
        self.assertTrue(eventually(lambda: writes(1)), self.log(1))
        self.stop(1)
        self.start(1, "-join=http://10.0.0.2:8001", host="10.0.0.1")
        self.wait_for(lambda: "-join is ignored" in self.log(1) and writes(1))

    def test_member_of_a_cluster_says_once_that_it_ignores_join(self):
        self.start(1, host="10.0.0.1")
        for is_restart in (False, True):
            self.start(2, "-join=http://10.0.0.1:8001", host="10.0.0.2")
            self.await_voters(right_addresses(1, 2))
            self.wait_for(lambda: writes(2) and "serving" in self.log(2))
            line = "INFO node2 -join is ignored: the data directory already belongs to a cluster"
            self.assertEqual(self.log(2).count(line), int(is_restart))
            self.stop(2)

    def test_initial_member_with_one_address_for_two_peers_is_refused(self):
        node = self.start(1, "-peers=node2=10.0.0.2:7001,node3=10.0.0.2:7001", HTTP_PEERS)
        self.assertTrue(eventually(lambda: node.poll() is not None or addresses(1)))
        self.assertIn("node2 and node3 both have the address 10.0.0.2:7001", self.log(1))

    def test_offline_change_to_the_address_of_another_member_is_refused(self):
        self.start_cluster()
        self.stop(1, 2, 3)

        def change(flag):
            command = [program("raftly-server"), "-recover", self.directory / "3", flag]
            return subprocess.run(command, input="yes\n", capture_output=True, text=True)

        self.assertIn("node1 and node2 both have", change("-peers=node1=10.0.0.2:7001").stderr)
        self.assertIn("node1 and node2 both have", change("-http-peers=node1=new:1,node2=new:1").stderr)
        self.assertFalse((self.directory / "3/addresses").exists())
        self.assertEqual(change("-peers=node1=10.0.0.2:7001,node2=10.0.0.1:7001").returncode, 0)

    def test_health_notices_a_member_that_serves_another_cluster(self):
        for i in (2, 3):
            self.start(i, PEERS[i], HTTP_PEERS, "-initial-cluster-state=new")
        self.wait_for(lambda: request(2, "PUT", "/keys/k", {"value": "v"})[0] == 200)
        self.start(1, "-initial-cluster-state=new")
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


if __name__ == "__main__":
    main()
