"""The services that the HTTP checks of both systems call. Each instance has a path, and a file with its behavior.

The server is a process of its own, because the comparison's threads would delay its responses until checks time out.
"""
import subprocess
import sys
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

PORT = 9000
HANG = 0
# What a check reports for each behavior of its target, which is an HTTP status or HANG.
RESULTS = {200: "passing", 429: "warning", 503: "critical", HANG: "critical"}
MAX_HANG_SECONDS = 15


class Targets:
    """Starts the server. Thread-safe for different paths."""

    def __init__(self) -> None:
        self.process = subprocess.Popen([sys.executable, "-B", __file__])

    def set(self, path: str, behavior: int) -> None:
        file = Path(f"targets{path}")
        file.parent.mkdir(parents=True, exist_ok=True)
        file.with_suffix(".new").write_text(str(behavior))
        file.with_suffix(".new").replace(file)


class Server(ThreadingHTTPServer):
    request_queue_size = 1024

    def handle_error(self, request: object, client_address: object) -> None:
        """Ignores errors: a check closes its connection when it times out or is replaced."""


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        end = time.monotonic() + MAX_HANG_SECONDS
        while (status := int(Path(f"targets{self.path}").read_text())) == HANG and time.monotonic() < end:
            time.sleep(0.5)
        if status != HANG:
            self.wfile.write(f"HTTP/1.1 {status} Status\r\nContent-Length: 0\r\nConnection: close\r\n\r\n".encode())


if __name__ == "__main__":
    Server(("", PORT), Handler).serve_forever()
