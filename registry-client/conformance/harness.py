"""Processes, waiting, and the reporting of results."""

import contextlib
import os
import signal
import socket
import subprocess
import threading
import time
import traceback
from collections.abc import Callable, Iterable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

Json = dict[str, Any]

LIBRARIES = Path(__file__).resolve().parents[1]
CHECKOUT = LIBRARIES.parent
WORK = LIBRARIES / "target" / os.environ.get("CONFORMANCE_DIRECTORY", "conformance")
PATIENCE = float(os.environ.get("CONFORMANCE_PATIENCE", 60))

# A developer's own settings must not reach the clients.
ENVIRONMENT = {
    **{name: value for name, value in os.environ.items() if not name.startswith("REGISTRY_")},
    "REGISTRYCTL_NO_BUILD": "1",
    "REGISTRY_CLASS_ARCHIVE": "off",
    "PYTHONDONTWRITEBYTECODE": "1",
    "CGO_ENABLED": "0",
    "GOTOOLCHAIN": "local",
    "GOFLAGS": "-buildvcs=false",
    "no_proxy": "127.0.0.1",
}

cleanup = contextlib.ExitStack()
results: list[bool] = []
_reservations: list[socket.socket] = []  # open until the process exits


def reserve_ports() -> Iterator[int]:
    """Yields ports that no other test uses. As in FreePorts.java, a listener on its first port reserves a block."""
    block = 64
    for first in range(10240, 32768, block):  # below the ephemeral range, so that no outgoing connection takes a port
        with contextlib.suppress(OSError):
            _reservations.append(socket.create_server(("127.0.0.1", first)))
            yield from range(first + 1, first + block)


_ports, _ports_lock = reserve_ports(), threading.Lock()


def free_port() -> int:
    while True:
        with _ports_lock, contextlib.suppress(OSError), socket.create_server(("127.0.0.1", port := next(_ports))):
            return port


def execute(*command: object, cwd: Path = WORK, **variables: str) -> str:
    done = subprocess.run(
        list(map(str, command)), cwd=cwd, env=ENVIRONMENT | variables, capture_output=True, text=True, timeout=900
    )
    assert done.returncode == 0, f"{command} failed:\n{done.stdout}{done.stderr}"
    return done.stdout


class Process(subprocess.Popen[bytes]):
    """A process group that logs to a file, and is killed at the end of the run."""

    def __init__(self, name: str, command: Iterable[object], variables: Mapping[str, str], **options: Any) -> None:
        self.log = WORK / f"{name}.log"
        with self.log.open("ab") as log:
            options = {"stdout": log, "stderr": log, "env": {**ENVIRONMENT, **variables}, **options}
            super().__init__(list(map(str, command)), start_new_session=True, **options)
        cleanup.callback(self.kill)

    def kill(self) -> None:
        if self.returncode is None:
            os.killpg(self.pid, signal.SIGKILL)
            self.wait()

    def printed(self, *words: str) -> bool:
        """Returns true if one line of the log has all the words."""
        return any(all(word in line for word in words) for line in self.log.read_text().splitlines())


def equal(actual: object, expected: object) -> None:
    assert actual == expected, f"expected {expected!r}, but got {actual!r}"


def eventually(read: Callable[[], object], expected: object = True, seconds: float = PATIENCE) -> None:
    start = time.monotonic()
    while (actual := read()) != expected and (elapsed := time.monotonic() - start) < seconds:
        time.sleep(min(0.5, 0.02 + elapsed / 4))
    equal(actual, expected)


def throughout(seconds: float, read: Callable[[], object], expected: object = True) -> None:
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        equal(read(), expected)
        time.sleep(min(1, seconds / 5))
    equal(read(), expected)


def concurrently[T](action: Callable[[T], Any], items: Iterable[T]) -> list[Any]:
    pool = ThreadPoolExecutor(200)
    try:
        return list(pool.map(action, items))
    finally:
        pool.shutdown(wait=False)


def report(name: str, scenario: Callable[[], object]) -> None:
    start = time.monotonic()
    try:
        note = scenario() or ""
        results.append(True)
        print(f"ok     {name} ({time.monotonic() - start:.0f} s) {note}\n", end="", flush=True)
    except Exception:
        results.append(False)
        print(f"FAILED {name}\n{traceback.format_exc()}", end="", flush=True)
