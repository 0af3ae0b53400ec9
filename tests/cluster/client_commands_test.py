"""Tests the commands `lock`, `import` and `list` of raftly-client with a real cluster."""

import contextlib
import http.client
import json
import os
import pathlib
import re
import shlex
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import unittest
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

from support import HANG, TIMEOUT, Cluster, ScriptedServer, eventually, main, program, raw_response, run, single_node
from support import Unfinished, raw_event_stream, unused_address

import raftly


class CommandTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster())
        cls.client = cls.enterClassContext(raftly.Client(cls.cluster.addresses, deadline=TIMEOUT))

    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.name = self.folder.name

    def start(self, *arguments, address=None, stdin=subprocess.PIPE, prefix=(), deadline=TIMEOUT):
        # `env` undoes what a shell or nohup may have done to the signals of the test.
        command = [*prefix, "env", "--default-signal", program("raftly-client"), "-deadline", str(deadline),
                   address or ",".join(self.cluster.addresses), *arguments]
        process = self.enterContext(subprocess.Popen(command, cwd=self.folder, stdin=stdin, stdout=subprocess.PIPE,
                                                     stderr=subprocess.STDOUT, text=True, errors="surrogateescape",
                                                     start_new_session=True))
        self.addCleanup(process.kill)
        return process

    def finish(self, process, text=None):
        output = process.communicate(text, 3 * TIMEOUT)[0]
        return process.returncode, output

    def stored(self):
        return {found.key: found.value for found in self.client.list_all(self.name + "/")}


def has_ended(pid):
    with contextlib.suppress(OSError):
        return "State:\tZ" in pathlib.Path(f"/proc/{pid}/status").read_text()
    return True


def from_python(command, call="run"):
    """Returns a shell command that starts `command` as Python does: without the descriptors that it has inherited."""
    return shlex.join([sys.executable, "-c", f"import subprocess; subprocess.{call}({shlex.split(command)})"])


class LockTest(CommandTest):
    # Runs the client in the group of a shell, which then prints the client's status.
    CALLER = ("sh", "-c", '"$@"; echo status $?', "caller")
    # Prints its pid, and ignores TERM and the end of its terminal.
    STUBBORN = """sh -c 'trap "" TERM HUP; echo $$; exec sleep 1000'"""
    STUBBORN_CHILD = f"{STUBBORN} & wait"

    def locked(self, script, *flags, ttl=600, **options):
        return self.start("lock", self.name, "-ttl", str(ttl), *flags, "--", "sh", "-c", script, **options)

    def await_queue(self, length):
        self.assertTrue(eventually(lambda: len(self.stored()) == length))

    def assert_busy(self):
        self.assertEqual(self.finish(self.locked("echo ran", "-wait", "0"))[0], 75)

    def read_pid(self, holder):
        """Returns the pid that the command prints. That process is killed at the end of the test."""
        pid = int(holder.stdout.readline())
        self.addCleanup(lambda: has_ended(pid) or os.kill(pid, signal.SIGKILL))
        return pid

    def revoke(self):
        [key] = self.stored()
        self.client.revoke_lease(int(key.split("/")[-1]))

    def terminal(self):
        """Returns a keyboard, and the options that start the client at its terminal."""
        keyboard, terminal = [self.enterContext(open(fd, "wb", buffering=0)) for fd in os.openpty()]
        attach = "import fcntl, os, sys, termios; fcntl.ioctl(0, termios.TIOCSCTTY); os.execvp(sys.argv[1], sys.argv[1:])"
        return keyboard, {"stdin": terminal, "prefix": (sys.executable, "-c", attach)}

    def test_status_is_that_of_the_command_and_the_lock_is_released(self):
        for script, status in (("true", 0), ("exit 42", 42), ("kill -9 $$", -9)):
            self.assertEqual(self.finish(self.locked(script)), (status, ""))
        self.assertEqual(self.finish(self.start("lock", self.name, "--", "./missing"))[0], 127)
        self.await_queue(0)

    def test_client_becomes_the_command_which_has_no_child_and_is_named_in_the_key(self):
        holder = self.locked("echo $$; exec cat")
        self.assertEqual(int(holder.stdout.readline()), holder.pid)
        self.assertEqual(subprocess.run(["pgrep", "-P", str(holder.pid)]).returncode, 1)
        self.assertEqual(list(self.stored().values()), [f"pid {holder.pid} on {socket.gethostname()}"])

    def test_name_and_command_must_be_separated(self):
        for arguments in (["--", "touch", "ran"], ["a", "touch", "ran"], ["a", "--"], ["", "--", "touch", "ran"],
                          ["a/", "--", "touch", "ran"]):
            self.assertEqual(self.finish(self.start("lock", *arguments))[0], 1)
        self.assertFalse((self.folder / "ran").exists())

    def test_token_fences_writes_after_the_release(self):
        holder = self.locked("echo $RAFTLY_LOCK_KEY $RAFTLY_LOCK_TOKEN; cat")
        key, token = holder.stdout.readline().split()
        self.assertTrue(self.client.transact({key: int(token)}))
        self.finish(holder)
        self.await_queue(0)
        self.assertFalse(self.client.transact({key: int(token)}))

    def test_other_keys_below_the_name_do_not_block(self):
        self.client.put(f"{self.name}/part/7", "")
        self.assertEqual(self.finish(self.locked("true")), (0, ""))

    def assert_both_locks_wait(self, release, address=None, token=""):
        """Checks that neither lock is granted before `release` is called, and that both are granted afterwards."""
        (self.folder / "token").write_text(token)
        flags = ["-token-file", "token"] if token else []
        status, output = self.finish(self.locked("echo ran", "-wait", "0", *flags, address=address))
        self.assertEqual(status, 75, output)
        client = self.enterContext(raftly.Client([address or self.cluster.addresses[0]], token, deadline=TIMEOUT))
        waits, holds = threading.Event(), threading.Event()
        await_change = client._await_change

        def note_wait(*arguments):
            waits.set()
            return await_change(*arguments)

        def lock():
            with mock.patch.object(client, "_await_change", note_wait), client.lock(self.name, ttl=600) as held:
                holds.set()
                return held.key

        with ThreadPoolExecutor() as pool, mock.patch.object(client, "_watch_lock", lambda *given: given[3].set()):
            locking = pool.submit(lock)
            self.assertTrue(eventually(lambda: waits.is_set() or locking.done()))
            held_early = holds.is_set()
            release()
            locking.result(TIMEOUT)
        self.assertFalse(held_early)
        self.assertEqual(self.finish(self.locked("echo ran", *flags, address=address)), (0, "ran\n"))
        return output

    def test_key_without_a_lease_blocks_neither_lock_and_hides_no_holder(self):
        with self.client.lock(self.name, ttl=600) as lock:
            self.client.put(lock.key, "east:9000")
        lease = self.client.grant_lease(600)
        # These keys have the same version, as after an import.
        steps = [{"op": "put", "key": f"{self.name}/{name}", "value": name} for name in ("a", "holder", "z")]
        steps[1]["lease"] = lease
        self.client.transact({}, steps)
        self.assertIn("is held by holder", self.assert_both_locks_wait(lambda: self.client.revoke_lease(lease)))
        self.assertEqual(len(self.stored()), 3)

    def test_key_with_a_time_to_live_holds_the_lock_until_a_plain_put(self):
        self.client.put(f"{self.name}/holder", "", ttl=3600)
        self.assert_both_locks_wait(lambda: self.client.put(f"{self.name}/holder", ""))

    def test_holder_whose_lease_the_token_cannot_see_keeps_the_lock(self):
        made = [run(program("raftly-server"), "-new-token", name, "read,write").splitlines() for name in ("all", "narrow")]
        entries = [json.loads(made[0][1]), json.loads(made[1][1]) | {"prefixes": [self.name]}]
        (self.folder / "tokens").write_text(json.dumps(entries))
        address = self.enterContext(single_node(program("raftly-server"), "-id", "a", "-data-dir", self.folder / "data",
                                                "-tokens", self.folder / "tokens"))
        holder, narrow = (self.enterContext(raftly.Client([address], token, deadline=TIMEOUT)) for token, _ in made)
        lease = holder.grant_lease(600)
        holder.put(f"{self.name}/{lease}", "", lease=lease)
        self.assertIsNone(narrow.get_lease(lease))
        self.assert_both_locks_wait(lambda: holder.revoke_lease(lease), address, made[1][0])

    def test_waiter_whose_key_is_overwritten_has_lost_its_place(self):
        with self.client.lock(self.name, ttl=600) as lock, ThreadPoolExecutor() as pool:
            shell = self.locked("echo ran")
            python = pool.submit(self.client.lock(self.name, ttl=600).__enter__)
            self.assertTrue(eventually(lambda: len(self.stored()) == 3))
            for key in self.stored().keys() - {lock.key}:
                self.client.put(key, "")
            self.client.delete(lock.key)
            self.assertRaisesRegex(raftly.Error, "without a lease", python.result, TIMEOUT)
        status, output = self.finish(shell)
        self.assertEqual(status, 1, output)
        self.assertIn("without a lease", output)

    def test_nobody_gets_a_lock_through_a_server_that_lists_no_leases(self):
        def as_an_older_server():
            request = proxy.requests[-1]
            method, target, _ = request.line.split()
            if target.startswith("/api/watch"):
                return raw_response(410)
            with contextlib.closing(http.client.HTTPConnection(self.cluster.addresses[0])) as connection:
                connection.request(method, target, request.body)
                response = connection.getresponse()
                body = response.read().decode()
            body = re.sub(r',"lease":\d+', "", body) if target.startswith("/keys?") else body
            return raw_response(response.status, body, f"ETag: {response.getheader('ETag')}\r\n")

        proxy = self.enterContext(ScriptedServer(as_an_older_server))
        lease = self.client.grant_lease(600)
        self.client.put(f"{self.name}/{lease}", "", lease=lease)
        status, output = self.finish(self.locked("echo ran", "-wait", "0", address=proxy.address))
        self.assertEqual(status, 1, output)
        self.assertIn("the server needs an upgrade", output)
        with raftly.Client([proxy.address], deadline=TIMEOUT) as client, mock.patch.object(client, "_await_change") as wait:
            wait.side_effect = AssertionError("it waits")
            self.assertRaisesRegex(raftly.Error, "the server needs an upgrade", client.lock(self.name, ttl=600).__enter__)
        self.assertEqual(list(self.stored()), [f"{self.name}/{lease}"])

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
        with self.client.lock(self.name, ttl=600) as lock:
            for number in (signal.SIGTERM, signal.SIGKILL):
                waiter = self.locked("echo ran")
                self.await_queue(2)
                os.killpg(waiter.pid, number)
                self.assertEqual(self.finish(waiter), (-number, ""))
                self.assertTrue(eventually(lambda: list(self.stored()) == [lock.key]))

    def test_python_waits_for_the_command_and_is_named_in_its_key(self):
        holder = self.locked("echo; cat; touch ended")
        holder.stdout.readline()
        ending = threading.Thread(target=lambda: (self.await_queue(2), holder.stdin.close()))
        ending.start()
        with self.client.lock(self.name, ttl=600):
            self.assertTrue((self.folder / "ended").exists())
            self.assertEqual(list(self.stored().values()), [f"pid {os.getpid()} on {socket.gethostname()}"])
            self.assert_busy()
        ending.join()

    def test_lock_is_held_while_a_child_outlives_the_command(self):
        for send, number in ((os.killpg, signal.SIGTERM), (os.kill, signal.SIGKILL)):
            holder = self.locked("exec 3>&- 4>&- 9>&-; " + self.STUBBORN_CHILD)
            child = self.read_pid(holder)
            send(holder.pid, number)
            holder.wait()
            self.assert_busy()
            os.kill(child, signal.SIGKILL)
            self.await_queue(0)

    def test_lock_is_held_for_a_command_that_closes_its_descriptors_and_released_for_a_zombie(self):
        code = "import os; os.closerange(3, 1000); print(flush=True); os.read(0, 1)"
        holder = self.start("lock", self.name, "--", sys.executable, "-c", code)
        holder.stdout.readline()
        self.assert_busy()
        holder.stdin.close()
        self.assertEqual(holder.stdout.read(), "")
        self.await_queue(0)

    def test_daemon_keeps_the_lock_but_not_the_output(self):
        holder = self.locked("setsid sleep 1000 >/dev/null 2>&1 & echo $!")
        daemon = self.read_pid(holder)
        self.assertEqual(self.finish(holder), (0, ""))
        self.assert_busy()
        os.kill(daemon, signal.SIGKILL)
        self.await_queue(0)

    def test_keeper_survives_signals_for_all_clients(self):
        holder = self.locked("echo; exec cat")
        holder.stdout.readline()
        for name in ("TERM", "INT", "HUP"):
            subprocess.run(["pkill", f"-{name}", "-f", f"lock {self.name} "], check=True)
        self.assertEqual(self.finish(holder), (0, ""))
        self.await_queue(0)

    def test_revocation_or_change_of_the_key_kills_the_command_and_its_child_but_not_its_caller(self):
        for take in (self.revoke, lambda: self.client.delete(*self.stored()), lambda: self.client.put(*self.stored(), "")):
            holder = self.locked(self.STUBBORN_CHILD, prefix=self.CALLER)
            child = self.read_pid(holder)
            take()
            output = self.finish(holder)[1]
            self.assertIn("the lock may be lost: its key", output)
            self.assertIn("status 143", output)
            self.assertTrue(eventually(lambda: has_ended(child)))

    def test_status_after_a_loss_is_that_of_the_command_even_if_it_was_stopped(self):
        def status():
            holder = self.locked("trap 'exit 3' TERM; echo; kill -STOP $$; while :; do sleep 1; done")
            holder.stdout.readline()
            self.revoke()
            return self.finish(holder)[0]

        # On an overloaded machine, KILL can come before the command has reacted to TERM.
        self.assertTrue(eventually(lambda: status() == 3))

    def test_child_without_the_descriptor_has_time_to_clean_up_after_a_loss(self):
        child = "trap 'sleep 0.2; echo cleaned up; exit' TERM; echo; while :; do sleep 1; done"

        def output():
            holder = self.start("lock", self.name, "--", sys.executable, "-c", f"import subprocess as s; s.run({child!r}, shell=True)")
            holder.stdout.readline()
            self.revoke()
            return self.finish(holder)[1]

        self.assertTrue(eventually(lambda: "cleaned up" in output()))

    def test_caller_does_not_wait_for_a_release_that_hangs(self):
        lease = raw_response(200, '{"id":7,"ttl_ms":600000}')
        with ScriptedServer(lease, lease, raw_response(400), HANG) as server:
            self.assertEqual(self.finish(self.locked("true", address=server.address, deadline=4 * TIMEOUT))[0], 1)
            subprocess.run(["pkill", "-KILL", "-f", f"lock {self.name} "], check=True)

    def test_at_a_terminal_signals_reach_the_children_of_the_command_but_never_its_caller(self):
        holder = self.locked(self.STUBBORN_CHILD, **self.terminal()[1])
        child = self.read_pid(holder)
        self.revoke()
        self.assertTrue(eventually(lambda: has_ended(child)))

        options = self.terminal()[1]
        holder = self.locked(self.STUBBORN_CHILD, stdin=options["stdin"], prefix=options["prefix"] + self.CALLER)
        child = self.read_pid(holder)
        self.revoke()
        self.assertTrue(eventually(lambda: has_ended(child)))
        self.assertIn("status 143", self.finish(holder)[1])

    def test_program_of_the_command_holds_the_lock_and_is_killed_however_it_was_started(self):
        for script in (f"timeout 1000 {self.STUBBORN}; true",
                       from_python(f"env -i setsid {self.STUBBORN}"),  # only its parent shows whose it is
                       from_python(self.STUBBORN, call="Popen") + "; cat",  # only its environment
                       "exec setsid sh -c " + shlex.quote(from_python(self.STUBBORN, call="Popen") + "; cat"),
                       f"(env -i {self.STUBBORN} &); cat"):  # only its descriptor
            with self.subTest(script):
                child = self.read_pid(self.locked(script, prefix=("sh", "-c", '"$@"; true', "caller")))
                self.assert_busy()
                self.await_queue(1)
                self.revoke()
                self.assertTrue(eventually(lambda: has_ended(child)))

    def keeper_runs(self):
        return subprocess.run(["pgrep", "-f", f"lock {self.name} "], stdout=subprocess.DEVNULL).returncode == 0

    def test_program_that_outlives_the_command_holds_the_lock_but_gets_no_signal(self):
        service = """sh -c 'trap "touch signalled" TERM; echo $$; until [ -e stop ]; do sleep 0.1; done; touch done'"""
        for script in (from_python(service, call="Popen"), "exec setsid " + from_python(service, call="Popen"),
                       f"env -i {service} &"):
            with self.subTest(script):
                holder = self.locked(script, prefix=("sh", "-c", '"$@"; true', "caller"))
                self.read_pid(holder)
                holder.wait()
                self.assert_busy()
                self.await_queue(1)
                self.revoke()
                self.assertEqual(self.finish(self.locked("sleep 1.5")), (0, ""))  # longer than the time until KILL
                (self.folder / "stop").touch()
                self.assertTrue(eventually(lambda: not self.keeper_runs()))
                self.assertEqual({path.name for path in self.folder.iterdir()}, {"stop", "done"})
                for path in self.folder.iterdir():
                    path.unlink()

    def test_loss_spares_a_child_that_is_older_than_the_command(self):
        holder = self.locked(self.STUBBORN_CHILD, prefix=("sh", "-c", 'sleep 1000 & echo $!; exec "$@"', "caller"))
        sidecar, child = self.read_pid(holder), self.read_pid(holder)
        self.revoke()
        self.assertTrue(eventually(lambda: has_ended(child) and not self.keeper_runs()))
        self.assertFalse(has_ended(sidecar))

    def test_close_releases_the_lock_with_the_command_but_still_ends_its_children_at_a_loss(self):
        agent = self.read_pid(self.locked(f"{self.STUBBORN} &", "-close"))
        self.await_queue(0)
        self.assertFalse(has_ended(agent))
        child = self.read_pid(self.locked(self.STUBBORN_CHILD, "-close"))
        self.assert_busy()
        self.await_queue(1)
        self.revoke()
        self.assertTrue(eventually(lambda: has_ended(child)))

    def test_loss_of_the_outer_lock_ends_a_nested_command_and_releases_its_lock(self):
        inner = f"{self.name}-inner"
        client = shlex.join([str(program("raftly-client")), "-deadline", str(TIMEOUT), ",".join(self.cluster.addresses)])
        child = self.read_pid(self.locked(f"{client} lock {inner} -ttl 600 -- {self.STUBBORN}; true"))
        self.revoke()
        self.assertTrue(eventually(lambda: has_ended(child) and not self.client.list(inner).keys))

    def test_loss_spares_a_daemon_and_a_neighbour_that_has_the_same_key(self):
        # The neighbour stands for a command that has got the same key from another cluster.
        caller = ("sh", "-c", '"$@" & read key; RAFTLY_LOCK_KEY=$key ' + self.STUBBORN, "caller")
        holder = self.locked(f"(setsid {self.STUBBORN} &) | head -1; {self.STUBBORN}", prefix=caller)
        daemon, child = self.read_pid(holder), self.read_pid(holder)
        print(*self.stored(), file=holder.stdin, flush=True)
        neighbour = self.read_pid(holder)
        self.revoke()
        self.assertTrue(eventually(lambda: has_ended(child)))
        self.assertEqual(self.finish(self.locked("true")), (0, ""))
        self.assertEqual((has_ended(daemon), has_ended(neighbour)), (False, False))

    def test_signal_for_the_group_of_the_caller_ends_the_command_and_frees_the_lock(self):
        caller = self.locked(self.STUBBORN_CHILD, prefix=self.CALLER)
        self.read_pid(caller)
        os.killpg(caller.pid, signal.SIGKILL)
        self.await_queue(0)

    def test_daemon_that_leaves_the_session_and_the_descriptor_does_not_hold_the_lock(self):
        daemon = self.read_pid(self.locked(from_python(f"setsid {self.STUBBORN}", call="Popen")))
        self.await_queue(0)
        self.assertFalse(has_ended(daemon))

    def test_command_of_a_script_reads_the_terminal_and_gets_ctrl_c(self):
        keyboard, options = self.terminal()
        holder = self.locked("exec cat", stdin=options["stdin"], prefix=options["prefix"] + self.CALLER)
        keyboard.write(b"typed\n")
        self.assertEqual(holder.stdout.readline(), "typed\n")
        keyboard.write(b"\3")
        self.finish(holder)
        self.await_queue(0)

    def test_holder_that_is_cut_off_is_killed_before_the_next_one_begins(self):
        holder = self.locked(self.STUBBORN_CHILD, address=self.cluster.addresses[0], ttl=10)
        child = self.read_pid(holder)
        waiter = self.locked(f"! grep -s '^State:.[^Z]' /proc/{child}/status", address=self.cluster.addresses[1])
        self.await_queue(2)
        self.cluster.kill(0)
        result = self.finish(waiter)
        self.cluster.start(0)
        self.assertEqual(result, (0, ""))
        self.assertIn("could not be renewed", self.finish(holder)[1])

    def test_deleted_key_is_noticed_although_watches_fail(self):
        lease = raw_response(200, '{"id":7,"ttl_ms":600000}')
        own = json.dumps({"key": f"{self.name}/7", "value": "", "version": 8, "lease": 7})
        pages = [raw_response(200, f'{{"keys":[{keys}],"next":null,"index":9}}') for keys in (own, own, "")]
        refusal = raw_response(403)
        with ScriptedServer(lease, lease, raw_response(200, '{"version":8}', 'ETag: "8"\r\n'), pages[0], refusal,
                            pages[1], refusal, pages[2], raw_response(200)) as server:
            status, output = self.finish(self.locked("exec sleep 1000", address=server.address))
        self.assertEqual((status, len(server.requests)), (-signal.SIGTERM, 9), output)

    def test_shortest_time_to_live_ends_no_healthy_command(self):
        # On an overloaded machine a keep-alive can really be late, so one undisturbed run suffices.
        self.assertTrue(eventually(lambda: self.finish(self.locked("sleep 3", ttl=1)) == (0, "")))

    def test_wait_ends_with_its_own_status_and_names_the_holder(self):
        holder = self.locked("echo; cat")
        holder.stdout.readline()
        for seconds in ("0", "1.5"):
            status, output = self.finish(self.locked("echo ran", "-wait", seconds))
            self.assertEqual(status, 75)
            self.await_queue(1)
            self.assertRegex(output, f"^raftly-client: the command did not run: .* held by pid {holder.pid} on ")
        waiter = self.locked("echo ran", "-wait", "600")
        self.await_queue(2)
        self.finish(holder)
        self.assertEqual(self.finish(waiter), (0, "ran\n"))
        self.await_queue(0)
        self.assertEqual(self.finish(self.locked("echo ran", "-wait", "0")), (0, "ran\n"))

    def test_unreachable_cluster_is_not_busy(self):
        self.assertEqual(self.finish(self.locked("true", "-wait", "0", address=unused_address(), deadline=1))[0], 1)

    def test_process_1_is_refused_but_not_its_child(self):
        namespace = ("unshare", "--user", "--map-root-user", "--pid", "--fork")
        if subprocess.run([*namespace, "true"], capture_output=True).returncode != 0:
            self.skipTest("this machine allows no namespaces")
        status, output = self.finish(self.locked("echo ran", prefix=namespace))
        self.assertEqual(status, 1)
        self.assertIn("docker run --init", output)
        self.assertEqual(self.finish(self.locked("echo ran", prefix=namespace + self.CALLER))[1], "ran\nstatus 0\n")


class ListTest(CommandTest):
    def test_limit_is_the_size_of_the_pages_of_all(self):
        for flags, limit in (([], 100), (["-all"], 1000), (["-all", "-limit", "100"], 100)):
            watch = [Unfinished(raw_event_stream("id: 9\n\n"))] if flags else []
            with ScriptedServer(*watch, raw_response(200, '{"keys":[],"next":null,"index":9}')) as server:
                self.assertEqual(self.finish(self.start("list", *flags, address=server.address)), (0, ""))
            self.assertIn(f"limit={limit} ", server.requests[-1].line)


class SignalTest(CommandTest):
    def test_thread_for_deadlines_takes_no_signals(self):
        # It outlives the call, and would get a signal that the library's user blocks afterwards.
        with ScriptedServer(HANG) as server:
            pid = self.start("get", "k", address=server.address).pid
            self.assertTrue(eventually(lambda: server.requests))
            masks = {int(task.name): int(re.search(r"SigBlk:\t(\w+)", (task / "status").read_text())[1], 16)
                     for task in pathlib.Path(f"/proc/{pid}/task").iterdir()}
        self.assertEqual([thread for thread, mask in masks.items() if not mask >> (signal.SIGTERM - 1) & 1], [pid])


class DeleteTest(CommandTest):
    def test_prefix_of_several_pages_is_deleted_completely(self):
        self.client.put(self.name + "0", "kept")
        for count in (0, 128, 896, 2000):
            keys = "".join(json.dumps({"key": f"{self.name}/{i}", "value": ""}) + "\n" for i in range(count))
            self.finish(self.start("import"), keys)
            self.assertEqual(self.finish(self.start("delete", self.name + "/", "-prefix")),
                             (0, f"OK: deleted {count} keys\n"))
            self.assertEqual([found.key for found in self.client.list(self.name).keys], [self.name + "0"])

    def test_batches_are_full_and_an_unknown_outcome_is_not_hidden_by_a_refusal(self):
        page = json.dumps({"keys": [{"key": f"k{i}", "version": 1} for i in range(256)], "next": None, "index": 9})
        with ScriptedServer(raw_response(200, page), raw_response(504), raw_response(507)) as server:
            status, output = self.finish(self.start("delete", "k", "-prefix", address=server.address))
        self.assertEqual(status, 5, output)
        self.assertEqual({len(json.loads(request.body)["then"]) for request in server.requests[1:]}, {128})


class ImportTest(CommandTest):
    def lines(self, values):
        return "".join(json.dumps({"key": f"{self.name}/{i}", "value": value}) + "\n" for i, value in enumerate(values))

    def test_listed_keys_come_back_even_if_they_exceed_one_transaction(self):
        values = ["", "a\n\t\0é"] * 150 + ["x" * (1 << 20)] * 2 + ["\1" * 150_000] * 2 + ["\1" * (1 << 20)]
        self.assertEqual(self.finish(self.start("import"), self.lines(values)), (0, "OK: imported 305 keys\n"))
        (self.folder / "keys").write_text(self.finish(self.start("list", self.name, "-all", "-json"))[1])
        self.client.put(f"{self.name}/0", "changed")
        self.client.put(f"{self.name}/305", "kept")
        self.assertEqual(self.finish(self.start("import", "keys", "-json")), (0, '{"imported":305}\n'))
        self.assertTrue(self.stored() == {f"{self.name}/{i}": value for i, value in enumerate([*values, "kept"])})

    def test_invalid_last_line_prevents_every_write(self):
        for line in ('{"key":"k","val', '{"key":"k","version":3}', '{"key":"","value":""}',
                     self.lines(["x" * ((1 << 20) + 1)]), '{"key":"k","value_base64":"!"}',
                     '{"key":"k","value":"","remaining_ms":-1}', '{"key":"k","value":"","remaining_ms":31536000001}'):
            status, output = self.finish(self.start("import"), self.lines(["v"] * 200) + line)
            self.assertEqual((status, self.stored()), (1, {}))
            self.assertIn("line 201: ", output)

    def test_input_without_keys_is_an_error(self):
        for text in ("", "\n"):
            status, output = self.finish(self.start("import"), text)
            self.assertEqual(status, 1)
            self.assertIn("contains no keys", output)

    def test_unreadable_input_is_an_error(self):
        for path in ("missing", "."):
            self.assertEqual(self.finish(self.start("import", path)), (1, f"raftly-client: {path}: cannot be read\n"))

    def test_failure_says_how_many_keys_were_written(self):
        with ScriptedServer(raw_response(200, '{"succeeded":true,"results":[]}'), raw_response(507)) as server:
            status, output = self.finish(self.start("import", address=server.address), self.lines(["v"] * 300))
        self.assertEqual(status, 1)
        self.assertIn("the first 128 of 300 keys were written", output)

    def test_binary_value_survives_an_export_and_is_printed_only_on_request(self):
        key, value = self.name + "/binary", "\0\x1b[2J\udcff"
        self.assertEqual(self.finish(self.start("put", key, "-stdin", "-ttl", "3600"), value)[0], 0)
        exported = self.finish(self.start("list", self.name, "-json"))[1]
        self.client.delete(key)
        self.assertEqual(self.finish(self.start("import"), exported)[0], 0)
        self.assertEqual(self.finish(self.start("get", key, "-raw")), (0, value))
        self.assertRegex(self.finish(self.start("get", key))[1], r"= <6 bytes of binary data>  \(expires in \d+ min\)\n$")

    def test_export_keeps_the_remaining_time_and_import_skips_keys_with_a_lease(self):
        lease = self.client.grant_lease(3600)
        for name, options in (("expires", {"ttl": 3600}), ("leased", {"lease": lease}), ("stays", {})):
            self.client.put(f"{self.name}/{name}", "v", **options)
        self.assertRegex(self.finish(self.start("list", self.name))[1],
                         rf"expires = v  \(expires in \d+ min\)\n.*leased = v  \(lease {lease}\)\n.*stays = v\n$")
        self.assertEqual(json.loads(self.finish(self.start("get", f"{self.name}/leased", "-json"))[1])["lease"], lease)
        exported = self.finish(self.start("list", self.name, "-json"))[1]
        self.assertEqual(self.finish(self.start("import"), exported),
                         (0, "OK: imported 2 keys; skipped 1 that had a lease\n"))
        expires, leased, stays = self.client.list(self.name).keys
        self.assertAlmostEqual(expires.remaining, 3600, delta=600)
        self.assertEqual((leased.lease, stays.remaining), (lease, None))
        self.client.revoke_lease(lease)
        self.assertEqual(self.finish(self.start("import", "-json"), exported)[1], '{"imported":2,"skipped":1}\n')
        self.assertEqual(list(self.stored()), [f"{self.name}/expires", f"{self.name}/stays"])

    def test_held_lock_stays_held_and_an_export_of_only_locks_is_no_error(self):
        with self.client.lock(self.name, ttl=3600):
            exported = self.finish(self.start("list", self.name, "-json"))[1]
            self.assertEqual(self.finish(self.start("import"), exported),
                             (0, "OK: imported 0 keys; skipped 1 that had a lease\n"))
            self.assertEqual(self.finish(self.start("list", self.name, "-json"))[1], exported)

    def test_key_with_less_than_the_shortest_time_to_live_is_imported_and_expires(self):
        lines = [json.dumps({"key": f"{self.name}/{ms}", "value": "", "remaining_ms": ms}) for ms in (0, 999)]
        self.assertEqual(self.finish(self.start("import"), "\n".join(lines)), (0, "OK: imported 2 keys\n"))
        self.assertTrue(eventually(lambda: not self.stored()))

    def test_terminal_gets_no_control_characters_of_keys_and_values(self):
        self.client.put(self.name + "/\x1b", "a\x1b[2J\x9bé\tb")
        terminal, end = os.openpty()
        self.addCleanup(os.close, terminal)
        with open(end, "w") as output:
            subprocess.run([program("raftly-client"), "-deadline", str(TIMEOUT), ",".join(self.cluster.addresses), "list",
                            self.name], stdout=output, check=True)
            self.assertEqual(os.read(terminal, 1000).decode().strip(), self.name + r"/\u001b = a\u001b[2J\u009bé" + "\tb")

    def test_errors_and_hints_contain_no_control_characters(self):
        key = self.name + "/\x1b[2J\x9b"
        for command in (["get", key], ["get", key, "-json"], ["add", "k", key]):
            self.assertIn(r"/\u001b[2J\u009b", self.finish(self.start(*command))[1])
        for name in (key, key + "2"):
            self.client.put(name, "")
        # An escaped key would be another key.
        self.assertIn("more keys: use -all\n", self.finish(self.start("list", self.name, "-limit", "1"))[1])

    def test_keys_of_put_and_add_expire(self):
        for command in (["put", self.name + "/put", "v"], ["add", self.name + "/add"]):
            self.assertEqual(self.finish(self.start(*command, "-ttl", "1"))[0], 0)
        self.assertTrue(eventually(lambda: not self.stored()))



if __name__ == "__main__":
    main()
