"""The instances that the table of calls is sent to. The last segment of a path selects the response."""

import gzip
import json
import threading
import time
from collections import defaultdict
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any, NamedTuple
from urllib.parse import parse_qsl, urlsplit


class Arrival(NamedTuple):
    method: str
    connection: Handler
    time: float


arrivals: defaultdict[str, list[Arrival]] = defaultdict(list)  # by the header "caller"


class Backend(ThreadingHTTPServer):
    request_queue_size = 128

    def __init__(self, host: str = "127.0.0.1", suspect: bool = False) -> None:
        super().__init__((host, 0), Handler)
        self.uri, self.suspect = f"http://{host}:{self.server_port}", suspect
        threading.Thread(target=self.serve_forever, args=(60,), daemon=True).start()

    def handle_error(self, request: Any, address: Any) -> None:
        """Ignores the connections that callers break."""


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: Backend
    closed = False

    def do_GET(self) -> None:
        url = urlsplit(self.path)
        self.body = self.rfile.read(int(self.headers.get("content-length", 0)))
        chunked = "transfer-encoding" in self.headers
        while chunked and (chunk := self.rfile.read(int(self.rfile.readline(), 16) + 2)[:-2]):
            self.body += chunk
        arrivals[self.headers["caller"]].append(Arrival(self.command, self, time.monotonic()))
        getattr(self, f"serve_{url.path.rpartition('/')[2] or 'echo'}")(**dict(parse_qsl(url.query)))

    do_POST = do_GET

    def serve_echo(self, **query: str) -> None:
        credentials = {name: self.headers[name] for name in ("authorization", "cookie")}
        self._respond(200, json.dumps({"path": self.path, "bytes": len(self.body), **credentials}).encode())

    def serve_redirect(self, to: str, status: str = "307") -> None:
        location = to.replace("HOST", self.headers["host"])
        self._respond(int(status), b"", {"location": location, "set-cookie": "session=1; Path=/"})

    def serve_probe(self) -> None:
        self._respond(503 if self.server.suspect else 200, b"probe")

    def serve_status(self, status: str) -> None:
        self._respond(int(status), b"" if status == "204" else b"text")

    def serve_gzip(self) -> None:
        self._respond(200, gzip.compress(b"text", mtime=0), {"content-encoding": "gzip"})

    def serve_drop(self) -> None:
        self.close_connection = True

    def serve_hang(self) -> None:
        self.rfile.read()  # until the caller closes the connection

    def serve_partial(self, then: str) -> None:
        self._start(200, {"content-length": "100"})
        self.wfile.write(b"part")
        getattr(self, f"serve_{then}")()

    def serve_stream(self, chunks: str, kind: str = "text/plain") -> None:
        self._start(200, {"transfer-encoding": "chunked", "content-type": kind})
        for _ in range(int(chunks)):
            self.wfile.write(b"5\r\ntick\n\r\n")
            time.sleep(0.2)
        self.serve_hang()

    def finish(self) -> None:
        self.closed = True
        super().finish()

    def log_message(self, format: str, *arguments: Any) -> None:
        pass

    def _respond(self, status: int, body: bytes, headers: dict[str, str] | None = None) -> None:
        self._start(status, {"content-length": str(len(body)), **(headers or {})})
        self.wfile.write(body)

    def _start(self, status: int, headers: dict[str, str]) -> None:
        self.send_response(status)
        for name, value in headers.items():
            self.send_header(name, value)
        self.end_headers()
