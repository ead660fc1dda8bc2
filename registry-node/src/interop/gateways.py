"""Measures what callers see through Envoy, nginx, HAProxy and Caddy while instances and the registry fail.

All gateways run side by side, against one node and the same instances. A call is a POST, and is lost if it has no 200
from an instance within ten seconds. The test prints a table, which docs/guides/gateways.md explains,
and fails if a figure exceeds its bound.

    SITUATIONS='crash outage'    runs only these methods of the class Situations
"""
import os
import time
from collections import Counter
from collections.abc import Callable, Collection, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

from gateway.instances import SERVICE, Instances, Node, arrivals
from gateway.proxies import Gateway, all_gateways
from gateway.table import Table
from gateway.traffic import Call, Traffic
from stage import Failure, expect, perform, say, soon

SITUATIONS = [
    "rollout", "crash", "silent_host", "mass_crash", "errors", "unanswered", "needs_tls", "last_instance", "outage",
]
CALLS_PER_SECOND = 25  # through each gateway
# The time in which every gateway must follow a change. A template waits a second for more.
FOLLOW_SECONDS = 5
# Longer than the default TTL of 15 s, so that the gateways also see the instance leave.
EXPIRY_SECONDS = 20
# Envoy's longest pause between two attempts to reach the registry.
RECONNECT_SECONDS = 30

# Envoy keeps the instances only in memory.
CANNOT_START_DURING_OUTAGE = {"Envoy"}


class Situations:
    def __init__(self, instances: Instances, gateways: list[Gateway]) -> None:
        self.instances = instances
        self.node = instances.node
        self.gateways = gateways
        self.table = Table(gateways)
        self.history: dict[Gateway, list[Call]] = {gateway: [] for gateway in gateways}

    def rollout(self) -> None:
        old, new = self.fresh_instances(10), []
        with self.traffic() as traffic:
            for pair in zip(old[::2], old[1::2], strict=True):
                new += self.instances.add(2)
                self.instances.drain(*pair)
                time.sleep(FOLLOW_SECONDS)
                self.instances.remove(*pair)
        self.add_lost("Ten instances are replaced in pairs: lost calls", 0, traffic)
        self.instances.expect_in_dns(*new)

    def crash(self) -> None:
        hosts = self.fresh_instances(3)
        with self.traffic() as traffic:
            self.instances.kill(hosts[0])
            time.sleep(EXPIRY_SECONDS)
        self.add_lost("One of three crashes: lost calls of 500", 10, traffic)

    def silent_host(self) -> None:
        hosts = self.fresh_instances(3)
        with self.instances.silent(hosts[0]), self.traffic() as traffic:
            time.sleep(EXPIRY_SECONDS)
        self.add_lost("The host of one of three goes silent: lost calls of 500", 10, traffic)

    def mass_crash(self) -> None:
        hosts = self.fresh_instances(10)
        with self.traffic(per_second=100) as traffic:
            self.instances.kill(*hosts[:8])
            time.sleep(60)
        listed = self.node.rest(SERVICE)["instances"]
        expect("the healthy instances during self-preservation", len(listed), 2)
        self.add_lost("Eight of ten crash: lost calls of 6,000 in a minute", 60, traffic)

    def errors(self) -> None:
        """Every instance responds with 500 many times in a row. No gateway may answer in their place afterwards."""
        self.fresh_instances(3)
        with self.traffic(["/error"] * 4 * CALLS_PER_SECOND + ["/"] * 2 * CALLS_PER_SECOND) as traffic:
            time.sleep(6)
        figures = count(traffic, lambda call: not call.instance or call.status != (200 if call.path == "/" else 500))
        self.table.add("All instances return 500 for 4 s: calls that reach none", 0, figures)

    def unanswered(self) -> None:
        """The other calls leave idle connections in the gateways' pools, after whose failure a retry is most likely."""
        self.fresh_instances(3)
        with self.traffic(["/close", *["/"] * 12, "/reset", *["/"] * 12]) as traffic:
            time.sleep(5)
        arrived = arrivals()
        for gateway, calls in traffic.calls.items():
            paths = {call.path for call in calls if arrived[call.id]}
            expect(f"the paths that arrived through {gateway.name}", paths, {"/", "/close", "/reset"})

    def needs_tls(self) -> None:
        """The https instance accepts plaintext, which reveals who sends it."""
        self.fresh_instances(1)
        with self.traffic() as traffic:
            [secure] = self.instances.add(1, "https")
            time.sleep(FOLLOW_SECONDS)
        callers = count(traffic, lambda call: call.instance == secure)
        wrong = [gateway.name for gateway, calls in callers.items() if calls]
        expect("the gateways that send plaintext to an https instance", wrong, [])

    def last_instance(self) -> None:
        [host] = self.fresh_instances(1)
        with self.traffic() as traffic:
            self.instances.kill(host)
            time.sleep(6)
            self.instances.start(host)
            self.add_delay("The only instance restarts after 6 s: time until it gets calls", traffic, host)
        with self.traffic() as traffic:
            self.instances.drain(host)
            drained = time.monotonic()
            time.sleep(FOLLOW_SECONDS + 2)
        last = {
            gateway: max((call.sent - drained for call in calls if call.instance and call.sent > drained), default=0)
            for gateway, calls in traffic.calls.items()
        }
        self.table.add("It is drained: time until its last call", FOLLOW_SECONDS, last, " s")
        with self.traffic() as traffic:
            self.instances.remove(host)
            time.sleep(FOLLOW_SECONDS)
            [host] = self.instances.add(1)
            self.add_delay("It deregisters, and another registers: time until that gets calls", traffic, host)

    def outage(self) -> None:
        self.fresh_instances(3)
        with self.traffic() as traffic:
            self.node.kill("n1")
            time.sleep(10)
        self.add_lost("The registry is down: lost calls in 10 s", 0, traffic)
        self.each(lambda gateway: gateway.stop())
        self.each(lambda gateway: gateway.start())
        with self.traffic() as traffic:
            time.sleep(5)
        self.add_lost("The gateway starts meanwhile: lost calls in 5 s", 0, traffic, CANNOT_START_DURING_OUTAGE)
        self.node.start("n1")
        self.node.await_ready()
        with self.traffic() as traffic:
            [host] = self.instances.add(1)
            situation = "The registry returns: time until a new instance gets calls"
            self.add_delay(situation, traffic, host, RECONNECT_SECONDS)

    def add_totals(self) -> None:
        arrived = arrivals()
        totals: dict[str, Callable[[Call], bool]] = {
            "requests that arrived more than once": lambda call: arrived[call.id] > 1,
            # Callers retry a 5xx, but take a 404 for the service's response. An instance rejects a damaged body.
            "responses with a status of 4xx": lambda call: call.status // 100 == 4,
        }
        for name, matches in totals.items():
            figures = {gateway: sum(map(matches, calls)) for gateway, calls in self.history.items()}
            self.table.add(f"In all situations: {name}", 0, figures)

    def fresh_instances(self, number: int) -> list[str]:
        """Replaces all instances, and waits until every gateway has called each new one, and so has seen the change."""
        self.instances.remove(*self.instances.leases)
        hosts = self.instances.add(number)

        def expect_called() -> None:
            for gateway, calls in traffic.calls.items():
                uncalled = set(hosts) - {call.instance for call in calls}
                expect(f"instances that {gateway.name} has not called", uncalled, set())

        with self.traffic() as traffic:
            soon(expect_called)
        return hosts

    @contextmanager
    def traffic(self, paths: Sequence[str] = ("/",), per_second: int = CALLS_PER_SECOND) -> Iterator[Traffic]:
        with Traffic(self.gateways, per_second, paths) as traffic:
            yield traffic
        for gateway, calls in traffic.calls.items():
            self.history[gateway] += calls

    def each(self, step: Callable[[Gateway], None]) -> None:
        with ThreadPoolExecutor(len(self.gateways)) as pool:
            list(pool.map(step, self.gateways))

    def add_lost(self, situation: str, bound: int, traffic: Traffic, excused: Collection[str] = ()) -> None:
        self.table.add(situation, bound, count(traffic, lambda call: call.status != 200), excused=excused)
        for gateway, calls in traffic.calls.items():
            if statuses := Counter(call.status or "no response" for call in calls if call.status != 200):
                say(f"    {gateway.name}, of {len(calls)} calls: {dict(statuses)}")

    def add_delay(self, situation: str, traffic: Traffic, host: str, bound: int = FOLLOW_SECONDS) -> None:
        delays = traffic.seconds_until(time.monotonic(), lambda call: call.instance == host, 2 * bound)
        self.table.add(situation, bound, delays, " s")


def count(traffic: Traffic, matches: Callable[[Call], bool]) -> dict[Gateway, int]:
    return {gateway: sum(map(matches, calls)) for gateway, calls in traffic.calls.items()}


def trial() -> list[str]:
    """Runs the situations, prints the table, and returns the missed bounds."""
    chosen = os.environ.get("SITUATIONS", "").split() or SITUATIONS
    if unknown := set(chosen) - set(SITUATIONS):
        raise Failure(f"unknown situations: {' '.join(unknown)} (expected: any of {' '.join(SITUATIONS)})")
    node = Node()
    gateways = all_gateways()
    node.await_ready()
    situations = Situations(Instances(node), gateways)
    situations.each(lambda gateway: gateway.start())
    say(f"started: {'; '.join(gateway.name for gateway in gateways)}")
    for name in chosen:
        getattr(situations, name)()
    situations.add_totals()
    situations.each(lambda gateway: gateway.stop())
    print("", situations.table.markdown(), "", ", ".join(sorted({each.version() for each in gateways})), sep="\n")
    return situations.table.misses


if __name__ == "__main__":
    misses: list[str] = []
    perform(lambda: misses.extend(trial()))
    if misses:
        raise SystemExit("\n".join(["", "FAILED:", *misses]))
