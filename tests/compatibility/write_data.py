"""Creates a data directory and a backup for compatibility_test.py: write_data.py NEW_DIRECTORY

This program has written the files in tests/golden/v1. Never replace those files, because they stand for the data of
existing users.
"""

import pathlib
import sys

from support import TIMEOUT, program, run, single_node

import raftly


def write_keys(client, part):
    """Uses every kind of write on keys with the prefix `part`."""
    client.put(part + "text", 'grüße "ä"\n', if_absent=True)
    text = client.append(part + "text", ", appended")
    number = client.add(part + "number", 42, idempotency_key=part)
    client.put(part + "versions", f"{text.version} {number.version}")
    client.delete(part + "deleted", if_version=client.put(part + "deleted", ""))
    client.transact({part + "text": text.version}, then=[{"op": "put", "key": part + "then", "value": "done"}])
    client.put(part + "binary", bytes(range(256)), ttl=365 * 24 * 3600)

    lease, revoked = client.grant_lease(365 * 24 * 3600), client.grant_lease(3600)
    client.put(part + "lease", str(lease))
    client.put(part + "leased", "", lease=lease)
    client.keep_alive(lease)
    client.put(part + "revoked", "", lease=revoked)
    client.revoke_lease(revoked)


directory = pathlib.Path(sys.argv[1])
server = program("raftly-server"), "-id", "node1", "-data-dir", directory / "data", "-reserve-mib", "0"
with single_node(*server) as address, raftly.Client([address], deadline=TIMEOUT) as client:
    write_keys(client, "snapshot/")
    run(program("raftly-client"), address, "backup", directory / "backup.snap")
    write_keys(client, "log/")
