"""Runs examples/sqlite as real processes, and kills them."""

import contextlib
import itertools
import pathlib
import signal
import subprocess
import tempfile
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor

from support import TIMEOUT, eventually, free_ports, main, program


class SqlNode:
    """One node, whose process can be killed and started again."""

    def __init__(self, home, address, others, *flags):
        self.directory = home / f"sql-{address}"
        self._home = home
        self._command = [program("sql-node"), "--log-bytes=65536", *flags, address, *others]
        self._lock = threading.Lock()
        self.start()

    def start(self):
        with self._lock:
            self._process = subprocess.Popen(self._command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True,
                                             cwd=self._home)

    def kill(self):
        self._process.kill()
        with self._lock, contextlib.suppress(BrokenPipeError):
            self._process.wait()
            self._process.stdout.close()
            self._process.stdin.close()

    def is_running(self):
        return self._process.poll() is None

    @contextlib.contextmanager
    def frozen(self):
        self._process.send_signal(signal.SIGSTOP)
        yield
        self._process.send_signal(signal.SIGCONT)

    def send(self, request):
        """Returns the line that the node prints, or "" if the process is gone."""
        with self._lock, contextlib.suppress(OSError, ValueError):
            print(request, file=self._process.stdin, flush=True)
            line = self._process.stdout.readline()
            if line.endswith("\n"):
                return line.strip()
        return ""

    def ask(self, request):
        """Returns the answer, or None if the request has failed or the process is gone."""
        line = self.send(request)
        return line if line and not line.startswith("failed ") else None


def answer(nodes, request):
    """Sends a request to one node after another, until one of them answers."""
    turns, answers = itertools.cycle(nodes), [None]

    def answered():
        answers[0] = next(turns).ask(request)
        return answers[0]

    assert eventually(answered), f"no node has answered: {request}"
    return answers[0]


def write(nodes, statement):
    request_id = answer(nodes, "id").removeprefix("ok ")
    return answer(nodes, f"once {request_id} {statement}")


class SqlClusterTest(unittest.TestCase):
    def setUp(self):
        self.home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        *self.initial_members, self.fourth = [f"127.0.0.1:{port}" for port in free_ports(4)]
        self.nodes = [self.start(address) for address in self.initial_members]
        # The table has no unique key, so a statement that runs twice leaves two rows.
        self.assertEqual(write(self.nodes, "CREATE TABLE t(n, padding)"), "ok")

    def start(self, address, *flags):
        node = SqlNode(self.home, address, [other for other in self.initial_members if other != address], *flags)
        self.addCleanup(node.kill)
        return node

    def assert_rows(self, expected):
        for node in self.nodes:
            rows = answer([node], "read SELECT n FROM t ORDER BY n").removeprefix("ok ").split(";")
            self.assertEqual(rows, [str(n) for n in sorted(expected)])

    def test_restart_does_not_duplicate_rows(self):
        for n in range(10):
            self.assertEqual(answer(self.nodes, f"write INSERT INTO t VALUES ({n}, '')"), "ok")
        self.assert_rows(range(10))
        for restarted in (self.nodes[:1], self.nodes):
            for node in restarted:
                node.kill()
            for node in restarted:
                node.start()
            self.assert_rows(range(10))

    def test_retry_on_another_node_after_a_restart_gets_the_first_result(self):
        request_id = answer(self.nodes, "id").removeprefix("ok ")
        request = f"once {request_id} INSERT INTO t VALUES (7, '') RETURNING rowid"
        self.assertEqual(answer(self.nodes[:1], request), "ok 1")
        for node in self.nodes:
            node.kill()
            node.start()
        self.assertEqual(answer(self.nodes[1:], request), "ok 1")
        self.assert_rows([7])

    def test_failed_retry_does_not_hide_that_the_first_attempt_may_take_effect(self):
        request_id = answer(self.nodes, "id").removeprefix("ok ")
        request = f"once {request_id} INSERT INTO t VALUES (7, '')"

        # The first attempt still finds a leader. The retry usually does not, so its own error means "no effect".
        def outcome_is_unknown():
            answer(self.nodes[:1], "read SELECT 1")
            with self.nodes[1].frozen(), self.nodes[2].frozen():
                return self.nodes[0].send(request).startswith(("failed DEADLINE_EXCEEDED", "failed UNAVAILABLE"))

        self.assertTrue(eventually(outcome_is_unknown))
        self.assertEqual(answer(self.nodes, request), "ok")
        self.assert_rows([7])

    def test_every_acknowledged_row_exists_once_after_kills_and_a_join(self):
        acknowledged, numbers, stop = [], itertools.count(), threading.Event()

        def insert_rows(nodes):
            while not stop.is_set():
                n = next(numbers)
                self.assertEqual(write(nodes, f"INSERT INTO t VALUES ({n}, '{'x' * 1000}')"), "ok")
                acknowledged.append(n)

        def wait_for_more_rows():
            wanted = len(acknowledged) + 40
            self.assertTrue(eventually(lambda: len(acknowledged) >= wanted))

        def kill_and_start(*nodes):
            wait_for_more_rows()
            for node in nodes:
                self.assertTrue(node.is_running())
                node.kill()
            if len(nodes) == 1:
                wait_for_more_rows()
            for node in nodes:
                node.start()

        with ThreadPoolExecutor(3) as pool:
            writers = [pool.submit(insert_rows, self.nodes[i:] + self.nodes[:i]) for i in range(3)]
            try:
                for node in self.nodes * 2:
                    kill_and_start(node)
                kill_and_start(*self.nodes)
                # Once the first segment of the log is gone everywhere, a new node needs a snapshot.
                self.assertTrue(eventually(lambda: not any(self.home.glob("*/raft.wal"))))
                self.nodes.append(self.start(self.fourth, "--join"))
                answer(self.nodes[3:], "read SELECT count(*) FROM t")
                for node in reversed(self.nodes):
                    kill_and_start(node)
                wait_for_more_rows()
            finally:
                stop.set()
            for writer in writers:
                writer.result(TIMEOUT)
        self.assert_rows(acknowledged)


if __name__ == "__main__":
    main()
