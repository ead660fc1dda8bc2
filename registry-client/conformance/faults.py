"""Faults of the whole cluster. They follow each other, and all clients go through each one together."""

import signal
from collections.abc import Callable
from functools import partial

from cluster import Cluster, Namespace
from harness import concurrently, equal, eventually, report, throughout
from sessions import Driver, Session


class Application:
    """A client with default settings that registers the instance "a", and watches its service."""

    def __init__(self, space: Namespace) -> None:
        self.space, self.client = space, space.connect()
        self.client.register()
        self.client("watch", service="orders")
        self.client.await_instances("a")
        self.lease = space.get()["lease_id"]
        self.newcomer: Session

    def keeps_its_lease_and_view(self) -> None:
        self.space.add("b")
        self.client.await_instances("a b")
        self.space.remove("b")
        self.client.await_instances("a")
        self.space.await_renewals(4)  # longer than the TTL
        instance = self.space.get()
        equal((instance["lease_id"], instance["lapses"]), (self.lease, 0))

    def first_lookups_succeed(self) -> None:
        for _ in range(4):  # each client starts at a random node
            equal((client := self.space.connect())("lookup", service="orders"), ["a"])
            client("close")

    def a_new_view_starts(self) -> None:
        self.newcomer = self.space.connect()
        self.newcomer.register(service="newcomer")
        self.newcomer("watch", service="orders")
        self.newcomer.await_instances("a")
        throughout(20, lambda: self.client("choose", count=1), {"a": 1})

    def a_waiting_registration_completes(self) -> None:
        self.newcomer.await_state("registered")
        self.newcomer("close")

    def expired_instances_get_no_calls(self) -> None:
        client = self.space.connect()
        client("watch", service="held")
        for ttl, names in (0, "abcd"), (5, "uvwxyz"):
            for name in names:
                uri = f"http://{name}.{self.space.name}.test"  # a reused endpoint would end self-preservation
                self.space.add(name, ttl, service="held", uri=uri, zone=self.space.name)
        eventually(lambda: self.space.cluster.api("GET", f"{self.space.services}/held/instances")["held"])
        client.await_instances("a b c d")
        equal(client("lookup", service="held"), list("abcd"))
        equal(client("choose", count=40), dict.fromkeys("abcd", 10))
        client("close")

    def sees_a_static_instance(self) -> None:
        self.space.add("static")
        self.client.await_instances("a static")

    def registers_again_and_retains_instances(self) -> None:
        self.space.add("new")
        eventually(self.space.status, "UP")
        self.client.await_instances("a new static")


def run(cluster: Cluster, drivers: list[Driver]) -> None:
    applications = concurrently(lambda driver: Application(Namespace(cluster, driver)), drivers)

    def check(fault: str, *steps: Callable[[Application], None]) -> None:
        def perform(application: Application) -> None:
            for step in steps:
                report(f"{application.space.driver.language}: {fault}: {step.__name__}", partial(step, application))

        concurrently(perform, applications)

    with cluster.slow_disks():
        check("fsyncs of one second", Application.keeps_its_lease_and_view)
    if len(cluster.replicas) > 1:
        paused = cluster.running.pop(cluster.replicas[0])
        paused.send_signal(signal.SIGSTOP)
        check("paused replica", Application.keeps_its_lease_and_view, Application.first_lookups_succeed)
        paused.kill()
        check("dead replica", Application.first_lookups_succeed)
        cluster.start()
    paused = cluster.running.pop(cluster.leader())
    paused.send_signal(signal.SIGSTOP)
    check("paused leader", Application.keeps_its_lease_and_view, Application.first_lookups_succeed)
    paused.kill()
    check("dead node", Application.first_lookups_succeed)
    cluster.kill_leader()
    check("no quorum", Application.a_new_view_starts)
    cluster.start()
    check("recovery", Application.a_waiting_registration_completes, Application.keeps_its_lease_and_view)
    check("self-preservation", Application.expired_instances_get_no_calls, Application.sees_a_static_instance)
    cluster.lose_data()
    check("data loss", Application.registers_again_and_retains_instances)
