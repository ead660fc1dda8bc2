"""The queries that are compared."""
import random
from urllib.parse import quote

from comparison import consul_dns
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
    "{}Weights.Warning != 1",
    '{}Kind == ""',
    "lan_ipv4 in {}TaggedAddresses",
]
CHECK_CONDITIONS = [
    "{}Status == passing",
    "{}Status != critical",
    "{}Name == disk",
    '{}Notes != ""',
    "maintenance in {}CheckID",
    "{}Node matches `^agent`",
    "{}ServiceID matches `-1$`",
    "web in {}ServiceName",
]
# The catalog differs in these fields by intention, or gets them late.
AGENT_CHECK_CONDITIONS = ["Type == ttl", "Type == http", "Type != maintenance", "slow in Output", "v1 in ServiceTags"]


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
        elif any(instance.checks == "override" for instance in self.service.instances):
            during += ", with overridable tags"
        found = [self.watch.since_last(during), *self.local(during, list(CALLERS))]
        found.append(reading(self.draw.choice(ALL_CALLERS), service_query(self.draw, self.service.name), during))
        found += self.in_dns(during)
        if "external" in during:
            found += consul_dns.of_node(self.draw, self.service.external_node, during)
            endpoint = self.draw.choice(["catalog/node", "catalog/node-services", "health/node"])
            found.append(reading(OPERATOR, f"{endpoint}/{self.service.external_node}", during))
        return found

    def without_quorum(self, during: str) -> list[Observation]:
        stale = reading(OPERATOR, f"health/service/{self.service.name}?stale", during)
        return [stale, reading(*self.cached, during), *self.local(during, list(AGENTS)), *self.in_dns(during)]

    def in_dns(self, during: str) -> list[Observation]:
        queries = [consul_dns.of_service, self.draw.choice([consul_dns.of_service, consul_dns.of_other_name])]
        return [query(self.draw, self.service.name, during) for query in queries]

    def local(self, during: str, nodes: list[str]) -> list[Observation]:
        """Asks the agent API of an instance's host about it."""
        instances = [each for each in self.service.instances if each.node in nodes]
        if not instances:
            return []
        instance = self.draw.choice(instances)
        paths = [f"service/{instance.id}", f"health/service/id/{instance.id}"]
        paths.append(f"health/service/name/{self.service.name}")
        query = self.draw.choice(["", "", "?" + condition(self.draw, prefixed("", SERVICE_CONDITIONS))])
        return [reading(self.draw.choice(CALLERS[instance.node]), f"agent/{self.draw.choice(paths)}{query}", during)]


def lists(draw: random.Random, during: str) -> list[Observation]:
    """Returns the queries that span all services."""
    paths = ["catalog/services", "catalog/nodes", "health/state/any", f"health/state/{draw.choice(STATUSES)}"]
    paths += ["catalog/nodes?node-meta=rack:1", "catalog/services?node-meta=rack:2"]
    found = [reading(OPERATOR, path, during) for path in paths]
    for node, callers in CALLERS.items():
        of_services = condition(draw, prefixed("", SERVICE_CONDITIONS))
        of_checks = condition(draw, prefixed("", CHECK_CONDITIONS))
        paths = [f"catalog/node/{node}", f"health/node/{node}", "agent/services", "agent/checks"]
        paths += [f"catalog/node-services/{node}?{of_services}", f"health/node/{node}?{of_checks}"]
        found += [reading(draw.choice(callers), path, during) for path in paths + filtered_agent_lists(draw)]
        found += consul_dns.of_node(draw, node, during)
    return found


def filtered_agent_lists(draw: random.Random) -> list[str]:
    of_services = prefixed("", SERVICE_CONDITIONS) + ["Service matches `web$`"]
    of_checks = prefixed("", CHECK_CONDITIONS) + AGENT_CHECK_CONDITIONS
    return [f"agent/services?{condition(draw, of_services)}", f"agent/checks?{condition(draw, of_checks)}"]


def lists_without_quorum(draw: random.Random, during: str) -> list[Observation]:
    found = [reading(OPERATOR, path, during) for path in ("catalog/nodes?stale", "catalog/nodes?consistent")]
    local = ["agent/services", "agent/checks", *filtered_agent_lists(draw), *filtered_agent_lists(draw)]
    return found + [reading(CALLERS[node][0], path, during) for node in AGENTS for path in local]
