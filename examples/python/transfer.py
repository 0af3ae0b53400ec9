"""Moves money between two accounts: python3 transfer.py localhost:8001 localhost:8002 localhost:8003"""

import sys

import raftly


def transfer(client, source, target, amount):
    while True:
        balance = client.get(source)
        if balance is None or int(balance.value) < amount:
            return False
        steps = [{"op": "add", "key": source, "by": -amount}, {"op": "add", "key": target, "by": amount}]
        if client.transact({source: balance.version}, then=steps):
            return True


with raftly.Client(sys.argv[1:]) as client:
    client.put("ada", "100")
    client.put("bob", "0")
    for _ in range(2):
        print("moved 70" if transfer(client, "ada", "bob", 70) else "the balance is too low")
    print("ada has", client.get("ada").value, "and bob has", client.get("bob").value)
