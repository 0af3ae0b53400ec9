"""Tests that the server and the clients refuse slips in settings and requests, and accept the nearest right ones."""

import base64
import contextlib
import http.client
import pathlib
import shutil
import subprocess
import tempfile
import unittest

from support import TIMEOUT, eventually, free_ports, main, program, run, single_node

# isort: split
import raftly  # support has put it on the path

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


def new_certificate(name):
    """Writes NAME.crt and NAME.key, which suit the node "a". Returns the certificate."""
    run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj",
        f"/CN={name}", "-addext", "subjectAltName=URI:raftly:a,IP:127.0.0.1", "-keyout", f"{name}.key", "-out",
        f"{name}.crt")
    return pathlib.Path(f"{name}.crt").read_text()


def health(node):
    return ask(node, "GET", "/api/cluster/health")[1]


class InDirectory(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(contextlib.chdir(self.directory))

    def failure(self, *command):
        """Returns the error output of a command that must fail."""
        result = subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT, check=False)
        self.assertIn(result.returncode, (1, 75), result.stderr)
        return result.stderr

    def refusal(self, *flags, variables=()):
        """Returns the error output of a server that must not start."""
        grpc, http = (f"127.0.0.1:{port}" for port in free_ports(2))
        return self.failure("env", *variables, SERVER, "-id=a", "-grpc-addr", grpc, "-http-addr", http, *flags)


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


class RepeatedList(InDirectory):
    def test_repeated_list_is_refused(self):
        for flag, first, second in [("peers", "b=:1", "c=:2"), ("http-peers", "a=:1", "a=:2"),
                                    ("allowed-hosts", "one", "two")]:
            self.assertIn(f"flag -{flag} is repeated", self.refusal(f"-{flag}", first, f"--{flag}={second}"))

    def test_command_line_overrides_the_list_in_the_file(self):
        pathlib.Path("a.conf").write_text("allowed-hosts = file\n")
        flags = "-config=a.conf", "-allowed-hosts=line", "-heartbeat=10", "-heartbeat=20"
        with single_node(SERVER, *flags) as node:
            for host, status in [("line", 200), ("file", 403)]:
                with contextlib.closing(http.client.HTTPConnection(node)) as connection:
                    connection.request("GET", "/status", headers={"Host": host})
                    self.assertEqual(connection.getresponse().status, status)
        printed_command = self.refusal(*flags, "-initial-cluster-state=existing").splitlines()[-1]
        self.assertEqual([word for word in printed_command.split() if "allowed-hosts" in word], ["-allowed-hosts=line"])


class Bundle(InDirectory):
    FLAGS = "-id=a", "-tls-cert=own.crt", "-tls-key=own.key", "-tls-ca=bundle.pem"

    def setUp(self):
        super().setUp()
        self.own, self.other = new_certificate("own"), new_certificate("other")
        self.bundle = pathlib.Path("bundle.pem")

    def test_damaged_certificate_is_refused_by_the_server_and_the_clients(self):
        lines = self.other.splitlines(keepends=True)
        for damaged in [self.other.replace("MII", "M!I", 1), "".join(lines[:3] + lines[4:]), "".join(lines[:-1]),
                        "".join(lines[1:]), self.other[1:], "  " + "  ".join(lines), self.other[:15]]:
            for text in (self.own + damaged, self.own + damaged + self.own):
                with self.subTest(text):
                    self.bundle.write_text(text)
                    self.assertIn("is damaged", self.failure(CLIENT, "-ca=bundle.pem", "https://127.0.0.1:1", "status"))
                    self.assertRaises(raftly.Error, raftly.Client, ["https://127.0.0.1:1"], ca="bundle.pem")
                    self.assertRegex(self.refusal(*self.FLAGS), "-tls-ca.*is damaged")
                    self.assertRegex(self.refusal("-http-tls-cert=bundle.pem", "-http-tls-key=own.key"),
                                     "-http-tls-cert.*is damaged")

    def test_comments_keys_and_windows_line_ends_are_accepted_and_later_damage_is_reported(self):
        disabled = "".join(f"# {line}\n" for line in self.other.splitlines())
        text = f"\ufeff{self.other}\nsubject=CN = own\n{disabled}{pathlib.Path('own.key').read_text()}{self.own}"
        self.bundle.write_text(text.rstrip(), encoding="utf-8", newline="\r\n")
        raftly.Client(["https://127.0.0.1:1"], ca="bundle.pem").close()
        with single_node(SERVER, *self.FLAGS) as node:
            self.bundle.write_text(self.own + self.other[:-40])
            self.assertTrue(eventually(lambda: "is damaged" in health(node)))


class MisplacedSecret(InDirectory):
    def setUp(self):
        super().setUp()
        new_certificate("own")
        self.key = pathlib.Path("own.key").read_text()
        self.token = run(SERVER, "-new-token", "ada", "read").splitlines()[0]

    def assert_hidden(self, secret, error):
        self.assertIn("<hidden>", error)
        self.assertNotIn(secret, error)

    def test_errors_of_the_server_hide_secrets(self):
        line, encoded = self.key.splitlines()[2], base64.b64encode(self.key.encode()).decode()
        for secret, *flags in [
            (line, "-http-tls-cert=own.crt", f"-http-tls-key={self.key}"),
            (line, f"-http-tls-cert={self.key}", "-http-tls-key=own.key"),
            (line, "-http-tls-cert=own.crt", f"-http-tls-key={self.key}", "-initial-cluster-state=existing"),
            (line, f"-tls-key={self.key}"),
            (line, self.key),
            (encoded, "-http-tls-cert=own.crt", f"-http-tls-key={encoded}"),
            (self.token, f"-tokens={self.token}"),
            (self.token, self.token),
            ("hunter2", "-join-token-file=hunter2"),
            ("hunter2", "-join=127.0.0.1:1", "-join-token-file=hunter2"),
            ("hunter2", "-join=https://ada:hunter2@127.0.0.1:1"),
            ("hunter2", "-join=http://127.0.0.1:1/?token=hunter2"),
            ("hunter2", "-http-peers=a=ada:hunter2@127.0.0.1:1"),
            ("hunter2", "-health-check=http://ada:hunter2@127.0.0.1:1/healthz"),
        ]:
            with self.subTest(flags):
                self.assert_hidden(secret, self.refusal(*flags))

    def test_errors_of_the_clients_hide_secrets(self):
        for secret in (self.token, "hunter2"):
            self.assert_hidden(secret, self.failure(CLIENT, "-token-file", secret, "127.0.0.1:1", "status"))
        for secret, address in [("hunter2", "https://ada:hunter2@127.0.0.1:1"), ("hunter2", ":hunter2@127.0.0.1:1"),
                                ("hunter2", "http://127.0.0.1:1/?token=hunter2"), (self.token, self.token)]:
            self.assert_hidden(secret, self.failure(CLIENT, address, "status"))
            with self.assertRaises(raftly.Error) as raised:
                raftly.Client([address])
            self.assert_hidden(secret, str(raised.exception))

    def test_names_of_files_are_still_shown(self):
        pathlib.Path("empty").touch()
        for name in ("absent.json", "/run/raftly@a/absent", "./absent", "empty"):
            self.assertIn(f'"{name}"', self.refusal(f"-tokens={name}"))


class DirectoryName(InDirectory):
    def test_slips_are_refused_from_every_source(self):
        path = f"{self.directory}/store"
        for name in [f'"{path}"', f"'{path}'", f"“{path}”", f"{path} # on /dev/sdb", f"{path} ", f"{path}/ ", f"{path} /",
                     f" {path}", f"{path}\r", f"\u00a0{path}", "~/store", "$HOME/store", path + "-${ID}/a"]:
            with self.subTest(name):
                self.assertIn("write the plain path", self.refusal("-data-dir", name))
                self.assertIn("write the plain path", self.refusal(variables=[f"RAFTLY_DATA_DIR={name}"]))
        pathlib.Path("a.conf").write_text("data-dir = ~/store\n")
        self.assertIn("the name contains ~", self.refusal("-config=a.conf"))
        self.assertEqual([file.name for file in self.directory.iterdir()], ["a.conf"])

    def test_odd_name_is_accepted_only_with_data(self):
        with single_node(SERVER, "-data-dir=plain") as node:
            run(CLIENT, node, "put", "k", "kept")
        odd = pathlib.Path("~/store")
        odd.mkdir(parents=True)
        self.assertIn("the name contains ~", self.refusal(f"-data-dir={odd}"))
        pathlib.Path("plain").rename(odd)
        with single_node(SERVER, f"-data-dir={odd}") as node:
            self.assertEqual(ask(node, "GET", "/keys/k?raw"), (200, "kept"))

    def test_ordinary_names_and_odd_parents_that_exist_are_accepted(self):
        (self.directory / "disk #2").mkdir()
        for name in ("Ada's data/café#1~", f"{self.directory}/disk #2/store/"):
            with single_node(SERVER, "-data-dir", name):
                self.assertTrue(pathlib.Path(name, "identity").exists())


class Reserve(InDirectory):
    def setUp(self):
        super().setUp()
        self.disk = self.directory / "disk"
        self.disk.mkdir()
        mount = ["mount", "-t", "tmpfs", "-o", "size=100m", "raftly-test", self.disk]
        if subprocess.run(mount, capture_output=True, check=False).returncode != 0:
            self.skipTest("this user may not mount a file system")
        self.addCleanup(run, "umount", "--lazy", self.disk)
        self.flags = "-id=a", f"-data-dir={self.disk}/new/a"

    def test_reserve_that_would_fill_the_disk_is_refused(self):
        (self.disk / "other").write_bytes(bytes(50 << 20))
        for mebibytes in (1000, 60, 49):
            self.assertIn("flag -reserve-mib", self.refusal(*self.flags, f"-reserve-mib={mebibytes}"))
        self.assertEqual([file.name for file in self.disk.iterdir()], ["other"])

    def test_large_reserve_that_fits_also_restarts_on_a_full_disk(self):
        for _ in range(2):
            with single_node(SERVER, *self.flags, "-reserve-mib=60") as node:
                run(CLIENT, node, "put", "k", "kept")
        (self.disk / "other").write_bytes(bytes(shutil.disk_usage(self.disk).free))
        with single_node(SERVER, *self.flags, "-reserve-mib=60") as node:
            self.assertEqual(ask(node, "GET", "/keys/k?raw"), (200, "kept"))
        self.assertIn("flag -reserve-mib", self.refusal(*self.flags, "-reserve-mib=1000"))


class ConfigurationFile(InDirectory):
    def test_every_kind_of_line_end_counts_once(self):
        for end in ("\n", "\r\n", "\r"):
            pathlib.Path("a.conf").write_text("\ufeff# a comment\n\nchaos = maybe\n", encoding="utf-8", newline=end)
            self.assertIn("a.conf:3: flag -chaos", self.refusal("-config=a.conf", "-initial-cluster-state=existing"))

    def test_health_reports_a_file_that_a_restart_would_refuse(self):
        config = pathlib.Path("a.conf")
        right = "id = a\ndata-dir = store\n"
        config.write_text(right)
        with single_node("env", "RAFTLY_ELECTION_TIMEOUT=1000", SERVER, "-config=a.conf", "-chaos=false") as node:
            for text, error in [(right + "log-levle = warn", "a.conf:3: unknown flag"),
                                (right + "heartbeat = 1000", "must be below -election-timeout"),
                                (right + "tokens = absent.json", "cannot read the file"),
                                ("id = b\ndata-dir = store", "belongs to a"),
                                ("id = a\ndata-dir = ~/store", "the name contains ~")]:
                config.write_text(text)
                self.assertTrue(eventually(lambda error=error: error in health(node)), error)
                self.assertIn("cannot_restart", health(node))
            # This heartbeat is valid only together with the environment.
            config.write_text(right + "heartbeat = 200")
            self.assertTrue(eventually(lambda: "cannot_restart" not in health(node)))


if __name__ == "__main__":
    main()
