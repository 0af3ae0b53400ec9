"""Tests that the Python client returns only the response to its own request: after a fork, after a request that was
abandoned, and between threads. Also tests which authorities a new connection trusts."""

import concurrent.futures
import contextlib
import http.server
import os
import pathlib
import signal
import ssl
import sys
import tempfile
import threading
import traceback
import unittest

from support import TIMEOUT, ScriptedServer, main, raw_event_stream, raw_response, run

import raftly


class EchoHandler(http.server.BaseHTTPRequestHandler):
    """Keeps connections open. The value of a key is its name, and its version is the port of the client."""

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def handle(self):
        with contextlib.suppress(OSError):
            super().handle()

    def do_GET(self):
        key = self.path.removeprefix("/keys/").removesuffix("?raw")
        self.server.before(key)
        self.send_value(key)
        self.server.after(self)

    def send_value(self, value):
        response = raw_response(200, value, f'ETag: "{self.client_address[1]}"\r\n')
        self.wfile.write(response.replace(b"Connection: close\r\n", b""))


def key_and_certificate(name):
    command = f"openssl req -x509 -newkey ed25519 -nodes -keyout - -subj /CN={name}"
    return run(*command.split(), "-addext", "subjectAltName=IP:127.0.0.1").encode()


@contextlib.contextmanager
def echo_server(tls, before=lambda key: None, after=lambda handler: None):
    """Yields the address and the certificate file of a server that calls `before` and `after` around each response."""
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), EchoHandler) as server, tempfile.NamedTemporaryFile() as pem:
        server.before, server.after = before, after
        if tls:
            pem.write(key_and_certificate("test"))
            pem.flush()
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(pem.name)
            server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.01,)).start()
        address = f"{'https' if tls else 'http'}://127.0.0.1:{server.server_port}"
        try:
            yield address, pem.name if tls else None
        finally:
            server.shutdown()


@contextlib.contextmanager
def echo_client(tls=False, **hooks):
    with echo_server(tls, **hooks) as (address, ca), raftly.Client([address], ca=ca, deadline=TIMEOUT) as client:
        yield client


def holds_in_child(condition):
    """Evaluates `condition` in a forked process. A child that hangs counts as false."""
    child = os.fork()
    if child == 0:
        signal.alarm(int(TIMEOUT))
        try:
            os._exit(0 if condition() else 1)
        finally:
            traceback.print_exc()
            os._exit(1)
    return os.waitpid(child, 0)[1] == 0


class Fork(unittest.TestCase):
    def test_child_neither_uses_nor_ends_connection_of_parent(self):
        for tls in (False, True):
            with self.subTest(tls=tls), echo_client(tls) as client:
                port = client.get("k").version
                self.assertTrue(holds_in_child(lambda: client.get("k").version != port))
                self.assertTrue(holds_in_child(lambda: client.close() is None))
                self.assertEqual(client.get("k").version, port)

    def test_child_can_use_client_at_whichever_line_another_thread_was(self):
        lines, failed = set(), []

        def fork_at_line(frame, event, _):
            if os.path.dirname(frame.f_code.co_filename) != os.path.dirname(raftly.__file__):
                return None
            line = frame.f_code.co_filename, frame.f_lineno
            if event == "line" and line not in lines and not failed:
                lines.add(line)
                if not other_thread.submit(holds_in_child, lambda: client.get("child").value == "child").result():
                    failed.append(line)
            return fork_at_line

        with echo_client() as client, concurrent.futures.ThreadPoolExecutor(1) as other_thread:
            client.get("first")
            sys.settrace(fork_at_line)
            try:
                self.assertEqual(client.get("parent").value, "parent")
            finally:
                sys.settrace(None)
        self.assertEqual(failed, [])
        self.assertGreater(len(lines), 20)

    def test_children_choose_different_idempotency_keys(self):
        with ScriptedServer(raw_response(200, "", 'ETag: "5"\r\n')) as server:
            client = raftly.Client([server.address], deadline=TIMEOUT)
            client.put("k", "v")
            for _ in range(2):
                self.assertTrue(holds_in_child(lambda: client.put("k", "v")))
            client.put("k", "v")
            self.assertEqual(len({asked.key for asked in server.requests}), 4)

    def test_child_continues_watch_on_its_own_connection(self):
        def event(version):
            return f'id: {version}\ndata: {{"op":"delete","key":"k","version":{version}}}\n\n'

        with ScriptedServer(raw_event_stream(event(4) + event(5)), raw_event_stream(event(5))) as server:
            watch = raftly.Client([server.address], deadline=TIMEOUT).watch()
            self.assertEqual(next(watch).version, 4)
            self.assertTrue(holds_in_child(lambda: next(watch).version == 5))
            self.assertEqual([asked.headers.get("last-event-id") for asked in server.requests], [None, "4"])
            self.assertEqual(next(watch).version, 5)
            watch.close()

    def test_lease_stays_with_parent(self):
        with ScriptedServer(raw_response(200, '{"id":7}')) as server, contextlib.ExitStack() as block:
            lease = block.enter_context(raftly.Client([server.address], deadline=TIMEOUT).lease(3600))
            self.assertTrue(holds_in_child(lambda: block.close() is None))
            self.assertEqual(len(server.requests), 1, "the child has not revoked the lease")
            self.assertTrue(holds_in_child(lambda: lease.may_be_lost))
            self.assertFalse(lease.may_be_lost)


class ReusedConnection(unittest.TestCase):
    def test_late_response_after_timeout_is_not_returned(self):
        abandoned = threading.Event()
        with echo_client(before=lambda key: key == "first" or abandoned.wait()) as client:
            client.get("first")
            self.assertRaises(raftly.Unavailable, client._send, "GET", "/keys/late", time_limit=0.05)
            abandoned.set()
            self.assertEqual(client.get("next").value, "next")

    def test_late_response_after_keyboard_interrupt_is_not_returned(self):
        abandoned = threading.Event()

        def interrupt(key):
            if key == "late" and not abandoned.is_set():
                signal.pthread_kill(threading.main_thread().ident, signal.SIGINT)
                abandoned.wait()

        self.addCleanup(signal.signal, signal.SIGINT, signal.signal(signal.SIGINT, signal.default_int_handler))
        with echo_client(before=interrupt) as client:
            self.assertRaises(KeyboardInterrupt, client.get, "late")
            abandoned.set()
            self.assertEqual(client.get("next").value, "next")

    def test_response_that_arrives_on_idle_connection_is_not_returned(self, tls=False):
        idle, sent = threading.Event(), threading.Event()

        def send_surplus(handler):
            idle.wait()
            handler.send_value("surplus")
            sent.set()

        with echo_client(tls, after=send_surplus) as client:
            client.get("first")
            idle.set()
            sent.wait()
            self.assertEqual(client.get("next").value, "next")

    def test_response_that_arrives_on_idle_tls_connection_is_not_returned(self):
        self.test_response_that_arrives_on_idle_connection_is_not_returned(tls=True)

    def test_each_thread_gets_its_own_responses(self):
        keys = [str(number) for number in range(400)]
        with echo_client() as client, concurrent.futures.ThreadPoolExecutor(4) as threads:
            self.assertEqual([found.value for found in threads.map(client.get, keys)], keys)


class Authorities(unittest.TestCase):
    def test_changed_authority_file_is_read_again_unless_it_is_invalid(self):
        def disconnect(handler):
            handler.close_connection = True

        address, certificate = self.enterContext(echo_server(tls=True, after=disconnect))
        ca = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "ca.crt")
        other = key_and_certificate("other")
        ca.write_bytes(other)
        client = self.enterContext(raftly.Client([address], ca=str(ca), deadline=TIMEOUT))
        self.assertRaisesRegex(raftly.Error, "certificate", client.get, "k")

        ca.write_bytes(other + pathlib.Path(certificate).read_bytes())
        self.assertEqual(client.get("added").value, "added")
        ca.write_bytes(b"nonsense")
        self.assertEqual(client.get("invalid").value, "invalid")
        ca.unlink()
        self.assertEqual(client.get("missing").value, "missing")
        ca.write_bytes(other)
        self.assertRaisesRegex(raftly.Error, "certificate", client.get, "removed")


if __name__ == "__main__":
    main()
