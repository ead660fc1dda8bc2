"""All clients of one deployment, and what the registry and the applications see of each other."""

import contextlib
import time
from collections.abc import Collection
from dataclasses import dataclass

from clients import BACKEND_PORTS, Client, Library
from deployment import CLIENT_PORTS, Deployment
from harness import Json, concurrently, equal, eventually
from network import BALANCER_IPS, CONTROLLER, GRPC_PORT, HTTP_PORT

STOCK = "/v1/namespaces/default/services/stock/instances"
# A client may wait for a retry that it has scheduled during the previous fault.
RECOVERY_SECONDS = 120


@dataclass
class Cell:
    """What one client has experienced during a fault."""

    seen_after: float | None = None
    longest_renewal_gap: float | None = None

    def is_current_within(self, seconds: float) -> bool:
        return self.seen_after is not None and self.seen_after <= seconds

    def __str__(self) -> str:
        seen = "stale" if self.seen_after is None else f"{self.seen_after:.0f}"
        return seen if self.longest_renewal_gap is None else f"{seen}/{self.longest_renewal_gap:.0f}"


class Fleet:
    def __init__(self, deployment: Deployment, clients: list[Client]) -> None:
        self.deployment, self.clients = deployment, clients
        self._ports = iter(BACKEND_PORTS)
        self._port = 0
        self.restored = False
        self._renewals: dict[Client, tuple[str, float]] = {}
        deployment.grant_clients()
        self.change()
        for client in clients:
            client.host.count_connections("balancers", BALANCER_IPS)
            client.host.count_connections("nodes", map(deployment.ip, deployment.ports))
            client.start(deployment.client_token_file)
        eventually(lambda: [each.name for each, found in self.instances().items() if not found.get("healthy")], [])
        self.await_current()
        self.remember_leases()

    def change(self) -> None:
        """Replaces the instance of "stock"."""
        previous, self._port = self._port, next(self._ports)
        endpoints = [{"uri": f"http://{CONTROLLER}:{self._port}"}]
        spec = {"key": {"instance_id": f"stock-{self._port}"}, "endpoints": endpoints, "lease": {"no_ttl": True}}
        self.deployment.api("POST", STOCK, instance=spec)
        if self.restored:
            # A view retains an instance that is missing from its first snapshot of a restored cluster.
            libraries = [each for each in self.clients if isinstance(each, Library)]
            eventually(lambda: [each.name for each in libraries if f"stock-{self._port}" not in each.instances()], [])
        self.deployment.api("DELETE", f"{STOCK}/stock-{previous}")

    def await_current(self) -> None:
        eventually(lambda: sorted(each.name for each in self._behind(self.clients)), [], RECOVERY_SECONDS)

    def gather(self, victim: str) -> None:
        """Moves all clients to one balancer, or to one node behind the balancers, so that a fault there hits them."""
        hosts = self.deployment.hosts
        if victim in self.deployment.balancers:
            others = {name: [GRPC_PORT, HTTP_PORT] for name in self.deployment.balancers}
            callers = [each.host.ip for each in self.clients]
        else:
            others = dict.fromkeys(self.deployment.serving, CLIENT_PORTS)
            callers = BALANCER_IPS
        del others[victim]

        def elsewhere() -> set[str]:
            found = concurrently(lambda name: hosts[name].connections(others[name]), others)
            return {address for addresses in found for address in addresses if address.split(":")[0] in callers}

        if elsewhere():
            with contextlib.ExitStack() as stack:
                for name in others:
                    stack.enter_context(hosts[name].refusing(callers))
                self.change()
                self.await_current()
                self.await_renewals()
            self.deployment.await_balanced()

    def observe(self, start: float, limit: float, stale: Collection[str] = ()) -> dict[Client, Cell]:
        """Makes a change, and waits up to `limit` seconds until each client has seen it and has renewed twice.

        It measures the gaps between renewals, because a leader that suspends expiry would hide a late one. It does not
        wait for the clients in `stale` to see the change.
        """
        self.change()
        cells = {each: Cell(longest_renewal_gap=0 if each.lease else None) for each in self.clients}
        renewals = dict.fromkeys(self._renewals, 0)
        while time.monotonic() < start + limit:
            before = self.poll_renewals()
            for client, (count, renewed) in before.items():
                cell = cells[client]
                cell.longest_renewal_gap = max(cell.longest_renewal_gap or 0, time.monotonic() - renewed)
                renewals[client] += self._renewals[client][0] != count
            waiting = [client for client, cell in cells.items() if cell.seen_after is None]
            for client in set(waiting) - self._behind(waiting):
                cells[client].seen_after = time.monotonic() - start
            if min(renewals.values()) >= 2 and all(each.name in stale for each in waiting):
                break
            time.sleep(0.4)
        return cells

    def poll_renewals(self) -> dict[Client, tuple[str, float]]:
        """Records when each client was last seen to renew its lease, and returns the previous records."""
        before = dict(self._renewals)
        for client, found in self.instances().items():
            if (count := _renewal_count(found)) != before[client][0]:
                self._renewals[client] = count, time.monotonic()
        return before

    def restart_renewal_clocks(self) -> None:
        """Takes the time of each last renewal from the age of its lease, which omits the time without a registry."""
        for client, found in self.instances().items():
            assert client.lease
            age = client.lease.ttl_seconds - int(found.get("lease_remaining_millis", 0)) / 1000
            self._renewals[client] = _renewal_count(found), time.monotonic() - age

    def await_renewals(self) -> None:
        self.restart_renewal_clocks()
        first = dict(self._renewals)

        def silent() -> list[str]:
            self.poll_renewals()
            return [each.name for each in first if self._renewals[each] == first[each]]

        eventually(silent, [])

    def remember_leases(self) -> None:
        self._leases = self._lease_states()

    def expect_no_expiry(self, registered_again: bool) -> None:
        """An expiry, however brief, changes the revision of an instance."""
        expected, found = self._leases, self._lease_states()
        self.remember_leases()
        equal({name: state for name, state in found.items() if state[:2] != (True, 0)}, {})
        if not registered_again:
            equal({name: (expected[name], state) for name, state in found.items() if state != expected[name]}, {})

    def instances(self) -> dict[Client, Json]:
        """Returns the instance of each client that has a lease, as the voters have it."""
        leases = {each: each.lease for each in self.clients if each.lease}
        found: dict[tuple[str, str], Json] = {}
        for namespace, service in {(lease.namespace, lease.service) for lease in leases.values()}:
            path = f"/v1/namespaces/{namespace}/services/{service}/instances?with_lease_state=true&filter=all"
            for each in self.deployment.api("GET", path).get("instances", []):
                found[service, each["spec"]["key"]["instance_id"]] = each
        return {client: found.get((lease.service, lease.instance), {}) for client, lease in leases.items()}

    def _lease_states(self) -> dict[str, tuple[object, ...]]:
        fields = "healthy", "lapses", "lease_id", "modified_revision"
        return {client.name: tuple(map(found.get, fields)) for client, found in self.instances().items()}

    def _behind(self, clients: list[Client]) -> set[Client]:
        seen = concurrently(lambda client: client.sees(self._port), clients)
        return {client for client, sees in zip(clients, seen, strict=True) if not sees}


def _renewal_count(instance: Json) -> str:
    """Returns a text that changes with every renewal and registration."""
    return f"{instance.get('lease_id')} {instance.get('renewals')}"
