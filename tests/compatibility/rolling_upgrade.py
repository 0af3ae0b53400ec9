"""Upgrades a cluster node by node while clients write, and downgrades it again: rolling_upgrade.py OLD_SERVER"""

import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from support import TIMEOUT, Cluster, eventually, program

import raftly

INSTALLED_SNAPSHOTS = "raftly_snapshots_installed_total"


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


def restart(cluster, client, node, server):
    """Restarts a node with another program. The node misses so many writes that the leader must send it a snapshot."""
    cluster.stop(node)
    for number in range(12):
        client.put(f"large/{number % 2}", "x" * 500_000)
    before = cluster.metric(INSTALLED_SNAPSHOTS)
    cluster.start(node, server)
    assert eventually(lambda: cluster.metric(INSTALLED_SNAPSHOTS) > before), f"node{node} has installed no snapshot"


def let_every_node_lead(cluster):
    """Transfers leadership to each node. Under each leader, every node must forward a write and serve a read."""
    for leader in range(3):
        transfer = [program("raftly-client"), ",".join(cluster.addresses), "leader", f"node{leader}"]
        assert eventually(lambda: subprocess.run(transfer, capture_output=True).returncode == 0), transfer
        for address in cluster.addresses:
            with raftly.Client([address], deadline=TIMEOUT) as client:
                version = client.put("leader", str(leader))
                assert client.get("leader").version == version


def upgrade_and_downgrade(old, new):
    stop = threading.Event()
    with Cluster("-snapshot-log-mib", "1", "-keep-log-mib", "0", server=old) as cluster:
        with raftly.Client(cluster.addresses, deadline=TIMEOUT) as client, ThreadPoolExecutor() as pool:
            orders = [cluster.addresses[first:] + cluster.addresses[:first] for first in range(3)]
            writers = {order[0]: pool.submit(count, order, stop) for order in orders}
            try:
                for name, server in (("new", new), ("old", old)):
                    for node in range(3):
                        restart(cluster, client, node, server)
                        let_every_node_lead(cluster)
                        print(f"ok: node{node} runs the {name} version", flush=True)
            finally:
                stop.set()
            counts = {f"count/{address}": writer.result() for address, writer in writers.items()}
        for address in cluster.addresses:
            with raftly.Client([address], deadline=TIMEOUT) as client:
                assert {one.key: int(one.value) for one in client.list_all("count/")} == counts, address
    print(f"ok: every node has each of the {sum(counts.values())} acknowledged writes exactly once")


if __name__ == "__main__":
    upgrade_and_downgrade(old=sys.argv[1], new=program("raftly-server"))
