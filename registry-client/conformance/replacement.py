"""Replaces all nodes, one after another, under a client of each language and both kinds of agent."""

import json
import threading
import time
from collections.abc import Callable
from functools import partial
from typing import Any
from urllib.error import HTTPError
from urllib.request import Request, urlopen

from cluster import CA, REGISTRYCTL, Cluster, Namespace
from harness import PATIENCE, WORK, Json, Process, cleanup, concurrently, equal, eventually, free_port, report
from sessions import URI, Driver

LEARNING_TIME = 70  # the minute that docs/operations/members.md asks for, and the time to verify an address
SPARES = ["n4", "n5", "n6"]
ORDERS = "/v1/namespaces/default/services/orders/instances"


class Program:
    """Has default settings, keeps an instance registered, and looks up the service "stock" once a second.

    If its writes reach a node synchronously, it also writes before each lookup.
    """

    def __init__(self, name: str, cluster: Cluster, instance: str, look_up: Callable[[], list[str]]) -> None:
        self.name, self._cluster, self._instance, self._look_up = name, cluster, instance, look_up
        self.failures: list[str] = []
        self.calls = 0
        eventually(lambda: self._read().get("healthy"))
        self._lease = self._read()["lease_id"]
        cleanup.callback((stopped := threading.Event()).set)
        threading.Thread(target=self._call, args=(stopped,), daemon=True).start()

    def keeps_its_lease_and_fails_no_call(self) -> str:
        eventually(lambda: sorted(self._look_up()), ["new", "old"])
        instance = self._read()
        equal((self.failures, instance.get("lease_id"), instance.get("lapses")), ([], self._lease, 0))
        return f"{self.calls} lookups"

    def _read(self) -> Json:
        return dict(self._cluster.api("GET", f"{self._instance}?with_lease_state=true").get("instance", {}))

    def _call(self, stopped: threading.Event) -> None:
        while not stopped.wait(1):
            self.calls += 1
            try:
                assert "old" in (found := self._look_up()), found
            except HTTPError as error:
                self.failures.append(f"{error.url}: {error.code} {error.read().decode()}")
            except Exception as error:
                self.failures.append(repr(error))


def start_library(cluster: Cluster, driver: Driver) -> Program:
    def look_up() -> list[str]:
        client("update", metadata={"written": str(time.time())})
        return [each for each in client("lookup", service="stock") if each in client("instances")]

    client = Namespace(cluster, driver, "default").connect()
    client.register(id=driver.language)
    client("watch", service="stock")
    client.await_instances("old")
    return Program(driver.language, cluster, f"{ORDERS}/{driver.language}", look_up)


def start_agent(cluster: Cluster) -> Program:
    def look_up() -> list[str]:
        return [each["instance_id"] for each in send(cluster, port, "/v1/services/stock")["instances"]]

    definition = {"service": "orders", "id": "agent", "endpoint": URI}
    (file := WORK / "agent.yaml").write_text(json.dumps({"services": [definition]}))
    launch_agent(cluster, "--config", file, "--api-port", port := free_port(), "--api-token-file", cluster.token_file)
    return Program("agent", cluster, f"{ORDERS}/agent", look_up)


def start_consul_agent(cluster: Cluster) -> Program:
    def look_up() -> list[str]:
        equal(send(cluster, port, "/v1/kv/written", str(time.time()).encode()), True)
        return [each["Service"]["ID"] for each in send(cluster, port, "/v1/health/service/stock")]

    port = free_port()
    (file := WORK / "consul.json").write_text(json.dumps({"node_name": "agent", "ports": {"http": port}}))
    launch_agent(cluster, "--consul-config", file, "--consul-data-dir", WORK / "consul")
    heartbeat = "/v1/namespaces/_consul.default/services/_nodes/instances/agent%2Fnode"
    return Program("Consul agent", cluster, heartbeat, look_up)


def launch_agent(cluster: Cluster, *options: object) -> None:
    connection = ["--address", ",".join(cluster.addresses), "--ca", CA, "--token-file", cluster.token_file]
    Process("agents", [REGISTRYCTL, "agent", *connection, *options], {"XDG_STATE_HOME": str(WORK / "state")})


def send(cluster: Cluster, port: int, path: str, body: bytes | None = None) -> Any:
    request = Request(f"http://127.0.0.1:{port}{path}", body, cluster.credentials(), method="PUT" if body else "GET")
    with urlopen(request, timeout=PATIENCE) as response:
        return json.load(response)


def run(cluster: Cluster, drivers: list[Driver]) -> None:
    """Leaves the cluster with other nodes, so it must be the last group."""

    def observe(lookups: int) -> None:
        target = programs[0].calls + lookups
        eventually(lambda: programs[0].calls >= target or bool(programs[0].failures), seconds=lookups + 2 * PATIENCE)

    space, old = Namespace(cluster, drivers[0], "default"), list(cluster.voters)
    space.add("old", service="stock")
    starts = [partial(start_library, cluster, driver) for driver in drivers]
    starts += [partial(start_agent, cluster), partial(start_consul_agent, cluster)]
    programs = concurrently(lambda start: start(), starts)
    cluster.add_certificates(SPARES)
    for former, spare in zip(old, SPARES, strict=True):
        cluster.replace(former, spare)
        if spare == SPARES[0]:
            observe(LEARNING_TIME)
    observe(20)  # longer than a TTL
    space.add("new", service="stock")
    check = Program.keeps_its_lease_and_fails_no_call
    concurrently(lambda each: report(f"{each.name}: new nodes: {check.__name__}", partial(check, each)), programs)
