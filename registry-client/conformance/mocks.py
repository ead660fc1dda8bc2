"""Compares the messages that the scripted nodes have sent with those of a real node."""

import contextlib
import json
import re
from collections.abc import Iterator

from cluster import Cluster
from harness import CHECKOUT, Json, equal
from scripted_nodes import instance, problem, sent

SERVICE = "/v1/namespaces/mocks/services/orders"
WATCH = "/v1/watch?namespace=mocks&services=orders&filter=all"


def check(cluster: Cluster) -> str:
    """A script may omit fields, but each of its fields must have the place and the type that it has on a node."""
    assert sent, "no scripted scenario has run"
    received = [*responses(cluster), *problems(cluster)]
    real = {field for message in received for field in fields(message)}
    scripted = {field for message in sent for field in fields(message) if "of_a_later_release" not in field}
    equal(sorted(scripted - real), [])
    # A healthy node cannot be made to send every error, but this page is generated from its table of errors.
    statuses = dict(re.findall(r"(?m)^\| `(\w+)` \| `\w+`, (\d+)", (CHECKOUT / "docs/reference/errors.md").read_text()))
    statuses |= {error["reason"]: str(error["status"]) for error in errors(received)}
    for error in errors(sent):
        equal((error["reason"], str(error["status"])), (error["reason"], statuses[error["reason"]]))
    return f"{len(sent)} messages with {len(scripted)} different fields"


def errors(messages: list[Json]) -> list[Json]:
    return [message["problem"] for message in messages if "problem" in message]


def fields(value: object, path: str = "") -> Iterator[str]:
    """Yields the path and the type of each scalar."""
    if isinstance(value, dict):
        for name, member in value.items():
            yield from fields(member, f"{path}.{name}")
    elif isinstance(value, (list, tuple)):
        for member in value:
            yield from fields(member, f"{path}[]")
    else:
        yield f"{path}: {type(value).__name__}"


def responses(cluster: Cluster) -> Iterator[Json]:
    def register(name: str) -> Json:
        spec = instance(name)["spec"] | {"lease": {"ttl_millis": 600_000}}
        spec["exclusive_tags"] = ["primary"]
        spec["metadata"]["registry-warmup-millis"] = "3600000"
        return cluster.api("POST", f"{SERVICE}/instances", instance=spec)

    yield {"response": (registered := register("a"))}
    yield {"response": cluster.api("POST", "/v1/leases:renew", lease_ids=[registered["lease_id"]])}
    yield {"response": cluster.api("GET", f"{SERVICE}/instances")}
    yield {"response": cluster.api("GET", "/v1/members?without_status=true")}
    register("drained")
    assert cluster.api("PUT", f"{SERVICE}/instances/drained/override", status="draining")
    with contextlib.closing(cluster.connect(cluster.voters[0])) as connection:
        connection.request("GET", WATCH, headers=cluster.credentials())
        missing = {"changes", "bookmark"}
        for line in connection.getresponse():
            if line.startswith(b"data:"):
                yield (event := json.loads(line[5:]))
                if "synced" in event:
                    register("b")
                if not (missing := missing - event.keys()):
                    break
    for name in "b", "drained":
        cluster.api("DELETE", f"{SERVICE}/instances/{name}")


def problems(cluster: Cluster) -> Iterator[Json]:
    requests: dict[str, tuple[str, str, Json]] = {
        "INVALID_FIELD": ("POST", "", {"instance": {"weight": "heavy"}}),
        "INSTANCE_EXISTS": ("POST", "", {"instance": instance("a")["spec"], "if_absent": True}),
        "NOT_FRESH_ENOUGH": ("GET", "?read.consistency=at_least&read.min_revision=999999999", {}),
        "REQUEST_ENTITY_TOO_LARGE": ("POST", "", {"instance": {"zone": "x" * 2**20}}),
    }
    for reason, (method, query, body) in requests.items():
        status, text = cluster.send(cluster.voters[0], method, f"{SERVICE}/instances{query}", body)
        real, scripted = json.loads(text), problem(status, reason)
        equal(real.keys(), scripted.keys())
        equal(real["reason"], reason)
        equal(real["particulars"].get("retry_after_millis"), scripted["particulars"].get("retry_after_millis"))
        yield {"problem": real}
    cluster.api("DELETE", f"{SERVICE}/instances/a")
