"""Scripted and real servers for the tests in Python."""

import contextlib
import http.client
import itertools
import os
import pathlib
import random
import shutil
import socket
import subprocess
import sys
import tempfile
import threading
import time
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[4]
sys.path.insert(0, str(ROOT / "server/client/python"))
# The Python examples run as processes of their own, and must find the client too.
os.environ["PYTHONPATH"] = str(ROOT / "server/client/python")

# Long enough for a loaded machine. Successful tests never wait that long.
TIMEOUT = 60.0

# Special answers of a ScriptedServer: it resets the connection, or stays silent until the client disconnects.
RESET, HANG = "reset", "hang"


def raw_response(status, body="", headers=""):
    return foreign_response(status, body, "Raftly-Node: node1\r\n" + headers)


def foreign_response(status, body="", headers=""):
    """Returns a response that does not come from Raftly, but for example from a proxy."""
    data = body.encode()
    head = f"HTTP/1.1 {status} Words\r\nConnection: close\r\nContent-Length: {len(data)}\r\n{headers}\r\n"
    return head.encode() + data


def raw_event_stream(events):
    head = "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Type: text/event-stream\r\nRaftly-Node: node1\r\n\r\n"
    return (head + events).encode()


class Unfinished(bytes):
    """The beginning of a response, after which a ScriptedServer stays silent."""


class ByRequest:
    """An answer of a ScriptedServer that a function chooses from the request."""

    def __init__(self, choose):
        self.choose = choose


class ReceivedRequest:
    def __init__(self, text, body):
        self.line, *rest = text.split("\r\n")
        self.headers = {name.lower(): value for name, _, value in (line.partition(": ") for line in rest)}
        self.body = body

    @property
    def key(self):
        return self.headers.get("idempotency-key")


class ScriptedServer:
    """Returns prepared responses in the given order, then repeats the last one. Each connection serves one request.
    An answer may be a function that returns the response. GET /api/index is not part of the script: it always gets the
    index 5."""

    def __init__(self, *answers, port=0):
        self._answers = answers
        self.requests = []
        self._lock = threading.Lock()
        self._connections = []
        self.index_requests = 0
        self._listener = socket.create_server(("127.0.0.1", port))
        self.address = "127.0.0.1:%d" % self._listener.getsockname()[1]
        self._thread = threading.Thread(target=self._serve)
        self._thread.start()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._listener.shutdown(socket.SHUT_RDWR)
        self._thread.join()
        self._listener.close()
        self.disconnect()

    def disconnect(self):
        for connection in self._connections:
            with contextlib.suppress(OSError):
                connection.shutdown(socket.SHUT_RDWR)

    def _serve(self):
        while True:
            try:
                connection, _ = self._listener.accept()
            except OSError:
                return
            self._connections.append(connection)
            threading.Thread(target=self._serve_connection, args=(connection,)).start()

    def _serve_connection(self, connection):
        with connection, contextlib.suppress(OSError):
            self._answer(connection)

    def _answer(self, connection):
        text = b""
        while b"\r\n\r\n" not in text:
            chunk = connection.recv(65536)
            if not chunk:
                return
            text += chunk
        head, _, body = text.partition(b"\r\n\r\n")
        asked = ReceivedRequest(head.decode(), body)
        while len(asked.body) < int(asked.headers.get("content-length", 0)):
            asked.body += connection.recv(65536)
        with self._lock:
            if asked.line.startswith("GET /api/index "):
                self.index_requests += 1
                answer = raw_response(200, '{"index":5}', "Raftly-Index: 5\r\n")
            else:
                answer = self._answers[min(len(self.requests), len(self._answers) - 1)]
                self.requests.append(asked)
        if isinstance(answer, ByRequest):
            answer = answer.choose(asked)
        if callable(answer):
            answer = answer()
        if answer == RESET:
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, b"\1\0\0\0\0\0\0\0")
            return
        if answer != HANG:
            connection.sendall(answer)
            if not isinstance(answer, Unfinished):
                connection.shutdown(socket.SHUT_WR)
        while connection.recv(65536):
            pass


def unused_address():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return "127.0.0.1:%d" % listener.getsockname()[1]


def _is_free(port):
    try:
        socket.create_server(("127.0.0.1", port)).close()
        return True
    except OSError:
        return False


def _claimed_ports():
    """Yields ports that no other test program uses. PortBlocks in test_cluster.cc explains the claims."""
    claims = []
    while True:
        first = random.randrange(10000, 32000, 100)
        claim = socket.socket(socket.AF_UNIX)
        try:
            claim.bind(f"\0raftly-test-ports-{first}")
        except OSError:
            claim.close()
            continue
        claims.append(claim.detach())
        if len(claims) > 3:
            os.close(claims.pop(0))
        yield from range(first, first + 100)


_ports = _claimed_ports()


def free_ports(count):
    return list(itertools.islice(filter(_is_free, _ports), count))


def program(name):
    """Returns the path of a program of the current build."""
    return pathlib.Path(os.environ.get("RAFTLY_BIN_DIR", ROOT / "build/release/bin"), name).resolve()


def run(*command, **options):
    """Returns the standard output of a command. If the command fails, the test fails with its output."""
    result = subprocess.run(command, capture_output=True, text=True, **options)
    assert result.returncode == 0, f"{command} exited with {result.returncode}:\n{result.stdout}{result.stderr}"
    return result.stdout


@contextlib.contextmanager
def single_node(*command):
    """Runs a server command with free ports. Yields the node's HTTP address once the node is ready."""
    grpc, address = (f"127.0.0.1:{port}" for port in free_ports(2))
    with tempfile.TemporaryFile("w+") as log:
        server = subprocess.Popen([*command, "-grpc-addr", grpc, "-http-addr", address], stderr=log)
        check = [program("raftly-server"), "-health-check", f"http://{address}/readyz"]
        try:
            eventually(lambda: server.poll() is not None or subprocess.run(check, capture_output=True).returncode == 0)
            log.seek(0)
            assert server.poll() is None, log.read()
            yield address
        finally:
            server.terminate()
            server.wait()


class Cluster:
    """Runs three real nodes. All of them get `flags`. `server` is the program, by default that of the current build."""

    def __init__(self, *flags, server=None):
        self._directory = tempfile.TemporaryDirectory()
        self._flags = flags
        self._processes = {}
        free = free_ports(6)
        self._http, self._grpc = free[:3], free[3:6]
        for node in range(3):
            self.start(node, server)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for node in list(self._processes):
            self.kill(node)
        self._directory.cleanup()

    @property
    def addresses(self):
        return [f"127.0.0.1:{port}" for port in self._http]

    def directory(self, node):
        return pathlib.Path(self._directory.name, str(node))

    def start(self, node, server=None, origin=None):
        """With `origin`, which is the flag -restore or -join, the node knows no peers."""
        others = [] if origin else [other for other in range(3) if other != node]
        peers = ",".join(f"node{other}=127.0.0.1:{self._grpc[other]}" for other in others or [node])
        http_peers = ",".join(f"node{other}=127.0.0.1:{self._http[other]}" for other in sorted([node, *others]))
        arguments = [server or program("raftly-server"), "-id", f"node{node}"]
        arguments += ["-grpc-addr", f"127.0.0.1:{self._grpc[node]}", "-http-addr", self.addresses[node]]
        arguments += ["-data-dir", self.directory(node), "-peers", peers, "-http-peers", http_peers]
        arguments += ["-election-timeout", "400", "-heartbeat", "80", *self._flags, *filter(None, [origin])]
        with open(f"{self._directory.name}/{node}.err", "ab") as errors:
            self._processes[node] = subprocess.Popen(arguments, stdout=errors, stderr=errors)

    def backup(self):
        path = pathlib.Path(self._directory.name, "backup")
        run(program("raftly-client"), ",".join(self.addresses), "backup", path)
        return path

    def restore(self, backup):
        """Replaces the cluster by a new one at the same addresses."""
        for node in range(3):
            self.kill(node)
        for node in range(3):
            shutil.rmtree(self.directory(node))
            self.start(node, origin=f"-join=http://{self.addresses[0]}" if node else f"-restore={backup}")
            check = [program("raftly-server"), "-health-check", f"http://{self.addresses[node]}/readyz"]
            assert eventually(lambda: time.sleep(0.1) or subprocess.run(check, capture_output=True).returncode == 0)

    def metric(self, name):
        """Returns the sum of a metric over all nodes that respond."""
        total = 0.0
        for address in self.addresses:
            with contextlib.suppress(OSError), contextlib.closing(http.client.HTTPConnection(address)) as connection:
                connection.request("GET", "/metrics")
                lines = connection.getresponse().read().decode().splitlines()
                total += sum(float(line.split()[1]) for line in lines if line.startswith(name + " "))
        return total

    def stop(self, node):
        self._processes[node].terminate()
        self._processes.pop(node).wait()

    def kill(self, node):
        self._processes[node].kill()
        self._processes.pop(node).wait()


def eventually(condition):
    deadline = time.monotonic() + TIMEOUT
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(0.005)
    return True


def main():
    """Runs the tests. With GTEST_OUTPUT=xml:<folder>/ it also writes a report, from which tools/test.sh counts them."""
    result = unittest.main(module="__main__", exit=False).result
    output = os.environ.get("GTEST_OUTPUT", "")
    if output.startswith("xml:"):
        name = pathlib.Path(sys.argv[0]).stem
        pathlib.Path(output[4:]).mkdir(parents=True, exist_ok=True)
        pathlib.Path(output[4:], f"python_{name}.xml").write_text(
            f'<testsuites><testsuite name="python_{name}" tests="{result.testsRun}" failures="{len(result.failures)}" '
            f'errors="{len(result.errors)}" skipped="{len(result.skipped)}" disabled="0"></testsuite></testsuites>\n'
        )
    sys.exit(0 if result.wasSuccessful() else 1)
