"""Decodes the server-sent events of a watch, and applies them to a copy of a service."""

import dataclasses
import time
from collections.abc import Iterator
from http.client import HTTPResponse

from ._balancer import passing
from ._model import Instance, Json, decode_instance
from ._transport import MAX_MESSAGE_BYTES

RETENTION_WITHOUT_TTL = 300


def read_events(response: HTTPResponse) -> Iterator[dict[str, str]]:
    event: dict[str, str] = {}
    while (line := response.readline(MAX_MESSAGE_BYTES)).endswith(b"\n"):
        name, colon, value = line.decode().rstrip("\r\n").partition(":")
        if name or colon:
            event[name] = (event.get(name, "") if name == "data" else "") + value.removeprefix(" ")
        else:
            yield event
            event = {}


class Replica:
    """The instances of a service at one position of a watch. Not thread-safe."""

    def __init__(self, passing_only: bool, selective: bool) -> None:
        self.passing_only, self._selective = passing_only, selective
        self.position = ""
        self.instances: dict[str, Instance] = {}
        self.elsewhere: list[str] = []  # the services of that name, if this one has been missing since the snapshot
        self.parts: list[Json] = []  # of an incomplete snapshot or change
        self._cluster = ("", "")
        self._revision = 0
        self._retained: dict[str, float] = {}  # the deadlines of instances that are missing after a data loss

    def apply(self, kind: str, message: Json, position: str) -> bool:
        """Returns true if the message completes an update."""
        if kind == "resync":
            self.parts = []
        self.parts += message.get("instances", []) + message.get("events", [])
        if kind == "synced":
            self._apply_snapshot(message["header"])
            self.elsewhere = [
                f"{namespace}/{each['service']}"
                for each in message.get("services", ())
                for namespace in each.get("other_namespaces", ())
            ]
        elif kind == "changes" and not message["continues"]:
            self._apply_changes()
            self._revision, self.elsewhere = int(message["to_revision"]), []
        elif kind != "bookmark" or self.parts:
            return False
        self.parts, self.position = [], position or self.position
        return True

    def sorted(self) -> list[Instance]:
        instances = sorted(self.instances.values(), key=lambda each: each.id)
        return passing(instances) if self.passing_only else instances

    def expire(self) -> bool:
        """Drops the retained instances that have had time to register again. Returns true if there were any."""
        expired = [key for key, deadline in self._retained.items() if deadline <= time.monotonic()]
        for key in expired:
            del self._retained[key], self.instances[key]
        return bool(expired)

    def _apply_snapshot(self, header: Json) -> None:
        current = {each.id: each for each in (decode_instance(part, header) for part in self.parts)}
        cluster, revision = (header["cluster_id"], header["founding_id"]), int(header["revision"])
        if (cluster != self._cluster or revision < self._revision) and not self.passing_only:
            for each in list(self.instances.values()):
                # Another instance may get its exclusive tags, and a selector may have matched one of them.
                tags = tuple(tag for tag in each.tags if tag not in each._claims)
                if tags == each.tags or not self._selective:
                    self.instances[each.id] = dataclasses.replace(each, tags=tags)
                    self._retained.setdefault(each.id, time.monotonic() + (each._ttl or RETENTION_WITHOUT_TTL))
        self._retained = {key: deadline for key, deadline in self._retained.items() if key not in current}
        self.instances = {**current, **{key: self.instances[key] for key in self._retained}}
        self._cluster, self._revision = cluster, revision

    def _apply_changes(self) -> None:
        for event in self.parts:
            key = event["key"]["instance_id"]
            self._retained.pop(key, None)
            if event["kind"] == "WATCH_EVENT_KIND_LEFT":
                self.instances.pop(key, None)
            elif "instance" in event:
                self.instances[key] = decode_instance(event["instance"], {})
