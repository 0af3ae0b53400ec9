"""Tests the programs with input as people bring it, and the text that they print back."""

import bz2
import contextlib
import gzip
import http.client
import json
import lzma
import os
import pathlib
import re
import shlex
import shutil
import signal
import subprocess
import tempfile
import unittest

from support import (
    HANG,
    ROOT,
    TIMEOUT,
    ScriptedServer,
    eventually,
    free_ports,
    main,
    program,
    run,
    single_node,
    unused_address,
)

SERVER, CLIENT = program("raftly-server"), program("raftly-client")


class InDirectory(unittest.TestCase):
    def setUp(self):
        self.enterContext(contextlib.chdir(self.enterContext(tempfile.TemporaryDirectory())))

    def failure(self, *command, **options):
        result = subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT, check=False, **options)
        self.assertEqual(result.returncode, 1, result.stderr)
        return result.stderr

    def server(self, *flags):
        grpc, self.address = (f"127.0.0.1:{port}" for port in free_ports(2))
        return SERVER, "-id=a", "-grpc-addr", grpc, "-http-addr", self.address, *flags

    def start(self, *flags):
        with open("log", "w") as log:
            process = self.enterContext(subprocess.Popen(self.server(*flags), stderr=log))
        self.addCleanup(process.kill)
        return process

    def await_log(self, text):
        self.assertTrue(eventually(lambda: text in pathlib.Path("log").read_text()), pathlib.Path("log").read_text())

    def client(self, node, *words, **options):
        return run(CLIENT, f"-deadline={TIMEOUT}", node, *words, **options)


class SignalDuringTheStart(InDirectory):
    def setUp(self):
        super().setUp()
        # The start hangs while the server reads this pipe.
        os.mkfifo("tokens")
        self.process = self.start("-tokens=tokens")
        self.addCleanup(os.close, os.open("tokens", os.O_WRONLY))
        self.process.terminate()
        self.await_log("stopping signal=SIGTERM")

    def test_start_that_hangs_ends_at_the_time_limit(self):
        self.assertEqual(self.process.wait(TIMEOUT), 1)
        self.await_log("the time limit has passed")

    def test_start_that_hangs_ends_at_a_second_signal(self):
        self.process.send_signal(signal.SIGINT)
        self.assertEqual(self.process.wait(TIMEOUT), 1)
        self.await_log("a second signal has arrived")


class Files(InDirectory):
    def test_token_file_without_exactly_one_token_is_named_but_not_printed(self):
        both = run(SERVER, "-new-token", "ada", "read")
        token, entry = both.splitlines()
        for text, cause in [(both, "several lines"), (" \n", "empty"), (entry, "an entry for -tokens")]:
            pathlib.Path("secret").write_text(text)
            for command in [(CLIENT, unused_address(), "-token-file=secret", "status"),
                            self.server("-join", unused_address(), "-join-token-file=secret")]:
                error = self.failure(*command)
                self.assertRegex(error, f'token-file: "secret": .*{cause}')
                self.assertNotIn(token, error)

    def test_utf_16_is_named_for_every_kind_of_file(self):
        for encoding in ("utf-16", "utf-16-le", "utf-16-be"):
            pathlib.Path("file").write_text("chaos = false\n", encoding)
            for command in [self.server("-config=file"), self.server("-tokens=file"),
                            (CLIENT, f"https://{unused_address()}", "-ca=file", "status"),
                            (CLIENT, unused_address(), "-token-file=file", "status")]:
                self.assertRegex(self.failure(*command), '"file": .*UTF-8')

    def test_order_of_certificates_is_named_and_harmless_bytes_around_them_are_accepted(self):
        for name in ("own", "other"):
            run("openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", f"/CN={name}", "-keyout",
                f"{name}.key", "-out", f"{name}.crt")
        certificates = b"".join(pathlib.Path(name).read_bytes() for name in ("other.crt", "own.crt"))
        pathlib.Path("bundle").write_bytes("# Zürich\n".encode("latin-1") + certificates + b"\0")
        self.assertRegex(self.failure(*self.server("-http-tls-cert=bundle", "-http-tls-key=own.key")),
                         '"bundle": .* must come first')

    def test_compressed_backup_is_recognized(self):
        for module in (gzip, lzma, bz2):
            pathlib.Path("backup").write_bytes(module.compress(b"any data"))
            for command in [(CLIENT, "verify", "backup"), self.server("-restore=backup")]:
                self.assertIn("is compressed", self.failure(*command))


class Client(InDirectory):
    def test_addresses_may_have_spaces_after_the_commas(self):
        with single_node(SERVER) as node:
            self.assertIn("OK", self.client(f"{unused_address()}, {node}", "put", "k", "v"))

    def test_long_input_is_refused_without_being_read(self):
        pathlib.Path("long").write_bytes(b"x" * (20 << 20))
        for command, limit in [(("put", "k", "-stdin"), 1), (("txn",), 8)]:
            with open("long", "rb") as long:
                self.assertIn(f"the limit is {limit} MiB", self.failure(CLIENT, unused_address(), *command, stdin=long))
                self.assertLess(long.tell(), (limit + 1) << 20)
        with single_node(SERVER) as node:
            self.assertIn("OK", self.client(node, "put", "k", "-stdin", input="x" * (1 << 20)))

    def test_idempotency_key_that_no_header_can_carry_is_refused(self):
        with single_node(SERVER) as node:
            self.assertIn("line break", self.failure(CLIENT, node, "add", "k", "-idempotency-key", "order-17\r"))

    def test_mistakes_with_flags_are_named(self):
        self.assertIn("must follow --", self.failure(CLIENT, unused_address(), "put", "heap", "-Xmx2g"))
        for command, flag in [("list", "-values"), ("watch", "-stale"), ("txn", "-json")]:
            self.assertIn(f"write {flag}=false", self.failure(CLIENT, unused_address(), command, flag, "false"))
        with single_node(SERVER) as node:
            self.client(node, "put", "false", "-if-absent", "true")
            for words in (["get", "-stale", "false"], ["list", "-stale", "--", "false"], ["list", "-limit", "1", "false"]):
                self.assertEqual(self.client(node, *words), "false = true\n")

    CONSUL = json.dumps([{"key": "consul", "flags": 0, "value": "AP8="}], indent=2)
    ETCD = json.dumps({"kvs": [{"key": "ZXRjZA==", "value": "AP8="}, {"key": "ZW1wdHk="}]})

    def test_import_says_what_it_wants(self):
        indented = json.dumps({"key": "k", "value": ""}, indent=2)
        for text in (self.CONSUL, self.ETCD, json.dumps(json.loads(self.CONSUL)[0]), indented):
            error = self.failure(CLIENT, unused_address(), "import", input=text)
            self.assertRegex(error, "one JSON object per line.*Base64")
            self.assertNotIn("invalid JSON", error)

    @unittest.skipUnless(shutil.which("jq"), "jq is missing")
    def test_filters_of_the_manual_convert_foreign_exports(self):
        filters = re.findall(r"jq -c '(.*?)'", (ROOT / "docs/clients.md").read_text())
        with single_node(SERVER) as node:
            for text, one in zip((self.CONSUL, self.ETCD), filters, strict=True):
                self.client(node, "import", input=run("jq", "-c", one, input=text))
            stored = map(json.loads, self.client(node, "list", "-json").splitlines())
            self.assertEqual({found["key"]: found.get("value_base64", found.get("value")) for found in stored},
                             {"consul": "AP8=", "etcd": "AP8=", "empty": ""})


class PrintedText(InDirectory):
    def at_terminal(self, *words, **options):
        screen, terminal = os.openpty()
        subprocess.run([CLIENT, *words], stdout=terminal, stderr=terminal, text=True, timeout=TIMEOUT, check=False,
                       **options)
        os.close(terminal)
        output = b""
        with open(screen, "rb", buffering=0) as source, contextlib.suppress(OSError):
            while chunk := source.read(4096):
                output += chunk
        return output.decode().splitlines()

    def test_line_break_never_looks_like_another_key(self):
        with single_node(SERVER) as node:
            lease = self.client(node, "lease", "grant", "3600").strip()
            self.client(node, "put", "a\nforged", "b\nforged", "-lease", lease)
            steps = json.dumps({"then": [{"op": "get", "key": "a\nforged"}]})
            for words in (["list"], ["list", "-values=false"], ["lease", "show", lease], ["txn"]):
                self.assertIn(r"a\u000aforged", self.at_terminal(node, *words, input=steps)[-1])
            self.client(node, "put", "poem", "one\ntwo")
            self.assertEqual(self.at_terminal(node, "get", "poem"), ["poem = one", "two"])

    def test_hint_for_the_next_page_can_be_pasted(self):
        with single_node(SERVER) as node:
            self.client(node, "put", "z", "v")
            for key in ("the board's  report " * 5, "-json"):
                self.client(node, "put", "--", key, "v")
                [hint] = [line for line in self.at_terminal(node, "list", "-limit=1") if line.startswith("  -after")]
                self.assertEqual(self.client(node, "list", *shlex.split(hint)), "z = v\n")
                self.client(node, "delete", "--", key)

    def test_hint_for_a_retry_can_be_pasted(self):
        key = "order  17;reboot@index=3"
        with ScriptedServer(HANG) as server:
            lines = self.at_terminal(server.address, "put", "k", "v", "-deadline=0.1", "-idempotency-key", key)
        self.assertEqual(shlex.split(lines[-1].removesuffix(")")), ["-idempotency-key", key])

    def test_long_request_gives_a_short_line_in_the_log(self):
        self.start("-log-level=debug", "-log-format=json")
        self.await_log('"serving"')
        for method, path in [("GET", "/" + "p" * 40_000), ("M" * 40_000, "/"), ("GET", "/last")]:
            with contextlib.closing(http.client.HTTPConnection(self.address)) as connection:
                connection.request(method, path)
                connection.getresponse()
        self.await_log("/last")
        self.assertLess(max(map(len, pathlib.Path("log").read_text().splitlines())), 1000)


if __name__ == "__main__":
    main()
