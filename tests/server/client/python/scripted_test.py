"""Tests the Python client with scripted servers: retries, idempotency keys, errors, requests and watches."""

import json
import threading
import time
import unittest
from dataclasses import astuple
from unittest import mock

from support import HANG, RESET, ScriptedServer, Unfinished, foreign_response, main, unused_address
from support import raw_response, raw_event_stream

import raftly

SUM = raw_response(200, '{"value":"7","version":9}', 'ETag: "9"\r\n')
LONG, SHORT = 60, 0.4


def put(event_id, key):
    change = {"op": "put", "key": key, "value": "v", "version": int(float(event_id))}
    return f"id: {event_id}\ndata: {json.dumps(change)}\n\n"


class Token(unittest.TestCase):
    def test_is_sent_unencrypted_only_to_this_machine_or_if_allowed(self):
        raftly.Client([":1", "localhost:1", "127.0.0.2:1", "[::1]:1", "https://node1:1"], token="t")
        for remote in ("node1:1", "http://10.0.0.1:1", "127.0.0.1.example.com:1"):
            self.assertRaisesRegex(raftly.Error, "unencrypted", raftly.Client, [":1", remote], token="t")
            raftly.Client([remote], token="t", allow_plaintext_token=True)


class Arguments(unittest.TestCase):
    def test_ca_is_not_ignored_for_an_address_without_https(self):
        with mock.patch("ssl.SSLContext.load_verify_locations"):
            self.assertRaisesRegex(raftly.Error, "https://", raftly.Client, ["https://node1:1", "node2:1"], ca="ca.crt")

    def test_url_without_a_port_has_that_of_its_scheme(self):
        for url, port in [("https://host", 443), ("http://host/", 80)]:
            with mock.patch("socket.create_connection", side_effect=OSError) as connect:
                self.assertRaises(raftly.Error, raftly.Client([url], deadline=1).get, "k")
            self.assertEqual(connect.call_args.args[0], ("host", port))

    def test_lease_that_is_none_is_not_dropped(self):
        with ScriptedServer(SUM) as server, raftly.Client([server.address], deadline=LONG) as client:
            self.assertRaises(raftly.Error, client.put, "k", "v", lease=None)
        self.assertEqual(server.requests, [])

    def test_spaces_around_addresses_do_not_prevent_a_failover(self):
        with ScriptedServer(SUM) as server:
            for scheme in ("", "http://"):
                setting = f"{unused_address()}, {scheme}{server.address}\n"
                self.assertEqual(raftly.Client(setting.split(","), deadline=LONG).add("k").value, "7")

    def test_address_that_could_fail_only_at_a_failover_is_refused_at_once(self):
        for invalid in ("node 2:1", "node2:1 node3:1", "no\tde:1", "a..b:1", " "):
            self.assertRaises(raftly.Error, raftly.Client, [":1", invalid])

    def test_value_or_request_that_is_too_long_is_refused_without_a_request(self):
        limit = 1 << 20
        with ScriptedServer(SUM) as server, raftly.Client([server.address], deadline=LONG) as client:
            writes = (client.put, client.append, lambda k, v: client.transact({}, [{"op": "put", "key": k, "value": v}]))
            for write in writes:
                for value in (bytes(limit + 1), "x" * (limit + 1), "\u00e9" * (limit // 2 + 1)):
                    with self.assertRaisesRegex(raftly.Error, "value is too long") as raised:
                        write("k", value)
                    self.assertEqual(raised.exception.status, 413)
            steps = [{"op": "put", "key": "k", "value": "x" * limit}] * 9
            self.assertRaisesRegex(raftly.Error, "request is too long", client.transact, {}, steps)
            self.assertEqual((server.requests, server.index_requests), ([], 0))
            client.put("k", bytes(limit))
            client.append("k", "\1" * limit)

    def test_token_from_a_file_is_accepted_or_refused_without_showing_it(self):
        with ScriptedServer(SUM) as server:
            raftly.Client([server.address], token="\ufeffsecret\r\n", deadline=LONG).get("k")
        self.assertEqual(server.requests[0].headers["authorization"], "Bearer secret")
        for token, cause in (("\n", "white space"), ('secret\n{"name":"a"}\n', "several lines"), ("secret\0", "ASCII")):
            with self.assertRaisesRegex(raftly.Error, cause) as raised:
                raftly.Client([":1"], token=token)
            self.assertNotIn("secret", str(raised.exception))

    def test_error_names_a_ca_file_that_cannot_be_loaded(self):
        for ca in ("/no/such/file", __file__, "/"):
            self.assertRaisesRegex(raftly.Error, f"from {ca}: ", raftly.Client, ["https://localhost:1"], ca=ca)

    def test_one_address_without_a_list_is_refused_with_advice(self):
        self.assertRaisesRegex(raftly.Error, "list of addresses", raftly.Client, "localhost:8001")


class Reasons(unittest.TestCase):
    def test_answer_of_a_server_is_preferred_to_a_later_refused_connection(self):
        for call in (lambda client: client.get("k"), lambda client: next(client.watch())):
            with ScriptedServer(raw_response(503, '{"error":"no leader"}', "Retry-After: 60\r\n")) as survivor:
                client = raftly.Client([survivor.address, unused_address()], deadline=3)
                self.assertRaisesRegex(raftly.Unavailable, "no leader", call, client)

    def test_stop_ends_a_watch_that_is_quiet_or_refused_without_an_error(self):
        for answer in (Unfinished(raw_event_stream("id: 5\n\n")), raw_response(503)):
            stop = threading.Event()
            with ScriptedServer(lambda: stop.set() or answer) as server:
                self.assertEqual(list(raftly.Client([server.address], deadline=LONG).watch(stop=stop)), [])
                self.assertEqual(len(server.requests), 1)


class Retry(unittest.TestCase):
    def test_write_is_retried_on_next_node_with_same_key(self):
        with ScriptedServer(raw_response(503)) as first, ScriptedServer(SUM) as second:
            client = raftly.Client([unused_address(), first.address, second.address], deadline=LONG)
            self.assertEqual(astuple(client.add("k", 7)), (b"7", 9, 0, None))
            self.assertRegex(first.requests[0].key, "^[0-9a-f]{32}@index=5$")
            self.assertEqual(first.requests[0].key, second.requests[0].key)

    def test_unknown_outcome_is_retried_with_same_key_until_known(self):
        for unknown in (raw_response(504), RESET, b"HTTP/1.1 2", SUM[:-1]):
            with self.subTest(unknown=unknown), ScriptedServer(unknown, unknown, SUM) as server:
                self.assertEqual(raftly.Client([server.address], deadline=LONG).add("k").value, "7")
                self.assertEqual(len(server.requests), 3)
                self.assertEqual(len({asked.key for asked in server.requests}), 1)

    def test_retry_whose_value_was_dropped_succeeds_without_it(self):
        added = raw_response(200, '{"version":9,"value_dropped":true}')
        transacted = raw_response(200, '{"succeeded":true,"index":9,"results":[],"value_dropped":true}')
        with ScriptedServer(added, transacted) as server:
            client = raftly.Client([server.address], deadline=LONG)
            total, done = client.add("k"), client.transact({})
        self.assertEqual((total.has_value, total.version), (False, 9))
        self.assertRaisesRegex(raftly.Error, "was executed", getattr, total, "value")
        self.assertEqual((done.succeeded, done.index, done.has_results), (True, 9, False))
        self.assertRaisesRegex(raftly.Error, "was executed", getattr, done, "results")

    def test_every_write_has_its_own_idempotency_key(self):
        with ScriptedServer(SUM) as server:
            client = raftly.Client([server.address])
            for options in ({}, {}, {"idempotency_key": "mine"}):
                client.append("k", "x", **options)
            self.assertNotEqual(server.requests[0].key, server.requests[1].key)
            self.assertEqual(server.requests[2].key, "mine@index=5")

    def test_write_uses_index_of_previous_response_and_repeats_it_in_retries(self):
        answers = raw_response(200, "", "Raftly-Index: 9\r\n"), raw_response(504, "", "Raftly-Index: 10\r\n"), SUM
        with ScriptedServer(*answers) as server, mock.patch.object(raftly, "_INDEX_LIFETIME", LONG):
            client = raftly.Client([server.address], deadline=LONG)
            for _ in range(2):
                client.put("k", "v")
            self.assertEqual(server.index_requests, 1)
            self.assertEqual([asked.key[32:] for asked in server.requests], ["@index=5", "@index=9", "@index=9"])

    def test_idle_client_asks_for_index_again(self):
        with ScriptedServer(SUM) as server, mock.patch.object(raftly, "_INDEX_LIFETIME", 0):
            client = raftly.Client([server.address], deadline=LONG)
            for _ in range(2):
                client.put("k", "v")
            self.assertEqual(server.index_requests, 2)

    def test_refused_first_attempt_is_sent_once_more_with_current_index(self):
        refusal = raw_response(410, "", "Raftly-Index: 3\r\n")
        with ScriptedServer(refusal, SUM, refusal) as server:
            client = raftly.Client([server.address], deadline=LONG)
            client.add("k")
            self.assertEqual(server.requests[1].key, server.requests[0].key[:32] + "@index=3")
            self.assertRaises(raftly.Unavailable, client.add, "k")
            self.assertEqual(len(server.requests), 4)

    def test_refused_retry_never_gets_a_new_index(self):
        with ScriptedServer(RESET, raw_response(410, "", "Raftly-Index: 900\r\n")) as server:
            client, key = raftly.Client([server.address], deadline=LONG), ""
            for _ in range(2):
                with self.assertRaises(raftly.OutcomeUnknown) as raised:
                    client.add("k", idempotency_key=key)
                key = raised.exception.idempotency_key
                self.assertEqual((raised.exception.status, key[32:]), (410, "@index=5"))
            self.assertEqual([asked.key for asked in server.requests], [key] * 3)

    def test_write_that_no_node_accepts_until_deadline_is_unavailable(self):
        with self.assertRaisesRegex(raftly.Unavailable, "refused"):
            raftly.Client([unused_address(), unused_address()], deadline=SHORT).put("k", "v")
        with ScriptedServer(raw_response(503, '{"error":"no leader"}')) as server:
            with self.assertRaisesRegex(raftly.Unavailable, "^the server answered 503: no leader$"):
                raftly.Client([server.address], deadline=SHORT).put("k", "v")
            self.assertGreater(len(server.requests), 2)

    def test_one_attempt_with_unknown_outcome_makes_write_unknown(self):
        with ScriptedServer(RESET, raw_response(503)) as server:
            with self.assertRaises(raftly.OutcomeUnknown) as raised:
                raftly.Client([server.address], deadline=SHORT).add("k")
            self.assertEqual(raised.exception.idempotency_key, server.requests[0].key)
        with ScriptedServer(RESET, raw_response(503)) as server, self.assertRaises(raftly.Unavailable):
            raftly.Client([server.address], deadline=SHORT).get("k")

    def test_final_errors_are_not_retried(self):
        for status in (400, 401, 403, 409, 413, 422, 507):
            kind = raftly.NotAllowed if status in (401, 403) else raftly.Error
            with self.subTest(status=status), ScriptedServer(raw_response(status, '{"error":"because"}')) as server:
                with self.assertRaisesRegex(kind, f"{status}: because") as raised:
                    raftly.Client([server.address]).add("k")
                self.assertEqual(raised.exception.status, status)
                self.assertEqual(len(server.requests), 1)

    def test_failed_condition_returns_current_version(self):
        with ScriptedServer(raw_response(412, "", 'ETag: "17"\r\n'), raw_response(412)) as server:
            client = raftly.Client([server.address])
            with self.assertRaises(raftly.Conflict) as raised:
                client.put("k", "v", if_version=16)
            self.assertEqual(raised.exception.version, 17)
            self.assertEqual(server.requests[0].headers["if-match"], '"16"')
            with self.assertRaises(raftly.Conflict) as raised:
                client.delete("k", if_version=16)
            self.assertEqual(raised.exception.version, 0)
            with self.assertRaises(raftly.Conflict):
                client.put("k", "v", if_absent=True)
            self.assertEqual(server.requests[2].headers["if-none-match"], "*")

    def test_weak_etag_of_a_proxy_is_a_version(self):
        with ScriptedServer(raw_response(200, "v", 'ETag: W/"17"\r\n')) as server:
            self.assertEqual(raftly.Client([server.address]).get("k").version, 17)

    def test_retry_after_is_respected(self):
        with ScriptedServer(raw_response(429, "", "Retry-After: 1\r\n"), SUM) as server:
            begin = time.monotonic()
            raftly.Client([server.address], deadline=LONG).add("k")
            self.assertGreaterEqual(time.monotonic() - begin, 1)
        with ScriptedServer(raw_response(429, "", "Retry-After: 3000\r\n")) as busy, ScriptedServer(SUM) as other:
            with self.assertRaisesRegex(raftly.Unavailable, "429"):
                raftly.Client([busy.address], deadline=LONG).add("k")
            client = raftly.Client([busy.address, other.address], deadline=LONG)
            for _ in range(3):
                client.add("k")
            self.assertEqual(len(busy.requests), 2)

    def test_put_and_delete_keep_their_key_after_status_501(self):
        for write in (lambda client: client.put("k", "v"), lambda client: client.delete("k")):
            with ScriptedServer(raw_response(501), RESET, raw_response(200, "", 'ETag: "5"\r\n')) as server:
                self.assertEqual(write(raftly.Client([server.address], deadline=LONG)), 5)
                self.assertIsNotNone(server.requests[0].key)
                self.assertEqual([request.key for request in server.requests], [server.requests[0].key] * 3)

    def test_rejected_retry_leaves_outcome_unknown(self):
        for status in (401, 403, 408, 410, 507):
            with self.subTest(status=status), ScriptedServer(raw_response(504), raw_response(status)) as server:
                with self.assertRaises(raftly.OutcomeUnknown) as raised:
                    raftly.Client([server.address], deadline=LONG).add("k")
                self.assertEqual(raised.exception.status, status)
                self.assertEqual(raised.exception.idempotency_key, server.requests[0].key)

    def test_one_untrusted_endpoint_does_not_end_retries_at_others(self):
        with ScriptedServer(*[raw_response(503)] * 4, SUM) as server:
            client = raftly.Client([unused_address(), server.address], deadline=LONG)
            with mock.patch.object(client._endpoints[0], "connect", side_effect=raftly._NotTrusted("self-signed")):
                self.assertEqual(client.add("k", 7).value, "7")

    def test_writes_retry_status_501_before_failing(self):
        with ScriptedServer(raw_response(501), raw_response(501), SUM) as server:
            raftly.Client([server.address]).add("k")
            self.assertEqual(server.requests[0].key, server.requests[2].key)
        with ScriptedServer(raw_response(501, '{"error":"node3 is too old"}')) as server:
            with self.assertRaisesRegex(raftly.Error, "501: node3 is too old"):
                raftly.Client([server.address]).put("k", "v", if_version=3)
            self.assertIsNotNone(server.requests[-1].key)

    def test_threads_can_share_client(self):
        with ScriptedServer(SUM) as server:
            client = raftly.Client([unused_address(), server.address], deadline=LONG)
            threads = [threading.Thread(target=lambda: [client.add("k") for _ in range(20)]) for _ in range(8)]
            for thread in threads:
                thread.start()
            for thread in threads:
                thread.join()
            self.assertEqual(len(server.requests), 160)


class ForeignResponse(unittest.TestCase):
    STATUSES = (200, 302, 401, 404, 410, 412, 429, 501, 502, 503)

    def test_request_is_repeated_at_next_node(self):
        for status in self.STATUSES:
            foreign = foreign_response(status, '{"value":"foreign","version":1}')
            with self.subTest(status), ScriptedServer(foreign) as proxy, ScriptedServer(SUM) as node:
                for call in (raftly.Client.get, raftly.Client.add):
                    self.assertEqual(call(raftly.Client([proxy.address, node.address], deadline=LONG), "k").version, 9)
                self.assertEqual(proxy.requests[1].key, node.requests[1].key)

    def test_outcome_of_write_is_unknown(self):
        for status in self.STATUSES:
            with self.subTest(status), ScriptedServer(foreign_response(status), raw_response(507)) as server:
                with self.assertRaises(raftly.OutcomeUnknown):
                    raftly.Client([server.address], deadline=LONG).put("k", "v")

    def test_error_names_cause_and_has_no_status(self):
        # The back-off ends after the deadline, so there is only one attempt.
        backoff = mock.patch.multiple(raftly, _INITIAL_BACKOFF=4 * LONG, _MAX_BACKOFF=4 * LONG)
        with ScriptedServer(foreign_response(404)) as proxy, backoff:
            with self.assertRaisesRegex(raftly.Unavailable, r"\(status 404\) does not come from Raftly") as raised:
                raftly.Client([proxy.address], deadline=LONG).get_lease(7)
        self.assertEqual(raised.exception.status, 0)

    def test_watch_continues_at_next_node(self):
        for status in self.STATUSES:
            proxy = ScriptedServer(foreign_response(status, put("3", "foreign")))
            with self.subTest(status), proxy, ScriptedServer(raw_event_stream(put("4", "a"))) as node:
                self.assertEqual(next(raftly.Client([proxy.address, node.address], deadline=LONG).watch()).key, "a")


class Requests(unittest.TestCase):
    def asked(self, answer, call, **options):
        with ScriptedServer(answer) as server:
            result = call(raftly.Client(["http://" + server.address + "/"], **options))
            return result, server.requests[0]

    def test_reads(self):
        answer = raw_response(200, "\u2603", 'ETag: "12"\r\n')
        value, asked = self.asked(answer, lambda client: client.get("a/b \u2603"), token="secret")
        self.assertEqual((value.value, value.version), ("\u2603", 12))
        self.assertEqual(asked.line, "GET /keys/a%2Fb%20%E2%98%83?raw HTTP/1.1")
        self.assertEqual(asked.headers["authorization"], "Bearer secret")
        self.assertIsNone(asked.key)
        self.assertRaises(raftly.NotAllowed, self.asked, raw_response(403), lambda client: client.get("k"))
        missing, asked = self.asked(raw_response(404), lambda client: client.get("k", stale=True))
        self.assertIsNone(missing)
        self.assertEqual(asked.line, "GET /keys/k?raw&consistency=stale HTTP/1.1")

    def test_lists(self):
        answer = raw_response(200, '{"keys":[{"key":"a","value":"1","version":3},{"key":"b","version":4}],"next":"b","index":9}')
        page, asked = self.asked(answer, lambda client: client.list("p/", after="a b", limit=2))
        self.assertEqual(astuple(page), ([("a", b"1", 3, 0, None), ("b", None, 4, 0, None)], "b", 9))
        self.assertEqual(asked.line, "GET /keys?limit=2&prefix=p%2F&after=a%20b HTTP/1.1")

    def test_transactions(self):
        answer = raw_response(200, '{"succeeded":false,"index":8,"results":[{"op":"get","key":"a","version":0}]}')
        steps = [{"op": "put", "key": "a", "value": "1"}]
        result, asked = self.asked(
            answer, lambda client: client.transact({"a": 0}, steps, [{"op": "get", "key": "a"}])
        )
        self.assertEqual(astuple(result), (False, 8, [("get", "a", None, 0)]))
        body = {"if": [{"key": "a", "version": 0}], "then": steps, "else": [{"op": "get", "key": "a"}]}
        self.assertEqual(json.loads(asked.body), body)
        self.assertIsNotNone(asked.key)

    def test_every_failure_is_a_raftly_error(self):
        with ScriptedServer(raw_response(200, "{}")) as server, ScriptedServer(raw_event_stream("data: x\n\n")) as stream:
            client = raftly.Client([server.address], deadline=LONG)
            calls = [
                lambda: raftly.Client(["[:1"]),
                lambda: raftly.Client([":1"], ca="/no/such/file"),
                lambda: raftly.Client([":1"], token="secret\nmore"),
                lambda: raftly.Client(["a..b:1"]).status(),
                lambda: client.put("k", 5),
                lambda: client.put("k", "\ud800"),
                lambda: client.put("k", "v", if_version=""),
                lambda: client.delete(7),
                lambda: client.grant_lease(float("inf")),
                lambda: client.add("k"),
                lambda: client.append("k", "v"),
                lambda: client.transact({}),
                lambda: next(client.list_all()),
                lambda: next(raftly.Client([stream.address], deadline=LONG).watch()),
            ]
            for number, call in enumerate(calls):
                with self.subTest(number), self.assertRaises(raftly.Error):
                    call()

    def test_invalid_arguments_and_responses_are_errors(self):
        for endpoints in ([], ["nonsense"], ["host:"], ["ftp://host:1"], ["host:1/path"], ["host:port"]):
            with self.subTest(endpoints=endpoints), self.assertRaises(raftly.Error):
                raftly.Client(endpoints)
        with self.assertRaises(raftly.Error):
            raftly.Client([":1"]).get("")
        with self.assertRaises(raftly.Error):
            self.asked(raw_response(200, "nonsense"), lambda client: client.add("k"))


class Watching(unittest.TestCase):
    def take(self, endpoints, changes, deadline=LONG, **options):
        received = []
        watch = raftly.Client(endpoints, deadline=deadline).watch(**options)
        for change in watch:
            received.append((change.id, change.key))
            if len(received) == changes:
                break
        watch.close()
        return received

    def test_continues_on_other_server_after_last_id(self):
        broken_off = "retry: 1000\nid: 3\n\n: comment\n\n" + put("4.1", "a") + 'id: 4\ndata: {"op'
        first = ScriptedServer(raw_event_stream(broken_off), raw_response(503))
        second = ScriptedServer(raw_response(503))
        third = ScriptedServer(raw_event_stream("id: 4.1\n\n" + put("4", "b") + "id: 900\n\n"), raw_event_stream(put("901", "c")))
        with first, second, third:
            endpoints = [first.address, unused_address(), second.address, third.address]
            received = self.take(endpoints, 3, prefix="p/", start=4)
            self.assertEqual(received, [("4.1", "a"), ("4", "b"), ("901", "c")])
            self.assertEqual(first.requests[0].line, "GET /api/watch?prefix=p%2F&from=4 HTTP/1.1")
            self.assertEqual(third.requests[0].headers["last-event-id"], "4.1")
            self.assertEqual(third.requests[1].headers["last-event-id"], "900")

    def test_events_may_arrive_in_chunks_of_any_size(self):
        events = ': x\r\nid:4\r\ndata: {"op":"delete",\r\ndata: "key":"\u2603","version":4}\r\n\r\n' + put("5", "b")
        for size in (1, 2, 7, 1000):
            with ScriptedServer(raw_event_stream(events)) as server, mock.patch("raftly._STREAM_READ_BYTES", size):
                self.assertEqual(self.take([server.address], 2), [("4", "\u2603"), ("5", "b")])

    def test_continues_on_server_that_still_has_changes(self):
        gone = raw_response(410, '{"error":"the changes before index 70 are not kept"}')
        forgetful = ScriptedServer(raw_event_stream(put("4", "a") + 'event: gone\ndata: {"error":"e","oldest":70}\n\n'), gone)
        other = ScriptedServer(raw_event_stream(put("5", "b")), gone)
        with forgetful, other:
            endpoints = [forgetful.address, other.address]
            self.assertEqual(self.take(endpoints, 2), [("4", "a"), ("5", "b")])
            with self.assertRaisesRegex(raftly.Gone, "before index 70"):
                self.take(endpoints, 1)

    def test_leaves_server_that_cannot_continue(self):
        cut_off = ScriptedServer(Unfinished(raw_event_stream('id: 3\n\nevent: unavailable\ndata: {"error":"e"}\n\n')))
        with cut_off, ScriptedServer(raw_event_stream(put("4", "a"))) as other:
            self.assertEqual(self.take([cut_off.address, other.address], 1), [("4", "a")])
            self.assertEqual(other.requests[0].headers["last-event-id"], "3")

    @mock.patch.object(raftly, "_MAX_ATTEMPT_TIMEOUT", 0.3)
    def test_leaves_servers_that_are_silent_from_the_start_or_later(self):
        silent, only_headers = ScriptedServer(HANG), ScriptedServer(Unfinished(raw_event_stream("")))
        freezes = ScriptedServer(Unfinished(raw_event_stream("id: 3\n\n")))
        with silent, only_headers, freezes, ScriptedServer(raw_event_stream(put("4", "a"))) as other:
            endpoints = [silent.address, only_headers.address, freezes.address, other.address]
            self.assertEqual(self.take(endpoints, 1, deadline=20), [("4", "a")])

    def test_headers_without_events_do_not_extend_the_deadline(self):
        for response in raw_event_stream(""), Unfinished(raw_event_stream("")):
            with ScriptedServer(response) as server, self.assertRaises(raftly.Unavailable):
                self.take([server.address], 1, deadline=SHORT)

    def test_changes_are_not_gone_while_a_busy_server_may_have_them(self):
        busy = ScriptedServer(RESET, RESET, RESET, raw_event_stream(put("4", "a")))
        with busy, ScriptedServer(raw_response(410)) as forgetful:
            self.assertEqual(self.take([forgetful.address, busy.address], 1), [("4", "a")])

    def test_changes_are_gone_if_only_unreachable_servers_may_have_them(self):
        with ScriptedServer(raw_response(410)) as forgetful, self.assertRaises(raftly.Gone):
            self.take([forgetful.address, unused_address(), unused_address()], 1, deadline=2)

    def test_stale_watch_at_a_future_index_resumes_without_an_id(self):
        with ScriptedServer(raw_event_stream("id: \n\n"), raw_event_stream(put("9", "a"))) as server:
            self.assertEqual(self.take([server.address], 1, start=9, stale=True), [("9", "a")])
            self.assertEqual(server.requests[1].line, "GET /api/watch?prefix=&from=9&consistency=stale HTTP/1.1")
            self.assertNotIn("last-event-id", server.requests[1].headers)

    def test_errors_are_raised(self):
        with ScriptedServer(raw_response(403)) as server, self.assertRaises(raftly.NotAllowed):
            self.take([server.address], 1)
        with self.assertRaises(raftly.Unavailable):
            next(raftly.Client([unused_address()], deadline=SHORT).watch())


if __name__ == "__main__":
    main()
