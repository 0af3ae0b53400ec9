"""Tests that deadlines, `stop` and `wait` end calls. No other timeout could end them within the time of a test."""

import contextlib
import socket
import subprocess
import threading
import unittest
from concurrent.futures import Future
from unittest import mock

from support import (
    HANG,
    TIMEOUT,
    Cluster,
    ScriptedServer,
    Unfinished,
    eventually,
    main,
    program,
    raw_event_stream,
    raw_response,
)

# isort: split
import raftly

FOREVER = 3600


def in_thread(function, *arguments):
    """Like an executor, but a call that hangs does not keep the tests from ending."""
    result = Future()

    def call():
        try:
            result.set_result(function(*arguments))
        except raftly.Error as error:
            result.set_exception(error)

    threading.Thread(target=call, daemon=True).start()
    return result


def hold(lock):
    with lock as held:
        return held


@contextlib.contextmanager
def slow_link(at_once, slowly):
    """Yields the address of a server that sends `at_once`, and then one byte of `slowly` every 20 ms."""
    done = threading.Event()

    def serve():
        while not done.is_set():
            with contextlib.suppress(OSError), listener.accept()[0] as connection:
                connection.recv(65536)
                connection.sendall(at_once)
                for byte in slowly:
                    if not done.wait(0.02):
                        connection.sendall(bytes([byte]))

    with socket.create_server(("127.0.0.1", 0)) as listener:
        thread = threading.Thread(target=serve)
        thread.start()
        try:
            yield f"127.0.0.1:{listener.getsockname()[1]}"
        finally:
            done.set()
            listener.shutdown(socket.SHUT_RDWR)
            thread.join()


class Deadline(unittest.TestCase):
    def test_limits_a_response_whose_headers_or_body_trickle_in(self):
        response = raw_response(200, "x" * 7000, f"Padding: {'x' * 7000}\r\n")
        for start in (100, len(response) - 7000):
            with self.subTest(start), slow_link(response[:start], response[start:]) as address:
                call = in_thread(raftly.Client([address], deadline=0.3).get, "k")
                self.assertRaisesRegex(raftly.Unavailable, "timed out", call.result, TIMEOUT)
                shell = subprocess.run([program("raftly-client"), "-deadline", "1", address, "get", "k"],
                                       capture_output=True, text=True, check=False, timeout=TIMEOUT)
                self.assertEqual(shell.returncode, 1)
                self.assertIn("no answer from", shell.stderr)

    def test_limits_a_resolver_that_hangs(self):
        never = threading.Event()
        self.addCleanup(never.set)
        with mock.patch("socket.getaddrinfo", lambda *_: never.wait() and []):
            call = in_thread(raftly.Client(["localhost:1"], deadline=0.1).put, "k", "v")
            self.assertRaisesRegex(raftly.Unavailable, "timed out", call.result, TIMEOUT)

    @mock.patch.object(raftly, "_MAX_ATTEMPT_TIMEOUT", 0.5)
    def test_allows_a_response_that_keeps_arriving_to_outlast_the_timeout_of_an_attempt(self):
        response = raw_response(200, "x" * 50)
        with slow_link(response[:-50], response[-50:]) as address:
            self.assertEqual(raftly.Client([address], deadline=TIMEOUT).get("k").value, "x" * 50)


@mock.patch.object(raftly, "_MAX_ATTEMPT_TIMEOUT", FOREVER)
class Stop(unittest.TestCase):
    OPEN = Unfinished(raw_event_stream("id: 5\n\n"))
    BACK_OFF = raw_response(503, "", "Retry-After: 1000\r\n")

    def stopped(self, call, *answers):
        """Sets `stop` when the server has got as many requests as it has `answers`, and returns the call's result."""
        self.server = self.enterContext(ScriptedServer(*answers))
        stop = threading.Event()
        result = in_thread(call, raftly.Client([self.server.address], deadline=FOREVER), stop)
        self.assertTrue(eventually(lambda: len(self.server.requests) >= len(answers)))
        stop.set()
        return result.result(TIMEOUT)

    def test_ends_a_watch(self):
        for answer in (self.OPEN, HANG, self.BACK_OFF):
            self.assertEqual(self.stopped(lambda client, stop: list(client.watch(stop=stop)), answer), [])

    def test_ends_a_follow(self):
        empty = raw_response(200, '{"keys":[],"next":null,"index":5}')
        for answers in ([HANG], [self.OPEN, HANG], [self.OPEN, self.BACK_OFF], [self.OPEN, empty]):
            self.assertLessEqual(len(self.stopped(lambda client, stop: list(client.follow(stop=stop)), *answers)), 1)

    def test_ends_a_lock_at_each_request_even_if_the_revocation_hangs_too(self):
        def queue(*keys):
            listed = ",".join(f'{{"key":"lock/{key}","version":{key + 2},"lease":{key}}}' for key in keys)
            return raw_response(200, f'{{"keys":[{listed}],"next":null,"index":9}}')

        joined = [raw_response(200, '{"id":7}'), raw_response(200, "", 'ETag: "9"\r\n')]
        for answers in ([], joined[:1], joined, [*joined, queue(3, 7)], [*joined, queue(7)]):
            with self.subTest(len(answers)), self.assertRaises(raftly.Stopped):
                self.stopped(lambda client, stop: hold(client.lock("lock", FOREVER, stop=stop)), *answers, HANG)
            if answers:
                self.assertTrue(eventually(lambda: self.server.requests[-1].line.startswith("DELETE /api/leases/7 ")))


class Standby(unittest.TestCase):
    def test_leaves_the_queue_with_its_key_while_the_holder_goes_on(self):
        cluster = self.enterContext(Cluster())
        client = self.enterContext(raftly.Client(cluster.addresses, deadline=TIMEOUT))
        with client.lock("job", FOREVER, wait=0) as lock:
            stop = threading.Event()
            standby = in_thread(hold, client.lock("job", FOREVER, stop=stop))
            self.assertTrue(eventually(lambda: len(client.list("job/").keys) == 2))
            stop.set()
            self.assertRaises(raftly.Stopped, standby.result, TIMEOUT)
            for wait in (0, 0.3):
                with self.assertRaisesRegex(raftly.Busy, r"^the lock job is held by pid \d+ on "):
                    hold(client.lock("job", FOREVER, wait=wait))
            self.assertTrue(eventually(lambda: [found.key for found in client.list("job/").keys] == [lock.key]))
            self.assertFalse(lock.may_be_lost)
            patient = in_thread(hold, client.lock("job", FOREVER, wait=FOREVER, stop=threading.Event()))
            self.assertTrue(eventually(lambda: len(client.list("job/").keys) == 2))
        self.assertGreater(patient.result(TIMEOUT).token, lock.token)


if __name__ == "__main__":
    main()
