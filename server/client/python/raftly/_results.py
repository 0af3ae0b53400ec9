"""The results of reads, writes and watches."""

from __future__ import annotations

from dataclasses import dataclass

from ._errors import Error


class _WithValue:
    """A result that may contain a value."""

    _data: bytes | None
    _WHY_NO_VALUE: str

    @property
    def has_value(self) -> bool:
        return self._data is not None

    @property
    def data(self) -> bytes:
        """The value as bytes. Raises Error unless `has_value` is true."""
        if self._data is None:
            raise Error(f"the result has no value, so check .has_value first: {self._WHY_NO_VALUE}")
        return self._data

    @property
    def value(self) -> str:
        """The value as text. Raises Error if it is not UTF-8, or if `has_value` is false."""
        try:
            return self.data.decode()
        except UnicodeDecodeError:
            raise Error("the value is not UTF-8 text: use .data to get its bytes") from None


@dataclass(frozen=True)
class VersionedValue(_WithValue):
    """The result of get, add or append. It lacks the value only if a retried add or append had already succeeded, and
    the cluster no longer stores the resulting value."""

    _data: bytes | None
    version: int  # the log index of the key's last change
    # Only get sets these two; see KeyValue.
    lease: int = 0
    remaining: float | None = None

    _WHY_NO_VALUE = "the write was executed, but the cluster no longer stored its result when it was retried"


@dataclass(frozen=True)
class KeyValue(_WithValue):
    key: str
    _data: bytes | None
    version: int
    lease: int = 0  # the lease to which the key is attached; 0: none
    # If the key has a time to live: for how many seconds it will at least still exist. To keep the deadline, pass this to
    # put as `ttl`. Less than one second is no valid `ttl`, so treat such a key as expired.
    remaining: float | None = None

    _WHY_NO_VALUE = "the keys were listed with values=False"


@dataclass(frozen=True)
class Page:
    keys: list[KeyValue]  # sorted in byte order, and all read at the same moment
    next: str | None  # pass it as `after` to get the next page; None on the last page
    index: int  # log index of the state that the page was read from

    def __bool__(self) -> bool:
        return bool(self.keys)


@dataclass(frozen=True, init=False)
class Change(_WithValue):
    id: str  # identifies the change; pass it as `last_id` to resume a watch after it
    op: str  # "put" or "delete"
    key: str
    _data: bytes | None
    version: int
    lease: int = 0  # see KeyValue
    remaining: float | None = None

    _WHY_NO_VALUE = "the change is a delete"

    # The generated constructor of a frozen class is slower, which a watch that catches up would notice.
    def __init__(self, id: str, op: str, key: str, _data: bytes | None, version: int, lease: int = 0,
                 remaining: float | None = None):
        vars(self).update(id=id, op=op, key=key, _data=_data, version=version, lease=lease, remaining=remaining)


@dataclass(frozen=True)
class StepResult(_WithValue):
    op: str
    key: str
    _data: bytes | None
    version: int  # 0: the key does not exist

    _WHY_NO_VALUE = "the step is a put, a delete, or a get of a missing key"


@dataclass(frozen=True)
class TransactionResult:
    succeeded: bool  # whether all conditions held, so that the `then` steps were executed
    index: int  # log index of the transaction: the new version of all changed keys
    _results: list[StepResult] | None

    def __bool__(self) -> bool:
        return self.succeeded

    @property
    def has_results(self) -> bool:
        """False only if the transaction was retried, and the cluster no longer stored its results."""
        return self._results is not None

    @property
    def results(self) -> list[StepResult]:
        """One result for each step that was executed. Raises Error unless `has_results` is true."""
        if self._results is None:
            raise Error("the transaction was executed, but the cluster no longer stored its results when it was "
                        "retried, so check .has_results first")
        return self._results
