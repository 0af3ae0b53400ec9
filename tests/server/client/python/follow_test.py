"""Tests Client.follow and `raftly-client list -all`: with scripted servers, and with real ones that fail."""

import json
import os
import random
import signal
import subprocess
import threading
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from itertools import islice

from support import (
    TIMEOUT,
    ByRequest,
    Cluster,
    ScriptedServer,
    Unfinished,
    eventually,
    free_ports,
    main,
    program,
    raw_event_stream,
    raw_response,
    unused_address,
)

# isort: split
import raftly

GONE = raw_response(410, '{"error":"changes before index 70 are no longer available"}')


def put(event_id, key, **fields):
    change = {"op": "put", "key": key, "value": "v", "version": int(float(event_id)), **fields}
    return f"id: {event_id}\ndata: {json.dumps(change)}\n\n"


def delete(event_id, key):
    return f'id: {event_id}\ndata: {{"op":"delete","key":"{key}","version":{int(float(event_id))}}}\n\n'


def at(event_id):
    return f"id: {event_id}\n\n"


def ends(*events):
    return raw_event_stream("".join(events))


def stays(*events):
    return Unfinished(ends(*events))


def page(index, more=False, **versions):
    keys = [{"key": key, "value": "v", "version": version} for key, version in versions.items()]
    return raw_response(200, json.dumps({"keys": keys, "next": keys[-1]["key"] if more else None, "index": index}))


def summary(copy):
    return copy.index, {key: found.version for key, found in copy.keys.items()}, set(copy.changed), bool(copy.error)


def export(address, *flags):
    command = [program("raftly-client"), "-deadline", str(TIMEOUT), address, "list", *flags, "-all", "-json"]
    return subprocess.run(command, capture_output=True, text=True, check=False, timeout=3 * TIMEOUT)


class FirstCopy(unittest.TestCase):
    def assert_copy(self, expected, *answers):
        """Checks the versions of the keys in the first copy, of both Python and the shell."""
        with ScriptedServer(*answers) as server:
            self.assertEqual(summary(next(raftly.Client([server.address], deadline=TIMEOUT).follow()))[1], expected)
        with ScriptedServer(*answers) as server:
            lines = [json.loads(line) for line in export(server.address).stdout.splitlines()]
        self.assertEqual({line["key"]: line["version"] for line in lines}, expected)
        return lines

    def test_key_that_is_renamed_between_two_pages_is_there_once(self):
        watch = stays(at(5), put("6.1", "a", remaining_ms=900), delete("6.2", "z"), at(6))
        lines = self.assert_copy({"a": 6, "m": 3}, watch, page(5, more=True, m=3), page(6))
        self.assertEqual(lines[0]["remaining_ms"], 900)

    def test_change_that_is_older_than_a_page_does_not_prevail(self):
        watch = stays(at(3), put(4, "a"), delete(5, "a"), put(6, "y"), put(7, "z"), delete(8, "y"), put(9, "z"), at(11))
        self.assert_copy({"m": 2, "z": 9}, watch, page(5, more=True, m=2), page(10, z=9))

    def test_pages_of_one_index_need_no_further_event(self):
        self.assert_copy({"a": 4, "b": 5}, stays(at(3)), page(5, more=True, a=4), page(5, b=5))

    def test_page_of_a_cluster_that_has_begun_again_is_not_mixed_in(self):
        old = stays(at(50)), page(50, more=True, old=4), page(3, z=3)
        self.assert_copy({"z": 3}, *old, stays(at(3)), page(3, z=3))

    def test_export_fails_after_three_restarts_and_prints_no_key(self):
        def answer(request):
            if request.line.startswith("GET /api/watch"):
                return GONE if "last-event-id" in request.headers else ends(at(5))
            return page(9, z=9) if "after=" in request.line else page(5, more=True, a=4)

        with ScriptedServer(ByRequest(answer)) as server:
            result = export(server.address)
        self.assertEqual((result.returncode, result.stdout), (1, ""))
        self.assertIn("no consistent copy in 4 attempts", result.stderr)
        self.assertIn("before index 70", result.stderr)

    def test_export_goes_on_if_its_watch_is_the_first_to_reach_a_starting_server(self):
        def watch():
            time.sleep(1)  # without -deadline, a client that has reached no server gives up after this time
            return stays(at(5))

        reached = False
        while not reached:  # on a busy machine, the client may give up before the server listens
            [port] = free_ports(1)
            command = [program("raftly-client"), f"127.0.0.1:{port}", "list", "-all"]
            with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as client:
                time.sleep(0.2)
                with ScriptedServer(watch, page(5, a=4), port=port) as server:
                    output, _ = client.communicate(timeout=TIMEOUT)
            reached = bool(server.requests)
        self.assertEqual(output, "a = v\n")

    def test_export_with_stale_or_after_needs_no_watch(self):
        for flags in (["-stale"], ["-after", "0"]):
            with ScriptedServer(page(5, more=True, a=4), page(9, z=9)) as server:
                self.assertEqual(len(export(server.address, *flags).stdout.splitlines()), 2)


class LaterCopies(unittest.TestCase):
    def follow(self, *answers, others=(), deadline=3600):
        self.server = self.enterContext(ScriptedServer(*answers))
        self.client = raftly.Client([self.server.address, *others], deadline=deadline)
        copies = self.client.follow()
        self.addCleanup(copies.close)
        return copies

    def test_transaction_is_reported_whole_even_if_the_connection_breaks_in_it(self):
        first, second = ends(at(4), put(5, "a"), put("6.1", "b")), stays(at("6.1"), put("6.2", "c"), at(6))
        copies = map(summary, self.follow(first, page(5, a=5), second))
        self.assertEqual(next(copies), (5, {"a": 5}, {"a"}, False))
        self.assertEqual(next(copies), (6, {"a": 5, "b": 6, "c": 6}, {"b", "c"}, False))

    def test_later_event_ends_a_transaction_of_a_server_that_omits_its_id(self):
        watch = stays(at(4), put("5.1", "a", lease=3), put(6, "b", remaining_ms=900))
        copies = list(islice(self.follow(watch, page(4)), 3))
        self.assertEqual([(copy.index, copy.changed) for copy in copies], [(4, set()), (5, {"a"}), (6, {"b"})])
        keys = copies[-1].keys
        self.assertEqual((keys["a"].lease, keys["b"].remaining), (3, 0.9))
        with self.assertRaises(TypeError):
            keys["a"] = None

    def test_missed_changes_are_reported_as_a_difference_without_waiting_for_a_dead_node(self):
        before = ends(at(4), put("5.1", "half")), page(4, changed=2, deleted=3, same=4)
        copies = self.follow(*before, GONE, stays(at(90)), page(90, changed=80, same=4), others=[unused_address()])
        next(copies)
        self.assertEqual(summary(next(copies)), (90, {"changed": 80, "same": 4}, {"changed", "deleted"}, False))

    def test_copy_that_cannot_be_renewed_is_reported_as_outdated_until_it_is(self):
        copies = self.follow(ends(at(4)), page(4, a=4), GONE, GONE, GONE, stays(at(90)), page(90, a=4))
        expected = [(4, {"a": 4}, {"a"}, False), (4, {"a": 4}, set(), True), (90, {"a": 4}, set(), False)]
        self.assertEqual(list(islice(map(summary, copies), 3)), expected)

    def test_lost_contact_is_reported_once_and_the_half_transaction_is_read_again(self):
        refusal = raw_response(503, "", "Retry-After: 9999\r\n")
        again = stays(at(4), put("5.1", "a"), put(5, "b"))
        copies = map(summary, self.follow(ends(at(4), put("5.1", "a")), page(4), refusal, again, deadline=TIMEOUT))
        next(copies)
        self.assertEqual(next(copies), (4, {}, set(), True))
        self.client._endpoints[0].ready = 0
        self.assertEqual(next(copies), (4, {}, set(), False))
        self.assertEqual(next(copies), (5, {"a": 5, "b": 5}, {"a", "b"}, False))
        self.assertEqual(self.server.requests[-1].headers["last-event-id"], "4")

    def test_errors_before_the_first_copy_and_permanent_ones_are_raised(self):
        self.assertRaises(raftly.Unavailable, next, raftly.Client([unused_address()], deadline=0.1).follow())
        self.assertRaises(raftly.NotAllowed, list, self.follow(ends(at(4)), page(4), raw_response(403)))

    def test_child_continues_on_its_own_connection(self):
        watch = stays(at(4), put(5, "a"))
        copies = map(summary, self.follow(watch, page(4), watch))
        next(copies)
        if (child := os.fork()) == 0:
            try:
                signal.alarm(int(TIMEOUT))
                os._exit(0 if next(copies)[1] == {"a": 5} else 1)
            finally:
                os._exit(1)
        self.assertEqual(os.waitpid(child, 0)[1], 0)
        self.assertEqual(next(copies)[1], {"a": 5})
        self.assertEqual(len(self.server.requests), 3)


class Transfers(unittest.TestCase):
    """The accounts fill two pages, and their sum is always 0."""

    ACCOUNTS = 1200

    def setUp(self):
        self.cluster = self.enterContext(Cluster("-watch-cache-mib=1", "-snapshot-log-mib=1", "-keep-log-mib=1"))
        self.client = self.enterContext(raftly.Client(self.cluster.addresses, deadline=TIMEOUT))
        self.pool = self.enterContext(ThreadPoolExecutor(2))
        self.stop_writing, self.stop = threading.Event(), threading.Event()
        self.addCleanup(self.stop.set)
        self.addCleanup(self.stop_writing.set)
        self.written = self.followed = 0
        self.copy = {}

    def transfer(self):
        while not self.stop_writing.wait(0.005):
            source, target = (f"bank/{number}" for number in random.sample(range(self.ACCOUNTS), 2))
            steps = [{"op": "add", "key": source, "by": -7}, {"op": "add", "key": target, "by": 7},
                     {"op": "put", "key": f"bank/session{self.written}", "value": "0", "ttl_ms": 1000},
                     {"op": "put", "key": "outside", "value": ""}]
            try:
                self.written = self.client.transact({}, steps).index
            except raftly.OutcomeUnknown:  # a restore has interrupted it
                continue

    def follow(self):
        balances = {}
        client = self.enterContext(raftly.Client(self.cluster.addresses[::-1], deadline=TIMEOUT))
        for copy in client.follow("bank/", self.stop):
            for key in copy.changed:
                if key in copy.keys:
                    balances[key] = int(copy.keys[key].value)
                    self.assertLessEqual(copy.keys[key].version, copy.index)
                else:
                    balances.pop(key, None)
            self.assertEqual((sum(balances.values()), len(balances)), (0, len(copy.keys)), f"at index {copy.index}")
            self.assertGreaterEqual(copy.index, self.followed)
            self.followed, self.copy = copy.index, dict(balances)

    def make_progress(self, *threads):
        goal = max(self.written, self.client.list().index) + 20
        exported = export(",".join(self.cluster.addresses), "bank/", "-limit", "200")
        self.assertEqual(exported.returncode, 0, exported.stderr)
        self.assertEqual(sum(int(json.loads(line)["value"]) for line in exported.stdout.splitlines()), 0)
        first = next(self.client.follow("bank/"))
        self.assertEqual(sum(int(found.value) for found in first.keys.values()), 0)
        self.assertTrue(eventually(lambda: self.followed > goal or any(thread.done() for thread in threads)))
        self.assertEqual([thread.result() for thread in threads if thread.done()], [])

    def test_sum_never_varies_with_expiry_kills_snapshots_and_a_restore(self):
        for first in range(0, self.ACCOUNTS, 100):
            self.client.transact({}, [{"op": "put", "key": f"bank/{first + i}", "value": "0"} for i in range(100)])
        threads = self.pool.submit(self.transfer), self.pool.submit(self.follow)
        self.make_progress(*threads)
        backup = self.cluster.backup()
        for node in (2, 1, 0):
            self.cluster.kill(node)
            self.client.put("ballast", "x" * (1 << 20))  # causes a snapshot, and empties the caches
            self.make_progress(*threads)
            self.cluster.start(node)
        self.cluster.restore(backup)
        self.make_progress(*threads)
        self.stop_writing.set()
        threads[0].result()
        self.assertTrue(eventually(lambda: self.followed >= self.written and len(self.copy) == self.ACCOUNTS))
        self.assertEqual(self.copy, {found.key: int(found.value) for found in self.client.list_all("bank/")})
        self.stop.set()
        threads[1].result()


if __name__ == "__main__":
    main()
