#!/usr/bin/env python3
"""Registers an instance and watches a service. docs/reference/client-libraries.md has the environment variables."""

import os
import queue
import signal
import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "python"))  # not needed if the library is installed

from service_registry import Client, InstanceSpec, Registration, RegistryError, View


def say(line: str) -> None:
    print(f"{line}\n", end="", flush=True)  # one write, so that the lines of two threads do not mix


def show(view: View) -> None:
    say(f"instances of {view.service}: [{', '.join(f'{each.id} {each.uri}' for each in view.instances)}]")


def run(service: str, instance_id: str, uri: str, watched: str) -> None:
    spec = InstanceSpec(service, uri, id=instance_id, ttl=int(os.environ.get("REGISTRY_TTL_MILLIS") or 15000) / 1000)
    changes: queue.Queue[Registration] = queue.Queue()
    with Client() as client:
        client.view(watched, on_change=show)
        client.register(spec, on_change=changes.put).wait(timeout=None)
        while True:
            registration = changes.get()
            say(f"{registration.state} with lease {registration.lease_id}")


if __name__ == "__main__":
    if len(sys.argv) != 5:
        say("usage: client.py SERVICE INSTANCE_ID URI WATCHED_SERVICE")
        sys.exit(2)
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # raises KeyboardInterrupt, as Ctrl-C does
    try:
        run(*sys.argv[1:])
    except KeyboardInterrupt:
        say("deregistered")
    except (RegistryError, ValueError) as error:
        say(f"failed: {error}")
        sys.exit(1)
