"""Reads and writes keys: python3 keys.py localhost:8001 localhost:8002 localhost:8003"""

import sys

import raftly

client = raftly.Client(sys.argv[1:])
version = client.put("colour", "blue")
print(client.get("colour").value)

try:
    client.put("colour", "red", if_version=version)
except raftly.Conflict as conflict:
    print("another client has written version", conflict.version)

try:
    client.add("visits", 1)
except raftly.OutcomeUnknown as unknown:
    client.add("visits", 1, idempotency_key=unknown.idempotency_key)
print(client.get("colour").value, client.get("visits").value)

client.put("thumbnails/ada", b"\x89PNG", ttl=3600)
print(client.get("thumbnails/ada").data)
