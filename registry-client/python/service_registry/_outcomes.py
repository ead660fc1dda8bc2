"""Determines what happened to a call from its response or exception, without importing the HTTP clients."""

import errno
import re
import socket
import ssl
from collections.abc import Iterator, Mapping
from http.client import BadStatusLine, IncompleteRead, LineTooLong
from traceback import walk_tb
from types import FrameType
from typing import Literal

Outcome = Literal["success", "failure", "cancelled", "none"]

MIN_DEADLINE_WAIT = 0.005  # a deadline that ends a call sooner had passed before the call

FAILURE_STATUSES = (502, 503, 504)
CONNECT_ERRORS = {
    "aiohttp.ClientConnectorError",
    "aiohttp.ConnectionTimeoutError",
    "httpx.ConnectError",
    "httpx.ConnectTimeout",
    "urllib3.ConnectTimeoutError",  # also the cause of the connection errors of requests
}
NETWORK_ERRORS = {
    "aiohttp.ClientConnectionError",
    "aiohttp.ClientPayloadError",
    "httpx.NetworkError",
    "httpx.RemoteProtocolError",
    "httpx.TimeoutException",
    "urllib3.MaxRetryError",
    "urllib3.ProtocolError",
    "urllib3.SSLError",
    "urllib3.TimeoutError",
}
NETWORK_TYPES = (ConnectionError, socket.gaierror, ssl.SSLError, BadStatusLine, IncompleteRead, LineTooLong)
NO_ROUTE = (errno.EHOSTUNREACH, errno.ENETUNREACH, errno.EHOSTDOWN)
STATUS_ERRORS = {"aiohttp.ClientResponseError", "urllib.HTTPError"}  # they have the status, but no response

# The HTTP clients wrap these in their network errors.
CALLER_ERRORS = {"httpx.PoolTimeout", "urllib3.ClosedPoolError", "urllib3.EmptyPoolError"}
CALLER_ERRNOS = (errno.EMFILE, errno.ENFILE, errno.ENOMEM, errno.ENOBUFS, errno.ENOENT, errno.EIO, errno.EISDIR)
# The functions in which a caller waits for a pooled connection, or for a semaphore of its own.
QUEUE_FUNCTIONS = {
    ("aiohttp", "_wait_for_available_connection"),
    ("anyio", "acquire"),
    ("asyncio", "acquire"),
    ("httpcore", "wait_for_connection"),
    ("threading", "acquire"),
    ("urllib3", "_get_conn"),
}
SOCKET_MODULES = re.compile(r"socket|ssl|gevent\._?(socket|ssl)\w*|httpcore\._backends\.\w+")

# Few errors refer to their request, so the body or the request is taken from an argument in the traceback.
BODY_ARGUMENTS = {
    ("aiohttp.client", "_request"): "data",
    ("http.client", "request"): "body",
    ("requests.adapters", "send"): "request",
    ("urllib3.connectionpool", "urlopen"): "body",
}
# The local variables that are set once an HTTP client follows a redirect.
REDIRECT_VARIABLES = {
    ("aiohttp.client", "_request"): "history",
    ("httpx._client", "_send_handling_redirects"): "response",
    ("requests.sessions", "resolve_redirects"): "hist",
    ("urllib.request", "http_error_302"): "newurl",
    ("urllib3.poolmanager", "urlopen"): "redirect_location",
}
# The functions that send one request of a client whose redirects are recognized.
REQUEST_FUNCTIONS = {
    ("aiohttp.client", "_request"),
    ("httpx._client", "_send_handling_redirects"),
    ("requests.sessions", "send"),
    ("urllib.request", "open"),
    ("urllib3.poolmanager", "urlopen"),
}
# The tables above also apply to these forks, which have kept the names of their classes and functions.
FORKS = {"httpx2": "httpx", "httpcore2": "httpcore"}


def causes(error: BaseException | None, outer: BaseException | None) -> list[BaseException]:
    """Returns an error and its causes. `outer` was already being handled before the call, so it is no cause."""
    chain: list[BaseException] = []
    while error is not None and error is not outer and error not in chain:
        chain.append(error)
        error = error.__cause__ or error.__context__
    return chain


def judge_result(result: object) -> Outcome:
    status = _status(result) or _status(_attribute(result, "response"))
    return "failure" if status in FAILURE_STATUSES else "success"


def judge_error(chain: list[BaseException], waited: float) -> Outcome:
    """Returns the outcome of a call that has raised an error with these causes after `waited` seconds."""
    if any(map(_is_callers_fault, chain)) or (any(map(_is_connect_failure, chain)) and _was_redirected(chain)):
        return "none"
    if chain and not isinstance(chain[0], Exception) and not _is_deadline(chain[0]):
        return "cancelled"  # its causes prove nothing: every wait for TLS data has an SSLWantReadError
    responses = [each if _is_any(each, STATUS_ERRORS) else _attribute(each, "response") for each in chain]
    if any(_status(each) in FAILURE_STATUSES for each in (*responses, *chain)):
        return "failure"
    if any(_is_network_error(each) or _is_interruption(each, waited) for each in chain):
        return "failure"
    return "success" if any(map(_status, responses)) else "none"


def is_unsent(chain: list[BaseException]) -> bool:
    """Returns true if an error with these causes shows that the instance has not received the request."""
    return any(map(_is_connect_failure, chain)) and not _was_redirected(chain)


def is_one_known_request(chain: list[BaseException]) -> bool:
    """Returns true if these causes come from a single request of a known client, so that `is_unsent` is reliable."""
    frames = {frame for error in chain for frame in _frames(error)}
    return sum((_module(frame), frame.f_code.co_name) in REQUEST_FUNCTIONS for frame in frames) == 1


def _was_redirected(chain: list[BaseException]) -> bool:
    for frame in (frame for error in chain for frame in _frames(error)):
        name = REDIRECT_VARIABLES.get((_module(frame), frame.f_code.co_name))
        if name and frame.f_locals.get(name):
            return True
    return False


def _is_connect_failure(error: BaseException) -> bool:
    # urllib sets `reason` only if the request could not be sent.
    no_route = _attribute(_attribute(error, "reason"), "errno") in NO_ROUTE
    return no_route or isinstance(error, (ConnectionRefusedError, socket.gaierror)) or _is_any(error, CONNECT_ERRORS)


def had_stream(error: BaseException) -> bool:
    """Returns true if the failed request had a stream or a multipart body. Building either may consume its source."""
    if _is_any(request := _attribute(error, "request"), {"httpx.Request"}):
        return _is_stream(_attribute(request, "stream"), _attribute(request, "headers"))
    for frame in _frames(error):
        name = BODY_ARGUMENTS.get((_module(frame), frame.f_code.co_name))
        if name and _is_stream(frame.f_locals.get(name), frame.f_locals.get("headers")):
            return True
    return False


def _is_stream(body: object, headers: object) -> bool:
    if _is_any(body, {"requests.PreparedRequest"}):
        body, headers = _attribute(body, "body"), _attribute(body, "headers")
    for name, value in headers.items() if isinstance(headers, Mapping) else ():
        if str(name).lower() == "content-type" and "multipart/" in str(value).lower():
            return True
    return not _is_plain(body)


def _is_plain(body: object) -> bool:
    if isinstance(body, (Mapping, list, tuple)):  # the fields of a form, or chunks
        return all(map(_is_plain, body.values() if isinstance(body, Mapping) else body))
    if _is_any(body, {"aiohttp.FormData"}):
        return not _attribute(body, "is_multipart")
    if _is_any(body, {"aiohttp.BytesPayload", "httpx.ByteStream"}):
        return not _is_any(body, {"aiohttp.StringIOPayload"})
    return body is None or isinstance(body, (str, bytes, bytearray, memoryview, int, float))


def _is_callers_fault(error: BaseException) -> bool:
    if isinstance(error, (KeyboardInterrupt, SystemExit, GeneratorExit)) or _is_any(error, CALLER_ERRORS):
        return True
    if isinstance(error, OSError) and not isinstance(error, (ssl.SSLError, socket.gaierror)):  # their codes differ
        if error.errno in CALLER_ERRNOS and not _is_any(error, NETWORK_ERRORS):  # aiohttp copies the code of its cause
            return True
    return any((_module(each).partition(".")[0], each.f_code.co_name) in QUEUE_FUNCTIONS for each in _frames(error))


def _is_network_error(error: BaseException) -> bool:
    no_route = isinstance(error, OSError) and error.errno in NO_ROUTE
    return no_route or isinstance(error, NETWORK_TYPES) or _is_any(error, CONNECT_ERRORS | NETWORK_ERRORS)


def _is_interruption(error: BaseException, waited: float) -> bool:
    """Returns true if a timeout or a signal handler ended the wait for the instance."""
    in_socket = any(SOCKET_MODULES.fullmatch(_module(frame)) for frame in _frames(error))
    return (in_socket or _is_deadline(error)) and waited >= MIN_DEADLINE_WAIT


def _is_deadline(error: BaseException) -> bool:
    return any(re.search("(?i)timeout|timelimit|deadline", each.__name__) for each in type(error).__mro__)


def _status(response: object) -> int:
    status = _attribute(response, "status_code") or _attribute(response, "status")
    return status if isinstance(status, int) else 0


def _attribute(value: object, name: str) -> object:
    try:
        return getattr(value, name, None)
    except Exception:  # a property, such as the request of an HTTPX error that has none
        return None


def _frames(error: BaseException) -> Iterator[FrameType]:
    return (frame for frame, _ in walk_tb(error.__traceback__))


def _module(frame: FrameType) -> str:
    package, dot, rest = str(frame.f_globals.get("__name__")).partition(".")
    return _package(package) + dot + rest


def _package(module: str) -> str:
    package = module.partition(".")[0]
    return FORKS.get(package, package)


def _is_any(value: object, names: set[str]) -> bool:
    return any(f"{_package(each.__module__)}.{each.__name__}" in names for each in type(value).__mro__)
