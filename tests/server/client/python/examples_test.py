"""Runs the programs in examples/python against a real cluster."""

import sys
import unittest

from support import ROOT, TIMEOUT, Cluster, main, run

import raftly

OUTPUTS = {
    "follow.py": r"east 5432\nwest 6432\n",
    "keys.py": r"blue\nred 1\nb'\\x89PNG'\n",
    "leader.py": r"running report\nrunning cleanup\nthere is no leader\n",
    "lock.py": r"invoice 1 for ada, fencing token (\d+)\ninvoice 2 for bob, fencing token \1\n",
    "session.py": r"tea, milk: expires in (60|5\d) minutes\n",
    "transfer.py": r"moved 70\nthe balance is too low\nada has 30 and bob has 70\n",
    "watch.py": r"job = started\njob = started, finished\n",
}


class ExamplesTest(unittest.TestCase):
    def test_every_example_prints_what_it_should(self):
        with Cluster() as cluster, raftly.Client(cluster.addresses, deadline=TIMEOUT) as client:
            client.put("ready", "")
            for example in (ROOT / "examples/python").glob("*.py"):
                with self.subTest(example.name):
                    output = run(sys.executable, example, *cluster.addresses, timeout=TIMEOUT)
                    self.assertRegex(output, rf"\A{OUTPUTS[example.name]}\Z")


if __name__ == "__main__":
    main()
