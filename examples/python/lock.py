"""Numbers invoices under a lock (docs/leases.md): python3 lock.py localhost:8001 localhost:8002 localhost:8003"""

import sys

import raftly

with raftly.Client(sys.argv[1:]) as client, client.lock("locks/invoices") as lock:
    for customer in ("ada", "bob"):
        if lock.may_be_lost:
            sys.exit("the lock may be lost, so the work stops")
        last = client.get("last-invoice")
        number = int(last.value) + 1 if last else 1
        if not client.transact({lock.key: lock.token}, [{"op": "put", "key": "last-invoice", "value": str(number)}]):
            sys.exit("the lock was lost, so the invoice was not written")
        print(f"invoice {number} for {customer}, fencing token {lock.token}", flush=True)
