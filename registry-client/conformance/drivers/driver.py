"""Drives the Python library. ../sessions.py describes the commands."""

from __future__ import annotations

import asyncio
import json
import os
import sys
import threading
import time
from collections import Counter, defaultdict
from typing import Any
from urllib.request import urlopen

from service_registry import Client, InstanceSpec


class Session:
    def connect(self, addresses: list[str], **options: Any) -> None:
        self.client = Client(**options)

    def register(self, **spec: Any) -> None:
        self.registration = self.client.register(InstanceSpec(**spec))

    def update(self, **changes: Any) -> None:
        self.registration.update(**changes)
        self.registration.wait()

    def state(self) -> list[str]:
        return [self.registration.state, self.registration.lease_id]

    def watch(self, **query: Any) -> None:
        self.view = self.client.view(**query)

    def instances(self) -> list[str]:
        return [each.id for each in self.view.instances]

    def stale(self) -> bool:
        return self.view.stale

    def lookup(self, **query: Any) -> list[str]:
        return [each.id for each in asyncio.run(self.client.alookup(**query))]

    def choose(self, count: int, failing: str = "", hanging: str = "") -> Counter[str]:
        counts: Counter[str] = Counter()
        for _ in range(count):
            choice = self.view.choose()
            counts[choice.instance.id] += 1
            if choice.instance.id in failing.split():
                choice.failed()
            elif choice.instance.id != hanging:
                choice.succeeded()
        return counts

    def call(self, body: str = "") -> str:
        with self.view.call(lambda instance: urlopen(f"{instance.uri}/", body.encode() or None, 30)) as response:
            return str(response.read().decode())

    def measure(self, count: int) -> float:
        start = time.perf_counter_ns()
        for _ in range(count):
            self.view.choose().succeeded()
        return (time.perf_counter_ns() - start) / count

    def fork(self, delay: float, expected: list[str]) -> int:
        """Returns 0 if a child that first uses the view after the delay finds these instances."""
        if child := os.fork():
            return os.waitpid(child, 0)[1]
        try:
            time.sleep(delay)
            with self.client:
                found = self.instances()
            os._exit(found != expected)
        finally:
            os._exit(2)

    def close(self) -> None:
        self.client.close()


def execute(session: Session, command: dict[str, Any]) -> None:
    try:
        reply = {"result": getattr(session, command["name"])(**command["args"])}
    except Exception as error:
        reply = {"error": str(error)}
    with output:
        print(json.dumps({"number": command["number"], **reply}), flush=True)


output = threading.Lock()
sessions: defaultdict[str, Session] = defaultdict(Session)
for command in map(json.loads, sys.stdin):
    threading.Thread(target=execute, args=(sessions[command["session"]], command), daemon=True).start()
