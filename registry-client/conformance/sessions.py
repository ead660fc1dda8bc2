"""Starts the drivers, and sends commands to them.

A driver reads one JSON command per line: {"number", "session", "name", "args"}. It runs commands concurrently, and
prints {"number", "result"} or {"number", "error"} for each. Warnings go to standard error. A session has one client,
with at most one registration and one view. Times are in seconds.

    connect    urls, addresses (gRPC), namespace, token_file, ca_file, cert_file, key_file
    register   service, id, uri, ttl, warmup, zone, tags, exclusive_tags, metadata
    update     status, weight, metadata; returns once the registry has confirmed them
    state      returns the state and the lease id of the registration
    watch      service, selector, zone, passing_only
    instances  returns the ids that get traffic
    tags       returns the tags of each of them, joined by spaces (not for Java)
    stale      returns true if the view is not connected
    lookup     service, selector, passing_only; returns ids
    choose     count, failing (ids whose calls fail), hanging (an id without results); returns the count for each id
    call       sends an HTTP request to the watched service "orders" in the way of the guide, and returns the response
               body; stream (sends the body as a stream that can be read once); header (the value of a header);
               timeout (a deadline around the call, such as a context or a signal)
    call_function  the same with a function that is passed to the library's `call` (not for Go)
               body; stream; once (forbids repeating the function); throw (it throws an error with the text "unknown")
    measure    count; returns the nanoseconds per choice (not for Java)
    crash      reason; deregisters the instance as crashed (not for Java)
    close

In a driver, the host name BALANCERS resolves to BALANCER_ADDRESSES, always in that order.
"""

import itertools
import json
import os
import subprocess
import sys
import threading
from concurrent.futures import Future
from pathlib import Path
from typing import Any

from harness import LIBRARIES, PATIENCE, WORK, Json, Process, eventually, execute

URI = "http://127.0.0.1:9"
BALANCERS = "balancers.test"
BALANCER_ADDRESSES = ["127.0.0.2", "127.0.0.3"]
_numbers = itertools.count()


class CommandError(Exception):
    pass


def build_driver(language: str, libraries: Path = LIBRARIES) -> list[object]:
    """Returns the command that starts the driver."""
    drivers = libraries / "conformance/drivers"
    if language == "go":
        execute("go", "build", "-o", WORK / "driver", ".", cwd=drivers)
        return [WORK / "driver"]
    if language == "java":
        java = Path(os.environ["JAVA_HOME"], "bin/java") if os.environ.get("JAVA_HOME") else "java"
        flags = ["-XX:TieredStopAtLevel=1", f"-Dlogback.configurationFile={drivers}/logback.xml"]
        flags.append(f"-Djdk.net.hosts.file={LIBRARIES}/conformance/drivers/hosts")
        return [java, *flags, "-cp", libraries / "examples/target/dist/lib/*", drivers / "ConformanceDriver.java"]
    return ["node", drivers / "driver.mjs"] if language == "node" else [sys.executable, drivers / "driver.py"]


class Driver:
    def __init__(
        self, language: str, command: list[object] | None = None, libraries: Path = LIBRARIES, **options: Any
    ) -> None:
        self.language = language
        self._replies: dict[int, Future[Any]] = {}
        self._lock = threading.Lock()
        variables = {"PYTHONPATH": str(libraries / "python")}
        self.command = command or build_driver(language, libraries)
        self.process = Process(
            language, self.command, variables, stdin=subprocess.PIPE, stdout=subprocess.PIPE, **options
        )
        threading.Thread(target=self._read, daemon=True).start()

    def send(self, session: str, name: str, args: Json) -> Future[Any]:
        assert self.process.stdin
        number = next(_numbers)
        reply = self._replies.setdefault(number, Future())
        line = json.dumps({"number": number, "session": session, "name": name, "args": args}, default=str)
        with self._lock:
            self.process.stdin.write(f"{line}\n".encode())
            self.process.stdin.flush()
        return reply

    def _read(self) -> None:
        for reply in map(json.loads, self.process.stdout or []):
            future = self._replies.pop(reply["number"])
            if "error" in reply:
                future.set_exception(CommandError(reply["error"]))
            else:
                future.set_result(reply.get("result"))
        for future in list(self._replies.values()):
            future.set_exception(EOFError(f"the driver has exited; see {self.process.log}"))


class Session:
    def __init__(self, driver: Driver, **options: Any) -> None:
        self.driver = driver
        self.name = f"s{next(_numbers):06}"
        self("connect", **{"addresses": [], **options})

    def __call__(self, command: str, **args: Any) -> Any:
        return self.start(command, **args).result(2 * PATIENCE)

    def start(self, command: str, **args: Any) -> Future[Any]:
        return self.driver.send(self.name, command, args)

    def error(self, command: str, **args: Any) -> str:
        error = self.start(command, **args).exception(PATIENCE)
        assert isinstance(error, CommandError), f"{command} did not fail: {args}"
        return str(error)

    def register(self, **spec: Any) -> None:
        self("register", **{"service": "orders", "id": "a", "uri": URI, **spec})

    def await_state(self, state: str) -> None:
        eventually(lambda: self("state")[0], state)

    def await_instances(self, ids: str) -> None:
        eventually(lambda: self("instances"), ids.split())
