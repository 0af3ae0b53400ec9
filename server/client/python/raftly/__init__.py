"""Python client for a Raftly cluster. Needs Python 3.9 and only its standard library.

    import raftly

    client = raftly.Client(["localhost:8001", "localhost:8002", "localhost:8003"])
    version = client.put("colour", "blue")
    print(client.get("colour").value)
    client.add("visits", 1)  # counted once, even if the request is retried
    try:
        client.put("colour", "red", if_version=version)
    except raftly.Conflict as conflict:
        print("another client wrote version", conflict.version)
    for change in client.watch("col"):
        print(change.op, change.key)

The client works with any of the cluster's nodes. Every write has its own Idempotency-Key, 128 random bits. The cluster
stores its first response to the key and repeats it. So if a request gets no response, the client sends it again to the
next node, until the deadline. The cluster remembers each key for at least 60 seconds after the first attempt was sent.
The key also contains a recent log index, with which the cluster refuses attempts that arrive later. The client takes
that index from its previous write, or asks for it if it has not written for 10 seconds.

Threads may share a client, and a child process may use its parent's client after a fork. Every error is a
raftly.Error.
"""

import base64
import collections
import contextlib
import encodings.idna  # otherwise the first connection imports it, and a fork at that moment inherits the import's lock
import http.client
import ipaddress
import json
import math
import os
import re
import secrets
import socket
import ssl
import sys
import threading
import time
from typing import (Any, Callable, Deque, Dict, Generator, Iterator, List, Mapping, NamedTuple, Optional, Sequence, Set,
                    Tuple, Union)
from urllib.parse import quote, urlsplit

from ._errors import Busy, Conflict, Error, Gone, NotAllowed, OutcomeUnknown, Stopped, Unavailable
from ._follow import Follower, PrefixCopy
from ._results import Change, KeyValue, Page, StepResult, TransactionResult, VersionedValue
from ._waits import STOP_POLL_INTERVAL, Connection, Limit, Stop, check_stop, clean_up_in_background, sleep

__all__ = ["Busy", "Change", "Client", "Conflict", "Error", "Gone", "HeldLease", "HeldLock", "KeyValue", "Lease",
           "NotAllowed", "OutcomeUnknown", "Page", "PrefixCopy", "StepResult", "Stopped", "TransactionResult",
           "Unavailable", "VersionedValue"]

# Timeout for one attempt at one server: the server's own deadline of five seconds, plus one second for the network.
_MAX_ATTEMPT_TIMEOUT = 6.0
_MIN_ATTEMPT_TIMEOUT = 0.05
_CONNECT_TIMEOUT = 3.0
# A shorter connect timeout for clients with several endpoints, so that they fail over quickly.
_CONNECT_TIMEOUT_WITH_ALTERNATIVES = 1.0
_INITIAL_BACKOFF = 0.025
_MAX_BACKOFF = 1.0
_MAX_RETRY_AFTER = 3600.0
# How long to keep retrying after "501 Not Implemented". A cluster that has just started answers 501 until the leader
# has learned which features all members support.
_UNSUPPORTED_RETRY_TIMEOUT = 2.0
# Reuse a connection only if it has been idle for less than this many seconds, well below the server's default idle
# timeout. If the server closed the connection just as we sent a request, we could not tell whether it was executed.
_REUSE_WITHIN = 20.0
_MAX_IDLE = 64
_JSON = json.JSONDecoder()  # faster than json.loads for texts as short as events
_STREAM_READ_BYTES = 1 << 16
_KEEP_ALIVE_RETRY_PAUSE = 0.1
_LOCK_REWATCH_PAUSE = 0.5
_QUEUE_FRONT_KEYS = 10
# Timeouts stand still while the machine is suspended, so the threads of a held lease read the clock this often.
_LEASE_POLL_INTERVAL = 0.1
# HTTP statuses that reject only the current attempt of a write. An earlier attempt may still have succeeded.
_REJECTS_ONLY_THIS_ATTEMPT = (401, 403, 408, 410, 507)
_INDEX_SEPARATOR = "@index="
# For how many seconds the index from a response is used for new writes. The cluster accepts it for at least 59 seconds,
# which leaves time for retries. An older index is safe too, but its refusal would leave the outcome of a retry unknown.
_INDEX_LIFETIME = 10.0
# The limits of the HTTP API. The client checks them too: a server closes the connection while a much longer request is
# still being sent, which would look like an outage.
_MAX_VALUE_BYTES = 1 << 20
_MAX_REQUEST_BYTES = 8 << 20


class Lease(NamedTuple):
    id: int
    ttl: float  # the time to live in seconds
    remaining: float  # approximate number of seconds until the lease expires
    keys: List[str]


class HeldLease(int):
    """The id of a lease that Client.lease keeps alive."""

    _holder = 0  # the id of the process that sends the keep-alives
    _safe_until = 0.0  # the lease cannot expire before this time of _lease_clock
    _lost = False
    _lost_while_held = False  # the value of may_be_lost when the holder let go
    _failure: Optional[Error] = None  # set if the lease has ended, or if the last keep-alive has failed

    @property
    def may_be_lost(self) -> bool:
        """True once the lease is known to be revoked, or once its time to live has passed since the last successful
        grant or keep-alive was first sent. Time in which the process or the machine was suspended counts. It then stays
        true. It is always true in other processes, because they do not learn of keep-alives and revocations.

        The lease can end right after you have read False, so protect the work with a fencing token too."""
        if _lease_clock() >= self._safe_until or os.getpid() != self._holder:
            self._lost = True
        return self._lost

    def _end(self, why: Error) -> None:
        self._failure, self._lost = why, True

    def _report_loss(self, on_lost: Callable[[Error], object], done: threading.Event) -> None:
        while not self.may_be_lost and not done.is_set():
            done.wait(min(self._safe_until - _lease_clock(), _LEASE_POLL_INTERVAL))
        if done.is_set() and not self._lost_while_held:
            return
        failure = self._failure
        if failure and failure.status == 404:
            on_lost(Error(f"lease {self:d} has ended: {failure}", 404))
        else:
            why = f"lease {self:d} may have expired: no keep-alive has succeeded within its time to live"
            on_lost(Unavailable(f"{why}: {failure}" if failure else why))


class HeldLock(NamedTuple):
    """A lock that Client.lock holds."""

    lease: HeldLease
    key: str  # the holder's place in the queue; writing to it loses the lock
    token: int  # the fencing token: the version of `key`, which is higher for each new holder

    @property
    def may_be_lost(self) -> bool:
        """True once the lease may be lost, or the client has learned that `key` was changed or deleted. It then stays
        true. The next holder can begin a moment earlier, so protect the work with the fencing token too."""
        return self.lease.may_be_lost


# The body of a request: a bare value, or the fields of a JSON object.
_Body = Union[None, bytes, Mapping[str, object]]


class _Response(NamedTuple):
    status: int
    body: bytes
    headers: http.client.HTTPMessage

    def describe(self) -> str:
        try:
            return f"the server answered {self.status}: {json.loads(self.body)['error']}"
        except (ValueError, KeyError, TypeError):
            return f"the server answered {self.status}"

    def is_unknown_path(self) -> bool:
        try:
            return self.status == 404 and json.loads(self.body)["unknown_path"] is True
        except (ValueError, KeyError, TypeError):
            return False

    def version(self) -> int:
        etag = (self.headers.get("ETag") or "").removeprefix("W/").strip('"')  # proxies that compress add W/
        return int(etag) if etag.isdigit() else 0

    def number(self, name: str) -> Optional[int]:
        header = self.headers.get(name) or ""
        return int(header) if header.isdigit() else None

    def log_index(self) -> Optional[int]:
        return self.number("Raftly-Index")

    def retry_after(self) -> float:
        header = self.headers.get("Retry-After") or ""
        return min(float(header), _MAX_RETRY_AFTER) if header.isdigit() else 0.0


class _NotSent(Exception):
    pass


class _ConnectionLost(Exception):
    pass


class _NotTrusted(_NotSent):
    pass


class _StreamRefused(Exception):
    def __init__(self, answer: _Response):
        super().__init__(answer.describe())
        self.answer = answer


@contextlib.contextmanager
def _raises_only_error() -> Iterator[None]:
    """Converts the exceptions that invalid arguments and malformed responses cause in the standard library to Error."""
    try:
        yield
    except (
        ValueError,
        TypeError,
        LookupError,
        AttributeError,
        OverflowError,
        OSError,
        http.client.HTTPException,
    ) as error:
        raise Error(f"invalid argument or response: {type(error).__name__}: {error}") from error


class _IdleConnection(NamedTuple):
    connection: Connection
    since: float
    process: int

    def is_reusable(self) -> bool:
        # After a fork, parent and child would read each other's responses.
        if self.process != os.getpid() or time.monotonic() - self.since >= _REUSE_WITHIN:
            return False
        # Bytes that have arrived since the last response would be taken for the response to the next request.
        try:
            self.connection.socket.settimeout(0)
            self.connection.socket.recv(1)
        except OSError as error:
            return isinstance(error, (BlockingIOError, ssl.SSLWantReadError))
        return False


class _Trust:
    """The certificate authorities of the operating system, and those in the file `ca`, which may change."""

    def __init__(self, ca: Optional[str]):
        self._ca = ca
        try:
            self._loaded = self._read(), self._load()
        except OSError as error:
            raise Error(f"ca: cannot load certificates from {ca}: {error.strerror or error}") from error

    def current(self) -> ssl.SSLContext:
        """Keeps the previous authorities while the file is missing or invalid."""
        with contextlib.suppress(OSError):
            if (content := self._read()) != self._loaded[0]:
                self._loaded = content, self._load()
        return self._loaded[1]

    def _read(self) -> bytes:
        if not self._ca or not os.path.isfile(self._ca):  # a pipe cannot be read a second time
            return b""
        with open(self._ca, "rb") as file:
            return file.read()

    def _load(self) -> ssl.SSLContext:
        context = ssl.create_default_context()
        if self._ca:
            context.load_verify_locations(self._ca)
            # OpenSSL takes a certificate with a damaged first line for a comment.
            blocks = rb"(?m)^#.*|^(\xef\xbb\xbf)?-----BEGIN ([A-Z0-9 ]+)-----\s*$[^-]*^-----END \2-----"
            if re.search(rb"-----BEGIN C|CERTIFICATE-----", re.sub(blocks, b"", self._read())):
                raise OSError("a certificate in the file is damaged or incomplete")
        return context


class _Endpoint:
    """The address of a node, its idle connections, and the end of its back-off (`ready`).

    There is no lock, because a child process would inherit it from a thread that can never release it. The deque hands
    each connection to only one thread, and a race between two updates of the back-off only changes its length."""

    def __init__(self, text: str, trust: Optional[_Trust]):
        url = urlsplit(text if "://" in text else "http://" + text)
        try:
            port = url.port
            if port is None and "://" in text and url.hostname and not url.netloc.endswith(":"):
                port = 443 if url.scheme == "https" else 80
        except ValueError:
            port = None
        if (url.scheme not in ("http", "https") or not port or url.path not in ("", "/") or url.query
                or re.search(r"[@\s\0-\x1f\x7f]", text)):
            shown = re.sub(r"(?s)(?:(?<=://)|^(?!.*://)).*(?=@)|(?<=\?).+|raftly_[0-9a-f]{32,}", "<hidden>", text)
            raise Error(f'address "{shown}": expected host:port, http://host:port or https://host:port')
        self.name = url.netloc
        self._host, self._port = url.hostname or "localhost", port
        self._host.encode("idna")  # an invalid name must fail now, and not at the first failover
        self._trust = trust if url.scheme == "https" else None
        self.failures = 0
        self.ready = 0.0
        self._idle: Deque[_IdleConnection] = collections.deque()

    def is_safe_for_token(self) -> bool:
        if self._trust or self._host == "localhost":
            return True
        try:
            return ipaddress.ip_address(self._host).is_loopback
        except ValueError:
            return False

    def connect(self, timeout: float, limit: Limit) -> Connection:
        connection = (
            http.client.HTTPSConnection(self._host, self._port, timeout=timeout, context=self._trust.current())
            if self._trust
            else http.client.HTTPConnection(self._host, self._port, timeout=timeout)
        )
        try:
            return Connection(connection, limit)
        except ssl.SSLCertVerificationError as error:
            raise _NotTrusted(f"no answer from {self.name}: {error.verify_message}") from error
        except OSError as error:
            raise _NotSent(f"no answer from {self.name}: {error.strerror or error}") from error

    def take_idle(self) -> Optional[Connection]:
        """Returns the most recently used idle connection that can be reused, or None."""
        with contextlib.suppress(IndexError):
            while not (idle := self._idle.pop()).is_reusable():
                idle.connection.close()  # sends nothing while another process has the socket open, even with TLS
            return idle.connection
        return None

    def keep_idle(self, connection: Connection) -> None:
        if connection.is_open() and len(self._idle) < _MAX_IDLE:
            self._idle.append(_IdleConnection(connection, time.monotonic(), os.getpid()))
        else:
            connection.close()

    def close_idle(self) -> None:
        with contextlib.suppress(IndexError):
            while True:
                self._idle.pop().connection.close()

    def check_origin(self, response: http.client.HTTPResponse) -> http.client.HTTPResponse:
        """A response that a proxy or another program has produced says nothing about the request, whatever its status
        is, so it counts as a lost connection."""
        if "Raftly-Node" not in response.headers:
            response.close()
            raise _ConnectionLost(f"no answer from {self.name}: the response (status {response.status}) does not come "
                                  "from Raftly: it has no header Raftly-Node")
        return response


class Client:
    """A client for one cluster. `deadline` is the time limit in seconds for each call, including retries. `ca` is a PEM
    file with additional certificate authorities to trust for https endpoints. The client refuses to send `token` to
    another machine without https, unless `allow_plaintext_token` is set."""

    @_raises_only_error()
    def __init__(self, endpoints: Sequence[str], token: str = "", ca: Optional[str] = None, deadline: float = 10.0,
                 allow_plaintext_token: bool = False):
        if isinstance(endpoints, str):  # type checkers accept a str as a Sequence[str]
            raise Error('expected a list of addresses, such as ["localhost:8001"], but got a str')
        endpoints = [endpoint.strip() for endpoint in endpoints]
        with_tls = [endpoint.lower().startswith("https://") for endpoint in endpoints]
        trust = _Trust(ca) if ca or any(with_tls) else None
        self._endpoints = [_Endpoint(endpoint, trust) for endpoint in endpoints]
        if not self._endpoints:
            raise Error("no server address is given")
        if ca and not all(with_tls):
            raise Error("ca is set, but an address does not begin with https://")
        token = token and _checked_token(token)
        if token and not allow_plaintext_token and not all(e.is_safe_for_token() for e in self._endpoints):
            raise Error("the token would be sent unencrypted: use https://, or set allow_plaintext_token")
        self._token = token
        self._deadline = deadline
        self._preferred = 0
        self._held_leases: Dict[int, HeldLease] = {}
        # The log index from the latest response that had one, and the time until which new writes use it.
        self._recent_index: Tuple[Optional[int], float] = (None, 0.0)

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Closes idle connections. The client can still be used afterwards."""
        for endpoint in self._endpoints:
            endpoint.close_idle()

    # ---- Keys and values ----

    @_raises_only_error()
    def get(self, key: str, stale: bool = False) -> Optional[VersionedValue]:
        """Returns the key's value, or None if the key does not exist. The read is linearizable. With `stale` it returns
        the state of the node that responds, which may be outdated."""
        answer = self._send("GET", _target(key) + "?raw" + ("&consistency=stale" if stale else ""))
        if answer.status == 404:
            return None
        if answer.status != 200:
            raise _error_for(answer)
        return VersionedValue(answer.body, answer.version(), answer.number("Raftly-Lease") or 0,
                              _seconds(answer.number("Raftly-Remaining-Ms")))

    @_raises_only_error()
    def put(self, key: str, value: Union[str, bytes], *, ttl: Optional[float] = None, lease: int = 0,
            if_version: Optional[int] = None, if_absent: bool = False, idempotency_key: str = "") -> int:
        """Sets the key and returns its new version. All writes have these options: `if_version` (write only if the key
        has this version; 0: only if it does not exist), `if_absent` (the same as if_version=0), and `idempotency_key`.
        Set the latter if another process may have to repeat the write, which it must do within 60 seconds.

        The key is deleted after `ttl` seconds (1 second to 365 days), or when `lease` ends. With neither, it stays
        forever, even if it had a time to live or a lease before."""
        target = _target(key) + "?raw"
        if ttl is not None:
            target += f"&ttl_ms={round(ttl * 1000)}"
        if lease != 0:  # None must be an error, because the key would stay forever
            target += f"&lease={lease:d}"
        return self._write("PUT", target, _to_bytes(value), if_version, if_absent, idempotency_key).version()

    @_raises_only_error()
    def delete(self, key: str, *, if_version: Optional[int] = None, if_absent: bool = False,
               idempotency_key: str = "") -> int:
        answer = self._write("DELETE", _target(key), None, if_version, if_absent, idempotency_key)
        return answer.version()

    @_raises_only_error()
    def add(self, key: str, by: int = 1, *, ttl: Optional[float] = None, if_version: Optional[int] = None,
            if_absent: bool = False, idempotency_key: str = "") -> VersionedValue:
        """Adds to the number that the key contains, and returns the result. A missing key counts as 0. If this call
        creates the key, the key is deleted after `ttl` seconds."""
        body = {"add": by} if ttl is None else {"add": by, "ttl_ms": round(ttl * 1000)}
        return self._changed(self._write("POST", _target(key), body, if_version, if_absent, idempotency_key))

    @_raises_only_error()
    def append(self, key: str, value: Union[str, bytes], *, if_version: Optional[int] = None, if_absent: bool = False,
               idempotency_key: str = "") -> VersionedValue:
        body = _value_field("append", value)
        return self._changed(self._write("POST", _target(key), body, if_version, if_absent, idempotency_key))

    def list(
        self, prefix: str = "", after: str = "", limit: int = 100, values: bool = True, stale: bool = False
    ) -> Page:
        """Returns one page of keys in byte order. `limit` is 1 to 1000."""
        return self._list(prefix, after, limit, values, stale)

    @_raises_only_error()
    def _list(self, prefix: str, after: str, limit: int = 1000, values: bool = True, stale: bool = False,
              stop: Stop = None) -> Page:
        target = f"/keys?limit={limit}&prefix={quote(prefix, safe='')}&after={quote(after, safe='')}"
        target += ("" if values else "&values=false") + ("&consistency=stale" if stale else "")
        page = self._json(self._send("GET", target, stop=stop))
        keys = [KeyValue(found["key"], _data_of(found), found["version"], found.get("lease", 0),
                         _seconds(found.get("remaining_ms"))) for found in page["keys"]]
        return Page(keys, page["next"], page["index"])

    def list_all(self, prefix: str = "", values: bool = True) -> Iterator[KeyValue]:
        """Iterates over all pages. Each page is consistent, but later pages may contain later changes. The first
        result of follow() is consistent as a whole."""
        after: Optional[str] = ""
        while after is not None:
            page = self.list(prefix, after, 1000, values)
            yield from page.keys
            after = page.next

    @_raises_only_error()
    def transact(
        self,
        conditions: Mapping[str, int],
        then: Sequence[Mapping[str, object]] = (),
        otherwise: Sequence[Mapping[str, object]] = (),
        idempotency_key: str = "",
    ) -> TransactionResult:
        """Executes `then` if every key in `conditions` has the given version (0: does not exist), else `otherwise`. A
        step is {"op": "get" | "put" | "delete" | "add" | "append", "key": ..., "value": ... or "by": ...}. At most 128
        steps each. A value is str or bytes. A put may have "lease", and a put or an add "ttl_ms", in milliseconds.
        The result is true if the conditions held."""
        compared = [{"key": key, "version": version} for key, version in conditions.items()]
        body = {"if": compared, "then": [*map(_step, then)], "else": [*map(_step, otherwise)]}
        answer = self._json(self._write("POST", "/api/txn", body, idempotency_key=idempotency_key))
        results = [StepResult(r["op"], r["key"], _data_of(r), r["version"]) for r in answer["results"]]
        return TransactionResult(answer["succeeded"], answer["index"], None if answer.get("value_dropped") else results)

    @_raises_only_error()
    def status(self) -> Dict[str, Any]:
        """Returns GET /status of the first node that responds."""
        return self._json(self._send("GET", "/status"))

    def watch(
        self, prefix: str = "", start: Optional[int] = None, last_id: str = "", stale: bool = False,
        stop: Optional[threading.Event] = None
    ) -> Generator[Change, None, None]:
        """Yields each change exactly once and in log order, even if nodes fail, until the iterator is closed. Starts
        after the change `last_id` or at log index `start`; by default, yields the changes after its first iteration.
        Raises Unavailable if no node that is up to date has served the watch for the length of the deadline. With
        `stale`, it stays with a node that is cut off, where changes may be late without a limit. Raises Gone if the
        changes are no longer stored.

        Another thread or a signal handler can end the iteration by setting `stop`."""
        with _raises_only_error(), contextlib.suppress(Stopped):
            target = _watch_target(prefix) + (f"&from={start}" if start is not None else "")
            target += "&consistency=stale" if stale else ""
            with contextlib.closing(self._watch(target, last_id, _stop_of(stop))) as events:
                for event in events:
                    if isinstance(event, Change):
                        yield event

    def follow(self, prefix: str = "", stop: Optional[threading.Event] = None) -> Generator[PrefixCopy, None, None]:
        """Yields a copy of all keys with `prefix` that equals the store at one log index, and yields it again after
        each change or transaction. The copy is updated in place, so it is valid only until the iteration continues.

        If the client misses changes, for example after a restore, it reads all keys again and reports the difference.
        If no node has served it for the length of the deadline, it yields the last copy with `error`, and keeps trying.
        It yields again when it has contact. It raises Unavailable only before the first copy.

        Another thread or a signal handler can end the iteration by setting `stop`."""
        with _raises_only_error(), contextlib.suppress(Stopped):
            target, stopped = _watch_target(prefix), _stop_of(stop)
            yield from Follower(lambda last_id, busy: self._watch(target, last_id, stopped, busy, patient=False),
                                lambda after: self._list(prefix, after, stop=stopped), stopped).run()

    def _watch(self, target: str, last_id: str, stop: Stop, busy: Callable[[], bool] = lambda: False,
               patient: bool = True) -> Generator[Union[Change, str], None, None]:
        """Yields changes, and the ids of events without a change. While `busy` returns true, yields "" instead of
        waiting for an event. If `patient`, waits for unavailable nodes before it raises Gone."""
        why, status = "every endpoint is in back-off until after the deadline", 0
        gone: Dict[_Endpoint, Error] = {}  # the endpoints that no longer store the changes that we need
        distrusted: Set[_Endpoint] = set()
        failed: Set[_Endpoint] = set()  # since a server last served the watch
        give_up = time.monotonic() + self._deadline
        while len(self._endpoints) not in (len(gone), len(distrusted)) and (endpoint := self._next(give_up, stop)):
            served, retry_after = False, 0.0
            try:
                with contextlib.closing(self._stream(endpoint, target, last_id, give_up, stop, busy)) as events:
                    for name, event_id, data in events:
                        check_stop(stop)
                        # An event with a name says why this server cannot continue. Another server may be able to.
                        if name:
                            raise _ConnectionLost(f"{endpoint.name} ended the stream: {data}")
                        # Remember where to resume after a reconnect, even if this event carries no change.
                        served, last_id = True, event_id or last_id
                        if not data:
                            yield event_id
                            continue
                        change, _ = _JSON.raw_decode(data)
                        yield Change(event_id, change["op"], change["key"], _data_of(change), change["version"],
                                     change.get("lease", 0), _seconds(change.get("remaining_ms")))
                        self._report_success(endpoint)
            except _StreamRefused as refused:
                why, status, retry_after = str(refused), refused.answer.status, refused.answer.retry_after()
                if status == 410:
                    gone[endpoint] = _error_for(refused.answer)
                elif status < 500 and status != 429:
                    raise _error_for(refused.answer) from None
            except (_NotSent, _ConnectionLost) as error:
                if served or not status:  # a refusal says more than the silence of another server
                    why, status = str(error), 0
                if isinstance(error, _NotTrusted):
                    distrusted.add(endpoint)
            failed.add(endpoint)
            if served:
                give_up = time.monotonic() + self._deadline
                gone.clear()
                failed.clear()
            self._report_failure(endpoint, retry_after)
            if gone and not patient and len(failed) == len(self._endpoints):
                break
        check_stop(stop)
        # Gone takes precedence even if some endpoints did not respond, because they may never respond again.
        if gone:
            raise gone.popitem()[1]
        raise Unavailable(f"no server has provided a stream within the deadline: {why}", status)

    def _stream(self, endpoint: _Endpoint, target: str, last_id: str, deadline: float, stop: Stop,
                busy: Callable[[], bool]) -> Generator[Tuple[str, str, str], None, None]:
        """Yields the events of one connection, and raises an exception that says why it has ended."""
        timeout = self._attempt_timeout(deadline)
        # Servers send an event at least every five seconds. Only the first one has a deadline, which may be shorter.
        limit = Limit(time.monotonic() + timeout, _MAX_ATTEMPT_TIMEOUT, stop)
        headers = {**self._headers(), **({"Last-Event-ID": last_id} if last_id else {})}
        with contextlib.closing(endpoint.connect(self._connect_timeout(timeout), limit)) as connection:
            try:
                with endpoint.check_origin(connection.request("GET", target, None, headers, limit)) as response:
                    if response.status != 200:
                        raise _StreamRefused(_Response(response.status, response.read(4096), response.headers))
                    for event in _events(response, lambda: busy() and not connection.has_input()):
                        limit.deadline = math.inf
                        yield event
            except (OSError, http.client.HTTPException) as error:
                raise _ConnectionLost(f"no answer from {endpoint.name}: {error or type(error).__name__}") from error
        raise _ConnectionLost(f"{endpoint.name} ended the stream")

    # ---- Leases. Using a lease that has ended raises an Error with status 404. ----

    def grant_lease(self, ttl: float, idempotency_key: str = "") -> int:
        """Returns the id of a new lease. It ends, and its keys are deleted, if it is not kept alive for `ttl` seconds."""
        return self._grant_lease(ttl, idempotency_key)

    @_raises_only_error()
    def _grant_lease(self, ttl: float, key: str = "", stop: Stop = None) -> int:
        body = {"ttl_ms": round(ttl * 1000)}
        return int(self._json(self._write("POST", "/api/leases", body, idempotency_key=key, stop=stop))["id"])

    def keep_alive(self, lease: int, deadline: Optional[float] = None) -> None:
        """Restarts the lease's time to live. `deadline` replaces the client's deadline for this call."""
        self._keep_alive(lease, deadline)

    @_raises_only_error()
    def _keep_alive(self, lease: int, deadline: Optional[float], stop: Stop = None) -> None:
        self._json(self._send("POST", f"/api/leases/{lease:d}/keep-alive", time_limit=deadline, stop=stop))

    @_raises_only_error()
    def get_lease(self, lease: int) -> Optional[Lease]:
        """Returns the lease and the names of its keys, or None if it has ended."""
        answer = self._send("GET", f"/api/leases/{lease:d}")
        if answer.status == 404:
            return None
        found = self._json(answer)
        return Lease(found["id"], found["ttl_ms"] / 1000, found["remaining_ms"] / 1000, found["keys"])

    def revoke_lease(self, lease: int, idempotency_key: str = "") -> None:
        """Ends the lease and deletes its keys."""
        self._revoke_lease(lease, idempotency_key)

    @_raises_only_error()
    def _revoke_lease(self, lease: int, key: str = "", stop: Stop = None) -> None:
        if (held := self._held_leases.get(lease)) is not None:
            held._end(Error("this client has revoked it", 404))
        self._write("DELETE", f"/api/leases/{lease:d}", None, idempotency_key=key, stop=stop)

    def _release(self, lease: int, stop: Stop = None) -> None:
        """Revokes a lease, even if `stop` is set. If that fails, the lease expires by itself."""
        with contextlib.suppress(Error):
            try:
                self._revoke_lease(lease, stop=stop)
            except Stopped:
                clean_up_in_background(lambda: self._release(lease))

    @contextlib.contextmanager
    def lease(self, ttl: float, on_lost: Optional[Callable[[Error], object]] = None) -> Iterator[HeldLease]:
        """Yields the id of a new lease, which a thread keeps alive during the `with` block. The lease can still end,
        for example if the network fails, and the block is not interrupted then. It must check `may_be_lost`, or pass
        `on_lost`: another thread calls this function once with the reason when `may_be_lost` becomes true.

        The end of the block revokes the lease, and waits for `on_lost` to return. After a fork, the lease stays with
        the parent."""
        yield from self._hold_lease(ttl, on_lost)

    def _hold_lease(self, ttl: float, on_lost: Optional[Callable[[Error], object]] = None,
                    stop: Stop = None) -> Iterator[HeldLease]:
        sent = _lease_clock()
        lease = HeldLease(self._grant_lease(ttl, stop=stop))
        if _lease_clock() > sent + ttl / 3:  # a node that hangs has used up much of the time that we can rely on
            sent = _lease_clock()
            self._keep_alive(lease, None, stop)
        lease._holder, lease._safe_until = os.getpid(), sent + ttl
        done = threading.Event()
        threads = [threading.Thread(target=self._renew, args=(lease, ttl, sent, done), daemon=True)]
        if on_lost:  # needs its own thread, because a keep-alive can block
            threads.append(threading.Thread(target=lease._report_loss, args=(on_lost, done), daemon=True))
        self._held_leases[lease] = lease
        try:
            for thread in threads:
                thread.start()
            yield lease
        finally:
            if os.getpid() == lease._holder:
                lease._lost_while_held = lease.may_be_lost
                done.set()
                self._release(lease, stop)
                del self._held_leases[lease]
                for thread in filter(threading.Thread.is_alive, threads):
                    thread.join()

    def _renew(self, lease: HeldLease, ttl: float, granted: float, done: threading.Event) -> None:
        """Sends keep-alives until `done` is set or the lease has ended. It continues when the lease only may be lost,
        because the lease often still exists, and should then last until its holder has stopped working."""
        due = granted + ttl / 3
        while not done.wait(min(due - _lease_clock(), _LEASE_POLL_INTERVAL)):
            sent = _lease_clock()
            if sent < due:
                continue
            try:
                # Use a short deadline, so that other nodes can be tried before the lease expires if one node hangs.
                self._keep_alive(lease, min(ttl / 3, self._deadline), done.is_set)
            except Error as error:
                if error.status == 404:
                    return lease._end(error)
                if not lease.may_be_lost:
                    lease._failure = error
                due = _lease_clock() + _KEEP_ALIVE_RETRY_PAUSE
            else:
                if not lease.may_be_lost:
                    lease._safe_until, lease._failure = sent + ttl, None
                due = sent + ttl / 3

    # ---- Locks. They use the same keys as `raftly-client lock`. ----

    @contextlib.contextmanager
    def lock(self, name: str, ttl: float = 10.0, *, wait: Optional[float] = None,
             stop: Optional[threading.Event] = None) -> Iterator[HeldLock]:
        """Waits for the lock, and holds it during the `with` block. If the holder crashes, the lock is released after
        `ttl` seconds. The lock is not reentrant. After a fork, it stays with the parent.

        Raises Busy if the lock is still held after `wait` seconds, and Stopped if another thread or a signal handler
        sets `stop`. Raises Error if the cluster becomes unavailable, or if the client loses its place in the queue.
        Once `stop` is set, the end of the block does not wait for an unavailable cluster either.

        The block is not interrupted if the lock is lost. It must check `may_be_lost`, and write with the condition
        {lock.key: lock.token}. It must not write to `lock.key`, because that passes the lock on."""
        if not isinstance(name, str) or not name or name.endswith("/"):
            raise Error('the name of a lock must be a str that is not empty and does not end with "/"')
        with _raises_only_error():
            give_up, stopped = math.inf if wait is None else time.monotonic() + wait, _stop_of(stop)
        with contextlib.contextmanager(self._hold_lease)(ttl, stop=stopped) as lease:
            lock = self._join_queue(f"{name}/{lease:d}", lease, stopped)
            index = self._await_turn(name, lock, give_up, stopped)
            started, released = threading.Event(), threading.Event()
            watcher = threading.Thread(target=self._watch_lock, args=(name, lock, index, started, released),
                                       daemon=True)
            try:
                watcher.start()
                # The block may fork at once, which is not safe while another thread is connecting.
                while not started.wait(STOP_POLL_INTERVAL):
                    check_stop(stopped)
                if lock.may_be_lost:
                    raise Error(f"{lock.key} may have been lost while it waited for the lock")
                yield lock
            finally:
                if os.getpid() == lease._holder:
                    released.set()

    @_raises_only_error()
    def _join_queue(self, key: str, lease: HeldLease, stop: Stop) -> HeldLock:
        holder = f"pid {os.getpid()} on {socket.gethostname()}".encode()
        answer = self._write("PUT", f"{_target(key)}?raw&lease={lease:d}", holder, stop=stop)
        return HeldLock(lease, key, answer.version())

    def _await_turn(self, name: str, lock: HeldLock, give_up: float, stop: Stop) -> int:
        """Returns a log index at which the lock's key was the first in the queue. A key with neither a lease nor a time
        to live does not count: a plain put or an import has left it, and it would never go away."""
        def stop_or_give_up() -> bool:
            return time.monotonic() >= give_up or bool(stop and stop())

        last = ""
        while True:
            timed_out = time.monotonic() >= give_up  # only a reading that began after that may call the lock busy
            index, queue = self._read_queue(name, stop, last, values=timed_out)
            own = queue.get(lock.key)
            # Others skip a key that is listed without a lease, so its owner must not take the lock.
            if own and not own.lease:
                raise Error(f"{lock.key} is listed without a lease, so it has lost its place in the queue: "
                            "it was overwritten, or the server needs an upgrade")
            if not own or own.version != lock.token:
                raise Error(f"{lock.key} was deleted while it waited for the lock")
            earlier = [(found.version, found.key) for found in queue.values()
                       if found.version < lock.token and (found.lease or found.remaining is not None)]
            if not earlier:
                return index
            if timed_out:
                holder = queue[min(earlier)[1]]
                raise Busy(f"the lock {name} is held by {holder.data.decode(errors='replace') or holder.key}")
            # Every write gets a higher version than ours, so no other key can get ahead of us, except by a restore.
            last = max(lock.key, *(key for _, key in earlier))
            try:
                self._await_change(max(earlier)[1], index, stop if give_up == math.inf else stop_or_give_up)
            except (Gone, Stopped):
                last = ""

    def _watch_lock(self, name: str, lock: HeldLock, index: int, started: threading.Event,
                    released: threading.Event) -> None:
        """Sets may_be_lost when the key changes after `index`. Sets `started` when the watch is open or has failed. A
        failed watch is no loss, because the lease decides how long an outage may last."""
        try:
            while not released.is_set():
                with contextlib.suppress(Error):
                    return self._await_change(lock.key, index, released.is_set, started.set)
                started.set()
                with contextlib.suppress(Error):
                    index, queue = self._read_queue(name, released.is_set)
                    if lock.key not in queue or queue[lock.key].version != lock.token:
                        return
                released.wait(_LOCK_REWATCH_PAUSE)
        finally:
            lock.lease._lost = True
            started.set()

    def _read_queue(self, name: str, stop: Stop, last: str = "",
                    values: bool = False) -> Tuple[int, Dict[str, KeyValue]]:
        """Returns the log index at which the reading began, and the keys of the queue by name. With `last`, it omits
        the keys that sort after that one, if only a few come before it."""
        prefix = name + "/"
        pages = [self._list(prefix, "", _QUEUE_FRONT_KEYS if last else 1000, values, stop=stop)]
        if last and pages[0].next is not None and pages[0].next < last:
            return self._read_queue(name, stop, values=values)
        while not last and pages[-1].next is not None:
            pages.append(self._list(prefix, pages[-1].next, values=values, stop=stop))
        # The keys of another lock NAME/part do not wait for this lock.
        queued = (found for page in pages for found in page.keys if "/" not in found.key.removeprefix(prefix))
        return pages[0].index, {found.key: found for found in queued}

    @_raises_only_error()
    def _await_change(self, key: str, index: int, stop: Stop, on_event: Callable[[], None] = lambda: None) -> None:
        """Returns when `key` has changed after the log index `index`."""
        with contextlib.closing(self._watch(f"{_watch_target(key)}&from={index + 1}", "", stop)) as events:
            for event in events:
                if isinstance(event, Change) and event.key == key:
                    return
                on_event()

    # ---- Requests, with retries on other nodes ----

    def _write(
        self,
        method: str,
        target: str,
        body: _Body,
        if_version: Optional[int] = None,
        if_absent: bool = False,
        idempotency_key: str = "",
        stop: Stop = None,
    ) -> _Response:
        headers = {}
        if isinstance(body, bytes):
            headers["Content-Type"] = "application/octet-stream"
        elif body is not None:
            headers["Content-Type"] = "application/json"
            body = json.dumps(body, ensure_ascii=False).encode()
        if max(len(target), len(idempotency_key), len(body or b"")) > _MAX_REQUEST_BYTES:
            raise Error("the request is too long: the limit is 8 MiB", 413)
        if if_absent or if_version == 0:
            headers["If-None-Match"] = "*"
        if if_version not in (None, 0):
            headers["If-Match"] = f'"{if_version:d}"'
        key = idempotency_key or secrets.token_hex(16)
        answer = self._send_write(method, target, body, headers, key, stop)
        if answer.status == 412:
            conflict = Conflict(answer.describe(), 412)
            conflict.version = answer.version()
            raise conflict
        if answer.status != 200:
            raise _error_for(answer)
        return answer

    def _send_write(self, method: str, target: str, body: Optional[bytes], headers: Dict[str, str], key: str,
                    stop: Stop) -> _Response:
        """Like _send, but first appends a recent log index to the idempotency key, unless the key has one. With that
        index, the cluster refuses an attempt that arrives after it has dropped the write's record."""
        if _INDEX_SEPARATOR in key:
            # Such a key comes from the error of an earlier call, whose outcome stays unknown if this one fails.
            return self._send(method, target, body, headers, key, unknown=True, stop=stop)
        deadline = time.monotonic() + self._deadline
        index, expires = self._recent_index
        if index is None or time.monotonic() >= expires:
            answer = self._send("GET", "/api/index", stop=stop)
            if answer.status != 200:
                return answer
            index = answer.log_index()
            if index is None:
                raise Error("invalid response from the server: it has no header Raftly-Index", answer.status)
        for _ in range(2):
            time_limit = max(deadline - time.monotonic(), _MIN_ATTEMPT_TIMEOUT)
            indexed_key = f"{key}{_INDEX_SEPARATOR}{index}"
            answer = self._send(method, target, body, headers, indexed_key, time_limit, stop=stop)
            if answer.status != 410:
                return answer
            # The cluster has refused the index, for example because it was restored from a backup. No attempt was
            # executed, or _send would have raised OutcomeUnknown. So the write may begin again with the current index.
            index = answer.log_index()
            if index is None:
                break
        raise Unavailable(answer.describe(), answer.status)

    def _send(
        self,
        method: str,
        target: str,
        body: Optional[bytes] = None,
        headers: Optional[Dict[str, str]] = None,
        key: str = "",
        time_limit: Optional[float] = None,
        unknown: bool = False,
        stop: Stop = None,
    ) -> _Response:
        """Retries the request until a server responds with success or a permanent error. `key` is a write's idempotency
        key. `unknown` says that a server may already have executed the write."""
        begin = time.monotonic()
        deadline = begin + (time_limit or self._deadline)
        distrusted = set()
        why = "every endpoint is in back-off until after the deadline"
        status = 0  # of the latest answer, which says more than the silence of another server
        doubt = ""  # why the latest attempt that may have been executed has failed
        while True:
            endpoint = self._next(deadline, stop)
            if endpoint is None:
                break
            # A response that keeps arriving over a slow link may take until the deadline.
            limit = Limit(max(deadline, time.monotonic() + _MIN_ATTEMPT_TIMEOUT), self._attempt_timeout(deadline), stop)
            retry_after = 0.0
            try:
                answer = self._try(endpoint, method, target, body, headers or {}, key, limit)
            except _NotTrusted as error:
                why = why if status else str(error)
                distrusted.add(endpoint)
                if len(distrusted) == len(self._endpoints):
                    break
            except (_NotSent, _ConnectionLost) as error:
                why = why if status else str(error)
                doubt = str(error) if isinstance(error, _ConnectionLost) else doubt
            else:
                why, status, retry_after = answer.describe(), answer.status, answer.retry_after()
                if answer.status == 501 and not unknown:
                    if time.monotonic() > begin + _UNSUPPORTED_RETRY_TIMEOUT:
                        return answer
                elif answer.status in (500, 502, 504):
                    doubt = why
                elif answer.status not in (429, 501, 503):
                    self._report_success(endpoint)
                    if unknown and answer.status in _REJECTS_ONLY_THIS_ATTEMPT:
                        break
                    # This 404 says nothing about a key or a lease. For example, a proxy has changed the path.
                    if answer.is_unknown_path():
                        raise Error(why, 400)
                    return answer
            if doubt and key:
                unknown = True
            self._report_failure(endpoint, retry_after)
        if not unknown:
            raise Unavailable(why, status)
        outcome_unknown = OutcomeUnknown(why if doubt in why else f"{why}; another attempt: {doubt}", status)
        outcome_unknown.idempotency_key = key
        raise outcome_unknown

    def _try(self, endpoint: _Endpoint, method: str, target: str, body: Optional[bytes], headers: Dict[str, str],
             key: str, limit: Limit) -> _Response:
        headers = {**self._headers(), **headers}
        if key:
            headers["Idempotency-Key"] = key
        connection = endpoint.take_idle() or endpoint.connect(self._connect_timeout(limit.silence), limit)
        try:
            response = endpoint.check_origin(connection.request(method, target, body, headers, limit))
            answer = _Response(response.status, response.read(), response.headers)
        except (OSError, http.client.HTTPException) as error:
            connection.close()
            raise _ConnectionLost(f"no answer from {endpoint.name}: {error or type(error).__name__}") from error
        except BaseException:
            connection.close()
            raise
        endpoint.keep_idle(connection)
        if answer.log_index() is not None:
            self._recent_index = (answer.log_index(), time.monotonic() + _INDEX_LIFETIME)
        return answer

    def _headers(self) -> Dict[str, str]:
        return {"Authorization": "Bearer " + self._token} if self._token else {}

    def _attempt_timeout(self, deadline: float) -> float:
        # Leave time to try another endpoint if this one hangs. Of the default deadline, 60 % outlast the five seconds
        # after which a server says why it cannot serve a request.
        return _clamp((deadline - time.monotonic()) * (0.6 if len(self._endpoints) > 1 else 1))

    def _connect_timeout(self, timeout: float) -> float:
        return min(timeout, _CONNECT_TIMEOUT_WITH_ALTERNATIVES if len(self._endpoints) > 1 else _CONNECT_TIMEOUT)

    # ---- Choice of the endpoint ----

    def _next(self, deadline: float, stop: Stop) -> Optional[_Endpoint]:
        """Waits until an endpoint is available. Returns None if none is before the deadline."""
        while True:
            check_stop(stop)
            now = time.monotonic()
            preferred = self._preferred
            order = self._endpoints[preferred:] + self._endpoints[:preferred]
            ready = [endpoint for endpoint in order if endpoint.ready <= now]
            soonest = min(endpoint.ready for endpoint in order)
            if now >= deadline or (not ready and soonest >= deadline):
                return None
            if ready:
                return ready[0]
            sleep(soonest - now, stop)

    def _report_success(self, endpoint: _Endpoint) -> None:
        endpoint.failures, endpoint.ready = 0, 0.0

    def _report_failure(self, endpoint: _Endpoint, retry_after: float = 0.0) -> None:
        """Avoids the endpoint for a time that doubles with each failure, and is at least `retry_after` seconds. Random
        jitter keeps clients from all retrying at once."""
        endpoint.close_idle()
        now = time.monotonic()
        preferred = self._preferred
        if self._endpoints[preferred] is endpoint:
            self._preferred = (preferred + 1) % len(self._endpoints)
        # If the endpoint is already in backoff, do not count this failure. One outage can fail many concurrent
        # requests, and should double the backoff only once.
        if endpoint.ready > now:
            return
        backoff = min(_INITIAL_BACKOFF * 2 ** min(endpoint.failures, 6), _MAX_BACKOFF)
        endpoint.failures += 1
        endpoint.ready = now + max(backoff * secrets.SystemRandom().uniform(0.5, 1.0), retry_after)

    # ---- Responses ----

    @staticmethod
    def _json(answer: _Response) -> Dict[str, Any]:
        if answer.status != 200:
            raise _error_for(answer)
        try:
            return dict(json.loads(answer.body))
        except ValueError as error:
            raise Error(f"invalid response from the server: {error}", answer.status) from error

    def _changed(self, answer: _Response) -> VersionedValue:
        changed = self._json(answer)
        return VersionedValue(_data_of(changed), changed["version"])


def _lease_clock() -> float:
    """Returns a monotonic time that also advances while the machine is suspended."""
    if sys.platform == "linux":
        return time.clock_gettime(time.CLOCK_BOOTTIME)
    if sys.platform == "darwin":
        return time.clock_gettime(time.CLOCK_MONOTONIC)
    return time.monotonic()


def _target(key: str) -> str:
    if not key:
        raise Error("the key is empty")
    return "/keys/" + quote(key, safe="")


def _watch_target(prefix: str) -> str:
    return "/api/watch?prefix=" + quote(prefix, safe="")


def _stop_of(event: Optional[threading.Event]) -> Stop:
    return None if event is None else event.is_set


def _checked_token(text: str) -> str:
    """Accepts a token as it is read from a file. The errors never contain it."""
    token = text.removeprefix("\ufeff").strip()
    if not token:
        raise Error("the token contains only white space")
    if len(token.splitlines()) > 1:
        raise Error("the token has several lines: of the output of -new-token, pass only the first line")
    if not (token.isascii() and token.isprintable()):
        raise Error("the token contains a character that is not printable ASCII")
    return token


def _to_bytes(value: object) -> bytes:
    if not isinstance(value, (str, bytes, bytearray, memoryview)):
        raise Error(f"a value must be str or bytes, not {type(value).__name__}")
    if len(value) <= _MAX_VALUE_BYTES:  # a longer value is not even copied
        data = value.encode() if isinstance(value, str) else bytes(value)
        if len(data) <= _MAX_VALUE_BYTES:
            return data
    raise Error("the value is too long: the limit is 1 MiB", 413)


def _value_field(name: str, value: object) -> Dict[str, str]:
    """Returns the JSON field that carries a value in a request."""
    data = _to_bytes(value)
    return {name: value} if isinstance(value, str) else {name + "_base64": base64.b64encode(data).decode()}


def _step(step: Mapping[str, object]) -> Dict[str, object]:
    fields = {**step}
    if "value" in fields:
        fields.update(_value_field("value", fields.pop("value")))
    return fields


def _data_of(fields: Mapping[str, str]) -> Optional[bytes]:
    """Returns the value in a JSON object of a response, or None if it has none."""
    if "value_base64" in fields:
        return base64.b64decode(fields["value_base64"], validate=True)
    return fields["value"].encode() if "value" in fields else None


def _seconds(ms: Optional[int]) -> Optional[float]:
    return None if ms is None else ms / 1000


def _clamp(timeout: float) -> float:
    return min(max(timeout, _MIN_ATTEMPT_TIMEOUT), _MAX_ATTEMPT_TIMEOUT)


def _error_for(answer: _Response) -> Error:
    kind = NotAllowed if answer.status in (401, 403) else Gone if answer.status == 410 else Error
    return kind(answer.describe(), answer.status)


def _events(response: http.client.HTTPResponse, must_not_wait: Callable[[], bool]) -> Iterator[Tuple[str, str, str]]:
    """Yields (event, id, data) for each complete Server-Sent Event, and empty events instead of a read while
    `must_not_wait` returns true. Ends in the child after a fork, because it would take events away from its parent."""
    fields: Dict[str, str] = {}
    process = os.getpid()
    partial: List[bytes] = []  # the beginning of a line
    while chunk := response.read1(_STREAM_READ_BYTES):
        complete, newline, rest = chunk.rpartition(b"\n")
        lines = []
        if newline:
            lines, partial = b"".join([*partial, complete]).decode().split("\n"), []
        partial.append(rest)
        for line in lines:
            name, colon, value = line.rstrip("\r").partition(":")
            if name == "data" and name in fields:
                fields[name] += "\n" + value.removeprefix(" ")
            elif name in ("data", "id", "event"):
                fields[name] = value.removeprefix(" ")
            elif fields and not name and not colon:
                yield fields.get("event", ""), fields.get("id", ""), fields.get("data", "")
                if os.getpid() != process:
                    return
                fields = {}
        while must_not_wait():
            yield "", "", ""


for _name in __all__:  # tracebacks and pickles must not name the private modules
    globals()[_name].__module__ = __name__
