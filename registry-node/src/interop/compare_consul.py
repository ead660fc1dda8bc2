"""Sends the same random steps to Consul 1.7.3 and to the registry, and compares HTTP, watches and DNS.

Each seed has two services, which take one step in each round, and a fleet of 1 to 200 instances. All seeds run at once,
and share the events between the rounds: reloads, restarts, changes of whole nodes, new sizes of the fleets, and a lost
quorum. comparison/consul_intended.py and dns_intended.py list the differences that are no faults.

    SEEDS=1-50     the seeds, or a single one
    EVENTS=1       the seed of the events; by default the first of SEEDS
    ROUNDS=16      the number of rounds
    PATIENCE=45    the seconds after which a difference counts
"""
import os
import random
import shutil
import threading
from collections.abc import Callable
from functools import partial
from typing import Any

from comparison import consul_dns, consul_intended, consul_reads, dns_intended, pages
from comparison.consul_fleet import Fleet
from comparison.consul_steps import Service
from comparison.consul_systems import AGENTS, CALLERS, DIRECT, OPERATOR, SHARED, Systems
from comparison.differences import Difference
from comparison.judge import POOL, Judge, Observation, reading, seeds
from comparison.targets import Targets
from comparison.wire import Api
from stage import perform, say

EVENTS = int(os.environ.get("EVENTS", seeds()[0]))
ROUNDS = int(os.environ.get("ROUNDS", "16"))
QUERIES_PER_FLEET = 12


class Comparison:
    def __init__(self) -> None:
        self.judge = Judge(dns_intended.INTENDED + consul_intended.INTENDED)
        self.draw = random.Random(EVENTS)
        self.systems = Systems()
        targets = Targets()
        self.services = [Service(f"s{seed}-{name}", self.judge, targets) for seed in seeds() for name in ("web", "db")]
        self.readers = [consul_reads.ServiceReader(service) for service in self.services]
        self.fleets = [Fleet(f"s{seed}-fleet", self.judge) for seed in seeds()]

    def run(self) -> None:
        self.compare("the start")
        for node in DIRECT, SHARED:  # keeps the node, and its maintenance mode, when all other services have left
            self.judge.write(CALLERS[node][0], "the start", "PUT", "agent/service/register", {"Name": "resident"})
        for phase in self.plan():
            phase()
        self.judge.conclude(f"EVENTS={EVENTS} ROUNDS={ROUNDS} registry-node/src/interop/run compare_consul")

    def plan(self) -> list[Callable[[], None]]:
        """Returns the rounds, with the events at random places after the first third."""
        first, second = self.draw.sample(list(AGENTS), 2)
        events: list[Callable[[], None]] = [partial(self.reload, first), partial(self.reload, second), self.outage]
        events += [partial(self.restart, first), partial(self.restart, second)]
        events += [partial(self.change_node, node) for node in (first, self.draw.choice([DIRECT, SHARED]))]
        events += [self.resize_fleets] * 2
        later = events + [self.round] * (ROUNDS - ROUNDS // 3)
        self.draw.shuffle(later)
        return [partial(self.reload, first), partial(self.reload, second), *[self.round] * (ROUNDS // 3), *later]

    def round(self) -> None:
        list(POOL.map(lambda service: service.step(quorum=True), self.services))
        settled = threading.Event()
        sidecars = threading.Thread(target=self.repeat_registrations, args=[settled], daemon=True)
        sidecars.start()
        self.compare("")
        settled.set()
        sidecars.join()

    def repeat_registrations(self, settled: threading.Event) -> None:
        while not settled.wait(1):
            for service in self.services:
                if service.repeated:
                    caller, instance = service.repeated
                    self.judge.write(caller, service.last_step, "PUT", "agent/service/register", instance.definition)
        for service in self.services:
            service.repeated = None

    def reload(self, node: str) -> None:
        for service in self.services:
            service.restore_tags(node)
        self.edit_files(node)
        self.judge.write(CALLERS[node][0], "a reload", "PUT", "agent/reload")
        self.compare(f"a reload of {node}")

    def restart(self, node: str) -> None:
        self.edit_files(node)
        self.systems.describe(node, {"rack": self.draw.choice("12")})
        self.systems.restart_agent(node)
        list(POOL.map(lambda service: service.report_all(node), self.services))
        self.compare(f"a restart of {node}")

    def edit_files(self, node: str) -> None:
        for service in self.services:
            service.edit_file(node)

    def change_node(self, node: str) -> None:
        """Puts a node into maintenance mode or gives it a failing check, and ends that after a round."""
        check = {"ID": "memory", "Name": "memory", "TTL": "20h", "Status": self.draw.choice(["warning", "critical"])}
        start, body, end = self.draw.choice(
            [
                ("agent/maintenance?enable=true&reason=kernel", None, "agent/maintenance?enable=false"),
                ("agent/check/register", check, "agent/check/deregister/memory"),
            ]
        )
        self.judge.write(CALLERS[node][0], "a change of a node", "PUT", start, body)
        self.compare(f"{start} on {node}")
        self.round()
        self.judge.write(CALLERS[node][-1], "a change of a node", "PUT", end)
        self.compare(f"{end} on {node}")

    def resize_fleets(self) -> None:
        list(POOL.map(Fleet.resize, self.fleets))
        self.judge.settle(
            consul_dns.of_service(fleet.random, fleet.name, fleet.last_step)
            for fleet in self.fleets
            for _ in range(QUERIES_PER_FLEET)
        )
        sizes = [fleet.size for fleet in self.fleets]
        say(f"compared fleets of {min(sizes)} to {max(sizes)} instances")

    def outage(self) -> None:
        self.judge.settle(reading(*reader.cached, "filling the caches") for reader in self.readers)
        self.systems.lose_quorum()
        list(POOL.map(lambda service: service.step(quorum=False), self.services))
        self.await_checks(list(AGENTS), in_catalog=False)
        found = consul_reads.lists_without_quorum(self.draw, "a lost quorum")
        for reader in self.readers:
            found += reader.without_quorum(f"a lost quorum and {reader.service.last_step}")
        self.judge.settle(found)
        say("compared without a quorum")
        self.systems.regain_quorum()
        list(POOL.map(Service.override_all_tags, self.services))
        self.compare("the return of the quorum")

    def compare(self, event: str) -> None:
        """Compares after an event, or after a round if `event` is empty."""
        self.judge.note(f"comparing after {event or 'a round'}")
        self.await_checks(list(CALLERS), in_catalog=True)
        # The lists come first: once they agree, no watch can be silent only because a change is still on its way.
        self.judge.settle(consul_reads.lists(self.draw, event or "a round"))
        self.judge.settle(
            observation
            for reader in self.readers
            for observation in reader.observations(event or reader.service.last_step)
        )
        say(f"compared after {event or 'a round'}: {sum(len(each.instances) for each in self.services)} instances")

    def await_checks(self, nodes: list[str], in_catalog: bool) -> None:
        """Waits until Consul has noticed the changes of health. Until then, both could agree on an old state."""
        awaited = {key: status for service in self.services for key, status in service.awaited_statuses().items()}

        def look(api: Api, path: str, node: str) -> tuple[Any, Any]:
            response = api.send("GET", path)
            if response.status != 200:
                return response.summary(), {}
            checks = response.body.values() if isinstance(response.body, dict) else response.body
            statuses = {f"{check['Node']}/{check['CheckID']}": check["Status"] for check in checks}
            wanted = {key: status for key, status in awaited.items() if key.startswith(f"{node}/")}
            return {key: statuses.get(key) for key in wanted}, wanted

        sources = [(CALLERS[node][0].real, "agent/checks", node) for node in nodes]
        sources += [(OPERATOR.real, f"health/node/{node}", node) for node in nodes if in_catalog]
        self.judge.settle(
            Observation(Difference(f"AWAIT {path}", "the steps, by their model", node), partial(look, api, path, node))
            for api, path, node in sources
        )


pages.check()
if shutil.which("consul"):
    perform(lambda: Comparison().run())
else:
    say("SKIPPED, no consul")
