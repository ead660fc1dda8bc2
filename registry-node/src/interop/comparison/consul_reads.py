"""The queries that are compared."""
import random
from urllib.parse import quote

from comparison.consul_steps import STATUSES, TAGS, Service
from comparison.consul_systems import AGENTS, CALLERS, OPERATOR
from comparison.judge import Observation, reading
from comparison.watches import WatchPair

ALL_CALLERS = [caller for callers in CALLERS.values() for caller in callers]
SERVICE_CONDITIONS = [
    "{}Port == 80",
    "{}Port != 80",
    "blue in {}Tags",
    "primary not in {}Tags",
    "{}Tags is empty",
    "{}Meta.version == 1",
    '{}Meta["version"] != 2',
    "owner in {}Meta",
    "{}Meta is not empty",
    "(owner in {0}Meta and {0}Meta.owner matches `^Zo. &`)",
    "{}Weights.Passing == 5",
    "{}EnableTagOverride == true",
    '{}Address == ""',
    "{}ID matches `-[01]$`",
]
CHECK_CONDITIONS = [
    "{}Status == passing",
    "{}Status != critical",
    "{}Name == disk",
    '{}Notes != ""',
    "maintenance in {}CheckID",
    "{}Node matches `^agent`",
]


def condition(draw: random.Random, conditions: list[str]) -> str:
    first, second = draw.sample(conditions, 2)
    text = draw.choice([first, first, f"not ({first})", f"{first} and {second}", f"{first} or not ({second})"])
    return "filter=" + quote(text)


def prefixed(prefix: str, conditions: list[str]) -> list[str]:
    return [each.format(prefix) for each in conditions]


def service_query(draw: random.Random, name: str) -> str:
    tag, meta = "tag=" + quote(draw.choice(TAGS).lower()), f"node-meta=rack:{draw.choice('12')}"
    in_health = prefixed("Service.", SERVICE_CONDITIONS) + prefixed("Checks.", CHECK_CONDITIONS)
    in_health += ["Node.Meta.rack == 1", "Node.Node != direct"]
    in_catalog = prefixed("Service", SERVICE_CONDITIONS) + ["NodeMeta.rack == 2"]
    endpoint, queries = draw.choice(
        [
            ("health/service", ["passing", tag, f"passing&{tag}", meta, "stale"]),
            ("health/service", [condition(draw, in_health)]),
            ("catalog/service", ["", tag, meta, condition(draw, in_catalog), condition(draw, in_catalog)]),
            ("health/checks", ["", meta, condition(draw, prefixed("", CHECK_CONDITIONS))]),
        ]
    )
    return f"{endpoint}/{name}?{draw.choice(queries)}"


class ServiceReader:
    """Watches one service, and chooses other queries about it."""

    def __init__(self, service: Service) -> None:
        self.service = service
        self.draw = random.Random(f"reads of {service.name}")
        name = service.name
        watched = [f"health/service/{name}", f"health/service/{name}?passing", f"health/service/{name}?tag=blue"]
        watched += [f"health/service/{name}", f"health/checks/{name}", f"catalog/service/{name}"]
        self.watch = WatchPair(self.draw.choice([OPERATOR, *ALL_CALLERS]), self.draw.choice(watched))
        self.cached = CALLERS[self.draw.choice(list(AGENTS))][0], f"health/service/{name}?cached"

    def observations(self, during: str) -> list[Observation]:
        if any(instance.is_overridden for instance in self.service.instances):
            during += ", with overridden tags"
        found = [self.watch.since_last(during), *self.local(during, list(CALLERS))]
        found.append(reading(self.draw.choice(ALL_CALLERS), service_query(self.draw, self.service.name), during))
        if "external" in during:
            endpoint = self.draw.choice(["catalog/node", "catalog/node-services", "health/node"])
            found.append(reading(OPERATOR, f"{endpoint}/{self.service.external_node}", during))
        return found

    def without_quorum(self, during: str) -> list[Observation]:
        stale = reading(OPERATOR, f"health/service/{self.service.name}?stale", during)
        return [stale, reading(*self.cached, during), *self.local(during, list(AGENTS))]

    def local(self, during: str, nodes: list[str]) -> list[Observation]:
        """Asks the agent API of an instance's host about it."""
        instances = [each for each in self.service.instances if each.node in nodes]
        if not instances:
            return []
        instance = self.draw.choice(instances)
        paths = [f"service/{instance.id}", f"health/service/id/{instance.id}"]
        paths.append(f"health/service/name/{self.service.name}")
        return [reading(self.draw.choice(CALLERS[instance.node]), "agent/" + self.draw.choice(paths), during)]


def lists(draw: random.Random, during: str) -> list[Observation]:
    """Returns the queries that span all services."""
    paths = ["catalog/services", "catalog/nodes", "health/state/any", f"health/state/{draw.choice(STATUSES)}"]
    paths += ["catalog/nodes?node-meta=rack:1", "catalog/services?node-meta=rack:2"]
    found = [reading(OPERATOR, path, during) for path in paths]
    for node, callers in CALLERS.items():
        of_services = condition(draw, prefixed("", SERVICE_CONDITIONS))
        of_checks = condition(draw, prefixed("", CHECK_CONDITIONS))
        paths = [f"catalog/node/{node}", f"health/node/{node}", "agent/services", "agent/checks"]
        paths.append(draw.choice([f"catalog/node-services/{node}?{of_services}", f"agent/checks?{of_checks}"]))
        found += [reading(draw.choice(callers), path, during) for path in paths]
    return found


def lists_without_quorum(during: str) -> list[Observation]:
    found = [reading(OPERATOR, path, during) for path in ("catalog/nodes?stale", "catalog/nodes?consistent")]
    local = "agent/services", "agent/checks"
    return found + [reading(CALLERS[node][0], path, during) for node in AGENTS for path in local]
