"""Keeps a host and a port in memory: python3 follow.py localhost:8001 localhost:8002 localhost:8003"""

import sys

import raftly

client = raftly.Client(sys.argv[1:])


def move(host: str, port: str) -> None:
    steps = [{"op": "put", "key": "db/host", "value": host}, {"op": "put", "key": "db/port", "value": port}]
    client.transact({}, steps)


move("east", "5432")
for copy in client.follow("db/"):
    if copy.error:
        print("the address may be outdated:", copy.error)
    print(copy.keys["db/host"].value, copy.keys["db/port"].value)

    if copy.keys["db/host"].value == "west":
        break
    move("west", "6432")
