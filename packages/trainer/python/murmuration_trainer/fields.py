"""Typed reading of JSON that another program wrote."""

import json
from collections.abc import Mapping

from .errors import TrainerError


class Fields:
    """The fields of a JSON object; whatever is missing or of another type is told by its whole name."""

    def __init__(self, values: object, path: str) -> None:
        if not isinstance(values, Mapping):
            raise TrainerError(f"{path}: expected an object, got {_in_words(values)}")
        self.path = path
        self.values: Mapping[str, object] = values

    def has(self, name: str) -> bool:
        """Whether a field is there."""
        return self.values.get(name) is not None

    def text(self, name: str) -> str:
        """A string."""
        return self._read(name, str, "a string")

    def flag(self, name: str, default: bool = False) -> bool:
        """True or false; `default` where the field is missing."""
        return self._read(name, bool, "true or false") if self.has(name) else default

    def integer(self, name: str) -> int:
        """An integer."""
        return self._read(name, int, "an integer")

    def number(self, name: str) -> float:
        """A number."""
        return float(self._read(name, (int, float), "a number"))

    def object(self, name: str) -> "Fields":
        """An object."""
        return Fields(self.values.get(name), f"{self.path}.{name}")

    def objects(self, name: str) -> list["Fields"]:
        """A list of objects."""
        return [Fields(item, f"{self.path}.{name}[{index}]") for index, item in enumerate(self._list(name))]

    def integers(self, name: str) -> tuple[int, ...]:
        """A list of integers."""
        items = self._list(name)
        if not all(isinstance(item, int) and not isinstance(item, bool) for item in items):
            raise TrainerError(f"{self.path}.{name}: expected integers, got {_in_words(items)}")
        return tuple(items)

    def numbers(self, name: str) -> tuple[float, ...]:
        """A list of numbers."""
        items = self._list(name)
        if not all(isinstance(item, (int, float)) and not isinstance(item, bool) for item in items):
            raise TrainerError(f"{self.path}.{name}: expected numbers, got {_in_words(items)}")
        return tuple(map(float, items))

    def texts(self, name: str) -> tuple[str, ...]:
        """A list of strings."""
        items = self._read(name, list, "a list")
        texts = tuple(item for item in items if isinstance(item, str))
        if len(texts) < len(items):
            raise TrainerError(f"{self.path}.{name}: expected strings")
        return texts

    def _list(self, name: str) -> list[int]:
        return self._read(name, list, "a list")

    def _read[Value](self, name: str, kind: type[Value] | tuple[type[Value], ...], expected: str) -> Value:
        value = self.values.get(name)
        if isinstance(value, kind) and (kind is bool or not isinstance(value, bool)):
            return value
        raise TrainerError(f"{self.path}.{name}: expected {expected}, got {_in_words(value)}")


def _in_words(value: object) -> str:
    text = "nothing" if value is None else json.dumps(value, default=str)
    return text if len(text) <= 60 else f"{text[:60]}…"
