"""The random steps of one Consul service. The model knows only enough to choose a step, and to await its effect."""
import json
import random
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from comparison import targets
from comparison.consul_systems import ADDRESSES, AGENTS, CALLERS, OPERATOR, SHARED
from comparison.judge import Judge
from comparison.wire import Caller

TAGS = ["blue", "green", "v1", "Primary", "urlprefix-/a strip=/a"]
ROLES = ["writer", "reader", "standby"]
STATUSES = ["passing", "warning", "critical"]
TTL_VERBS = {"passing": "pass", "warning": "warn", "critical": "fail"}
# A hung target times out only after several repetitions of its registration, which come once a second.
HTTP_TIMING = {"Interval": "2s", "Timeout": "4s"}


@dataclass
class Instance:
    """`checks` is none, ttl, expiring, http, http+ttl, or override for a service whose tags a failover tool changes."""

    node: str
    id: str
    checks: str
    in_file: bool = False
    definition: dict[str, Any] = field(default_factory=dict)
    target: int = 200
    has_extra_check: bool = False
    in_maintenance: bool = False
    reason: str = ""
    is_overridden: bool = False

    def check_id(self, kind: str) -> str:
        return f"service:{self.id}" + ({"http": ":1", "ttl": ":2"}[kind] if self.checks == "http+ttl" else "")

    def host(self) -> Caller:
        callers = CALLERS[self.node]
        return callers[int(self.id[-1]) % len(callers)]

    def target_path(self) -> str:
        return f"/{self.node}/{self.id}"


class Service:
    """The instances of one service name, on the hosts and on an external node. Used by one thread at a time."""

    def __init__(self, name: str, judge: Judge, http: targets.Targets) -> None:
        self.name = name
        self.judge = judge
        self.http = http
        self.random = random.Random(name)
        self.instances: list[Instance] = []
        self.external_node = f"{name}-ext"
        self.last_step = "nothing"
        self.repeated: tuple[Caller, Instance] | None = None

    def step(self, quorum: bool) -> None:
        """Takes one step. Without a quorum, only the hosts with an agent can write."""
        nodes = list(CALLERS if quorum else AGENTS)
        usable = [each for each in self.instances if each.node in nodes and (quorum or each.checks != "override")]
        if not usable or self.random.random() < 0.5 / len(self.instances):
            self.last_step = "register"
            self.register(nodes, quorum)
        elif quorum and self.random.random() < 0.12:
            self.last_step = "change_external"
            self.change_external()
        else:
            instance = self.random.choice(usable)
            step = self.random.choice(self.steps_for(instance, quorum))
            self.last_step = f"{step.__name__} ({instance.checks} on {instance.node})"
            step(instance)

    def steps_for(self, instance: Instance, quorum: bool) -> list[Callable[[Instance], None]]:
        steps: list[Callable[[Instance], None]] = [self.address_unknown_id]
        if not instance.in_file:
            steps += [self.repeat, self.repeat, self.redefine, self.deregister]
        if instance.checks == "override":
            # Consul's agent writes the service with each check, so its tags would depend on the time of the last sync.
            return steps + [self.override_tags] * 5
        if not instance.in_file:
            steps += [self.toggle_extra_check]
        steps += [self.toggle_maintenance] * 2
        if "ttl" in instance.checks:
            steps += [self.report] * 3
        if "http" in instance.checks:
            steps += [self.change_target] * 3
            if quorum and not instance.in_file and targets.RESULTS[instance.target] != "critical":
                steps += [self.hang_while_repeating] * 2
        return steps

    def awaited_statuses(self) -> dict[str, str]:
        """Returns the statuses that the checks will have once their timers have run, by NODE/ID."""
        statuses = {}
        for each in self.instances:
            if "http" in each.checks:
                statuses[f"{each.node}/{each.check_id('http')}"] = targets.RESULTS[each.target]
            if each.checks == "expiring":
                statuses[f"{each.node}/{each.check_id('ttl')}"] = "critical"
        return statuses

    def register(self, nodes: list[str], quorum: bool) -> None:
        if instance := self.create(self.random.choice(nodes), in_file=False, overridable=quorum):
            self.repeat(instance)

    def repeat(self, instance: Instance) -> None:
        self.put(instance, "agent/service/register", instance.definition)

    def redefine(self, instance: Instance) -> None:
        instance.definition |= self.random_fields()
        # Consul 1.7.3 would also remove the check that stands for maintenance mode.
        replace = self.random.random() < 0.4 and not instance.in_maintenance
        instance.has_extra_check &= not replace
        self.put(instance, "agent/service/register" + "?replace-existing-checks=true" * replace, instance.definition)

    def deregister(self, instance: Instance) -> None:
        self.instances.remove(instance)
        self.put(instance, f"agent/service/deregister/{instance.id}")

    def report(self, instance: Instance) -> None:
        status, check = self.random.choice(STATUSES), instance.check_id("ttl")
        output = "slow" if status == "warning" else ""
        if self.random.random() < 0.5:
            self.put(instance, f"agent/check/update/{check}", {"Status": status, "Output": output})
        else:
            self.put(instance, f"agent/check/{TTL_VERBS[status]}/{check}?note={output}")

    def report_all(self, node: str) -> None:
        for instance in self.instances:
            if instance.node == node and "ttl" in instance.checks:
                self.report(instance)
            if instance.node == node and instance.has_extra_check:
                self.put(instance, f"agent/check/pass/{instance.id}-disk")

    def change_target(self, instance: Instance) -> None:
        others = [each for each, result in targets.RESULTS.items() if result != targets.RESULTS[instance.target]]
        self.set_target(instance, self.random.choice(others))

    def hang_while_repeating(self, instance: Instance) -> None:
        self.set_target(instance, targets.HANG)
        self.repeated = instance.host(), instance

    def toggle_maintenance(self, instance: Instance) -> None:
        instance.reason = instance.reason if instance.in_maintenance else self.random.choice(["", "deploy"])
        instance.in_maintenance = self.random.random() < (0.2 if instance.in_maintenance else 0.9)
        query = f"enable={str(instance.in_maintenance).lower()}&reason={instance.reason}"
        self.put(instance, f"agent/service/maintenance/{instance.id}?{query}")

    def toggle_extra_check(self, instance: Instance) -> None:
        instance.has_extra_check = not instance.has_extra_check
        check = {"ID": f"{instance.id}-disk", "Name": "disk", "Notes": "free space", "ServiceID": instance.id}
        if instance.has_extra_check:
            self.put(instance, "agent/check/register", check | {"TTL": "20h", "Status": "passing"})
        else:
            self.put(instance, f"agent/check/deregister/{check['ID']}")

    def override_tags(self, instance: Instance) -> None:
        self.write_tags(instance, [self.random.choice(ROLES)])

    def override_all_tags(self) -> None:
        for instance in self.instances:
            if instance.checks == "override":
                self.override_tags(instance)

    def restore_tags(self, node: str) -> None:
        for instance in self.instances:
            if (instance.node, instance.checks) == (node, "override"):
                self.write_tags(instance, instance.definition["Tags"])

    def write_tags(self, instance: Instance, tags: list[str]) -> None:
        """Writes the service back to the catalog with other tags, as a failover tool does."""
        instance.is_overridden = True
        listed = OPERATOR.real.send("GET", f"catalog/node/{instance.node}?filter=ID==`{instance.id}`").body
        service = listed["Services"][instance.id] | {"Tags": tags}
        body = {"Node": instance.node, "Address": ADDRESSES[instance.node], "SkipNodeUpdate": True, "Service": service}
        self.judge.write(OPERATOR, self.last_step, "PUT", "catalog/register", body)

    def address_unknown_id(self, instance: Instance) -> None:
        paths = ["service/deregister/{}", "check/deregister/{}", "check/pass/{}", "service/maintenance/{}?enable=true"]
        self.put(instance, "agent/" + self.random.choice(paths).format(f"{self.name}-unknown"))

    def change_external(self) -> None:
        """Changes a node that no agent manages."""
        service_id, node = f"{self.name}-9", {"Node": self.external_node}
        check = {"CheckID": f"{service_id}-up", "Name": "up", "ServiceID": service_id}
        if self.random.random() < 0.25:
            part = self.random.choice([{}, {"ServiceID": service_id}, {"CheckID": check["CheckID"]}])
            self.judge.write(OPERATOR, self.last_step, "PUT", "catalog/deregister", node | part)
            return
        body = node | {
            "Address": self.random.choice(["10.0.0.40", "10.0.0.40", "10.0.0.41"]),
            "NodeMeta": {"rack": self.random.choice("112")},
            "Service": {"ID": service_id, "Service": self.name, "Port": 80, "Tags": self.random.sample(TAGS[:2], 1)},
            "Checks": [check | {"Status": self.random.choice(STATUSES)}][: self.random.randrange(3)],
        }
        self.judge.write(OPERATOR, self.last_step, "PUT", "catalog/register", body)

    def edit_file(self, node: str) -> None:
        """Adds, changes, removes or keeps the instance in the agent's files, before a reload or a restart."""
        instance = next((each for each in self.instances if each.in_file and each.node == node), None)
        file, choice = Path(f"{node}.d/{self.name}.json"), self.random.random()
        if instance and choice < 0.15:
            self.instances.remove(instance)
            file.unlink()
            self.judge.note(f"{file} is removed")
            return
        if instance and choice < 0.4:
            instance.definition |= self.random_fields()
        elif not instance and choice < 0.2:
            instance = self.create(node, in_file=True, overridable=True)
        if instance:
            file.write_text(json.dumps({"service": in_file_syntax(instance.definition)}))
            self.judge.note(f"{file} is {file.read_text()}")

    def create(self, node: str, in_file: bool, overridable: bool) -> Instance | None:
        """Adds an instance to the model, unless its id is taken. The same id may be on several nodes."""
        instance_id = f"{self.name}-{0 if in_file else self.random.randint(1, 2)}"
        if any((each.node, each.id) == (node, instance_id) for each in self.instances):
            return None
        kinds = ["none", "ttl", "ttl", "http", "http+ttl"] + ["override"] * 2 * overridable + ["expiring"] * overridable
        instance = Instance(node, instance_id, self.random.choice(kinds), in_file)
        # The hosts behind a shared address have no node of their own, so they always state their address.
        address = self.random.choice(["10.0.0.30", "10.0.0.31"] + [""] * (node != SHARED))
        url = f"http://{address or ADDRESSES[node]}:{targets.PORT}{instance.target_path()}"
        checks: dict[str, dict[str, Any]] = {
            "ttl": {"TTL": "20h"} | self.random.choice([{}, {"Status": "passing"}]),
            "expiring": {"TTL": "2s", "Status": "warning"},
            "http": {"HTTP": url, **HTTP_TIMING},
        }
        instance.definition = {"ID": instance_id, "Name": self.name, "Address": address, **self.random_fields()}
        instance.definition["EnableTagOverride"] = instance.checks == "override"
        instance.definition["Checks"] = [checks[kind] for kind in instance.checks.split("+") if kind in checks]
        self.http.set(instance.target_path(), instance.target)
        self.instances.append(instance)
        return instance

    def random_fields(self) -> dict[str, Any]:
        return {
            "Port": self.random.choice([80, 8080]),
            "Tags": self.random.sample(TAGS, self.random.randrange(3)),
            "Meta": self.random.choice([{}, {"version": "1"}, {"version": "2", "owner": "Zoë & Co"}]),
            "Weights": self.random.choice([{"Passing": 1, "Warning": 1}] * 2 + [{"Passing": 5, "Warning": 2}]),
        }

    def set_target(self, instance: Instance, behavior: int) -> None:
        instance.target = behavior
        self.http.set(instance.target_path(), behavior)
        self.judge.note(f"{self.last_step}: {instance.target_path()} responds with {behavior or 'nothing'}")

    def put(self, instance: Instance, path: str, body: Any = None) -> None:
        """Sends a registration from the instance's host, and any other write from any caller on its node."""
        caller = instance.host() if "service/register" in path else self.random.choice(CALLERS[instance.node])
        self.judge.write(caller, self.last_step, "PUT", path, body)


def in_file_syntax(definition: dict[str, Any]) -> dict[str, Any]:
    def lower(fields: dict[str, Any]) -> dict[str, Any]:
        return {key.lower().replace("tagoverride", "_tag_override"): value for key, value in fields.items()}

    checks = [lower(check) for check in definition["Checks"]]
    return lower(definition) | {"weights": lower(definition["Weights"]), "checks": checks}
