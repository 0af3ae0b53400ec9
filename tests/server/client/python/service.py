"""A service for service_test.py. It forks two workers, each with one thread for its settings and one for a lock."""

import os
import signal
import sys
import threading

import raftly

client = raftly.Client(sys.argv[1:], deadline=60)
stop = threading.Event()


def say(*words):
    os.write(1, f"{os.getpid()} {' '.join(map(str, words))}\n".encode())


def follow_settings():
    for copy in client.follow("settings/", stop):
        say("settings", *(found.value for _, found in sorted(copy.keys.items())))


def run_job():
    while not stop.is_set():
        try:
            with client.lock("job", ttl=600, stop=stop) as lock:
                say("holds", lock.token)
                while not stop.wait(0.02) and not lock.may_be_lost:
                    pass
                say("lost" if lock.may_be_lost else "releases", lock.token)
        except raftly.Error as error:
            say("error", error)


def work():
    threads = [threading.Thread(target=function) for function in (follow_settings, run_job)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()


signal.signal(signal.SIGTERM, lambda *_: stop.set())
next(client.follow("settings/"))  # the workers inherit a client that has connections
for _ in range(2):
    if os.fork() == 0:
        work()
        sys.exit()
sys.exit(os.wait()[1] != 0 or os.wait()[1] != 0)
