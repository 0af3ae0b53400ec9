"""Tests the commands `lock` and `import` of raftly-client with a real cluster."""

import json
import os
import pathlib
import signal
import subprocess
import tempfile
import unittest

from support import TIMEOUT, Cluster, ScriptedServer, eventually, main, program, raw_response

import lock
import raftly


class CommandTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster())
        cls.client = cls.enterClassContext(raftly.Client(cls.cluster.addresses, deadline=TIMEOUT))

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.name = self.folder.name

    def start(self, *arguments, address=None, stdin=subprocess.PIPE, prefix=()):
        # `env` undoes what a shell or nohup may have done to the signals of the test.
        command = [*prefix, "env", "--default-signal", program("raftly-client"), "-deadline", str(TIMEOUT),
                   address or ",".join(self.cluster.addresses), *arguments]
        process = self.enterContext(subprocess.Popen(command, cwd=self.folder, stdin=stdin, stdout=subprocess.PIPE,
                                                     stderr=subprocess.STDOUT, text=True, errors="surrogateescape"))
        self.addCleanup(process.kill)
        return process

    def finish(self, process, text=None):
        output = process.communicate(text, 3 * TIMEOUT)[0]
        return process.returncode, output

    def stored(self):
        return {found.key: found.value for found in self.client.list_all(self.name + "/")}


class LockTest(CommandTest):
    def locked(self, script, ttl=600, **options):
        return self.start("lock", self.name, "-ttl", str(ttl), "--", "sh", "-c", script, **options)

    def await_queue(self, length):
        self.assertTrue(eventually(lambda: len(self.stored()) == length))

    def test_status_is_that_of_the_command_and_the_lock_is_released(self):
        for script, status in (("true", 0), ("exit 42", 42), ("kill -9 $$", 137)):
            self.assertEqual(self.finish(self.locked(script)), (status, ""))
        self.assertEqual(self.finish(self.start("lock", self.name, "--", "./missing"))[0], 127)
        self.assertEqual(self.stored(), {})

    def test_name_and_command_must_be_separated(self):
        for arguments in (["--", "touch", "ran"], ["a", "touch", "ran"], ["a", "--"], ["", "--", "touch", "ran"]):
            self.assertEqual(self.finish(self.start("lock", *arguments))[0], 1)
        self.assertFalse((self.folder / "ran").exists())

    def test_token_fences_writes_after_the_release(self):
        holder = self.locked("echo $RAFTLY_LOCK_KEY $RAFTLY_LOCK_TOKEN; cat")
        key, token = holder.stdout.readline().split()
        self.assertTrue(lock.fenced_put(self.client, key, int(token), "k", "v"))
        self.finish(holder)
        self.assertFalse(lock.fenced_put(self.client, key, int(token), "k", "v"))

    def test_other_keys_below_the_name_do_not_block(self):
        self.client.put(f"{self.name}/part/7", "")
        self.assertEqual(self.finish(self.locked("true")), (0, ""))

    def test_key_without_a_lease_that_blocks_the_lock_is_named(self):
        self.client.put(f"{self.name}/999999", "")
        waiter = self.locked("true")
        self.assertIn("/999999, which may never expire", waiter.stdout.readline())
        self.client.delete(f"{self.name}/999999")
        self.assertEqual(self.finish(waiter), (0, ""))

    def test_command_that_waits_for_the_terminal_is_reported(self):
        holder = self.locked("kill -TTIN $$")
        self.assertIn("the command has stopped", holder.stdout.readline())
        holder.terminate()
        self.assertEqual(self.finish(holder)[0], 143)

    def test_five_contenders_exclude_each_other_while_the_leader_is_killed(self):
        script = "mkdir inside || exit 9; echo $RAFTLY_LOCK_TOKEN; cat; rmdir inside"
        contenders = []
        for count in range(1, 6):
            contenders.append(self.locked(script))
            self.await_queue(count)
        tokens = []
        for contender in contenders:
            tokens.append(int(contender.stdout.readline()))
            leaders = []
            self.assertTrue(eventually(lambda: leaders.append(self.client.status()["leader_id"]) or leaders[-1]))
            leader = int(leaders[-1].removeprefix("node"))
            self.cluster.kill(leader)
            self.assertEqual(self.finish(contender), (0, ""))
            self.cluster.start(leader)
        self.assertEqual(tokens, sorted(set(tokens)))

    def test_signal_during_the_wait_for_a_python_holder_revokes_the_lease(self):
        with lock.lock(self.client, self.name, ttl=600) as (_, key, _):
            waiter = self.locked("echo ran")
            self.await_queue(2)
            waiter.terminate()
            self.assertEqual(self.finish(waiter), (143, ""))
            self.assertEqual(list(self.stored()), [key])

    def test_signal_is_passed_on_and_the_lock_is_held_until_the_command_ends(self):
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP, signal.SIGUSR1):
            holder = self.locked(f"exec 2>&-; trap 'echo caught; cat; exit 3' {number:d}; echo; while :; do sleep 1; done")
            holder.stdout.readline()
            holder.send_signal(number)
            self.assertEqual(holder.stdout.readline(), "caught\n")
            self.assertEqual(len(self.stored()), 1)
            self.assertEqual((self.finish(holder)[0], self.stored()), (3, {}))

    def test_lost_lease_kills_even_a_child_of_the_command_that_ignores_term(self):
        holder = self.locked("(trap '' TERM; echo ${RAFTLY_LOCK_KEY##*/}; sleep 1000) & wait", ttl=15)
        self.client.revoke_lease(int(holder.stdout.readline()))
        status, output = self.finish(holder)  # the output stays open for as long as the child lives
        self.assertEqual(status, 1)
        self.assertIn("the lock may have been lost", output)

    def test_command_has_its_own_group_unless_the_input_is_a_terminal(self):
        ends = [self.enterContext(open(fd)) for fd in os.openpty()]
        for stdin, shared in ((subprocess.DEVNULL, False), (ends[1], True)):
            group = int(self.finish(self.locked("ps -o pgid= $$", stdin=stdin))[1])
            self.assertEqual(group == os.getpgrp(), shared)

    def test_ctrl_c_reaches_a_command_that_leaves_the_foreground_group(self):
        keyboard, terminal = [self.enterContext(open(fd, "wb", buffering=0)) for fd in os.openpty()]
        holder = self.locked(f"exec timeout {3 * TIMEOUT} sh -c 'echo; exec sleep 1000'", stdin=terminal,
                             prefix=["setsid", "--ctty"])
        holder.stdout.readline()
        self.assertTrue(eventually(lambda: keyboard.write(b"\3") and holder.poll() is not None))
        self.assertEqual((holder.returncode, self.stored()), (130, {}))


class ImportTest(CommandTest):
    def lines(self, values):
        return "".join(json.dumps({"key": f"{self.name}/{i}", "value": value}) + "\n" for i, value in enumerate(values))

    def test_listed_keys_come_back_even_if_they_exceed_one_transaction(self):
        values = ["", "a\n\t\0é"] * 150 + ["x" * (1 << 20)] * 2 + ["\1" * 150_000] * 3
        self.assertEqual(self.finish(self.start("import"), self.lines(values)), (0, "OK: imported 305 keys\n"))
        (self.folder / "keys").write_text(self.finish(self.start("list", self.name, "-all", "-json"))[1])
        self.client.put(f"{self.name}/0", "changed")
        self.client.put(f"{self.name}/305", "kept")
        self.assertEqual(self.finish(self.start("import", "keys", "-json")), (0, '{"imported":305}\n'))
        self.assertTrue(self.stored() == {f"{self.name}/{i}": value for i, value in enumerate([*values, "kept"])})

    def test_invalid_last_line_prevents_every_write(self):
        for line in ('{"key":"k","val', '{"key":"k","version":3}', '{"key":"","value":""}',
                     self.lines(["x" * ((1 << 20) + 1)]), self.lines(["\1" * 400_000])):
            status, output = self.finish(self.start("import"), self.lines(["v"] * 200) + line)
            self.assertEqual((status, self.stored()), (1, {}))
            self.assertIn("line 201: ", output)

    def test_unreadable_input_is_an_error(self):
        for path in ("missing", "."):
            self.assertEqual(self.finish(self.start("import", path)), (1, f"raftly-client: {path}: cannot be read\n"))

    def test_failure_says_how_many_keys_were_written(self):
        with ScriptedServer(raw_response(200, '{"succeeded":true,"results":[]}'), raw_response(507)) as server:
            status, output = self.finish(self.start("import", address=server.address), self.lines(["v"] * 300))
        self.assertEqual(status, 1)
        self.assertIn("the first 128 of 300 keys were written", output)

    def test_binary_value_is_refused_with_advice(self):
        self.assertRegex(self.finish(self.start("put", "k", "-stdin"), "\udcff")[1], "UTF-8 text.*Base64")


if __name__ == "__main__":
    main()
