"""The services that the HTTP checks of both systems call."""
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

PORT = 9000
HANG = 0
# What a check reports for each behavior of its target, which is an HTTP status or HANG.
RESULTS = {200: "passing", 429: "warning", 503: "critical", HANG: "critical"}
MAX_HANG_SECONDS = 15


class Targets(ThreadingHTTPServer):
    """One server for all instances, each of which has a path. Thread-safe."""

    request_queue_size = 1024

    def __init__(self) -> None:
        super().__init__(("", PORT), Handler)
        self.behaviors: dict[str, int] = {}
        self.changed = threading.Condition()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def set(self, path: str, behavior: int) -> None:
        with self.changed:
            self.behaviors[path] = behavior
            self.changed.notify_all()

    def await_status(self, path: str) -> int:
        with self.changed:
            return self.changed.wait_for(lambda: self.behaviors[path], MAX_HANG_SECONDS)

    def handle_error(self, request: object, client_address: object) -> None:
        """Ignores errors: a check closes its connection when it times out or is replaced."""


class Handler(BaseHTTPRequestHandler):
    server: Targets

    def do_GET(self) -> None:
        if status := self.server.await_status(self.path):
            self.wfile.write(f"HTTP/1.1 {status} Status\r\nContent-Length: 0\r\nConnection: close\r\n\r\n".encode())
