"""Sends DNS queries, and reduces their responses to what a resolver uses."""
import socket
from collections import defaultdict
from dataclasses import dataclass, replace
from typing import Any

import dns.exception
import dns.flags
import dns.message
import dns.query
import dns.rcode
from dns.rdatatype import AAAA, CNAME, SRV, A, to_text

TIMEOUT_SECONDS = 10
UDP_BYTES_WITHOUT_EDNS = 512


@dataclass(frozen=True)
class Query:
    """`edns_bytes` is the UDP size that the query announces, or 0 without EDNS."""

    name: str
    type: str
    tcp: bool
    edns_bytes: int

    def __str__(self) -> str:
        return f"DNS {'TCP' if self.tcp else 'UDP'} {self.type}?{self.name} edns={self.edns_bytes}"


@dataclass(frozen=True)
class Server:
    host: str
    port: int

    def look(self, query: Query) -> dict[str, Any]:
        """Returns what is compared.

        A datagram may hold a random subset. Its `answer` is then that of the same query over TCP, if that includes the
        subset, and `share` is the size of the datagram in bytes.
        """
        try:
            response, size = self.send(query)
            answer = records(response)
            whole = answer if query.tcp else records(self.send(replace(query, tcp=True))[0])
        except (OSError, EOFError, dns.exception.DNSException) as error:
            return {"code": f"{error!r} at port {self.port}"}
        is_subset = bool(answer) and answer.keys() < whole.keys()
        return {
            "code": dns.rcode.to_text(response.rcode()),
            "flags": dns.flags.to_text(response.flags),
            "edns": response.edns >= 0,
            "answer": whole | answer if is_subset else answer,
            "share": size if is_subset else "all",
            "fits": size <= max(query.edns_bytes, UDP_BYTES_WITHOUT_EDNS),
            "authority": [f"{str(each.name).lower()} {each.ttl} {to_text(each.rdtype)}" for each in response.authority],
        }

    def send(self, query: Query) -> tuple[dns.message.Message, int]:
        """Returns the response, and the size of its datagram, or 0 over TCP."""
        edns = {"use_edns": 0, "payload": query.edns_bytes} if query.edns_bytes else {}
        request = dns.message.make_query(query.name, query.type, **edns)
        if query.tcp:
            return dns.query.tcp(request, self.host, TIMEOUT_SECONDS, self.port, one_rr_per_rrset=True), 0
        with socket.socket(type=socket.SOCK_DGRAM) as udp:
            udp.settimeout(TIMEOUT_SECONDS)
            udp.sendto(request.to_wire(), (self.host, self.port))
            datagram = udp.recv(0xFFFF)
        response = dns.message.from_wire(datagram, one_rr_per_rrset=True)
        if not request.is_response(response):
            raise dns.query.BadResponse
        return response, len(datagram)


def records(response: dns.message.Message) -> dict[str, Any]:
    """Returns the answer section by the data of each record. An SRV record has the address of its target, if given."""
    addresses = {each.name: str(each[0]) for each in response.additional if each.rdtype in (A, AAAA)}
    found: dict[str, dict[str, Any]] = defaultdict(dict)
    for each in response.answer:
        data, details = each[0], {"owner": str(each.name), "ttl": each.ttl}
        if each.rdtype == SRV:
            row = found[f"SRV {addresses.get(data.target, data.target)} {data.port}"]
            details |= {"priority": data.priority, "target": str(data.target)}
            details["weights"] = sorted([*row.get("weights", []), data.weight])
        elif each.rdtype == CNAME:  # each response names another instance
            row = found[f"CNAME *.{data.target.parent()}"]
        else:
            row = found[f"{to_text(each.rdtype)} {data}"]
        row |= details | {"copies": row.get("copies", 0) + 1}
    return dict(found)
