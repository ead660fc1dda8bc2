"""Classifies the responses and exceptions of the common HTTP clients, without importing them."""

from __future__ import annotations

import asyncio
import errno
import socket
from http.client import HTTPException

CONNECT_ERRORS = {
    "aiohttp.ClientConnectorError",
    "aiohttp.ConnectionTimeoutError",
    "httpx.ConnectError",
    "httpx.ConnectTimeout",
    "urllib3.ConnectTimeoutError",  # also the cause of the connection errors of requests
}
NETWORK_ERRORS = {"aiohttp.ClientConnectionError", "httpx.TransportError", "urllib3.HTTPError"}


def causes(error: BaseException | None, outer: BaseException | None) -> list[BaseException]:
    """Returns an error and its causes. `outer` was already being handled before the call, so it is no cause."""
    chain: list[BaseException] = []
    while error is not None and error is not outer and error not in chain:
        chain.append(error)
        error = error.__cause__ or error.__context__
    return chain


def is_connect_failure(error: BaseException) -> bool:
    # urllib sets `reason` only if the request could not be sent.
    no_route = getattr(getattr(error, "reason", None), "errno", None) in (errno.EHOSTUNREACH, errno.ENETUNREACH)
    return no_route or isinstance(error, (ConnectionRefusedError, socket.gaierror)) or _is_any(error, CONNECT_ERRORS)


def is_failure(outcome: object) -> bool:
    """Returns true if a response or an exception counts toward the ejection of the instance."""
    response = getattr(outcome, "response", outcome)
    status = getattr(response, "status_code", None) or getattr(response, "status", None)
    if isinstance(status, int):
        return status in (502, 503, 504)
    if _is_any(outcome, {"requests.InvalidJSONError"}):  # an OSError, although the instance has responded
        return False
    return isinstance(outcome, (OSError, HTTPException, asyncio.TimeoutError)) or _is_any(outcome, NETWORK_ERRORS)


def _is_any(value: object, names: set[str]) -> bool:
    return any(f"{each.__module__.partition('.')[0]}.{each.__name__}" in names for each in type(value).__mro__)
