"""Runs servers on machines of their own, which are network namespaces. Loopback would hide a wrong address."""

import contextlib
import http.client
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import time
import unittest

import support
from support import program, run

INSIDE = "TEST_HAS_OWN_NETWORK"
UNSHARE = ["unshare", "--net", "--mount"] + (["--map-root-user"] if os.geteuid() else [])
# Machine N has the address 10.0.0.N and the name machineN. Debian gives a machine's own name an address like "myself".
NETWORK = """ip link set lo up; ip link add br0 type bridge; ip addr add 10.0.0.254/24 dev br0; ip link set br0 up
hosts=$(mktemp); trap 'rm $hosts' EXIT
{ echo 127.0.0.1 localhost; echo 127.0.1.1 myself; for i in 1 2 3 4 5; do echo 10.0.0.$i machine$i; done; } >$hosts
mount --bind $hosts /etc/hosts
"$@"
"""


def request(node, method, path, body=None):
    """`node` is an address or the number of a machine. Returns the status and the decoded body, or (None, {})."""
    connection = http.client.HTTPConnection(f"10.0.0.{node}:8001" if isinstance(node, int) else node, timeout=20)
    try:
        connection.request(method, path, body and json.dumps(body))
        response = connection.getresponse()
        return response.status, json.loads(response.read())
    except (OSError, http.client.HTTPException):
        return None, {}
    finally:
        connection.close()


def writes(node):
    return request(node, "PUT", "/keys/k", {"value": "v"})[0] == 200


def addresses(node):
    members = request(node, "GET", "/api/cluster/members")[1].get("members", [])
    return {member["id"]: (member["grpc"], member["http"]) for member in members}


def has_voters(node, expected):
    """Whether the members are exactly the voters with these addresses, and all of them serve writes."""
    answer = request(node, "GET", "/api/cluster/members")[1]
    settled = all(member["role"] == "voter" and member["incarnation"] for member in answer.get("members", []))
    found = {member["id"]: (member["grpc"], member["http"]) for member in answer.get("members", [])}
    return settled and found == expected and not answer["joint"] and all(writes(http) for _, http in found.values())


def right_addresses(*machines):
    return {f"node{i}": (f"10.0.0.{i}:7001", f"10.0.0.{i}:8001") for i in machines}


def peer_flags(members):
    return [flag + ",".join(f"{node}={pair[which]}" for node, pair in members.items())
            for which, flag in enumerate(["-peers=", "-http-peers="])]


@unittest.skipUnless(INSIDE in os.environ, "this user cannot create network namespaces, or the program ip is missing")
class Machines(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="with space")))
        self.machines = {i: self.add_machine(i) for i in range(1, 6)}
        self.servers = {}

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

    def start(self, i, *flags, host="0.0.0.0", on=None):
        """Starts node `i`, by default on machine `i`. Later flags override earlier ones."""
        return self.start_with(i, ["raftly-server", f"-id=node{i}", f"-data-dir={self.directory}/{i}",
                                   "-election-timeout=500", f"-grpc-addr={host}:7001", f"-http-addr={host}:8001",
                                   *flags], on)

    def start_with(self, i, command, on=None):
        with open(self.directory / f"{i}.log", "w") as log:
            self.servers[i] = self.spawn(self.machines[on or i] + command, stderr=log)
        return self.servers[i]

    def start_cluster(self):
        for i in (1, 2, 3):
            self.start(i, *peer_flags(right_addresses(1, 2, 3)))
        self.await_voters(right_addresses(1, 2, 3))

    def stop(self, *nodes):
        for i in nodes:
            self.servers[i].kill()
            self.servers[i].wait()

    def wipe(self, *nodes):
        self.stop(*nodes)
        for i in nodes:
            shutil.rmtree(self.directory / str(i))

    def log(self, i):
        return (self.directory / f"{i}.log").read_text()

    def wait_for(self, condition):
        """Returns the first result of `condition` that is true."""
        deadline = time.monotonic() + support.TIMEOUT
        while not (result := condition()):
            if time.monotonic() > deadline:
                self.fail("".join(f"\n---- node{i}\n{self.log(i)[-2000:]}" for i in self.servers))
            time.sleep(0.1)
        return result

    def await_voters(self, expected):
        self.wait_for(lambda: all(has_voters(http, expected) for _, http in expected.values()))

    def shell(self, command, on=1):
        """Repeats a command while it meets an election or another change of the members. Answers yes to questions."""
        def attempt():
            result = subprocess.run([*self.machines[on], "sh", "-c", command], input="yes\n", capture_output=True,
                                    text=True)
            return not any(text in result.stderr for text in ("in progress", "answered 412", "answered 50")) and result

        return self.wait_for(attempt)

    def do(self, command, on=1):
        result = self.shell(command, on)
        self.assertEqual(result.returncode, 0, f"{command}: {result.stderr}")


def main():
    inside = [*UNSHARE, "sh", "-ec", NETWORK, "sh"]
    with contextlib.suppress(FileNotFoundError):
        if INSIDE not in os.environ and subprocess.run([*inside, "true"], capture_output=True).returncode == 0:
            os.execvpe("unshare", [*inside, sys.executable, *sys.argv],
                       {**os.environ, "PYTHONPATH": os.pathsep.join(sys.path), INSIDE: "1",
                        "PATH": f"{program('raftly-server').parent}:{os.environ['PATH']}"})
    support.main()
