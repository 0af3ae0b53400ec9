"""Example: a distributed lock that is released when its holder crashes (docs/leases.md).

    python3 lock.py localhost:8001 localhost:8002 localhost:8003
"""

import contextlib
import sys

import raftly


@contextlib.contextmanager
def lock(client, name, ttl=10.0):
    """Waits for the lock and holds it during a `with` block. Yields the lock's lease and the fencing token: the version
    of the lock's key, which is higher for each new holder. Raises raftly.Unavailable if the cluster becomes unavailable
    while it waits."""
    while True:
        with client.lease(ttl) as lease:
            attempt = client.transact({name: 0}, [{"op": "put", "key": name, "value": "", "lease": lease}])
            if attempt.succeeded:
                yield lease, attempt.index
                return
        with contextlib.suppress(raftly.Gone):
            next(change for change in client.watch(name, start=attempt.index + 1) if change.key == name)


def fenced_put(client, name, token, key, value):
    """Sets a key, unless the lock was lost. That can happen at any moment, even right after a check of the lease."""
    return client.transact({name: token}, [{"op": "put", "key": key, "value": value}]).succeeded


def main():
    with raftly.Client(sys.argv[1:]) as client, lock(client, "locks/invoices") as (lease, token):
        for customer in ("ada", "bob"):
            if lease.may_be_lost:
                sys.exit("the lock may be lost, so the work stops")
            last = client.get("last-invoice")
            number = int(last.value) + 1 if last else 1
            if not fenced_put(client, "locks/invoices", token, "last-invoice", str(number)):
                sys.exit("the lock was lost, so the invoice was not written")
            print(f"invoice {number} for {customer}, fencing token {token}", flush=True)


if __name__ == "__main__":
    main()
