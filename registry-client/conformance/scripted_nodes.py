"""HTTP servers that pass each request to a scenario, which writes the response."""

import contextlib
import json
import queue
import socket
import threading
import time
from collections.abc import Callable
from concurrent.futures import Future
from http import HTTPStatus
from http.client import parse_headers
from typing import Any

from harness import PATIENCE, Json, cleanup, equal, eventually
from sessions import BALANCER_ADDRESSES, BALANCERS, URI

LEASE = str(2**53 + 1)  # not representable as a double
HEADER = {"cluster_id": "c", "founding_id": "1", "node_id": "n1", "revision": "10", "registry_time_millis": "9000000"}
RETRY_MILLIS = {"NO_LEADER": 500, "NO_QUORUM": 500, "NOT_FRESH_ENOUGH": 200, "NOT_READY": 1000, "OVERLOADED": 500}

sent: list[Json] = []  # all messages, which mocks.py compares with those of a real node


def problem(status: int, reason: str, retry_after_millis: int = 0) -> Json:
    delay = retry_after_millis or RETRY_MILLIS.get(reason)
    standard = {"type": "about:blank", "title": HTTPStatus(status).phrase, "status": status, "detail": "scripted"}
    return {**standard, "reason": reason, "particulars": {"retry_after_millis": str(delay)} if delay else {}}


def instance(name: str, weight: int = 100, uri: str = URI, zone: str = "", **fields: Any) -> Json:
    spec = {
        "key": {"instance_id": name},
        "endpoints": [{"name": "", "uri": uri}],
        "status": "REPORTED_STATUS_UP",
        "weight": weight,
        "zone": zone,
        "tags": [],
        "metadata": {"city": "Z\u00fcrich\u2028"},
        "lease": {"ttl_millis": "3000"},
    }
    lease = str(2**60 + int.from_bytes(name.encode(), "big"))
    state = {"status": "EFFECTIVE_STATUS_UP", "healthy": True, "held": False, "modified_at_millis": "1"}
    return {"spec": spec, "lease_id": lease, "field_of_a_later_release": [{}], **state, **fields}


class Request:
    def __init__(self, node: int, connection: socket.socket) -> None:
        self.node, self.connection = node, connection
        self.bytewise = self._streaming = False
        self.after_response: Callable[[], None] | None = None
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        with connection.makefile("rb") as stream:
            self.method, self.path, _ = stream.readline().decode().split()
            self.time = time.monotonic()  # Go may open a connection long before it has a request for it
            self.headers = parse_headers(stream)
            content = stream.read(int(self.headers.get("content-length", 0)))
            while "transfer-encoding" in self.headers and (chunk := stream.read(int(stream.readline(), 16) + 2)[:-2]):
                content += chunk
        try:
            self.body = json.loads(content or "{}")
        except ValueError:  # a truncated upload
            self.body = content

    def send(self, status: int, text: str) -> None:
        close = "" if self.after_response else "connection: close\r\n"
        head = f"HTTP/1.1 {status} X\r\n{close}content-length: {len(text)}\r\n\r\n"
        with contextlib.suppress(OSError):
            self.connection.sendall((head + text).encode())
        (self.after_response or self.close)()

    def respond(self, **fields: Any) -> None:
        sent.append({"response": (body := {"header": HEADER, **fields})})
        self.send(200, json.dumps(body))

    def renew(self, status: str) -> None:
        equal(self.body, {"lease_ids": [LEASE]})
        self.respond(renewals=[{"lease_id": LEASE, "status": f"RENEWAL_STATUS_{status}"}])

    def reject(self, status: int, reason: str, retry_after_millis: int = 0) -> None:
        sent.append({"problem": (body := problem(status, reason, retry_after_millis))})
        if self._streaming:
            self.write(f"event: error\ndata: {json.dumps(body)}\n\n")
        else:
            self.send(status, json.dumps(body))

    def write(self, text: str) -> None:
        if not self._streaming:
            self.connection.sendall(b"HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n")
            self._streaming = True
        for chunk in [bytes([byte]) for byte in text.encode()] if self.bytewise else [text.encode()]:
            self.connection.sendall(b"%x\r\n%s\r\n" % (len(chunk), chunk))

    def event(self, kind: str, position: str = "", **message: Any) -> None:
        sent.append({kind: message})
        data = json.dumps({kind: message}, ensure_ascii=False)
        self.write(f"event: {kind}\n" + (f"id: {position}\n" if position else "") + f"data: {data}\n\n")

    def snapshot(self, *instances: Json, **header: str) -> None:
        self.event("snapshot", instances=instances)
        self.event("synced", "position-1", header=HEADER | header, reconnect_spread_millis=50)

    def change(self, kind: str, name: str, continues: bool = False) -> None:
        event: Json = {"kind": f"WATCH_EVENT_KIND_{kind}", "key": {"instance_id": name}}
        if kind != "LEFT":
            event["instance"] = instance(name)
        self.event("changes", "" if continues else "position-2", events=[event], continues=continues, to_revision="11")

    def close(self) -> None:
        self.connection.close()


class ScriptedNodes:
    def __init__(self, count: int = 3) -> None:
        self.requests: queue.Queue[Request] = queue.Queue()
        self.urls = []
        self.members: dict[str, int] = {}  # the number of the node whose address each id advertises
        self.log_index = 10
        self.silent: set[int] = set()  # the nodes that do not list them
        self.polls: list[int] = []  # the nodes that were asked for the members, which they list by themselves
        for node in range(count):
            # Open until the end of the run, so that the port is not reused for another scenario.
            listener = cleanup.enter_context(socket.create_server(("127.0.0.1", 0)))
            self.urls.append(f"http://127.0.0.1:{listener.getsockname()[1]}")
            threading.Thread(target=self._accept, args=(node, listener), daemon=True).start()

    def behind_one_name(self) -> str:
        """Returns a URL whose host has two addresses. Their requests count as those of the nodes 0 and 1."""
        port = 0
        for node, address in enumerate(BALANCER_ADDRESSES):
            listener = cleanup.enter_context(socket.create_server((address, port)))
            port = listener.getsockname()[1]
            threading.Thread(target=self._accept, args=(node, listener), daemon=True).start()
        return f"http://{BALANCERS}:{port}"

    def expect(self, method: str = "") -> Request:
        try:
            request = self.requests.get(timeout=PATIENCE)
        except queue.Empty:
            raise AssertionError(f"expected a {method} request, but got none") from None
        equal(request.method, method or request.method)
        return request

    def expect_before(self, call: Future[Any]) -> Request | None:
        """Returns the next request, or None if the call ends without one."""
        eventually(lambda: call.done() or not self.requests.empty())
        return None if self.requests.empty() else self.expect()

    def keep_alive(self, request: Request) -> Request:
        """Keeps the connection of a request open after its response, and accepts another request on it."""
        reader = threading.Thread(target=self._read, args=(request.node, request.connection), daemon=True)
        request.after_response = reader.start
        return request

    def renew_until_another_request(self, status: str) -> Request:
        for _ in range(20):
            if "lease_ids" not in (request := self.expect()).body:
                return request
            request.renew(status)
        raise AssertionError(f"the renewals continue after the status {status}")

    def _accept(self, node: int, listener: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self._read, args=(node, listener.accept()[0]), daemon=True).start()

    def _read(self, node: int, connection: socket.socket) -> None:
        with contextlib.suppress(OSError, ValueError):
            request = Request(node, cleanup.enter_context(connection))
            if request.path != "/v1/members?without_status=true":
                self.requests.put(request)
            elif node not in self.silent:
                self._list_members(request)

    def _list_members(self, request: Request) -> None:
        addresses = {name: self.urls[node].removeprefix("http://") for name, node in self.members.items()}
        members = [{"node_id": name, "http_address": address} for name, address in addresses.items()]
        header = HEADER | {"node_id": f"n{request.node}", "log_index": str(self.log_index)}
        self.keep_alive(request).respond(header=header, members=members)
        self.polls.append(request.node)
