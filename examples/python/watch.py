"""Prints the changes of a key until it is deleted: python3 watch.py localhost:8001 localhost:8002 localhost:8003"""

import sys

import raftly

client = raftly.Client(sys.argv[1:])
version = client.put("job", "started")
client.append("job", ", finished")
client.delete("job")

for change in client.watch("job", start=version):
    if change.op == "delete":
        break
    print(change.key, "=", change.value)
