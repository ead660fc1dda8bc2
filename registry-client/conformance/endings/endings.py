"""Registers the service that its argument names. At the end of its input, it ends in the way of that name."""

import asyncio
import atexit
import contextlib
import signal
import sys

from service_registry import Client, InstanceSpec

ending, client = sys.argv[1], Client()
registration = client.register(InstanceSpec(ending, "http://127.0.0.1:9"))
sys.stdin.read()


async def fail_in_a_coroutine() -> None:
    try:
        raise LookupError("secret")
    finally:
        await client.aclose()


if ending == "uncaught":
    raise LookupError("secret")
elif ending == "with":
    with client:
        raise LookupError("secret")
elif ending == "async-finally":
    asyncio.run(fail_in_a_coroutine())
elif ending == "atexit":
    atexit.register(client.close)
    raise LookupError("secret")
elif ending.startswith("exit-"):
    try:
        sys.exit(int(ending.removeprefix("exit-")))
    finally:
        registration.close()
elif ending == "explicit":
    registration.close_as_crashed("no disk & no luck")
elif ending == "interrupt":
    with contextlib.suppress(KeyboardInterrupt), client:
        raise KeyboardInterrupt
elif ending == "interrupt-exits-1":
    with client:
        try:
            raise KeyboardInterrupt
        except KeyboardInterrupt:
            sys.exit(1)
elif ending == "handler-exits-15":
    signal.signal(signal.SIGTERM, lambda number, _: sys.exit(number))
    with client:
        signal.raise_signal(signal.SIGTERM)
elif ending == "signal-during-except":
    signal.signal(signal.SIGTERM, lambda *_: client.close())
    try:
        raise LookupError("handled")
    except LookupError:
        signal.raise_signal(signal.SIGTERM)
