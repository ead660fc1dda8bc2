"""The scenarios of ./run, which provides a network namespace and the modules of the client conformance suite."""

from __future__ import annotations

import contextlib
import json
import shutil
import signal
import sys
import time
from collections.abc import Callable, Collection
from functools import partial
from http.client import HTTPConnection
from pathlib import Path
from typing import Any

import network
from cluster import Cluster
from harness import CHECKOUT, WORK, Json, Process, cleanup, concurrently, equal, eventually, report, results, throughout
from libraries import driver_commands
from sessions import Driver, Session

TTL_SECONDS = 15  # the default of all libraries
FAULT_SECONDS = 22
TOTAL_SECONDS = 300
INSTANCES = "/v1/namespaces/default/services/orders/instances"


class BalancedCluster(Cluster):
    """Three voters, and two replicas at the addresses of the shipped HAProxy configuration."""

    def __init__(self) -> None:
        super().__init__(replicas=2, secure=False)
        self.ports.update(r1={"grpc": 7406, "http": 7506}, r2={"grpc": 7407, "http": 7507})
        self.groups = {node: network.Group() for node in self.ports}
        Process("haproxy", ["haproxy", "-db", "-f", CHECKOUT / "cluster-config/proxies/haproxy-replicas.cfg"], {})

    def launch(self, node: str, checkout: Path = CHECKOUT, **options: Any) -> None:
        super().launch(node, checkout, group=self.groups[node].id, **options)

    def await_balanced(self, *replicas: str) -> None:
        """Waits until these replicas are ready, and get new connections."""

        def reached() -> set[str]:
            with contextlib.ExitStack() as stack:
                found: set[str] = set()
                # Each connection stays open, so that the replica with the most clients also gets one.
                for _ in range(len(network.connections_to([network.HTTP_PORT])) + len(replicas)):
                    status = get(stack.enter_context(balancer()), "/readyz")
                    found |= {status["node"].removeprefix("replica:")} if status.get("ready") else set()
                return found

        eventually(reached, set(replicas))

    def busiest_replica(self) -> str:
        return str(max(self.replicas, key=lambda node: len(network.connections_to(self.ports[node].values()))))


def balancer() -> contextlib.closing[HTTPConnection]:
    return contextlib.closing(HTTPConnection("127.0.0.1", network.HTTP_PORT, timeout=10))


def get(connection: HTTPConnection, path: str) -> Json:
    try:
        connection.request("GET", path)
        return json.load(connection.getresponse())
    except OSError:
        return {}


class Library:
    """A process with several clients. Each registers an instance of "orders", and watches that service."""

    def __init__(self, name: str, command: list[object]) -> None:
        self.name, self.group = name, network.Group()
        self.driver = Driver(name, command, group=self.group.id)
        self.clients: dict[str, Session] = {}

    def add_client(self) -> None:
        name = f"{self.name}-{len(self.clients)}"
        urls, addresses = [f"http://127.0.0.1:{network.HTTP_PORT}"], [f"127.0.0.1:{network.GRPC_PORT}"]
        client = self.clients[name] = Session(self.driver, urls=urls, addresses=addresses)
        client.register(id=name, uri=f"http://{name}.test")
        client("watch", service="orders")
        eventually(lambda: name in client("instances"))

    def sees(self, instance: str) -> bool:
        return all(instance in client("instances") for client in self.clients.values())


class Fleet:
    def __init__(self, commands: dict[str, list[object]]) -> None:
        self.cluster = BalancedCluster()
        self.libraries = [Library(name, command) for name, command in commands.items()]
        # The replicas start one after the other, so that each has clients of every library.
        for replicas, clients in (["r1"], 2), (["r1", "r2"], 1):
            self.cluster.start(*self.cluster.voters, *replicas)
            self.cluster.await_balanced(*replicas)
            for _ in range(clients):
                concurrently(Library.add_client, self.libraries)
        self.started = time.monotonic()
        self.leases = self._read("lease_id")
        self._await_renewals()

    def play(self, scenario: Callable[[Fleet], str]) -> str:
        """Runs the scenario, and then checks what must hold after each one."""
        try:
            note = scenario(self)
        finally:
            self.cluster.start()
            self.cluster.await_balanced(*self.cluster.replicas)
        self._await_renewals()
        marker = self._add_marker()
        eventually(lambda: [each.name for each in self.libraries if not each.sees(marker)], [])
        equal({name: lapses for name, lapses in self._read("lapses").items() if lapses}, {})
        equal(self._read("lease_id"), self.leases)
        for each in self.libraries:
            assert each.group.attempts_at_balancer(), f"the connections of {each.name} are not counted"
            assert not each.group.attempts_elsewhere(), f"{each.name} has bypassed the load balancer"
        return note

    def restart_voters(self) -> str:
        def stale_read_works() -> bool:
            with balancer() as connection:
                return len(get(connection, f"{INSTANCES}?read.consistency=local")["instances"]) >= len(self.leases)

        before = network.connections_to([network.GRPC_PORT])
        assert before, "no Java client is connected"
        java = [each for each in self.libraries if each.name.startswith("java")]
        attempts = {each.name: each.group.attempts_at_balancer() for each in java}
        self.cluster.kill_voters()
        throughout(FAULT_SECONDS, stale_read_works)
        equal([self.cluster.send(node, "GET", "/readyz", {})[0] for node in self.cluster.replicas], [503, 503])
        self.cluster.start()
        throughout(TTL_SECONDS, lambda: before - network.connections_to([network.GRPC_PORT]), set())
        equal({each.name: each.group.attempts_at_balancer() for each in java}, attempts)
        return f"{len(before)} Java connections stayed open"

    def kill_replica(self) -> str:
        return self._observe_failover(self.cluster.running.pop(self.cluster.busiest_replica()).kill)

    def freeze_replica(self) -> str:
        process = self.cluster.running[self.cluster.busiest_replica()]
        try:
            return self._observe_failover(lambda: process.send_signal(signal.SIGSTOP))
        finally:
            process.send_signal(signal.SIGCONT)

    def cut_off_replica(self) -> str:
        replica = self.cluster.busiest_replica()
        with contextlib.ExitStack() as stack:
            cut = partial(stack.enter_context, self.cluster.groups[replica].cut_off())
            # A node without a leader ends no watch, and these libraries do not leave it by themselves.
            note = self._observe_failover(cut, staying_watches={"java-1.0.0", "java-1.1.0"})
            equal(self.cluster.send(replica, "GET", "/readyz", {})[0], 503)
            return note

    def run_steadily(self) -> str:
        throughout(self.started + TOTAL_SECONDS - time.monotonic(), lambda: self._read("lease_id"), self.leases)
        return f"{len(self.leases)} clients have run for {time.monotonic() - self.started:.0f} s"

    def kill_client(self) -> str:
        dead = self.libraries[-1]
        dead.driver.process.kill()
        killed = time.monotonic()
        eventually(lambda: {name for name, lapses in self._read("lapses").items() if lapses}, set(dead.clients))
        self.libraries.remove(dead)
        for name in dead.clients:
            del self.leases[name]
        return f"expired after {time.monotonic() - killed:.0f} s"

    def _observe_failover(self, start_fault: Callable[[], object], staying_watches: Collection[str] = ()) -> str:
        """Measures the gaps between renewals, because a leader that suspends expiry would hide a late one."""
        counts = self._read("renewals")
        renewed: dict[str, float] = {}
        gaps: dict[str, float] = {}
        seen: dict[str, float] = {}

        def poll_renewals() -> bool:
            for name, count in self._read("renewals").items():
                now = time.monotonic()
                gaps[name] = max(gaps.get(name, 0), now - renewed.get(name, now))
                if count != counts[name]:
                    counts[name], renewed[name] = count, now
            return len(renewed) == len(counts)

        eventually(poll_renewals)
        start_fault()
        start, marker = time.monotonic(), self._add_marker()
        while (elapsed := time.monotonic() - start) < FAULT_SECONDS:
            poll_renewals()
            seen |= {each.name: elapsed for each in self.libraries if each.name not in seen and each.sees(marker)}
            time.sleep(0.4)
        note = "".join(
            f"\n       {each.name:13} renewals up to {max(gaps[name] for name in each.clients):4.1f} s apart, watches "
            + (f"current after {seen[each.name]:.1f} s" if each.name in seen else "stale")
            for each in self.libraries
        )
        assert max(gaps.values()) < TTL_SECONDS, note
        assert all(each.name in seen or each.name in staying_watches for each in self.libraries), note
        return note

    def _read(self, field: str) -> Json:
        """Returns a field of each client's instance, as the voters have it."""
        found = self.cluster.api("GET", f"{INSTANCES}?with_lease_state=true&filter=all")["instances"]
        by_id = {each["spec"]["key"]["instance_id"]: each for each in found}
        return {name: by_id[name][field] for library in self.libraries for name in library.clients}

    def _await_renewals(self) -> None:
        before = self._read("renewals")
        eventually(lambda: [name for name, count in self._read("renewals").items() if count == before[name]], [])

    def _add_marker(self) -> str:
        name = f"marker-{time.monotonic_ns()}"
        spec = {"key": {"instance_id": name}, "endpoints": [{"uri": f"http://{name}.test"}], "lease": {"no_ttl": True}}
        self.cluster.api("POST", INSTANCES, instance=spec)
        return name


def follow_old_voter(released: Path) -> str:
    shutil.rmtree(WORK / "data", ignore_errors=True)
    cluster = Cluster(size=1, replicas=1, secure=False)
    cluster.launch("n1", released)
    cluster.start("n1")
    cluster.launch("r1")
    readiness = partial(cluster.send, "r1", "GET", "/readyz", {})
    eventually(lambda: "n1 runs a release before 1.2.0" in readiness()[1])
    status, text = readiness()
    equal(status, 503)
    return str(json.loads(text)["reason"])


SCENARIOS = {
    "voters": Fleet.restart_voters,
    "kill": Fleet.kill_replica,
    "freeze": Fleet.freeze_replica,
    "cut-off": Fleet.cut_off_replica,
    "steady": Fleet.run_steadily,
    "dead-client": Fleet.kill_client,
}


def main(released: str, oldest_commit: str, *selected: str) -> None:
    known = [*SCENARIOS, "old-voter"]
    names = selected or known
    if not set(names) <= set(known):
        sys.exit(f"the scenarios are: {', '.join(known)}")
    shutil.rmtree(WORK, ignore_errors=True)
    WORK.mkdir(parents=True)
    network.set_up()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    if with_fleet := [name for name in names if name in SCENARIOS]:
        with cleanup:
            fleet = Fleet(driver_commands(Path(released), oldest_commit))
            for name in with_fleet:
                report(name, partial(fleet.play, SCENARIOS[name]))
    if "old-voter" in names:
        with cleanup:
            report("old-voter", partial(follow_old_voter, Path(released)))
    print(f"The logs are in {WORK}\nreplicas: {results.count(True)} passed, {results.count(False)} failed")
    sys.exit(0 if all(results) else 1)


if __name__ == "__main__":
    main(*sys.argv[1:])
