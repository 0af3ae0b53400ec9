"""Tests the Python client with real nodes, which are killed (SIGKILL) in turn."""

import itertools
import threading
import unittest
from dataclasses import astuple

from support import TIMEOUT, Cluster, eventually, main

import raftly


class Adder(threading.Thread):
    """Adds 1 to its own counter and to a shared one until it is stopped. Retries an addition with an unknown outcome
    with the same idempotency key until the outcome is known."""

    def __init__(self, addresses, name, deadline):
        super().__init__(daemon=True)  # a failed test does not stop its adders
        self.own, self.added, self.unknown = name, 0, 0
        self._client = raftly.Client(addresses, deadline=deadline)
        self._fallback_client = raftly.Client(addresses, deadline=TIMEOUT)
        self._stop_it = threading.Event()
        self.start()

    def run(self):
        while not self._stop_it.is_set():
            self._add(self.own)
            self._add("everybody")
            self.added += 1

    def _add(self, key):
        idempotency_key = ""
        for attempt in itertools.count():
            # With a slow disk, every attempt may exceed a short deadline.
            client = self._client if attempt < 3 else self._fallback_client
            try:
                client.add(key, idempotency_key=idempotency_key)
                return
            except raftly.OutcomeUnknown as error:
                self.unknown += 1
                idempotency_key = error.idempotency_key
            except raftly.Unavailable:
                pass  # this attempt had no effect, so retry without changing the idempotency key

    def stop(self):
        self._stop_it.set()
        self.join()
        self._client.close()
        self._fallback_client.close()


class KillMinusNine(unittest.TestCase):
    def test_each_add_is_applied_and_watched_exactly_once(self):
        with Cluster() as cluster:
            nodes = cluster.addresses
            # Each Adder is a thread that increments counters. The third has a short deadline, so that it often has to
            # retry without knowing whether its increment was applied.
            adders = [Adder(nodes[i:] + nodes[:i], f"adder{i}", 0.2 if i == 2 else TIMEOUT) for i in range(3)]
            seen = []

            def watch():
                for change in raftly.Client(nodes[1:] + nodes[:1], deadline=TIMEOUT).watch("", start=1):
                    if change.key == "everybody":
                        seen.append(int(change.value))
                    if change.key == "end":
                        return

            watcher = threading.Thread(target=watch, daemon=True)
            watcher.start()

            def progress(more):
                goals = [adder.added + more for adder in adders]
                return eventually(lambda: all(adder.added >= goal for adder, goal in zip(adders, goals)))

            for kill in range(6):
                self.assertTrue(progress(10), f"before kill {kill}")
                cluster.kill(kill % 3)
                self.assertTrue(progress(10), f"after kill {kill}")
                cluster.start(kill % 3)
            for adder in adders:
                adder.stop()
            added = sum(adder.added for adder in adders)
            with raftly.Client(nodes, deadline=TIMEOUT) as client:
                self.assertEqual(client.get("everybody").value, str(added))
                for adder in adders:
                    self.assertEqual(client.get(adder.own).value, str(adder.added))
                client.put("end", "")
                watcher.join(TIMEOUT)
                self.assertEqual(seen, [*range(1, added + 1)])

    def test_compare_and_set_loop_loses_no_update(self):
        def increment():
            while True:
                found = client.get("n")
                value, version = (found.value, found.version) if found else ("0", 0)
                try:
                    return client.put("n", str(int(value) + 1), if_version=version)
                except raftly.Conflict:
                    continue

        with Cluster() as cluster, raftly.Client(cluster.addresses, deadline=TIMEOUT) as client:
            threads = [threading.Thread(target=increment, daemon=True) for _ in range(8)]
            for thread in threads:
                thread.start()
            for thread in threads:
                thread.join(TIMEOUT)
            self.assertEqual(client.get("n").value, "8")

    def test_conditions_lists_and_transactions(self):
        with Cluster() as cluster, raftly.Client(cluster.addresses, deadline=TIMEOUT) as client:
            self.assertIsNone(client.get("a"))
            first = client.put("a", "\u2603", if_absent=True)
            self.assertEqual(astuple(client.get("a")), ("\u2603".encode(), first, 0, None))
            with self.assertRaises(raftly.Conflict) as raised:
                client.put("a", "other", if_absent=True)
            self.assertEqual(raised.exception.version, first)
            second = client.put("a", "1", if_version=first)
            self.assertEqual(client.add("a", 41).value, "42")
            self.assertEqual(client.append("b/\n", "x").value, "x")
            # A retry with the same idempotency key gets the first response and changes nothing.
            once = client.append("b/\n", "y", idempotency_key="once")
            self.assertEqual(client.append("b/\n", "y", idempotency_key="once"), once)
            with self.assertRaisesRegex(raftly.Error, "422"):
                client.append("b/\n", "z", idempotency_key="once")
            with self.assertRaisesRegex(raftly.Error, "409"):
                client.add("b/\n")
            page = client.list(limit=1)
            self.assertEqual((page.keys[0].key, page.keys[0].value, page.next), ("a", "42", "a"))
            self.assertEqual([found.key for found in client.list_all(values=False)], ["a", "b/\n"])
            steps = [{"op": "put", "key": "c", "value": "v"}, {"op": "delete", "key": "a"}]
            done = client.transact({"c": 0, "a": page.keys[0].version}, steps)
            self.assertTrue(done.succeeded)
            self.assertEqual(astuple(client.get("c")), (b"v", done.index, 0, None))
            not_done = client.transact({"c": second}, steps, [{"op": "get", "key": "c"}])
            self.assertEqual((not_done.succeeded, not_done.results[0].value), (False, "v"))
            watch = client.watch(start=done.index)
            changes = [next(watch), next(watch)]
            self.assertEqual([(c.op, c.key, c.version) for c in changes], [("delete", "a", done.index), ("put", "c", done.index)])
            self.assertEqual(next(client.watch(last_id=changes[0].id)), changes[1], "a watch can resume within a transaction")
            watch.close()
            self.assertEqual(client.delete("c", if_version=done.index), client.list().index)
            self.assertIn(client.status()["state"], ("Leader", "Follower"))


class Leases(unittest.TestCase):
    def test_lease_that_is_kept_alive_outlasts_a_younger_one(self):
        with Cluster() as cluster, raftly.Client(cluster.addresses, deadline=TIMEOUT) as client:
            with client.lease(5) as kept:
                client.put("kept", "", lease=kept)
                version = client.put("abandoned", "", lease=client.grant_lease(5))
                change = next(client.watch(start=version + 1))
                self.assertEqual((change.op, change.key), ("delete", "abandoned"))
                self.assertEqual(client.get_lease(kept).keys, ["kept"])


if __name__ == "__main__":
    main()
