"""Finds the differences between two JSON values, field by field."""
import json
import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from typing import Any

ABSENT = "(absent)"
ORDER = "(order)"
# The fields that identify an element of a list, most specific first.
IDENTITIES = ("CheckID", "ServiceID", "instanceId", "name", "ID")


@dataclass(frozen=True)
class Difference:
    """A field that differs.

    `during` names the event or step that preceded the request. `row` is the real program's innermost object around the
    field, and `node` the Consul node that this object belongs to.
    """

    request: str
    during: str
    node: str = ""
    path: tuple[str, ...] = ()
    real: Any = ABSENT
    ours: Any = ABSENT
    row: Any = None

    @property
    def field(self) -> str:
        return self.path[-1] if self.path else ""

    def asks(self, pattern: str) -> bool:
        return re.search(pattern, self.request) is not None

    def is_at(self, pattern: str) -> bool:
        return re.search(f"(^|\\.)({pattern})$", ".".join(self.path)) is not None

    def kind(self) -> str:
        """Returns a description that is the same for all seeds and instances that show this difference."""
        endpoint = re.sub(r"(?i)(\?|/s\d+-).*", "", self.request)
        fields = ".".join("*" if re.search(r"s\d+-", part, re.I) else part for part in self.path)
        values = [value if isinstance(value, (str, int)) else type(value).__name__ for value in (self.real, self.ours)]
        return re.sub(r"(?<!\d)(\d{1,2}|\d{4,})(?!\d)|web|db", "#", f"{endpoint} {self.node} {fields} {values}")

    def __str__(self) -> str:
        real, ours = (json.dumps(value, ensure_ascii=False)[:300] for value in (self.real, self.ours))
        where = f"{self.request} [{self.node}] {'.'.join(self.path)}"
        return f"{where}, after {self.during}\n        real: {real}\n        ours: {ours}"


@dataclass(frozen=True)
class Intended:
    """A difference that is no fault: a row of the reference page, and the test that recognizes it.

    `covers` is None if the difference would leave the two systems in different states, so that the steps avoid it.
    """

    subject: str
    real: str
    ours: str
    covers: Callable[[Difference], bool] | None


def compare(at: Difference, real: Any, ours: Any) -> Iterator[Difference]:
    """Yields the differences below `at`. Lists of objects are matched by identity, and their order is one field."""
    if real == ours:
        return
    if isinstance(real, list) and isinstance(ours, list) and all(isinstance(each, dict) for each in real + ours):
        by_identity = [{identity(each): each for each in side} for side in (real, ours)]
        if [len(side) for side in by_identity] == [len(real), len(ours)]:
            real, ours = by_identity
            orders = [key for key in real if key in ours], [key for key in ours if key in real]
            if orders[0] != orders[1]:
                yield replace(at, path=(*at.path, ORDER), real=orders[0], ours=orders[1])
    if isinstance(real, dict) and isinstance(ours, dict):
        node = node_of(real) or at.node
        for key in real | ours:
            left, right = real.get(key, ABSENT), ours.get(key, ABSENT)
            if left != right:
                yield from compare(Difference(at.request, at.during, node, (*at.path, key), row=real), left, right)
    else:
        yield replace(at, node=node_of(real) or node_of(ours) or at.node, real=real, ours=ours)


def identity(element: dict[str, Any]) -> str:
    if isinstance(element.get("Service"), dict):
        return f"{node_of(element)}/{element['Service']['ID']}"
    if "Node" in element:
        return f"{node_of(element)}/{element.get('CheckID') or element.get('ServiceID', '')}"
    return next((element[key] for key in IDENTITIES if key in element), "")


def node_of(value: Any) -> str:
    node = value.get("Node") if isinstance(value, dict) else None
    return node if isinstance(node, str) else node_of(node) if node else ""
