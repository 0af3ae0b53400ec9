"""Connections and pauses that end at a deadline, or when another thread asks for it."""

from __future__ import annotations

import contextlib
import http.client
import io
import math
import selectors
import socket
import threading
import time
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any, Callable, Optional

from ._errors import Stopped

# Returns true if the call should end. A threading.Event cannot wake a thread that waits for a socket, so we poll.
Stop = Optional[Callable[[], bool]]

STOP_POLL_INTERVAL = 0.05
# How long a stopped call waits for its clean-up, and for how much longer that clean-up may delay the program's exit.
_CLEAN_UP_WAIT = 0.1
_CLEAN_UP_EXIT_DELAY = 0.5


def check_stop(stop: Stop) -> None:
    if stop and stop():
        raise Stopped("the call was stopped")


@dataclass
class Limit:
    """Limits all operations of one request together."""

    deadline: float  # a time of time.monotonic()
    silence: float  # for how many seconds one operation may make no progress
    stop: Stop

    def timeouts(self) -> Iterator[float]:
        """Yields a timeout for each try of one operation. Raises socket.timeout or Stopped when no try is left."""
        end = min(self.deadline, time.monotonic() + self.silence)
        while True:
            check_stop(self.stop)
            if (left := end - time.monotonic()) <= 0:
                raise socket.timeout("timed out")
            yield min(left, STOP_POLL_INTERVAL) if self.stop else left


def sleep(seconds: float, stop: Stop) -> None:
    with contextlib.suppress(socket.timeout):
        for timeout in Limit(math.inf, seconds, stop).timeouts():
            time.sleep(timeout)


def _in_background(function: Callable[[], object], daemon: bool = True) -> Callable[[float], bool]:
    """Returns a function that waits up to a number of seconds for `function`, and says whether it has ended."""
    thread = threading.Thread(target=function, daemon=daemon)
    try:
        thread.start()
    except RuntimeError:  # Python 3.12 starts no threads for the functions of atexit
        function()
        return lambda _: True

    def wait(seconds: float) -> bool:
        thread.join(seconds)
        return not thread.is_alive()

    return wait


def clean_up_in_background(function: Callable[[], object]) -> None:
    wait = _in_background(function)
    if not wait(_CLEAN_UP_WAIT):  # Python exits only when this second thread has ended
        _in_background(lambda: wait(_CLEAN_UP_EXIT_DELAY), daemon=False)


def _connect(connection: http.client.HTTPConnection, limit: Limit) -> None:
    """Connects on another thread, because neither the resolver nor socket.create_connection can be interrupted."""
    outcome: list[Exception | None] = []
    abandoned = False

    def connect() -> None:
        try:
            connection.connect()
            outcome.append(None)
        except Exception as error:  # noqa: BLE001 (the caller's thread raises it)
            outcome.append(error)
        if abandoned:
            connection.close()

    wait = _in_background(connect)
    try:
        timeouts = limit.timeouts()
        while not outcome:
            wait(next(timeouts))
    except BaseException:
        abandoned = True
        if outcome:
            connection.close()
        raise
    if failure := outcome.pop():
        raise failure


class _LimitedSocket:
    """Takes the place of a socket in http.client, which would apply its timeout to each read separately."""

    def __init__(self, raw: socket.socket, limit: Limit):
        self.raw, self.limit = raw, limit

    def transfer(self, operation: Callable[[Any], int], buffer: object) -> int:
        timeouts = self.limit.timeouts()
        while True:
            self.raw.settimeout(next(timeouts))
            try:
                return operation(buffer)
            except socket.timeout:
                continue

    def sendall(self, data: bytes) -> None:
        rest = memoryview(data)
        while rest:
            rest = rest[self.transfer(self.raw.send, rest):]

    def makefile(self, _mode: str) -> io.BufferedIOBase:
        return io.BufferedReader(_Reader(self))

    def close(self) -> None:
        self.raw.close()


class _Reader(io.RawIOBase):
    def __init__(self, source: _LimitedSocket):
        self._source = source
        # This file keeps the socket open, which http.client closes as soon as it has read "Connection: close".
        self._file = source.raw.makefile("rb", buffering=0)

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: object) -> int:
        return self._source.transfer(self._source.raw.recv_into, buffer)

    def close(self) -> None:
        self._file.close()
        super().close()


class Connection:
    """An open HTTP connection whose requests obey a Limit."""

    def __init__(self, connection: http.client.HTTPConnection, limit: Limit):
        _connect(connection, limit)
        self.socket: socket.socket = connection.sock
        self._http = connection
        self._limited = connection.sock = _LimitedSocket(connection.sock, limit)

    def request(self, method: str, target: str, body: bytes | None, headers: Mapping[str, str],
                limit: Limit) -> http.client.HTTPResponse:
        """`limit` also applies to reading the body of the response."""
        self._limited.limit = limit
        self._http.request(method, target, body, headers)
        return self._http.getresponse()

    def is_open(self) -> bool:
        return self._http.sock is not None

    def has_input(self) -> bool:
        """Whether the operating system has received bytes that we have not read."""
        with selectors.DefaultSelector() as selector:
            selector.register(self.socket, selectors.EVENT_READ)
            return bool(selector.select(0))

    def close(self) -> None:
        self._http.close()
