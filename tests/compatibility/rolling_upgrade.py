"""Upgrades a cluster node by node while clients write, and downgrades it again: rolling_upgrade.py OLD_SERVER"""

import contextlib
import random
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from support import TIMEOUT, Cluster, eventually, program

import raftly

INSTALLED_SNAPSHOTS = "raftly_snapshots_installed_total"
STATE_DIFFERENCES = "raftly_state_differences_total"
TTL = 2


def count(addresses, stop):
    """Adds to a key until `stop` is set. Returns the number of acknowledged additions."""
    with raftly.Client(addresses, deadline=TIMEOUT) as client:
        acknowledged = 0
        while not stop.is_set():
            acknowledged += 1
            value = client.add(f"count/{addresses[0]}").value
            assert value == str(acknowledged), f"the count is {value} after {acknowledged} additions"
            time.sleep(0.01)
        return acknowledged


def expire(addresses, stop, with_lease):
    """Writes a key and waits for its expiry, until `stop` is set. Returns for how many seconds each key has lasted."""
    with raftly.Client(addresses, deadline=TIMEOUT) as client:
        key, lifetimes = f"expires/{with_lease}", []
        while not stop.is_set():
            sent = time.monotonic()
            if with_lease:
                with contextlib.suppress(raftly.Error):  # on a slow machine, the lease may end before it is used
                    lease = client.grant_lease(TTL)
                    client.put(key, "", lease=lease)
                    time.sleep(random.uniform(0, TTL / 2))
                    renewed = time.monotonic()
                    client.keep_alive(lease)
                    sent = renewed
            else:
                client.put(key, "", ttl=TTL)
            assert eventually(lambda: client.get(key) is None), f"{key} does not expire"
            lifetimes.append(time.monotonic() - sent)
            assert lifetimes[-1] >= TTL, f"{key} has expired after {lifetimes[-1]:.3f} s"
        return lifetimes


def check_transaction(client, name):
    """The results of a transaction with an idempotency key are part of the state, so all versions must agree on them."""
    client.put("ticket", b"\xff", ttl=3600)
    steps = [{"op": "get", "key": key} for key in ("ticket", "held", "absent")]
    steps += [{"op": "add", "key": "transactions", "by": 1, "ttl_ms": 3_600_000},
              {"op": "append", "key": "ticket", "value": "é"}, {"op": "put", "key": "text", "value": "é\n"},
              {"op": "get", "key": "text"}, {"op": "delete", "key": "text"}]
    assert client.transact({}, steps, idempotency_key=name) == client.transact({}, steps, idempotency_key=name)


def check_lock(address):
    """Through this node, the lock that `upgrade_and_downgrade` holds must be busy, or refused if the node lists no leases."""
    command = [program("raftly-client"), "-deadline", str(TIMEOUT), address, "lock", "lock", "-wait", "0", "--", "true"]
    result = subprocess.run(command, capture_output=True, text=True)
    assert result.returncode == 75 or "without a lease" in result.stderr, f"{address} has granted the lock twice"


def restart(cluster, client, node, server):
    """Restarts a node with another program. The node misses so many writes that the leader must send it a snapshot."""
    cluster.stop(node)
    for number in range(12):
        client.put(f"large/{number % 2}", "x" * 500_000)
    before = cluster.metric(INSTALLED_SNAPSHOTS)
    cluster.start(node, server)
    assert eventually(lambda: cluster.metric(INSTALLED_SNAPSHOTS) > before), f"node{node} has installed no snapshot"


def let_every_node_lead(cluster):
    """Transfers leadership to each node. Under each leader, every node must forward writes and serve reads. A leader
    compares the digests in its followers' replies with its own, and must find no difference."""
    for leader in range(3):
        transfer = [program("raftly-client"), ",".join(cluster.addresses), "leader", f"node{leader}"]
        assert eventually(lambda: subprocess.run(transfer, capture_output=True).returncode == 0), transfer
        for address in cluster.addresses:
            with raftly.Client([address], deadline=TIMEOUT) as client:
                version = client.put("leader", str(leader))
                assert client.get("leader").version == version
                check_transaction(client, f"after-{version}")
            check_lock(address)
        with raftly.Client(cluster.addresses, deadline=TIMEOUT) as client:
            client.put("term", "", ttl=1)
            assert eventually(lambda: client.get("term") is None), f"nothing expires while node{leader} leads"
        assert cluster.metric(STATE_DIFFERENCES) == 0, f"the replicas differ while node{leader} leads"


def upgrade_and_downgrade(old, new):
    stop = threading.Event()
    with Cluster("-snapshot-log-mib", "1", "-keep-log-mib", "0", server=old) as cluster:
        with raftly.Client(cluster.addresses, deadline=TIMEOUT) as client, ThreadPoolExecutor(5) as pool:
            orders = [cluster.addresses[first:] + cluster.addresses[:first] for first in range(3)]
            writers = {order[0]: pool.submit(count, order, stop) for order in orders}
            expiries = [pool.submit(expire, cluster.addresses, stop, with_lease) for with_lease in (False, True)]
            try:
                lease = client.grant_lease(3600)
                client.transact({}, [{"op": "put", "key": key, "value": "", "lease": lease} for key in ("held", "lock/1")])
                for name, server in (("new", new), ("old", old)):
                    for node in range(3):
                        restart(cluster, client, node, server)
                        let_every_node_lead(cluster)
                        print(f"ok: node{node} runs the {name} version", flush=True)
            finally:
                stop.set()
            counts = {f"count/{address}": writer.result() for address, writer in writers.items()}
            lifetimes = [seconds for expiry in expiries for seconds in expiry.result()]
        for address in cluster.addresses:
            with raftly.Client([address], deadline=TIMEOUT) as client:
                assert {one.key: int(one.value) for one in client.list_all("count/")} == counts, address
    print(f"ok: every node has each of the {sum(counts.values())} acknowledged writes exactly once")
    print(f"ok: {len(lifetimes)} keys and leases of {TTL} s have lasted {min(lifetimes):.2f} to {max(lifetimes):.2f} s")


if __name__ == "__main__":
    upgrade_and_downgrade(old=sys.argv[1], new=program("raftly-server"))
