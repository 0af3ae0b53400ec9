"""Changes a key and keeps its deadline: python3 session.py localhost:8001 localhost:8002 localhost:8003"""

import contextlib
import sys

import raftly


def update(client, key, change):
    while True:
        old = client.get(key)
        if old is None or (old.remaining is not None and old.remaining < 1):
            return False
        with contextlib.suppress(raftly.Conflict):
            client.put(key, change(old.value), ttl=old.remaining, lease=old.lease, if_version=old.version)
            return True


with raftly.Client(sys.argv[1:]) as client:
    client.put("carts/ada", "tea", ttl=3600)
    update(client, "carts/ada", lambda items: items + ", milk")
    cart = client.get("carts/ada")
    print(f"{cart.value}: expires in {cart.remaining / 60:.0f} minutes")
