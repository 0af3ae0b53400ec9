"""Each test causes a problem, runs the command that Raftly prints for it, and sees the cluster recover."""

import re
import subprocess

from machines import Machines, addresses, main, peer_flags, request, right_addresses, writes

THREE = right_addresses(1, 2, 3)
USUAL = peer_flags(THREE)
JOIN = "-join=http://10.0.0.1:8001"
MEMBER = "raftly-client 10.0.0.1:8001 member"


def indented(text):
    return re.findall(r"^  (\S.*)", text, re.M)


class Advice(Machines):
    def problem(self, node, kind, field="command"):
        def find():
            problems = request(node, "GET", "/api/cluster/health")[1].get("problems", [])
            return next((one for one in problems if one["kind"] == kind and field in one), None)

        return self.wait_for(find)

    def logged(self, i, text):
        return self.wait_for(lambda: re.search(text + '.* command="([^"]*)"', self.log(i)))[1]

    def refusal(self, command):
        result = self.shell(command)
        self.assertEqual((result.returncode, len(indented(result.stderr))), (1, 1), result.stderr)
        return indented(result.stderr)[0]

    def refused_start(self, i, *flags):
        server = self.start(i, *flags)
        self.wait_for(server.poll)
        return indented(self.log(i))

    def start_as_printed(self, i, command):
        self.start_with(i, ["sh", "-c", "exec " + command])

    def start_alone(self):
        self.start(1, host="10.0.0.1")
        self.await_voters(right_addresses(1))

    def found_with_typo(self, wrong):
        for i in (1, 2):
            self.start(i, *peer_flags({**THREE, "node3": wrong}), "-initial-cluster-state=new")
        self.wait_for(lambda: writes(1) and writes(2))
        self.start(3, *USUAL)

    # ---- A lost directory

    def test_lost_directory(self):
        self.start_cluster()
        self.wipe(3)
        self.start(3, *USUAL)
        command = self.problem(1, "directory_lost")["command"]
        self.assertEqual(self.problem(3, "directory_lost")["command"], command)
        self.assertEqual(self.logged(3, "has lost its data directory"), command)
        self.wait_for(lambda: command in self.log(1) + self.log(2))
        self.wait_for(lambda: f" {command}\n" in self.shell("raftly-client 10.0.0.1:8001 health").stdout)
        self.do(command)
        self.await_voters(THREE)
        self.stop(1)
        self.wait_for(lambda: writes(3))

    def test_lost_directory_with_a_leader_that_the_flags_lack(self):
        self.start_cluster()
        self.start(4, JOIN)
        self.await_voters(right_addresses(1, 2, 3, 4))
        self.do("raftly-client 10.0.0.1:8001 leader node4")
        self.wipe(3)
        self.start(3, *USUAL)
        self.do(self.logged(3, "has lost its data directory"))
        self.await_voters(right_addresses(1, 2, 3, 4))

    def test_lost_directory_of_a_node_that_joins_or_does_not_start(self):
        self.start_cluster()
        self.wipe(3)
        self.start(3, JOIN)
        self.do(self.logged(3, "is a member already"))
        self.await_voters(THREE)
        self.wipe(2)
        replace, start = self.refused_start(2, *USUAL, "-initial-cluster-state=existing")
        self.do(replace)
        self.start_as_printed(2, start)
        self.await_voters(THREE)

    def test_lost_directory_of_a_node_whose_join_is_outdated(self):
        self.start_cluster()
        self.wipe(3)
        self.start(3, "-join=http://10.0.0.5:8001")
        self.do(self.problem(1, "directory_lost")["command"])
        self.assertIn("`-join` may be outdated", self.problem(1, "not_acknowledging", "action")["action"])

    def test_lost_directory_of_a_node_that_is_then_removed(self):
        self.start_cluster()
        self.wipe(3)
        self.start(3, *USUAL)
        self.problem(3, "directory_lost")
        self.do(f"{MEMBER} remove node3")
        self.assertIn("`member add`", self.problem(3, "bootstrap_blocked", "action")["action"])
        self.do(f"{MEMBER} add node3 10.0.0.3:7001 10.0.0.3:8001")
        self.await_voters(THREE)

    def test_removed_node_stays_out_after_a_restart_until_it_is_added_again(self):
        self.start_alone()
        for role in ("", "-learner"):
            self.do(f"{MEMBER} add {role} node2 10.0.0.2:7001 10.0.0.2:8001")
            self.start(2, JOIN)
            self.wait_for(lambda: writes(2) and "may vote" in self.log(2))
            self.wait_for(lambda: self.shell(f"{MEMBER} remove node2").returncode == 0)
            self.await_voters(right_addresses(1))
            self.logged(2, "was removed")
            self.stop(2)
            self.start(2, JOIN)
            command = self.logged(2, "was removed")
            self.assertNotIn("node2", self.shell(f"{MEMBER} list").stdout)
            self.assertNotIn("retrying to join", self.log(2))
            self.do(command)
            self.wait_for(lambda: writes(2))
            self.wait_for(lambda: self.shell(f"{MEMBER} remove node2").returncode == 0)
            self.await_voters(right_addresses(1))
            self.wipe(2)

    def test_initial_members_that_have_tried_to_join_before(self):
        def remembers_joining(i):
            self.start(i, JOIN, "-log-level=debug")
            self.wait_for(lambda: " serving " in self.log(i))
            self.stop(i)
            return "may_vote=false" in self.log(i)

        self.wait_for(lambda: remembers_joining(2) and remembers_joining(3))
        for i in (1, 2, 3):
            self.start(i, *USUAL)
        self.wait_for(lambda: "`-join`" in self.problem(1, "no_leader", "action")["action"])
        self.wipe(2, 3)
        for i in (2, 3):
            self.start(i, *USUAL)
        self.await_voters(THREE)

    def test_two_lost_directories(self):
        five = right_addresses(1, 2, 3, 4, 5)
        for i in range(1, 6):
            self.start(i, *peer_flags(five))
        self.await_voters(five)
        self.wipe(1, 2)
        for i in (1, 2):
            self.start(i, *peer_flags(five))

        def commands():
            problems = request(3, "GET", "/api/cluster/health")[1].get("problems", [])
            found = [one["command"] for one in problems if "command" in one]
            return len(found) == 2 and found

        for command in self.wait_for(commands):
            self.wait_for(lambda: self.shell(command).returncode == 0)
        self.await_voters(five)

    def test_node_of_a_second_cluster_is_not_healthy(self):
        self.start_alone()
        for i in (2, 3):
            self.start(i, JOIN)
        self.await_voters(THREE)
        self.wipe(1)
        self.start(1, host="10.0.0.1")
        self.wait_for(lambda: self.problem(1, "directory_lost", "action")["severity"] == "critical")
        self.assertNotIn("command", self.problem(1, "directory_lost", "action"))
        self.assertEqual(request(1, "GET", "/keys/k?consistency=stale")[0], 503)

    def test_new_cluster_waits_for_all_its_members_and_says_so(self):
        for i in (1, 2):
            self.start(i, *USUAL)
        self.wait_for(lambda: 'waiting_for=node3 if_first_start="-initial-cluster-state=new"' in self.log(1))
        self.assertIn("waits for all its initial members", self.problem(1, "no_leader", "action")["action"])
        self.start(3, *USUAL)
        self.await_voters(THREE)

    # ---- A wrong stored address

    def test_wrong_grpc_address(self):
        self.found_with_typo(("10.0.0.3:7999", "10.0.0.3:8001"))
        problem = self.problem(1, "address_wrong")
        self.assertIn("10.0.0.3:7999", problem["evidence"])
        self.do(problem["command"])
        self.await_voters(THREE)

    def test_wrong_http_address(self):
        self.found_with_typo(("10.0.0.3:7001", "10.0.0.3:8999"))
        self.stop(1)
        self.start(1, *USUAL)
        problem = self.problem(1, "no_report", "action")
        self.assertNotIn("command", problem)
        self.assertRegex(problem["action"], "stored address of node3 is 10.0.0.3:8999.* name 10.0.0.3:8001")
        self.wait_for(lambda: writes(3))
        self.stop(3)
        self.start(3, *USUAL)
        self.do(self.logged(3, "differs from the log"))
        self.await_voters(THREE)

    def test_wrong_host(self):
        self.found_with_typo(("10.0.0.5:7001", "10.0.0.5:8001"))
        command = self.problem(3, "address_wrong")["command"]
        self.stop(1)
        self.start(1, *USUAL)
        self.assertNotIn("command", self.problem(1, "node_unreachable", "action"))
        self.assertRegex(self.log(1), "differs from the log.* given=10.0.0.3:7001 stored=10.0.0.5:7001 see=")
        self.do(command)
        self.await_voters(THREE)

    def test_wrong_address_of_the_leader(self):
        self.start_alone()
        self.do(f"{MEMBER} replace node1 node1 10.0.0.1:7999 10.0.0.1:8001")
        self.do(f"{MEMBER} add node2 10.0.0.2:7001 10.0.0.2:8001 -learner")
        self.start(2, JOIN)
        self.do(self.problem(1, "leader_unreachable")["command"])
        self.wait_for(lambda: writes(2))

    def test_moved_node_wins_the_election(self):
        self.start_alone()
        self.do(f"{MEMBER} add node2 10.0.0.2:7001 10.0.0.2:8001 -learner")
        self.start(2, JOIN)
        self.wait_for(lambda: writes(2))
        self.stop(1)
        self.start(1, *peer_flags({"node1": ("10.0.0.5:7001", "10.0.0.5:8001")}), on=5)
        command = self.logged(1, "differs from the log")
        self.assertIn("raftly-client 10.0.0.2:8001 member", command)
        self.do(command)
        self.wait_for(lambda: writes(2))

    def test_wrong_address_in_member_add(self):
        self.start_alone()
        self.do(f"{MEMBER} add node2 10.0.0.5:7001 10.0.0.5:8001")
        self.start(2, JOIN, host="10.0.0.2")
        self.do(self.logged(2, "at another address"))
        self.await_voters(right_addresses(1, 2))

    def test_all_addresses_have_changed(self):
        self.start_cluster()
        moved = {f"node{i}": (f"10.0.0.{i}:7002", f"10.0.0.{i}:8002") for i in (1, 2, 3)}
        flags = ["-grpc-addr=:7002", "-http-addr=:8002", *peer_flags(moved)]
        self.stop(1, 2, 3)
        for i in (1, 2, 3):
            self.start(i, *flags)
            self.assertNotIn("command", self.problem(f"10.0.0.{i}:8002", "no_quorum", "action"))
            self.assertNotIn("command=", self.log(i))
            self.stop(i)
            self.do(f"raftly-server -recover '{self.directory}/{i}' {' '.join(peer_flags(moved))}")
        for i in (1, 2, 3):
            self.start(i, *flags)
        self.await_voters(moved)

    def test_silence_yields_no_command_even_with_outdated_flags(self):
        self.start_cluster()
        for i in (1, 3):
            self.stop(i)
            self.start(i, *peer_flags({**THREE, "node3": ("10.0.0.5:7001", "10.0.0.5:8001")}))
        self.wait_for(lambda: request(3, "GET", "/api/health")[1].get("grpc") == "10.0.0.3:7001")
        self.wait_for(lambda: request(1, "POST", "/api/cluster/chaos/isolate", {"node": "node3"})[0] == 200)
        self.assertNotIn("command", self.problem(1, "not_acknowledging", "evidence"))
        self.stop(3)
        problem = self.problem(1, "node_unreachable", "evidence")
        self.assertNotIn("command", problem)
        self.assertIn("10.0.0.3:7001", problem["action"])

    def test_outdated_flags_of_a_node_that_has_only_led_yield_no_command(self):
        self.start_alone()
        self.stop(1)
        self.start(1, "-peers=node1=10.0.0.5:7001")
        for i in (2, 3):
            self.start(i, JOIN)
        self.await_voters(THREE)
        self.wait_for(lambda: request(1, "GET", "/api/health")[1].get("grpc") == "10.0.0.1:7001")
        self.wait_for(lambda: request(2, "POST", "/api/cluster/chaos/isolate", {"node": "node1"})[0] == 200)
        self.assertNotIn("command", self.problem(2, "not_acknowledging", "evidence"))

    def test_a_leader_that_has_moved_is_not_sent_back(self):
        self.start(1, *peer_flags(right_addresses(1)))
        for i in (2, 3):
            self.start(i, JOIN)
        self.await_voters(THREE)
        subprocess.run(self.machines[1] + "ip address add 10.0.0.11/32 dev lo".split(), check=True)
        for address in ("10.0.0.11:7001", "10.0.0.1:7001", "10.0.0.11:7001"):
            self.do(f"{MEMBER} replace node1 node1 {address} 10.0.0.1:8001")
            self.await_voters({**THREE, "node1": (address, "10.0.0.1:8001")})
            self.wait_for(lambda: request(1, "GET", "/api/health")[1].get("grpc") == address)
        self.wait_for(lambda: request(2, "POST", "/api/cluster/chaos/isolate", {"node": "node1"})[0] == 200)
        self.assertNotIn("command", self.problem(2, "not_acknowledging", "evidence"))

    # ---- Refusals

    def test_refused_changes_of_the_members(self):
        self.start_alone()
        odd = "-its$x"
        for request_words, learners in [("replace nobody a 10.0.0.5:1 10.0.0.5:2", {"a": "10.0.0.5:1"}),
                                        ("add a 10.0.0.5:3 10.0.0.5:4", {"a": "10.0.0.5:3"}),
                                        ('add -- "-its\\$x" 10.0.0.5:3 10.0.0.5:4', {odd: "10.0.0.5:3"}),
                                        ("add c localhost:5 localhost:6", {odd: "10.0.0.5:3", "c": "10.0.0.5:5"})]:
            self.do(self.refusal(f"{MEMBER} {request_words}").replace("<host>", "10.0.0.5"))
            self.assertEqual({node: grpc for node, (grpc, _) in addresses(1).items() if node != "node1"}, learners)
        for request_words, why in [("replace node1 b 10.0.0.5:3 10.0.0.5:4", "remove it first"),
                                   ('add "it\'s" 10.0.0.5:7 10.0.0.5:8', "quotes")]:
            error = self.shell(f"{MEMBER} {request_words}").stderr
            self.assertEqual((why in error, indented(error)), (True, []), error)

    def test_only_voter(self):
        self.start_alone()
        command = self.refusal(f"{MEMBER} remove node1")
        self.assertEqual(self.shell(command).returncode, 1, "placeholders must not be stored")
        self.do(command.replace("<id>", "node2").replace("<host>", "10.0.0.2").replace("<port>", "7001", 1)
                .replace("<port>", "8001"))
        self.start(2, JOIN)
        self.await_voters(right_addresses(1, 2))
        self.do(f"{MEMBER} remove node1")
        self.await_voters(right_addresses(2))

    def test_initial_member_on_loopback(self):
        self.start(1)
        self.wait_for(lambda: writes(1))
        joiner = self.start(2, JOIN)
        self.do(self.logged(2, "loopback address").replace("<host>", "10.0.0.1"))
        joiner.wait()
        self.start(2, JOIN)
        self.await_voters(right_addresses(1, 2))

    def test_several_members_on_loopback(self):
        def start_both():
            for i in (1, 2):
                self.start(i, f"-grpc-addr=0.0.0.0:700{i}", f"-http-addr=0.0.0.0:800{i}",
                           "-peers=node1=:7001,node2=:7002", "-http-peers=node1=:8001,node2=:8002", on=1)
            self.wait_for(lambda: writes(1))

        start_both()
        command = self.refusal(f"{MEMBER} add node3 10.0.0.3:7001 10.0.0.3:8001").replace("<host>", "10.0.0.1")
        self.stop(1, 2)
        for i in (1, 2):
            self.do(re.sub(r"/\d' ", f"/{i}' ", command))
        start_both()
        self.wait_for(lambda: addresses(1)["node1"] == THREE["node1"])
        self.start(3, JOIN)
        self.await_voters({**THREE, "node2": ("10.0.0.1:7002", "10.0.0.1:8002")})

    def test_node_that_once_tried_to_join(self):
        self.start(1, "-join=http://10.0.0.5:8001")
        self.wait_for(lambda: "retrying to join" in self.log(1))
        self.stop(1)
        self.start(1, host="10.0.0.1")
        self.wait_for(lambda: "empty its data directory" in self.log(1))
        self.wipe(1)
        self.start_alone()

    def test_log_names_an_injected_fault_and_its_end(self):
        self.start_cluster()
        self.wait_for(lambda: request(1, "POST", "/api/cluster/chaos/isolate", {"node": "node3", "for_ms": 500})[0] == 200)
        self.wait_for(lambda: re.search("(?s)fault injected[^\\n]*node3.*fault ended[^\\n]*node3", self.log(3)))

    def test_node_that_began_alone_refuses_peers(self):
        existing = [*USUAL, "-initial-cluster-state=existing"]
        self.start_alone()
        self.stop(1)
        self.assertEqual(self.refused_start(1, *existing), [], "the others may have bootstrapped a cluster")
        self.assertIn("start this node without peers", self.log(1))
        self.start(1, host="10.0.0.1")
        self.wait_for(lambda: request(1, "GET", "/keys/k")[0] == 200)
        self.do(f"raftly-client 10.0.0.1:8001 backup '{self.directory}/backup'")
        self.wipe(1)
        for i, flag in [(1, f"-restore={self.directory}/backup"), (2, JOIN)]:
            self.assertEqual(self.refused_start(i, *USUAL, flag), [])
            self.start(i, USUAL[1], flag, self.log(i).split()[-1])
            self.await_voters(right_addresses(1, i))
            if i == 1:
                self.stop(1)
                self.assertEqual(self.refused_start(1, *existing), [], "on each node, a command would bootstrap")
                self.assertIn("restore one node, and let the others join", self.log(1))
                self.start(1, *existing[1:], "-peers=node1=10.0.0.1:7001")
                self.wait_for(lambda: request(1, "GET", "/keys/k")[0] == 200)


if __name__ == "__main__":
    main()
