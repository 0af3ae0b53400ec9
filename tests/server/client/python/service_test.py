"""Runs service.py, which follows a prefix and takes a lock, while its cluster fails in several ways."""

import contextlib
import os
import pathlib
import signal
import subprocess
import sys
import tempfile
import unittest

from support import TIMEOUT, Cluster, eventually, main

# isort: split
import raftly


class Service(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(Cluster())
        self.client = self.enterContext(raftly.Client(self.cluster.addresses, deadline=TIMEOUT))
        self.output = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()), "output")

    def start(self):
        command = [sys.executable, "-B", pathlib.Path(__file__).with_name("service.py"), *self.cluster.addresses]
        with self.output.open("a") as output:
            self.service = subprocess.Popen(command, stdout=output, start_new_session=True)
        self.addCleanup(self.send, signal.SIGKILL)

    def send(self, number):
        with contextlib.suppress(ProcessLookupError):
            os.killpg(self.service.pid, number)

    def said(self, event):
        """Returns the pid and the remaining words of each line about `event`."""
        lines = (line.split() for line in self.output.read_text().split("\n")[:-1])
        return [(pid, *words) for pid, name, *words in lines if name == event]

    def configure(self, value):
        self.client.transact({}, [{"op": "put", "key": f"settings/{key}", "value": value} for key in ("host", "port")])

    def await_settings(self, value):
        def latest():
            return list({pid: host for pid, host, _ in self.said("settings")}.values())

        self.assertTrue(eventually(lambda: latest() == [value, value]), self.output.read_text())

    def await_holder_and_waiter(self, holders):
        self.assertTrue(eventually(lambda: len(self.said("holds")) == holders and len(self.client.list("job/").keys) == 2))

    def test_survives_a_leader_kill_a_rolling_restart_and_a_restore_and_ends_on_sigterm(self):
        self.configure("backup")
        backup = self.cluster.backup()
        self.start()
        self.await_holder_and_waiter(holders=1)

        leaders = []
        self.assertTrue(eventually(lambda: leaders.append(self.client.status()["leader_id"]) or leaders[-1]))
        leader = int(leaders[-1].removeprefix("node"))
        for number, (end, node) in enumerate([(self.cluster.kill, leader), *((self.cluster.stop, n) for n in range(3))]):
            end(node)
            self.configure(str(number))
            self.cluster.start(node)
            self.await_settings(str(number))
        self.assertEqual((len(self.said("holds")), self.said("lost"), self.said("error")), (1, [], []))

        self.cluster.restore(backup)
        self.await_settings("backup")
        self.assertTrue(eventually(lambda: self.said("lost")))
        self.await_holder_and_waiter(holders=2)
        before, after = self.said("holds")
        self.assertEqual(self.said("lost"), [before])
        self.assertGreater(int(after[1]), int(before[1]))

        self.send(signal.SIGTERM)
        self.assertEqual(self.service.wait(TIMEOUT), 0)
        self.assertIn(after, self.said("releases"))
        self.assertTrue(all(host == port for _, host, port in self.said("settings")))


if __name__ == "__main__":
    main()
