"""Tests that the holder of a lease learns that it may have lost it: in Python and in the shell."""

import queue
import subprocess
import time
import unittest
from unittest import mock

from support import HANG, RESET, TIMEOUT, ScriptedServer, eventually, foreign_response, main, program, raw_response

import raftly

TTL = 3000
GRANTED = RENEWED = REVOKED = raw_response(200, '{"id":7}')
ENDED = raw_response(404, '{"error":"no such lease"}')


class Holder(unittest.TestCase):
    """Time passes only as it does during a suspension: for CLOCK_BOOTTIME, but not for timeouts."""

    def setUp(self):
        self.now = 0
        self.enterContext(mock.patch("time.clock_gettime", lambda clock: {time.CLOCK_BOOTTIME: self.now}[clock]))
        self.losses = queue.Queue()

    def hold(self, *answers):
        self.server = self.enterContext(ScriptedServer(*answers))
        self.client = raftly.Client([self.server.address], deadline=TIMEOUT)
        return self.client.lease(TTL, on_lost=self.losses.put)

    def await_requests(self, count):
        self.assertTrue(eventually(lambda: len(self.server.requests) >= count))

    def reset_at(self, moment):
        """Returns an answer that lets the time advance to `moment`, and then resets the connection."""
        return lambda: setattr(self, "now", moment) or RESET

    def test_time_to_live_counts_from_first_attempt_of_grant(self):
        with self.hold(self.reset_at(500), GRANTED, raw_response(507)) as lease:
            self.now = TTL - 1
            self.assertFalse(lease.may_be_lost)
            self.now = TTL
            self.assertTrue(lease.may_be_lost)
            self.assertRegex(str(self.losses.get(timeout=TIMEOUT)), "^lease 7 may have expired")
        self.assertTrue(self.losses.empty())

    def test_time_to_live_counts_from_first_attempt_of_keep_alive(self):
        with self.hold(GRANTED, self.reset_at(2000), RENEWED, raw_response(507)) as lease:
            self.now = 1000
            self.await_requests(4)
            self.now = 1000 + TTL - 1
            self.assertFalse(lease.may_be_lost)
            self.now = 1000 + TTL
            self.assertTrue(lease.may_be_lost)

    def test_callback_does_not_wait_for_keep_alive_that_hangs(self):
        with mock.patch("raftly._MAX_ATTEMPT_TIMEOUT", TIMEOUT), self.hold(GRANTED, HANG, ENDED):
            self.now = 1000
            self.await_requests(2)
            self.now = TTL
            self.assertIsInstance(self.losses.get(timeout=TIMEOUT), raftly.Unavailable)
            self.assertEqual(len(self.server.requests), 2)
            self.server.disconnect()

    def test_flag_stays_true_and_keep_alives_continue_after_an_outage(self):
        with self.hold(GRANTED, RENEWED) as lease:
            self.now = TTL
            self.await_requests(2)
            self.now += 1000
            self.await_requests(3)
            self.assertTrue(lease.may_be_lost)

    def test_revocation_by_another_client_is_reported_after_next_keep_alive(self):
        with self.hold(GRANTED, ENDED) as lease:
            self.now = 1000
            self.assertRegex(str(self.losses.get(timeout=TIMEOUT)), "^lease 7 has ended")
            self.assertTrue(lease.may_be_lost)

    def test_revocation_by_this_client_sets_flag_at_once(self):
        with self.hold(GRANTED, REVOKED) as lease:
            self.client.revoke_lease(7)
            self.assertTrue(lease.may_be_lost)
            self.assertEqual(self.losses.get(timeout=TIMEOUT).status, 404)

    def test_holder_that_lets_go_at_once_still_gets_its_callback(self):
        with self.hold(GRANTED, REVOKED):
            self.client.revoke_lease(7)
        self.assertEqual(self.losses.get_nowait().status, 404)

    def test_slow_grant_is_followed_by_a_keep_alive(self):
        with self.hold(self.reset_at(TTL), GRANTED, RENEWED) as lease:
            self.assertFalse(lease.may_be_lost)

    def test_unknown_path_is_not_a_missing_lease(self):
        self.hold(raw_response(404, '{"error":"a lost path","unknown_path":true}'))
        self.assertRaisesRegex(raftly.Error, "a lost path", self.client.get_lease, 7)

    def test_failed_manual_retry_of_a_revocation_leaves_the_outcome_unknown(self):
        self.hold(raw_response(507))
        self.assertRaises(raftly.OutcomeUnknown, self.client.revoke_lease, 7, idempotency_key="a@index=5")

    def test_end_of_block_sets_flag_without_callback(self):
        with self.hold(GRANTED, REVOKED) as lease:
            self.assertFalse(lease.may_be_lost)
        self.assertTrue(lease.may_be_lost)
        self.assertTrue(self.losses.empty())
        self.assertEqual(self.server.requests[-1].line, "DELETE /api/leases/7 HTTP/1.1")

    def test_404_of_a_proxy_does_not_end_keep_alives(self):
        with self.hold(GRANTED, foreign_response(404), RENEWED) as lease:
            self.now = 1000
            self.await_requests(3)
            self.assertFalse(lease.may_be_lost)


class Command(unittest.TestCase):
    def keep_alive(self, ttl_ms, later_answers):
        with ScriptedServer(raw_response(200, f'{{"id":7,"ttl_ms":{ttl_ms}}}'), later_answers) as server:
            command = [program("raftly-client"), server.address, "lease", "keep-alive", "7"]
            result = subprocess.run(command, capture_output=True, text=True, timeout=TIMEOUT)
        self.assertEqual(result.returncode, 1)
        return result.stderr

    def test_exits_when_time_to_live_passes_without_a_response(self):
        self.assertIn("lease 7 may have expired", self.keep_alive(300, HANG))

    def test_exits_after_revocation(self):
        self.assertIn("lease 7 has ended", self.keep_alive(6000, ENDED))


if __name__ == "__main__":
    main()
