"""Runs and registers a uWSGI server.

A parent process owns the registration, because uWSGI's master runs no Python code before it stops its workers.
"""

import os
import secrets
import signal
import subprocess
import tempfile
import time
from collections.abc import Sequence
from contextlib import ExitStack, suppress
from pathlib import Path

from . import Client, InstanceSpec, _crash
from ._model import require, split_service
from ._server import MAX_SHUTDOWN_TIME, POLL_INTERVAL, ServerRegistration

_TOUCH_INTERVAL = 3600  # keeps the state file from being removed as an old temporary file


def run(command: Sequence[str], client: Client, spec: InstanceSpec) -> int:
    """Runs a command such as `["uwsgi", "--ini", "uwsgi.ini"]`, and returns its exit code. Call it in the main thread.

    Registers once a worker accepts requests. After SIGTERM or SIGINT, it drains, lets the workers finish their requests
    for up to 30 seconds, and deregisters. It passes on SIGHUP, which reloads uWSGI, and SIGUSR1.
    """
    require(command and not isinstance(command, str), "command", command, "a list such as ['uwsgi', 'uwsgi.ini']")
    server = ServerRegistration(client, spec)
    signals: list[int] = []
    with ExitStack() as stack:
        for number in signal.SIGTERM, signal.SIGINT, signal.SIGHUP, signal.SIGUSR1:
            stack.callback(signal.signal, number, signal.signal(number, lambda received, _: signals.append(received)))
        state = _create_state_file(stack.enter_context(tempfile.TemporaryDirectory(prefix="service-registry-")))
        stack.callback(server.close)
        reported = client._transport.service or split_service(spec.service)[1]
        environment = {"REGISTRY_REPORTED_SERVICE": reported, **os.environ}
        process = subprocess.Popen([*command, *_options(state)], env=environment)
        stack.callback(_stop, process)
        started = False
        while process.poll() is None and not {signal.SIGTERM, signal.SIGINT} & set(signals):
            if signals and signals[0] in (signal.SIGHUP, signal.SIGUSR1) and started:  # earlier, they would end uWSGI
                process.send_signal(signals.pop(0))
            if text := _read_state(state):
                if started and text == "starting":
                    server.reload(client, spec)
                started = text == "accepting"
            server.poll(started)
            time.sleep(POLL_INTERVAL)
        if process.poll() == 0 and not started and not signals:
            raise RuntimeError("uWSGI has exited before it accepted requests; do not use its option daemonize")
        if not signals and (crash := _crash.of_exit_code(process.poll() or 0)):
            server.close(crash)
        server.drain()
    return process.returncode


def _options(state: Path) -> list[str]:
    return [
        *("--master", "--enable-threads", "--need-app", "--no-orphans"),
        *("--hook-asap", f"write:{state} starting"),  # also after each reload
        *("--hook-accepting", f"write:{state} accepting"),
        *("--hook-master-start", f"unix_signal:{signal.SIGTERM:d} gracefully_kill_them_all"),
    ]


def _create_state_file(directory: str) -> Path:
    """The workers may run as another user. The random name keeps users who cannot see the command from writing."""
    os.chmod(directory, 0o711)
    (state := Path(directory, secrets.token_hex(16))).touch()
    state.chmod(0o666)
    return state


def _read_state(state: Path) -> str:
    """Returns an empty string while uWSGI is writing."""
    with suppress(OSError):
        if time.time() - state.stat().st_mtime > _TOUCH_INTERVAL:
            state.touch()
        return state.read_text()
    return ""


def _stop(process: subprocess.Popen[bytes]) -> None:
    process.terminate()
    try:
        process.wait(MAX_SHUTDOWN_TIME)
    except subprocess.TimeoutExpired:
        process.kill()  # with --no-orphans, this also ends the workers
        process.wait()
