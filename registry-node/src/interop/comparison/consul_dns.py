"""The DNS queries that are compared."""
import ipaddress
import random
from typing import Any

from comparison.consul_steps import ROLES, TAGS
from comparison.consul_systems import ADDRESSES, DNS_PORTS, SERVERS
from comparison.differences import Difference
from comparison.dns_wire import Query, Server
from comparison.judge import Observation

REAL, OURS = (Server(SERVERS["n1"], port) for port in DNS_PORTS)
LABELS = [tag for tag in TAGS + ROLES[:1] if tag.isalnum()]
SERVICE_NAMES = ["{service}.service"] * 6 + ["{tag}.{service}.service", "_{service}._tcp.service", "_{service}._{tag}"]
# What a resolver asks if the domain is in its search list, and names that are wrong in other ways.
OTHER_NAMES = [
    "{service}.example.com.service.consul",
    "{service}.example.com.node.consul",
    "{service}.example.com.consul",
    "{service}.service.consul.service.consul",
    "{service}.service.consul.consul",
    "{service}-unknown.service.consul",
    "{service}-unknown.node.consul",
    "{service}.service.dc2.consul",
    "{service}.consul",
    "{service}.example.com",
]


def of_service(draw: random.Random, service: str, during: str) -> Observation:
    name = draw.choice(SERVICE_NAMES).format(service=service, tag=draw.choice(LABELS))
    # Consul reads the names of RFC 2782 only in SRV queries.
    types = ["SRV"] if name.startswith("_") else ["A"] * 4 + ["SRV"] * 4 + ["AAAA", "AAAA", "TXT", "ANY"]
    return asking(draw, in_domain(draw, name), draw.choice(types), during)


def of_other_name(draw: random.Random, service: str, during: str) -> Observation:
    return asking(draw, draw.choice(OTHER_NAMES).format(service=service), draw.choice(["A", "AAAA", "SRV"]), during)


def of_node(draw: random.Random, node: str, during: str) -> list[Observation]:
    found = [asking(draw, in_domain(draw, f"{node}.node"), draw.choice(["A", "A", "AAAA", "TXT"]), during, node)]
    if node in ADDRESSES:
        address = ipaddress.ip_address(ADDRESSES[node])
        found.append(asking(draw, address.reverse_pointer, "PTR", during, node))
        found.append(asking(draw, f"{address.packed.hex()}.addr.dc1.consul", "A", during, node))
    return found


def in_domain(draw: random.Random, name: str) -> str:
    name += draw.choice([".consul", ".consul", ".dc1.consul"])
    return draw.choice([name, name, name, name.title()])


def asking(draw: random.Random, name: str, record_type: str, during: str, node: str = "") -> Observation:
    query = Query(name, record_type, tcp=draw.random() < 0.3, edns_bytes=draw.choice([0, 0, 0, 512, 1232, 1232, 4096]))

    def look() -> tuple[Any, Any]:
        real, ours = REAL.look(query), OURS.look(query)
        return (real, ours) if real["code"] == ours["code"] else ({"code": real["code"]}, {"code": ours["code"]})

    return Observation(Difference(str(query), during, node), look)
