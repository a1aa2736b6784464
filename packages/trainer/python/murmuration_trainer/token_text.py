"""The peer's text as its token files hold it, cut into windows."""

from collections.abc import Sequence
from hashlib import sha256

import numpy as np
from numpy.typing import NDArray

from .errors import TrainerError
from .run import Text, TextPart

Tokens = NDArray[np.int64]

FEISTEL_ROUNDS = 4


def _random_integers(seed: str, count: int) -> list[int]:
    """Of 32 bits each."""
    return [int(value) for value in np.frombuffer(sha256(seed.encode()).digest(), dtype="<u4")[:count]]


class TokenStream:
    """Parts of a file, one after another."""

    def __init__(self, text: Text) -> None:
        self._file = np.asarray(np.memmap(text.file, dtype=f"<u{text.bits // 8}", mode="r"))
        self._parts = _joined(text.parts, text.bits // 8)
        self._begins = np.cumsum([0, *(part.tokens for part in self._parts)])
        self._unlearned = 1 << (text.bits - 1)
        self._token_bytes = text.bits // 8
        self.length = int(self._begins[-1])
        """In tokens."""
        end = max((part.start // self._token_bytes + part.tokens for part in self._parts), default=0)
        if end > len(self._file):
            raise TrainerError(f"{text.file}: expected at least {end} tokens, got {len(self._file)}")

    def read(self, start: int, count: int) -> tuple[Tokens, NDArray[np.bool_]]:
        """Tokens in a row, and which of them are read and not predicted."""
        pieces = []
        part = int(np.searchsorted(self._begins, start, side="right")) - 1
        while count > 0:
            first = start - int(self._begins[part])
            taken = min(count, self._parts[part].tokens - first)
            at = self._parts[part].start // self._token_bytes + first
            pieces.append(self._file[at : at + taken])
            start, count, part = start + taken, count - taken, part + 1
        stored = np.concatenate(pieces).astype(np.int64)
        return stored & (self._unlearned - 1), stored >= self._unlearned


def _joined(parts: Sequence[TextPart], token_bytes: int) -> list[TextPart]:
    """Parts that touch each other become one."""
    joined: list[TextPart] = []
    for part in parts:
        if joined and joined[-1].start + joined[-1].tokens * token_bytes == part.start:
            joined[-1] = TextPart(joined[-1].start, joined[-1].tokens + part.tokens)
        elif part.tokens > 0:
            joined.append(part)
    return joined


class Permutation:
    """An order of 0 … size - 1 that the seed decides: a Feistel network, walked until it is below `size`."""

    def __init__(self, size: int, seed: str) -> None:
        self._size = size
        self._half_bits = max(1, ((size - 1).bit_length() + 1) // 2)
        self._keys = _random_integers(seed, FEISTEL_ROUNDS)

    def place(self, index: int) -> int:
        """Where the one of an index stands."""
        place = self._encrypt(index)
        while place >= self._size:
            place = self._encrypt(place)
        return place

    def _encrypt(self, index: int) -> int:
        mask = (1 << self._half_bits) - 1
        left, right = index >> self._half_bits, index & mask
        for key in self._keys:
            left, right = right, left ^ (_mix(right ^ key) & mask)
        return left << self._half_bits | right


def _mix(value: int) -> int:
    value = value * 0x85EBCA6B & 0xFFFFFFFF
    value = (value ^ value >> 13) * 0xC2B2AE35 & 0xFFFFFFFF
    return value ^ value >> 16


class Windows:
    """Windows of `context` tokens without end, in an order that the seed decides.

    A pass over the text shows no token twice. Each one begins at another place, so that it cuts the text
    differently. Where it stands is one number.
    """

    def __init__(self, text: Text, context: int, seed: str, position: int = 0) -> None:
        self._stream = TokenStream(text)
        self._context = context
        self._ignored = text.ignored
        self._seed = seed
        self._spare = min(context, self._stream.length - context)
        if self._spare < 1:
            raise TrainerError(
                f"Not enough text: {self._stream.length} tokens, but training needs more than {context}."
            )
        self.count = (self._stream.length - self._spare) // context
        """Of one pass."""
        self.position = position
        """Windows given so far."""
        self._pass = -1

    def take(self, count: int) -> tuple[Tokens, Tokens]:
        """The next windows that have something to predict, and for each token the one that follows."""
        tokens = np.empty((count, self._context), dtype=np.int64)
        targets = np.empty_like(tokens)
        for row in range(count):
            for _ in range(self.count + 1):
                window, is_unlearned = self._next()
                if self._ignored is None or not is_unlearned[1:].all():
                    break
            else:
                raise TrainerError("Nothing to train on: all tokens are masked. Add answers or text.")
            tokens[row] = window[:-1]
            targets[row] = window[1:]
            if self._ignored is not None:
                targets[row][is_unlearned[1:]] = self._ignored
        return tokens, targets

    def _next(self) -> tuple[Tokens, NDArray[np.bool_]]:
        this_pass, index = divmod(self.position, self.count)
        if this_pass != self._pass:
            seed = f"{self._seed}/pass {this_pass}"
            self._pass = this_pass
            self._offset = _random_integers(f"{seed}/offset", 1)[0] % self._spare
            self._order = Permutation(self.count, seed)
        self.position += 1
        return self._stream.read(self._offset + self._order.place(index) * self._context, self._context + 1)
