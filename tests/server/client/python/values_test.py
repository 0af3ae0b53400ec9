"""Tests the values and the results of the Python client with a real node."""

import tempfile
import unittest

from support import TIMEOUT, eventually, main, program, single_node

import raftly

BINARY = bytes(range(256))


class NodeTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        directory = cls.enterClassContext(tempfile.TemporaryDirectory())
        server = program("raftly-server"), "-id", "node1", "-data-dir", directory, "-reserve-mib", "0"
        cls.address = cls.enterClassContext(single_node(*server))
        cls.client = cls.enterClassContext(raftly.Client([cls.address], deadline=TIMEOUT))

    def setUp(self):
        self.key = self.id()


class Values(NodeTest):
    def results_with(self, value):
        """Writes `value` in every way. Returns every kind of result that contains it."""
        client, key = self.client, self.key
        version = client.put(key, value)
        results = [client.get(key), client.get(key, stale=True), *client.list_all(key)]
        results.append(next(client.watch(key, start=version)))
        client.delete(key)
        results.append(client.append(key, value))
        steps = [{"op": op, "key": key, "value": value} for op in ("put", "append")]
        results.append(client.transact({}, [{"op": "delete", "key": key}, steps[1]]).results[1])
        results.append(client.transact({key: 0}, otherwise=[steps[0], {"op": "get", "key": key}]).results[1])
        return results

    def test_text_is_returned_as_str_and_as_bytes_however_it_was_written(self):
        for text in ("", "no newline", '"\u2603"\r\n\0', '{"value":"v"}'):
            for result in self.results_with(text) + self.results_with(text.encode()):
                self.assertEqual((result.has_value, result.value, result.data), (True, text, text.encode()))

    def test_binary_value_is_returned_only_as_bytes(self):
        for value in (BINARY, bytearray(b"\xff"), BINARY * 4096):
            for result in self.results_with(value):
                self.assertEqual((type(result.data), result.data), (bytes, value))
                self.assertRaisesRegex(raftly.Error, r"not UTF-8.*\.data", getattr, result, "value")

    def test_append_can_complete_a_character(self):
        self.client.put(self.key, b"\xc3")
        self.assertEqual(self.client.append(self.key, b"\xa4").value, "ä")

    def test_result_without_a_value_says_why(self):
        self.client.put(self.key, "v")
        [listed] = self.client.list_all(self.key, values=False)
        deleted = next(self.client.watch(self.key, start=self.client.delete(self.key)))
        [missing] = self.client.transact({}, [{"op": "get", "key": self.key}]).results
        for result, why in ((listed, "values=False"), (deleted, "delete"), (missing, "missing key")):
            self.assertFalse(result.has_value)
            for name in ("value", "data"):
                self.assertRaisesRegex(raftly.Error, why, getattr, result, name)

    def test_value_of_another_type_is_refused(self):
        for write in (self.client.put, self.client.append):
            for value in (5, None, [1], {"a": 1}):
                self.assertRaisesRegex(raftly.Error, "str or bytes", write, self.key, value)
        self.assertIsNone(self.client.get(self.key))


class TimeToLive(NodeTest):
    def remaining_minutes(self, key):
        return self.client.get(key).remaining / 60

    def test_ttl_is_in_seconds_and_that_of_a_step_in_milliseconds(self):
        self.client.put("put", BINARY, ttl=3600)
        self.client.add("add", ttl=3600.5)
        self.client.transact({}, [{"op": "put", "key": "step", "value": BINARY, "ttl_ms": 3_600_000}])
        for key in ("put", "add", "step"):
            self.assertAlmostEqual(self.remaining_minutes(key), 60, delta=5)

    def test_get_and_list_return_the_lease_or_the_remaining_time(self):
        lease = self.client.grant_lease(3600)
        for name, options in (("expires", {"ttl": 3600}), ("leased", {"lease": lease}), ("stays", {})):
            self.client.put(f"lifetime/{name}", "v", **options)
        listed = self.client.list("lifetime/", values=False).keys
        for expires, leased, stays in (listed, [self.client.get(one.key) for one in listed]):
            self.assertAlmostEqual(expires.remaining, 3600, delta=300)
            self.assertEqual((expires.lease, leased.lease, stays.lease), (0, lease, 0))
            self.assertEqual((leased.remaining, stays.remaining), (None, None))

    def test_key_expires(self):
        self.client.put(self.key, "v", ttl=1)
        self.assertTrue(eventually(lambda: self.client.get(self.key) is None))

    def test_ttl_that_is_too_short_does_not_mean_forever(self):
        for ttl in (0, 0.0001, 0.5, -1):
            self.assertRaisesRegex(raftly.Error, "400.*ttl", self.client.put, self.key, "v", ttl=ttl)
            self.assertRaisesRegex(raftly.Error, "400.*ttl", self.client.add, self.key, ttl=ttl)
        step = {"op": "put", "key": self.key, "value": "v", "ttl_ms": 0}
        self.assertRaisesRegex(raftly.Error, "400.*ttl", self.client.transact, {}, [step])
        self.assertIsNone(self.client.get(self.key))


class Truth(NodeTest):
    def test_transaction_is_true_only_if_its_conditions_held(self):
        steps = [{"op": "put", "key": self.key, "value": "v"}]
        self.assertTrue(self.client.transact({self.key: 0}, steps))
        self.assertFalse(self.client.transact({self.key: 0}, steps, otherwise=steps))

    def test_page_is_true_only_if_it_has_keys(self):
        self.assertFalse(self.client.list(self.key))
        self.client.put(self.key, "")
        self.assertTrue(self.client.list(self.key))


if __name__ == "__main__":
    main()
