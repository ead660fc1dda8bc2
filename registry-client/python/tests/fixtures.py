"""A registry and instances in this process. The conformance suite checks the protocol with real nodes."""

import contextlib
import json
import logging
import socket
import threading
import time
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, urlsplit

from service_registry import Client

HEADER = {"cluster_id": "c", "founding_id": "1", "revision": "1"}
logging.getLogger("service_registry").addHandler(logging.NullHandler())


def eventually(read, expected=True):
    deadline = time.monotonic() + 60
    while (actual := read()) != expected and time.monotonic() < deadline:
        time.sleep(0.01)
    assert actual == expected, f"expected {expected!r}, but got {actual!r}"


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return listener.getsockname()[1]


class Server(ThreadingHTTPServer):
    def __init__(self, handler):
        super().__init__(("127.0.0.1", 0), handler)
        self.uri = f"http://127.0.0.1:{self.server_port}"
        self.closed = threading.Event()
        self.received = []  # the sizes of the uploads
        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()

    def handle_error(self, request, address):
        """Ignores the connections that the tests break."""

    def close(self):
        self.closed.set()
        self.shutdown()
        self.server_close()


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def log_message(self, *arguments):
        pass

    def read_body(self):
        body = self.rfile.read(int(self.headers.get("content-length", 0)))
        chunked = "transfer-encoding" in self.headers
        while chunked and (chunk := self.rfile.read(int(self.rfile.readline(), 16) + 2)[:-2]):
            body += chunk
        return body

    def respond(self, text, status=200, length=None, **headers):
        self.send_response(status)
        for name, value in {"content-length": length or len(text), **headers}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(text.encode())


class Backend(Handler):
    def do_GET(self):
        if self.path == "/stall":
            self.respond("a part", length=100)
        if self.path in ("/hang", "/stall"):
            self.server.closed.wait()
        elif self.path == "/redirect":
            self.respond("", 302, location="/target")
        elif self.path.endswith("/folder"):  # as Flask and Starlette add a slash
            self.respond("", 308, location=f"http://{self.headers['host']}{self.path}/")
        elif self.path.endswith("/folder/"):
            self.respond(f"{self.path} {self.headers['authorization']} {self.headers['proxy-authorization']}")
        else:
            self.respond(f"{self.headers['host']}{self.path}", int(self.path[1:]) if self.path[1:].isdigit() else 200)

    def do_POST(self):
        size = self.read_body().count(b"\0")
        self.server.received.append(size)
        if self.path == "/redirect":
            self.respond("", 307, location="/target")
        elif self.path == "/away":
            self.respond("", 303, location=f"http://127.0.0.1:{free_port()}/")
        else:
            self.respond(str(size))


class Registry(Server):
    """Serves `uris` to every watch, and keeps registrations in `instances`."""

    def __init__(self):
        super().__init__(RegistryHandler)
        self.uris = []
        self.watch_delay = 0
        self.accepts_watches = threading.Event()
        self.accepts_watches.set()
        self.instances = {}  # by lease id
        self.events = []
        self.renewal = "RENEWED"
        self.renewal_ports = []

    def listed(self):
        return [
            (each["endpoints"][0]["uri"], each["status"].removeprefix("REPORTED_STATUS_"), each["weight"])
            for each in list(self.instances.values())
        ]


class RegistryHandler(Handler):
    def do_GET(self):
        if self.path.startswith("/v1/members"):
            header = {**HEADER, "node_id": "n1", "log_index": "1"}
            return self.respond(json.dumps({"header": header, "members": []}))
        self.server.accepts_watches.wait()
        self.server.closed.wait(self.server.watch_delay)
        self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n")
        sent = None
        while not self.server.closed.is_set():
            if sent != (sent := list(self.server.uris)):
                self._event("snapshot", instances=[self._instance(*each) for each in enumerate(sent)])
                self._event("synced", header=HEADER)
            self.server.closed.wait(0.01)

    def do_POST(self):
        body, registry = json.loads(self.read_body()), self.server
        if "lease_ids" in body:
            registry.renewal_ports.append(self.client_address[1])
            return self.respond(json.dumps({"renewals": [{"status": f"RENEWAL_STATUS_{registry.renewal}"}]}))
        others = {lease: each for lease, each in registry.instances.items() if each["key"] != body["instance"]["key"]}
        registry.events.append("register")
        registry.instances = {**others, (lease := str(len(registry.events))): body["instance"]}
        self.respond(json.dumps({"lease_id": lease}))

    def do_PATCH(self):
        body = json.loads(self.read_body())
        self.server.events.append(body["status"].removeprefix("REPORTED_STATUS_"))
        self.server.instances[body["lease_id"]]["status"] = body["status"]
        self.respond("{}")

    def do_DELETE(self):
        query = dict(parse_qsl(urlsplit(self.path).query))
        self.server.events.append(f"crashed: {query['reason']}" if "crashed" in query else "deregister")
        del self.server.instances[query["lease_id"]]
        self.respond(json.dumps({"reason_recorded": "crashed" in query}))

    def _event(self, kind, **message):
        self.wfile.write(f"event: {kind}\nid: 1\ndata: {json.dumps({kind: message})}\n\n".encode())

    def _instance(self, number, uri):
        spec = {"key": {"instance_id": str(number)}, "endpoints": [{"name": "", "uri": uri}], "status": "UP"}
        spec |= {"weight": 1, "zone": "", "tags": [], "metadata": {}, "lease": {}}
        return {"spec": spec, "lease_id": uri, "status": "UP", "healthy": True, "held": False, "modified_at_millis": 1}


class RegistryTest(unittest.TestCase):
    def setUp(self):
        self.registry = self.closing(Registry())
        self.client = self.closing(Client(self.registry.uri))
        self.backend = self.closing(Server(Backend))

    def closing(self, resource):
        self.addCleanup(resource.close)
        return resource

    def view(self, *uris, **options):
        self.registry.uris = uris
        view = self.client.view("payments", **options)
        view.wait(60)
        return view

    def view_with_a_dead_instance(self):
        return self.view(self.backend.uri, f"http://127.0.0.1:{free_port()}")

    def outcome(self, action):
        """Returns how an action that takes a view is counted for its only instance, which has failed once before."""
        with self.view(self.backend.uri) as view:
            view.choose().failed()
            with contextlib.suppress(BaseException):
                action(view)
            history = view._balancer._histories.get(self.backend.uri)
        return {0: "success", 1: "none", 2: "failure"}[history.failures if history else 0]

    def assert_outcomes(self, expected, **actions):
        self.assertEqual({name: self.outcome(each) for name, each in actions.items()}, dict.fromkeys(actions, expected))

    def assert_redirect_is_final(self, upload):
        """The upload is redirected to a closed port, for which the instance is not to blame."""
        other = self.closing(Server(Backend))
        self.backend.received.clear()
        with self.view(self.backend.uri, other.uri) as view, contextlib.suppress(Exception):
            upload(view)
        self.assertEqual((self.backend.received + other.received, view._balancer._histories), ([100_000], {}))

    def uploads(self, upload):
        """Returns the sorted results of two uploads, one of which goes to a dead instance first."""
        results = []
        with self.view_with_a_dead_instance() as view:
            for _ in range(2):
                try:
                    results.append(upload(view))
                except Exception:
                    results.append("failed")
        return sorted(results)
