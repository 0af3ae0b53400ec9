"""Tests that the server and the clients refuse slips in settings and requests, and accept the nearest right ones."""

import contextlib
import http.client
import pathlib
import tempfile
import unittest

from support import main, program, run, single_node

SERVER, CLIENT = program("raftly-server"), program("raftly-client")


def ask(address, method, target, headers=(), body=None):
    """Sends a request with exactly these headers. Returns the status and the body of the response."""
    with contextlib.closing(http.client.HTTPConnection(address)) as connection:
        connection.putrequest(method, target)
        for header in headers:
            connection.putheader(*header)
        connection.endheaders(body)
        response = connection.getresponse()
        return response.status, response.read().decode()


class InDirectory(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(contextlib.chdir(self.directory))


class MissingBody(InDirectory):
    def test_put_without_a_body_keeps_the_value_but_an_empty_body_replaces_it(self):
        with single_node(SERVER) as node:
            for headers, body, status, value in [([], None, 411, "kept"), ([("Content-Length", "0")], None, 200, ""),
                                                 ([("Transfer-Encoding", "chunked")], b"0\r\n\r\n", 200, "")]:
                run(CLIENT, node, "put", "k", "kept")
                self.assertEqual(ask(node, "PUT", "/keys/k?raw", headers, body)[0], status)
                self.assertEqual(ask(node, "GET", "/keys/k?raw"), (200, value))
            run(CLIENT, node, "put", "empty", "-stdin", "-allow-empty", input="")
            self.assertEqual(ask(node, "GET", "/keys/empty?raw"), (200, ""))


if __name__ == "__main__":
    main()
