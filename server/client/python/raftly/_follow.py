"""Implements Client.follow. A watch runs from before the first page, and its changes are applied between the pages.

Pages are linearizable, so each one contains all changes that the watch has delivered before it. A change that is older
than a page can set a key back, but the watch also delivers the later changes of that key. So once the watch has reached
the index of the last page, every key has the value of its last change, and the map equals the store.
"""

from __future__ import annotations

import contextlib
from collections.abc import Generator, Iterable, Iterator, Mapping
from dataclasses import dataclass
from types import MappingProxyType
from typing import Callable, Optional, Union

from ._errors import Error, Gone, Unavailable
from ._results import Change, KeyValue, Page
from ._waits import Stop, sleep

# Starts a watch after an id, or now. It yields changes, and the ids of events without a change. While the second
# argument returns true, it yields "" instead of waiting for the next event.
Watch = Callable[[str, Callable[[], bool]], Generator[Union[Change, str], None, None]]
# The index of a log entry and all its changes, or None if the watch has nothing ready.
Entries = Iterator[Optional[tuple[int, list[Change]]]]

_RETRY_PAUSE = 0.25


@dataclass(frozen=True)
class PrefixCopy:
    """All keys with a prefix, exactly as the store had them at the log index `index`."""

    # Read-only, and valid until the iteration continues. A key's `remaining` counts from when the client received it.
    keys: Mapping[str, KeyValue]
    index: int
    changed: frozenset[str]  # the keys that were written or deleted since the previous copy; at first, all keys
    error: Error | None  # set if the client has lost contact, so that `keys` may be outdated


class Follower:
    def __init__(self, watch: Watch, read_page: Callable[[str], Page], stop: Stop):
        self._watch, self._read_page, self._stop = watch, read_page, stop
        self._keys: dict[str, KeyValue] = {}
        self._index: int | None = None  # None until the first copy is complete
        self._must_read_keys = True
        self._has_more_pages = False
        self._error: Error | None = None

    def run(self) -> Iterator[PrefixCopy]:
        while True:
            try:
                yield from self._follow_one_watch()
            except (Gone, Unavailable) as error:
                if isinstance(error, Gone) and not self._must_read_keys:
                    self._must_read_keys = True
                    continue
                if self._index is None and isinstance(error, Unavailable):
                    raise
                if self._index is not None and self._error is None:
                    yield self._report(self._index, (), error)
                sleep(_RETRY_PAUSE, self._stop)

    def _follow_one_watch(self) -> Iterator[PrefixCopy]:
        self._has_more_pages = False
        last_id = "" if self._must_read_keys else str(self._index)
        with contextlib.closing(self._watch(last_id, lambda: self._has_more_pages)) as events:
            entries = _whole_entries(events)
            if self._must_read_keys:
                yield self._read_copy(entries)
            for index, changes in filter(None, entries):
                if self._index is None or index < self._index or (changes and index == self._index):
                    continue  # the pages have contained it
                self._index = index
                _apply(changes, self._keys)
                if changes or self._error:
                    yield self._report(index, (change.key for change in changes))

    def _read_copy(self, entries: Entries) -> PrefixCopy:
        newest, _ = next(filter(None, entries))  # opens the watch
        keys: dict[str, KeyValue] = {}
        position = 0  # `keys` has all changes up to this index
        after: str | None = ""
        while after is not None:
            page = self._read_page(after)
            if page.index < max(newest, position):
                raise Gone("a page of the keys has an older index than the previous response")
            if not after:
                position = page.index
            newest, after = page.index, page.next
            keys.update((found.key, found) for found in page.keys)
            self._has_more_pages = after is not None
            while position < newest and (entry := next(entries)):
                if entry[0] > position:
                    position = entry[0]
                    _apply(entry[1], keys)
        changed = self._keys.keys() - keys.keys()
        for key in changed:
            del self._keys[key]
        for key, found in keys.items():
            if (old := self._keys.get(key)) is None or (old.version, old.data) != (found.version, found.data):
                changed.add(key)
        self._keys.update(keys)
        self._must_read_keys = False
        return self._report(position, changed)

    def _report(self, index: int, changed: Iterable[str], error: Error | None = None) -> PrefixCopy:
        self._index, self._error = index, error
        return PrefixCopy(MappingProxyType(self._keys), index, frozenset(changed), error)


def _whole_entries(events: Iterator[Change | str]) -> Entries:
    changes: list[Change] = []
    for event in events:
        if not event:
            yield None
            continue
        number, dot, _ = (event if isinstance(event, str) else event.id).partition(".")
        # A server may go on to the next entry without the id that ends the previous one.
        if changes and changes[0].version != int(number):
            yield changes[0].version, changes
            changes = []
        if isinstance(event, Change):
            changes.append(event)
        if not dot:
            yield int(number), changes
            changes = []


def _apply(changes: list[Change], keys: dict[str, KeyValue]) -> None:
    for change in changes:
        if change.op == "delete":
            keys.pop(change.key, None)
        else:
            keys[change.key] = KeyValue(change.key, change.data, change.version, change.lease, change.remaining)
