#!/usr/bin/env python3
"""Registers an instance and watches a service through the REST API. Needs Python 3.9 and no packages.

usage: client.py SERVICE INSTANCE_ID URI WATCHED_SERVICE

docs/guides/other-languages.md describes the environment variables and explains each step.
"""

from __future__ import annotations

import http.client
import json
import math
import os
import random
import signal
import sys
import threading
import time
import urllib.error
import urllib.parse
import urllib.request
import uuid
from typing import Any

Json = dict[str, Any]

URLS = os.environ.get("REGISTRY_URLS") or "http://127.0.0.1:7501,http://127.0.0.1:7502,http://127.0.0.1:7503"
TOKEN = "".join(os.environ.get("REGISTRY_TOKEN", "").split())
NAMESPACE = os.environ.get("REGISTRY_NAMESPACE") or "default"
TTL_MILLIS = os.environ.get("REGISTRY_TTL_MILLIS") or "15000"

# Short enough to try several nodes before the lease expires.
TIMEOUT_SECONDS = 2
POLL_SECONDS = 10
SHUTDOWN_SECONDS = 5


def log(line: str) -> None:
    os.write(sys.stdout.fileno(), f"{line}\n".encode())  # one write, so that the lines of two threads do not mix


class RegistryError(Exception):
    """An error response. `reason` is its stable name, such as LEASE_REPLACED."""

    def __init__(self, status: int, body: bytes) -> None:
        try:
            problem = json.loads(body)
            self.reason, detail = problem["reason"], problem["detail"]
        except (ValueError, LookupError, TypeError):  # such as the error page of a proxy
            self.reason, detail = f"HTTP {status}", "not a response of the registry"
        super().__init__(f"{self.reason}: {detail}")
        self.retryable = status >= 500 or status == 429


class Registry:
    """Sends requests to one node, and fails over to the next one. Use one object for each thread."""

    def __init__(self) -> None:
        self.urls = [url.strip().rstrip("/") for url in URLS.split(",")]
        random.shuffle(self.urls)

    def call(self, method: str, path: str, body: Json | None = None, wait: float = 0, until: float = math.inf) -> Json:
        """Retries until a node responds, a node rejects the request, or time.monotonic() reaches `until`."""
        while True:
            for _ in range(len(self.urls)):
                if time.monotonic() >= until:
                    raise TimeoutError("no node responded in time")
                try:
                    return self.send(method, path, body, TIMEOUT_SECONDS + wait)
                except (RegistryError, OSError, http.client.HTTPException, json.JSONDecodeError) as error:
                    if isinstance(error, RegistryError) and not error.retryable:
                        raise
                    log(f"request to {self.urls[0]} failed: {error}")
                    self.urls.append(self.urls.pop(0))
            time.sleep(random.uniform(0.5, 1))  # with jitter, so that clients do not all return at once

    def send(self, method: str, path: str, body: Json | None, timeout: float) -> Json:
        headers = {"Content-Type": "application/json"}
        if TOKEN:
            headers["Authorization"] = f"Bearer {TOKEN}"
        data = None if body is None else json.dumps(body).encode()
        request = urllib.request.Request(self.urls[0] + path, data, headers, method=method)
        try:
            with urllib.request.urlopen(request, timeout=timeout) as response:
                result: Json = json.load(response)
                return result
        except urllib.error.HTTPError as error:
            raise RegistryError(error.code, error.read()) from None


def segment(name: str) -> str:
    return urllib.parse.quote(name, safe="")


class Registration:
    """Keeps one instance registered."""

    def __init__(self, service: str, instance_id: str, uri: str) -> None:
        self.registry = Registry()
        self.path = f"/v1/namespaces/{segment(NAMESPACE)}/services/{segment(service)}/instances"
        self.instance_id = instance_id
        self.uri = uri
        self.lease_id = ""
        self.ttl_seconds = 0.0

    def register(self) -> None:
        request: Json = {
            # All retries carry the same request id, so the registration takes effect only once.
            "request_id": {"client_id": str(uuid.uuid4()), "sequence": 1},
            "instance": {
                "key": {"instance_id": self.instance_id},
                "endpoints": [{"uri": self.uri}],
                "lease": {"ttl_millis": TTL_MILLIS},
            },
        }
        if self.lease_id:
            # Fails with LEASE_REPLACED if another process has registered the instance in the meantime.
            request["previous_lease_id"] = self.lease_id
        response = self.registry.call("POST", self.path, request)
        self.lease_id, self.ttl_seconds = response["lease_id"], int(response["ttl_millis"]) / 1000
        log(f"registered with lease {self.lease_id}")

    def keep_alive(self) -> None:
        """Renews the lease until another process replaces the instance."""
        while True:
            time.sleep(self.ttl_seconds / 3)
            response = self.registry.call("POST", "/v1/leases:renew", {"lease_ids": [self.lease_id]})
            status = response["renewals"][0]["status"]
            if status == "RENEWAL_STATUS_UNKNOWN":
                self.register()
            elif status == "RENEWAL_STATUS_REPLACED":
                return

    def deregister(self) -> None:
        if not self.lease_id:
            return
        # With the lease id, the request cannot remove the registration of a newer process.
        path = f"{self.path}/{segment(self.instance_id)}?lease_id={self.lease_id}"
        try:
            self.registry.call("DELETE", path, until=time.monotonic() + SHUTDOWN_SECONDS)
        except RegistryError as error:
            if error.reason not in ("INSTANCE_NOT_FOUND", "LEASE_UNKNOWN", "LEASE_REPLACED"):
                raise
        log("deregistered")


def watch(service: str) -> None:
    """Prints the healthy instances of a service after each change. They stay in memory while the registry is down."""
    registry = Registry()
    instances: dict[str, Json] = {}
    resume: Json = {}
    while True:
        query = {"namespace": NAMESPACE, "services": service, "wait": f"{POLL_SECONDS}s", **resume}
        try:
            update = registry.call("GET", f"/v1/watch:poll?{urllib.parse.urlencode(query)}", wait=POLL_SECONDS)
        except RegistryError as error:
            log(f"watch failed: {error}")
            resume = {}  # start again with a snapshot, as REVISION_IN_FUTURE requires
            time.sleep(1)
            continue
        updated = apply(instances, update["responses"])
        if updated != instances or not resume:
            instances = updated
            log(f"instances of {service}: [{', '.join(sorted(map(describe, instances.values())))}]")
        resume = {"cluster_id": update["cluster_id"], "founding_id": update["founding_id"], "after": update["revision"]}


def apply(instances: dict[str, Json], responses: list[Json]) -> dict[str, Json]:
    """Returns the instances after one update, which is a complete snapshot, a set of changes or a bookmark."""
    result = {} if any("synced" in response for response in responses) else dict(instances)
    for response in responses:
        for instance in response.get("snapshot", {}).get("instances", []):
            result[instance["spec"]["key"]["instance_id"]] = instance
        for event in response.get("changes", {}).get("events", []):
            if event["kind"] == "WATCH_EVENT_KIND_LEFT":
                result.pop(event["key"]["instance_id"], None)
            else:
                result[event["key"]["instance_id"]] = event["instance"]
    return result


def describe(instance: Json) -> str:
    spec = instance["spec"]
    return " ".join([spec["key"]["instance_id"], *(endpoint["uri"] for endpoint in spec["endpoints"])])


def main() -> int:
    if len(sys.argv) != 5:
        log("usage: client.py SERVICE INSTANCE_ID URI WATCHED_SERVICE")
        return 2
    service, instance_id, uri, watched = sys.argv[1:]
    registration = Registration(service, instance_id, uri)
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # raises KeyboardInterrupt, as Ctrl-C does
    try:
        try:
            threading.Thread(target=watch, args=[watched], daemon=True).start()
            registration.register()
            registration.keep_alive()
            log("failed: LEASE_REPLACED: another process has registered this instance")
            return 1
        except KeyboardInterrupt:
            registration.deregister()
            return 0
    except (RegistryError, TimeoutError) as error:
        log(f"failed: {error}")
        return 1


if __name__ == "__main__":
    sys.exit(main())
