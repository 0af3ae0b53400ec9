"""Elects a leader, which publishes its address: python3 leader.py localhost:8001 localhost:8002 localhost:8003"""

import sys

import raftly

client = raftly.Client(sys.argv[1:])
jobs = ["report", "cleanup"]

with client.lock("scheduler") as lock:
    publish = {"op": "put", "key": "scheduler-address", "value": "east:9000", "lease": lock.lease}
    if client.transact({lock.key: lock.token}, [publish]):
        while jobs and not lock.may_be_lost:
            print("running", jobs.pop(0))

leader = client.get("scheduler-address")
print(f"the leader is {leader.value}" if leader else "there is no leader")
