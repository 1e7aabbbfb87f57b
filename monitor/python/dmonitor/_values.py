"""The lists and dictionaries that a monitor's owner has read or assigned, whose changes must be written back."""

import errno
import json
import re
from collections import Counter, deque
from typing import Any, NamedTuple, Protocol

from ._library import Error

OUTDATED_MAX = 16

_to_text = json.JSONEncoder(separators=(",", ":"), ensure_ascii=False).encode
_NON_STRING_KEY = re.compile(r'"(?:-?[0-9][0-9.e+-]*|true|false|null)":')  # what a key that was no string becomes


def to_json(value: Any) -> bytes:
    text = _to_text(value)
    if _NON_STRING_KEY.search(text):
        json.loads(text, object_pairs_hook=_refuse_equal_keys)
    return text.encode()


def _refuse_equal_keys(pairs: list[tuple[str, Any]]) -> None:
    for key, count in Counter(key for key, _ in pairs).items():
        if count > 1:
            raise TypeError(f"JSON stores keys as strings, so a dictionary cannot have both {key} and {key!r}; use string keys")


def _from_json(data: bytes) -> Any:
    try:
        return json.loads(data)
    except ValueError:
        raise ValueError(f"the variable is not valid JSON (it starts with {data[:40]!r}): read it through .raw") from None


class Store(Protocol):
    def get(self, variable: str) -> bytes | None: ...

    def set(self, variable: str, value: bytes) -> None: ...


class _Shared(NamedTuple):
    value: Any
    data: bytes  # the variable's bytes when `value` last matched them

    def has_changed(self) -> bool:
        """Another writer may have formatted the JSON differently, so compare with our own encoding too."""
        text = _to_text(self.value)
        return text.encode(errors="surrogatepass") != self.data and text != _to_text(json.loads(self.data))


class Values:
    def __init__(self) -> None:
        self._shared: dict[str, _Shared] = {}
        self._outdated: deque[tuple[str, _Shared]] = deque(maxlen=OUTDATED_MAX)

    def read(self, store: Store, name: str) -> Any:
        data = store.get(name)
        if data is None:
            raise KeyError(name)
        if self._is_current(name, data):
            return self._shared[name].value
        value = _from_json(data)
        self._share(name, value, data)
        return value

    def write(self, store: Store, name: str, value: Any) -> None:
        store.set(name, data := to_json(value))
        self.forget(name)
        self._share(name, value, data)

    def forget(self, name: str) -> None:
        """The owner has replaced or deleted the variable, so its former value is the owner's private object."""
        self._shared.pop(name, None)
        for entry in [entry for entry in self._outdated if entry[0] == name]:
            self._outdated.remove(entry)

    def _share(self, name: str, value: Any, data: bytes) -> None:
        if isinstance(value, (list, dict, tuple)):
            self._shared[name] = _Shared(value, data)

    def _is_current(self, name: str, data: bytes | None) -> bool:
        """Whether `name` has a shared value that stems from `data`. Other clients can change the variable during a wait."""
        if name in self._shared and self._shared[name].data != data:
            self._outdated.append((name, self._shared.pop(name)))
        return name in self._shared

    def write_back(self, store: Store, names: list[str] | None = None) -> None:
        for name in [*self._shared] if names is None else names:
            if name in self._shared and self._is_current(name, store.get(name)) and self._shared[name].has_changed():
                self.write(store, name, self._shared[name].value)
        for name, outdated in self._outdated if names is None else ():
            if outdated.has_changed():
                raise Error(
                    errno.EINVAL,
                    f"cannot write variable {name!r}: the program changed a value that a wait or a rollback had outdated;"
                    " read the variable again after those",
                )

    def undo(self, store: Store) -> None:
        """After a rollback, stop writing back the values that differ from their variables."""
        self._outdated.clear()
        for name, shared in [*self._shared.items()]:
            try:
                if shared.has_changed() or store.get(name) != shared.data:
                    self._outdated.append((name, _Shared(self._shared.pop(name).value, to_json(shared.value))))
            except (TypeError, ValueError, RecursionError):
                self._shared.pop(name, None)
