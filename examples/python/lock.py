"""Example: a distributed lock that is released when its holder crashes (docs/leases.md).

    python3 lock.py localhost:8001 localhost:8002 localhost:8003
"""

import contextlib
import sys

import raftly


@contextlib.contextmanager
def lock(client, name, ttl=10.0):
    """Waits for the lock and holds it during a `with` block. Yields the lease, the holder's key, and the fencing token:
    the version of that key, which is higher for each new holder. Raises raftly.Error if the cluster becomes unavailable
    or the key is deleted while it waits."""
    with client.lease(ttl) as lease:
        key = f"{name}/{lease:d}"
        token = client.put(key, "", lease=lease)
        while True:
            index, queue = read_queue(client, f"{name}/")
            if token not in queue:
                raise raftly.Error(f"{key} was deleted while it waited for the lock")
            earlier = [version for version in queue if version < token]
            if not earlier:
                break
            predecessor = queue[max(earlier)]
            with contextlib.suppress(raftly.Gone):
                next(change for change in client.watch(predecessor, start=index + 1) if change.key == predecessor)
        yield lease, key, token


def read_queue(client, prefix):
    """Returns the log index at which the reading began, and the keys of the holder and the waiters by their version."""
    pages = [client.list(prefix, limit=1000, values=False)]
    while pages[-1].next is not None:
        pages.append(client.list(prefix, pages[-1].next, limit=1000, values=False))
    queued = (found for page in pages for found in page.keys if "/" not in found.key.removeprefix(prefix))
    return pages[0].index, {found.version: found.key for found in queued}


def fenced_put(client, lock_key, token, key, value):
    """Sets a key, unless the lock was lost. That can happen at any moment, even right after a check of the lease."""
    return client.transact({lock_key: token}, [{"op": "put", "key": key, "value": value}]).succeeded


def main():
    with raftly.Client(sys.argv[1:]) as client, lock(client, "locks/invoices") as (lease, key, token):
        for customer in ("ada", "bob"):
            if lease.may_be_lost:
                sys.exit("the lock may be lost, so the work stops")
            last = client.get("last-invoice")
            number = int(last.value) + 1 if last else 1
            if not fenced_put(client, key, token, "last-invoice", str(number)):
                sys.exit("the lock was lost, so the invoice was not written")
            print(f"invoice {number} for {customer}, fencing token {token}", flush=True)


if __name__ == "__main__":
    main()
