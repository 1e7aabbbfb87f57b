"""The default serializer of queues: pickles of plain data and common value types, which cannot run code when they are loaded."""

import io
import pickle
import sys
from collections.abc import Callable
from typing import Any

# The classes that a pickle may name. A pickle can also assign attributes to whatever it names, so these are either immutable or,
# like UUID, refuse that through __setstate__().
_CLASSES = {
    "builtins": {"bool", "bytearray", "bytes", "complex", "dict", "float", "frozenset", "int", "list", "range", "set", "slice",
                 "str", "tuple"},
    "collections": {"OrderedDict", "defaultdict", "deque"},
    "datetime": {"date", "datetime", "time", "timedelta", "timezone"},
    "decimal": {"Decimal"},
    "types": {"SimpleNamespace"},
    "uuid": {"UUID"},
    "zoneinfo": {"ZoneInfo"},
}
# A pickle may call these mutable classes, but gets no reference to them.
_PATHS = {"PosixPath", "PurePosixPath", "PureWindowsPath"}
_CONSTRUCTORS = {
    "collections": {"Counter"},
    "fractions": {"Fraction"},
    "ipaddress": {f"IPv{version}{kind}" for version in "46" for kind in ("Address", "Interface", "Network")},
    "pathlib": _PATHS,
}


def _zone_loader(owner: object, name: str) -> Callable[..., Any]:
    """Stands in for getattr(), with which ZoneInfo's pickles find their constructor."""
    if name != "_unpickle" or "zoneinfo" not in sys.modules or owner is not sys.modules["zoneinfo"].ZoneInfo:
        raise pickle.UnpicklingError("builtins.getattr is not plain data")
    return lambda key, _: sys.modules["zoneinfo"].ZoneInfo(key)


class _Unpickler(pickle.Unpickler):
    def find_class(self, module: str, name: str) -> Any:
        module = "pathlib" if module == "pathlib._local" else module  # as Python 3.13 writes it
        if name in _CLASSES.get(module, ()):
            return super().find_class(module, name)
        if name in _CONSTRUCTORS.get(module, ()):
            function = super().find_class(module, name)
        elif (module, name) == ("builtins", "getattr"):
            function = _zone_loader
        else:
            raise pickle.UnpicklingError(f"{module}.{name} is not plain data")
        return lambda *arguments: function(*arguments)


def loads(data: bytes) -> Any:
    return _Unpickler(io.BytesIO(data)).load()


def dumps(item: Any) -> bytes:
    """Raise TypeError if loads() would refuse the item."""
    data = pickle.dumps(item)
    if pickle.STACK_GLOBAL in data:  # only this opcode names a class or a function
        try:
            loads(data)
        except pickle.UnpicklingError as error:
            raise TypeError(
                f"cannot put this item: {error}; convert it, or pass serializer=pickle to the producers and the consumers,"
                " which lets any producer run code in the consumers"
            ) from None
    return data
