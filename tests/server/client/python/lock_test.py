"""Tests Client.lock: with real nodes, and with scripted ones for failures of its watch."""

import contextlib
import json
import os
import signal
import subprocess
import sys
import threading
import unittest
from unittest import mock
from urllib.parse import parse_qsl, urlsplit

from support import ROOT, TIMEOUT, Cluster, ScriptedServer, Unfinished, eventually, main
from support import ByRequest, program, raw_event_stream, raw_response

import raftly

# No keep-alive is sent during a test, so only the watch can report a loss.
TTL = 3600


class RealCluster(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(Cluster())
        self.client = self.enterContext(raftly.Client(self.cluster.addresses, deadline=TIMEOUT))

    def start_example(self, name):
        command = [sys.executable, "-B", ROOT / "examples/python" / name, *self.cluster.addresses]
        process = subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        self.addCleanup(process.kill)
        return process

    def await_watchers(self, count):
        self.assertTrue(eventually(lambda: self.cluster.metric("raftly_watchers") == count))

    def test_processes_hold_the_lock_one_at_a_time(self):
        self.client.put("last-invoice", "0")
        with self.client.lock("locks/invoices", TTL):
            processes = [self.start_example("lock.py") for _ in range(3)]
            self.await_watchers(4)
            self.assertEqual(self.client.get("last-invoice").value, "0")
        lines = sorted(process.communicate(timeout=TIMEOUT)[0].split() for process in processes)
        self.assertEqual([line[1] for line in lines], ["1", "3", "5"])
        first, second, third = (int(line[-1]) for line in lines)
        self.assertTrue(first < second < third)

    def test_lock_of_a_silent_holder_expires_after_a_restart_and_its_token_is_rejected(self):
        lease = self.client.grant_lease(3)
        old_token = self.client.put("lock/old", "", lease=lease)
        for step in (self.cluster.kill, self.cluster.start):
            for node in range(3):
                step(node)
        with self.client.lock("lock", TTL) as lock:
            self.assertFalse(self.client.transact({"lock/old": old_token}))
            self.assertTrue(self.client.transact({lock.key: lock.token}))
        self.assertIsNone(self.client.get_lease(lease))
        self.assertRaisesRegex(raftly.Error, "404", self.client.keep_alive, lease)
        self.assertTrue(eventually(lambda: self.cluster.metric("raftly_leases_expired_total") == 3))

    def test_waiter_whose_key_is_deleted_does_not_get_the_lock(self):
        with self.client.lock("locks/invoices", TTL) as lock:
            waiter = self.start_example("lock.py")
            self.await_watchers(2)
            self.client.delete(next(found.key for found in self.client.list("locks/").keys if found.key != lock.key))
        self.assertIn("was deleted while it waited", waiter.communicate(timeout=TIMEOUT)[1])

    def test_any_change_of_the_key_sets_the_flag(self):
        other = self.enterContext(raftly.Client(self.cluster.addresses, deadline=TIMEOUT))
        for change in (lambda lock: self.client.put(lock.key, "east:9000", lease=lock.lease),
                       lambda lock: other.delete(lock.key), lambda lock: other.revoke_lease(lock.lease)):
            with self.client.lock("lock", TTL) as lock:
                self.assertFalse(lock.may_be_lost)
                change(lock)
                self.assertTrue(eventually(lambda: lock.may_be_lost and lock.lease.may_be_lost))

    def test_release_leaves_no_key_watch_or_thread_even_after_an_exception(self):
        threads = set(threading.enumerate())
        with self.assertRaises(KeyError), self.client.lock("lock", TTL):
            raise KeyError
        self.assertFalse(self.client.list("lock/"))
        self.await_watchers(0)
        self.assertTrue(eventually(lambda: set(threading.enumerate()) <= threads))

    def test_watch_survives_the_failure_of_each_node(self):
        with self.client.lock("lock", TTL) as lock:
            for node in range(3):
                self.cluster.kill(node)
                self.await_watchers(1)
                self.cluster.start(node)
            self.assertFalse(lock.may_be_lost)
            self.client.delete(lock.key)
            self.assertTrue(eventually(lambda: lock.may_be_lost))

    def test_lock_and_its_watch_stay_with_the_parent_after_a_fork(self):
        block = self.client.lock("lock", TTL)
        lock = block.__enter__()
        if (child := os.fork()) == 0:
            try:
                signal.alarm(int(TIMEOUT))
                lost = lock.may_be_lost
                block.__exit__(None, None, None)
                os._exit(0 if lost else 1)
            finally:
                os._exit(1)
        self.assertEqual(os.waitpid(child, 0)[1], 0)
        self.assertFalse(lock.may_be_lost)
        self.client.delete(lock.key, if_version=lock.token)
        self.assertTrue(eventually(lambda: lock.may_be_lost))
        block.__exit__(None, None, None)


def listed(index, version=9, lease=7):
    page = {"keys": [{"key": "lock/7", "version": version, "lease": lease}], "next": None, "index": index}
    return raw_response(200, json.dumps(page))


GRANTED = REVOKED = raw_response(200, '{"id":7}')
QUEUED = raw_response(200, "", 'ETag: "9"\r\n')
QUIET = Unfinished(raw_event_stream("id: 9\n\n"))


class LongQueue(unittest.TestCase):
    """The waiter lock/7 has version 9, and lock/6 before it leaves. Thirty later waiters sort after both."""

    def requests_of(self, take, holder):
        """Returns the limits of the listings and the watched keys, until the waiter watches the holder or itself."""
        queue = {"lock/6": 8, "lock/7": 9, **{f"lock/8{i:02}": 10 + i for i in range(30)}, **holder}
        seen, done = [], threading.Event()

        def answer(request):
            method, target, _ = request.line.split()
            query = dict(parse_qsl(urlsplit(target).query))
            if target.startswith("/keys?"):
                seen.append(int(query["limit"]))
                keys = [{"key": key, "version": queue[key], "lease": 7} for key in sorted(queue)[:seen[-1]]]
                last = keys[-1]["key"] if len(keys) < len(queue) else None
                return raw_response(200, json.dumps({"keys": keys, "next": last, "index": 50}))
            if not target.startswith("/api/watch"):
                return QUEUED if method == "PUT" else raw_response(200, '{"id":7,"ttl_ms":3600000}')
            seen.append(query["prefix"])
            if query["prefix"] == "lock/6":
                del queue["lock/6"]
                return raw_event_stream('id: 51\ndata: {"op":"delete","key":"lock/6","version":51}\n\n')
            done.set()
            return QUIET

        with ScriptedServer(ByRequest(answer)) as server:
            take(server.address, done)
            self.assertTrue(eventually(lambda: any(asked.line.startswith("DELETE") for asked in server.requests)))
            return seen

    def in_python(self, address, done):
        client = raftly.Client([address], deadline=TIMEOUT)
        with contextlib.suppress(raftly.Stopped), client.lock("lock", TTL, stop=done):
            pass

    def in_shell(self, address, done):
        command = [program("raftly-client"), "-deadline", "60", address, "lock", "lock", "-ttl", "3600", "--", "cat"]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stderr=subprocess.DEVNULL) as shell:
            done.wait(TIMEOUT)
            shell.kill()

    def test_waiter_whose_turn_has_come_reads_only_the_front(self):
        for take in (self.in_python, self.in_shell):
            self.assertEqual(self.requests_of(take, {}), [1000, "lock/6", 10, "lock/7"])

    def test_waiter_does_not_overlook_a_holder_whose_name_sorts_last(self):
        for take in (self.in_python, self.in_shell):
            self.assertEqual(self.requests_of(take, {"lock/z": 2}), [1000, "lock/6", 10, 1000, "lock/z"])


class ScriptedCluster(unittest.TestCase):
    def lock(self, *answers):
        """Returns a lock whose key lock/7 has version 9. `answers` begins with the response to the first listing."""
        self.server = self.enterContext(ScriptedServer(GRANTED, QUEUED, *answers))
        return raftly.Client([self.server.address], deadline=TIMEOUT).lock("lock", TTL)

    def test_block_begins_when_the_key_is_watched(self):
        with self.lock(listed(20), QUIET, REVOKED):
            self.assertEqual(self.server.requests[-1].line, "GET /api/watch?prefix=lock%2F7&from=21 HTTP/1.1")

    def test_change_of_a_longer_key_is_no_loss(self):
        longer = raw_event_stream('id: 10\ndata: {"op":"delete","key":"lock/70","version":10}\n\n')
        with self.lock(listed(9), longer, QUIET, REVOKED) as lock:
            self.assertTrue(eventually(lambda: len(self.server.requests) == 5))
            self.assertFalse(lock.may_be_lost)

    def test_failed_watch_of_an_unchanged_key_is_no_loss(self):
        gone, refused = raw_response(410), raw_response(403)
        with self.lock(listed(9), gone, refused, gone, listed(50), QUIET, REVOKED) as lock:
            self.assertTrue(eventually(lambda: len(self.server.requests) == 8))
            self.assertIn("from=51", self.server.requests[-1].line)
            self.assertFalse(lock.may_be_lost)

    def test_waiter_whose_key_is_listed_without_a_lease_fails_and_revokes_it(self):
        with self.assertRaisesRegex(raftly.Error, "without a lease"), self.lock(listed(9, lease=0), REVOKED):
            pass
        self.assertEqual(self.server.requests[-1].line, "DELETE /api/leases/7 HTTP/1.1")

    def test_change_that_the_watch_has_missed_sets_the_flag(self):
        began = threading.Event()
        with self.lock(listed(9), raw_response(410), lambda: began.wait() and listed(50, version=30), REVOKED) as lock:
            began.set()
            self.assertTrue(eventually(lambda: lock.may_be_lost))

    def test_block_does_not_begin_if_the_lease_may_have_expired_during_the_wait(self):
        clock = self.enterContext(mock.patch("raftly._lease_clock", return_value=0))
        late = lambda: clock.configure_mock(return_value=TTL) or listed(9)
        with self.assertRaisesRegex(raftly.Error, "may have been lost"), self.lock(late, raw_response(400)):
            pass

    def test_name_is_checked_as_in_the_shell(self):
        for name in ("", "lock/"):
            with self.assertRaisesRegex(raftly.Error, "name of a lock"), raftly.Client([":1"]).lock(name):
                pass


if __name__ == "__main__":
    main()
