"""Sends HTTP requests from a chosen address, on connections that each thread keeps open."""
import json
import threading
from dataclasses import dataclass
from http.client import HTTPConnection, HTTPException, HTTPMessage
from typing import Any

TIMEOUT_SECONDS = 40
CONNECTIONS = threading.local()


@dataclass(frozen=True)
class Response:
    """The status is 0 if there was no response."""

    status: int
    body: Any
    headers: HTTPMessage

    def summary(self) -> dict[str, Any]:
        """Returns what is compared: the status, and the body unless it is the text of an error."""
        is_error = self.status != 200 and isinstance(self.body, str)
        return {"status": self.status} | ({"error": self.body.strip()} if is_error else {"body": self.body})


@dataclass(frozen=True)
class Api:
    """An HTTP API as one caller reaches it."""

    host: str
    port: int
    prefix: str = "/v1/"
    source: str = ""
    headers: tuple[tuple[str, str], ...] = ()

    def send(self, method: str, path: str, body: Any = None, timeout: float = TIMEOUT_SECONDS) -> Response:
        open_connections = vars(CONNECTIONS)
        key = f"{self.source} {self.host}:{self.port} {timeout}"
        reused = key in open_connections
        if not reused:
            open_connections[key] = HTTPConnection(self.host, self.port, timeout, (self.source, 0))
        connection = open_connections[key]
        headers = {"Accept": "application/json", "Content-Type": "application/json", **dict(self.headers)}
        try:
            connection.request(method, self.prefix + path, None if body is None else json.dumps(body).encode(), headers)
            response = connection.getresponse()
            text = response.read().decode()
        except (OSError, HTTPException) as error:
            open_connections.pop(key).close()
            if reused and isinstance(error, ConnectionError):  # the server has closed the idle connection
                return self.send(method, path, body, timeout)
            return Response(0, repr(error), HTTPMessage())
        try:
            return Response(response.status, json.loads(text), response.headers)
        except ValueError:
            return Response(response.status, text, response.headers)


@dataclass(frozen=True)
class Caller:
    """A host, with the address that it uses for each system. `node` is its Consul node."""

    node: str
    real: Api
    ours: Api
