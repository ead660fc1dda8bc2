"""The intended differences from Consul's DNS. The DNS guide shows this list: run .ci/generate after a change."""
from collections.abc import Callable

from comparison.differences import ABSENT, Difference, Intended

MAX_UDP_BYTES = 1232  # the default of dns.max-udp-bytes
MAX_RECORD_BYTES = 100  # an SRV record with its IPv6 address


def row(subject: str, real: str, ours: str, covers: Callable[[Difference], bool]) -> Intended:
    return Intended(subject, real, ours, lambda at: at.asks("^DNS ") and covers(at))


def has_codes(at: Difference, real: str, ours: str) -> bool:
    return (at.field, at.real, at.ours) == ("code", real, ours)


def is_record(at: Difference, prefix: str) -> bool:
    return at.path[0] == "answer" and at.field.startswith(prefix)


def fills_the_datagram(at: Difference) -> bool:
    limit = min(max(int(at.request.rpartition("edns=")[2]), 512), MAX_UDP_BYTES)
    return at.field == "share" and (at.ours == "all" or at.ours > limit - MAX_RECORD_BYTES)


def concerns_a_host_without_agent(at: Difference) -> bool:
    if at.node in ("direct", "shared") and at.during == "the start":
        return at.field == "code" and at.ours in ("NXDOMAIN", "REFUSED")
    is_reverse = at.asks("PTR") and has_codes(at, "NOERROR", "REFUSED")
    return at.node == "shared" and (is_reverse or is_record(at, "A 10.0.0.2"))


INTENDED = [
    row(
        "The size of a UDP response",
        "Three records without EDNS. Otherwise about the announced size, which 1.7.3 sometimes exceeds.",
        "As many records as fit, which spreads the load further. At most `dns.max-udp-bytes`, to avoid fragments.",
        lambda at: fills_the_datagram(at) or (at.field == "fits" and at.ours),
    ),
    row(
        "The target of an SRV record",
        "`NODE.node` if the instance has the address of its node.",
        "Always `HEX.addr`, which resolves to the same address, also without a quorum.",
        lambda at: at.field == "target" and ".node." in at.real and ".addr." in at.ours,
    ),
    row(
        "Instances on several nodes with the same address and port",
        "Have an SRV record each.",
        "Share one, because they are one server to a client. It has the weight of the instance with the lowest id.",
        lambda at: (at.field == "copies" and at.ours == 1 and at.path[1].startswith("SRV"))
        or (at.field == "weights" and len(at.real) > 1 and len(at.ours) == 1),
    ),
    row(
        "`TXT` for a service",
        "Returns its addresses in 1.7.3.",
        "Returns no record, because none has that type.",
        lambda at: at.asks(r"(?i)TXT\?.*\.service") and is_record(at, "") and at.ours == ABSENT,
    ),
    row(
        "`TXT` for a node",
        "Includes the empty `consul-network-segment`.",
        "Omits it, because there are no segments.",
        lambda at: is_record(at, 'TXT "consul-network-segment="') and at.ours == ABSENT,
    ),
    row(
        "`ANY` for a service with both kinds of address",
        "Returns both.",
        "Returns the IPv4 addresses, as RFC 8482 allows.",
        lambda at: at.asks(r"ANY\?") and is_record(at, "AAAA") and at.ours == ABSENT,
    ),
    row(
        "A service with both addresses and host names",
        "Returns a CNAME if no address has the requested type.",
        "Returns no record, because a name that has addresses cannot be an alias.",
        lambda at: at.during.endswith("mixed addresses") and is_record(at, "CNAME") and at.ours == ABSENT,
    ),
    row(
        "An empty response",
        "Has no SOA record for a node.",
        "Always has one, which tells resolvers how long they may cache it.",
        lambda at: at.field == "authority" and (at.real, at.ours) == ([], ["consul. 0 SOA"]),
    ),
    row(
        "`SRV` for an unknown node",
        "An empty `NOERROR`.",
        "`NXDOMAIN`, as for the other types.",
        lambda at: at.asks(r"SRV\?.*\.node\.") and has_codes(at, "NOERROR", "NXDOMAIN"),
    ),
    row(
        "A name outside the domain, without recursors",
        "`SERVFAIL` in 1.7.3.",
        "`REFUSED`, because nothing has failed.",
        lambda at: at.asks(r"\.com ") and has_codes(at, "SERVFAIL", "REFUSED"),
    ),
    row(
        "`SERVICE.service.consul.consul`, from a search list",
        "`SERVFAIL` in 1.7.3, for an unknown datacenter.",
        "`NXDOMAIN`, so that the search continues.",
        lambda at: at.asks(r"\.consul\.consul ") and has_codes(at, "SERVFAIL", "NXDOMAIN"),
    ),
    row(
        "`SERVFAIL` for an unknown datacenter",
        "Is marked as authoritative.",
        "Is not, because the node has no data about the name.",
        lambda at: at.asks(r"\.dc2\.") and (at.field, at.real, at.ours) == ("flags", "QR AA RD", "QR RD"),
    ),
    row(
        "A missing name without a quorum",
        "`NXDOMAIN`, from the state of one server.",
        "`SERVFAIL`, because the name may exist, unless it is a [full host name](../guides/dns.md#search-lists).",
        lambda at: at.during.startswith("a lost quorum")
        and not at.asks(r"\.(com|consul)\.")
        and has_codes(at, "NOERROR" if at.asks(r"SRV\?.*\.node\.") else "NXDOMAIN", "SERVFAIL"),
    ),
    row(
        "A host without an agent",
        "Has the address of its agent.",
        "Resolves once it has a service. "
        "A [shared node](../reference/consul-api.md#consul-nodes) has the address of a caller.",
        concerns_a_host_without_agent,
    ),
]
