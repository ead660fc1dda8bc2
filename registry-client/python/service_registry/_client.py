"""The entry point of the library."""

import asyncio
import os
import re
import ssl
import threading
import time
import weakref
from collections.abc import Callable, Sequence
from urllib.parse import SplitResult, urlencode

from . import _crash, _fork
from ._balancer import passing, traffic_rule
from ._credentials import Reloaded, extract_token, read_text, tls_context
from ._model import (
    Instance,
    InstanceSpec,
    RegistryError,
    decode_instance,
    parse_url,
    require,
    require_name,
    split_service,
)
from ._registration import Registration
from ._resource import Resource
from ._transport import Retry, Transport, segment
from ._view import View
from ._watch import Replica

LOCAL_CLUSTER = "http://127.0.0.1:7501,http://127.0.0.1:7502,http://127.0.0.1:7503"


class Client(Resource):
    """A client of the registry. Thread-safe, and usable after a fork. Share one in the whole process.

    A service is in the client's namespace, unless it is named as NAMESPACE/SERVICE.

    The arguments default to the variables REGISTRY_URLS, REGISTRY_NAMESPACE, REGISTRY_TOKEN, REGISTRY_TOKEN_FILE,
    REGISTRY_CA, REGISTRY_CERT, REGISTRY_KEY and REGISTRY_REPORTED_SERVICE. Files are reloaded if they change. Invalid
    arguments raise ValueError. `reported_service` names this client in the lists of consumers; without it, the first
    registration does.
    """

    def __init__(
        self,
        urls: str | Sequence[str] | None = None,
        *,
        namespace: str | None = None,
        token: str | None = None,
        token_file: str | os.PathLike[str] | None = None,
        ca_file: str | os.PathLike[str] | None = None,
        cert_file: str | os.PathLike[str] | None = None,
        key_file: str | os.PathLike[str] | None = None,
        reported_service: str | None = None,
    ) -> None:
        _fork.check()
        self.namespace = os.environ.get("REGISTRY_NAMESPACE", "default").strip() if namespace is None else namespace
        require_name("namespace", self.namespace)
        token_path = _absolute(token_file or ("" if token else _variable("TOKEN_FILE")))
        text = token or _variable("TOKEN")
        ca_file = ca_file or _variable("CA")
        ca = "" if ca_file == "system" else _absolute(ca_file)
        cert = _absolute(cert_file or _variable("CERT"))
        key = _absolute(key_file or _variable("KEY")) or cert
        require(cert or not key, "cert_file", cert_file, "the certificate of key_file")
        nodes = _parse_nodes((_variable("URLS") or LOCAL_CLUSTER) if urls is None else urls)

        def allowed(node: SplitResult) -> bool:
            loopback = re.fullmatch(r"localhost|127(\.\d+){3}|::1", node.hostname or "")
            return node.scheme == "https" or not (ca_file or cert or ((token_path or text) and not loopback))

        for node in nodes:
            require(allowed(node), "urls", node.geturl(), "https with a token, CA or key")

        def load_token() -> str:
            if token_path:
                return extract_token(f"token_file: {token_path}", read_text("token_file", token_path))
            return text and extract_token("token", text)

        def load_tls() -> ssl.SSLContext | None:
            return tls_context(ca, cert, key) if any(node.scheme == "https" for node in nodes) else None

        # gevent replaces the class, after which an earlier context cannot wrap a socket.
        tls = Reloaded(load_tls, ca, cert, key, kind=lambda: ssl.SSLContext)
        self._transport = Transport(nodes, allowed, Reloaded(load_token, token_path).get, tls.get)
        self._transport.service = reported_service or _variable("REPORTED_SERVICE")
        require_name("reported_service", self._transport.service, 0)
        self._lock = threading.RLock()
        self._open: weakref.WeakSet[Resource] = weakref.WeakSet()  # their threads refer to them until they are closed
        self._closed = False
        _fork.tracked.add(self)

    def register(
        self, spec: InstanceSpec, *, on_change: Callable[[Registration], object] | None = None
    ) -> Registration:
        """Starts to keep an instance registered, and returns at once.

        `on_change` is called after each change of state. It must not block, because that would delay renewals.
        """
        require(isinstance(spec, InstanceSpec), "spec", spec, "an InstanceSpec")
        _fork.check()
        _fork.require_threads()
        with self._lock:
            self._check(spec.service, "")
            self._open.add(registration := Registration(self._transport, self._path(spec.service), spec, on_change))
            self._transport.service = self._transport.service or split_service(spec.service)[1]
        return registration

    def view(
        self,
        service: str,
        *,
        selector: str = "",
        zone: str = "",
        passing_only: bool = False,
        on_change: Callable[[View], object] | None = None,
    ) -> View:
        """Starts to watch a service, and returns at once. Choices prefer `zone`. `on_change` must not block.

        With `passing_only`, the view has only the instances whose status is UP, even if that leaves none.
        """
        require_name("zone", zone, 0, 64)
        namespace, name = split_service(service, self.namespace)
        query = urlencode({"namespace": namespace, "services": name, "filter": "all", "selector": selector})
        _fork.check()
        _fork.require_threads()
        with self._lock:
            self._check(service, selector)
            replica = Replica(passing_only, selective=bool(selector.strip()))
            self._open.add(view := View(self._transport, service, f"/v1/watch?{query}", replica, zone, on_change))
        return view

    def lookup(
        self, service: str, *, selector: str = "", passing_only: bool = False, timeout: float = 10
    ) -> list[Instance]:
        """Returns the instances that should get traffic, or raises RegistryError. Needs a quorum, unlike a view."""
        _fork.check()
        self._check(service, selector)
        require(isinstance(timeout, (int, float)) and timeout > 0, "timeout", timeout, "a positive number of seconds")
        retry, deadline = Retry(self._transport, f"The lookup of {service}"), time.monotonic() + timeout
        while True:
            retry.max_timeout = max(0.01, deadline - time.monotonic())
            try:
                with retry.request("GET", f"{self._path(service)}?{urlencode({'selector': selector})}") as response:
                    instances = [decode_instance(each, response["header"]) for each in response["instances"]]
                retry.succeeded()
                return passing(instances) if passing_only else traffic_rule(instances)
            except RegistryError as error:
                if not error.transient or time.monotonic() + (delay := retry.failed(error)) >= deadline:
                    raise
                time.sleep(delay)

    async def alookup(
        self, service: str, *, selector: str = "", passing_only: bool = False, timeout: float = 10
    ) -> list[Instance]:
        """Like `lookup`, without blocking the event loop."""
        return await asyncio.to_thread(
            self.lookup, service, selector=selector, passing_only=passing_only, timeout=timeout
        )

    def close(self) -> None:
        """Drains and deregisters all instances, and then closes all views. Reports a crash as a registration does."""
        self._note_crash(_crash.of_closing_caller())
        with self._lock:
            self._closed, resources = True, list(self._open)
        # Each step starts for all registrations before the next one, so that their waiting times overlap.
        registrations = [each for each in resources if isinstance(each, Registration)]
        for registration in registrations:
            registration._start_draining()
        for registration in registrations:
            registration._start_closing()
        for resource in resources:
            resource.close()
        self._transport.members.close()
        self._transport.close_idle()

    def _note_crash(self, reason: str) -> None:
        _fork.check()
        with self._lock:
            resources = list(self._open)
        for resource in resources:
            resource._note_crash(reason)

    def _check(self, service: str, selector: str) -> None:
        split_service(service)
        require(isinstance(selector, str), "selector", selector, "a string such as 'version=2'")
        if self._closed:
            raise RuntimeError("the client is closed")

    def _path(self, service: str) -> str:
        namespace, name = split_service(service, self.namespace)
        return f"/v1/namespaces/{segment(namespace)}/services/{segment(name)}/instances"

    def _after_fork(self) -> None:
        self._lock = threading.RLock()


def _variable(name: str) -> str:
    return os.environ.get(f"REGISTRY_{name}", "").strip()


def _absolute(path: str | os.PathLike[str]) -> str:
    return os.path.abspath(path) if path else ""  # servers may change their working directory


def _parse_nodes(urls: str | Sequence[str]) -> list[SplitResult]:
    texts = (urls if isinstance(urls, str) else ",".join(urls)).replace(",", " ").split()
    nodes = [parse_url("urls", text.rstrip("/")) for text in texts]
    valid = all(node.scheme in ("http", "https") and "@" not in node.netloc and not node.query for node in nodes)
    require(nodes and valid, "urls", urls, "the HTTP URLs of the nodes, such as https://registry-1:7501")
    return nodes
