"""Tests the server's openapi.yaml with the tools of its users. `make release-check STEPS=openapi` installs them."""

import contextlib
import importlib
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

from support import main, program, run, single_node


@contextlib.contextmanager
def new_server():
    """Yields the URL of a new single node, and a temporary folder."""
    with tempfile.TemporaryDirectory() as folder:
        with single_node(program("raftly-server"), "-id", "node1", "-data-dir", f"{folder}/data") as address:
            yield f"http://{address}", folder


class OpenApi(unittest.TestCase):
    def test_generated_client_puts_reads_and_deletes_a_key(self):
        with new_server() as (url, folder):
            run("openapi-python-client", "generate", "--url", f"{url}/api/openapi.yaml", "--meta", "none",
                "--output-path", f"{folder}/generated")
            sys.path.append(folder)
            importlib.invalidate_caches()
            from generated import Client
            from generated.api.keys import delete_key, get_key, put_key
            from generated.api.leases import grant_lease, revoke_lease
            from generated.models import GrantLeaseBody, PutKeyJsonBody

            with Client(url) as client:
                lease = grant_lease.sync(client=client, body=GrantLeaseBody(ttl_ms=600_000)).id
                put = put_key.sync("a/b", client=client, body=PutKeyJsonBody(value="v", lease=lease))
                self.assertEqual(get_key.sync("a/b", client=client).value, "v")
                deleted = delete_key.sync("a/b", client=client, if_match=f'"{put.version}"')
                self.assertGreater(deleted.version, put.version)
                self.assertEqual(get_key.sync_detailed("a/b", client=client).status_code, 404)
                self.assertEqual(revoke_lease.sync_detailed(lease, client=client).status_code, 200)

    def test_schemathesis_finds_no_difference_between_server_and_document(self):
        settings = pathlib.Path(__file__).resolve().with_name("schemathesis.toml")
        environment = os.environ | {"SCHEMATHESIS_HOOKS": str(settings.with_name("hooks.py"))}
        with new_server() as (url, folder):
            command = ["schemathesis", "--config-file", settings, "run", f"{url}/api/openapi.yaml", "--url", url]
            self.assertEqual(subprocess.run(command, cwd=folder, env=environment).returncode, 0)


if __name__ == "__main__":
    main()
