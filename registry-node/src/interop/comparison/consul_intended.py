"""The intended differences from Consul. The reference page shows this list: run .ci/generate after a change."""
import re
from dataclasses import replace
from typing import Any

from comparison.differences import ABSENT, ORDER, Difference, Intended


def is_empty(value: Any) -> bool:
    if isinstance(value, dict):
        return all(map(is_empty, value.values()))
    return value in (ABSENT, None, "", [], 0, "0s")


def is_omitted(at: Difference) -> bool:
    return is_empty(at.real) and is_empty(at.ours) and at.field != "body"


def has_agent(at: Difference) -> bool:
    return at.node.startswith("agent")


def is_in_unmentioned_check(at: Difference) -> bool:
    return re.search("^_service_m|-(disk|up)$", at.row.get("CheckID", "")) is not None


def is_filtered_by(at: Difference, field: str) -> bool:
    """Returns true if only one agent lists an entry, under a filter that reads the field."""
    is_list = at.asks(f"^GET agent/(services|checks).filter=.*{field}")
    return is_list and len(at.path) == 2 and ABSENT in (at.real, at.ours)


def listed_entry(at: Difference) -> Any:
    return at.ours if at.real == ABSENT else at.real


def concerns_tags_of_unmentioned_check(at: Difference) -> bool:
    if is_filtered_by(at, "ServiceTags"):
        return is_in_unmentioned_check(replace(at, row=listed_entry(at)))
    if at.field == "ServiceTags":
        return is_in_unmentioned_check(at)
    # The registry's watch fires at the registration, and Consul's may fire at a full sync in a later round.
    handlers = [("silent", "fired for the tags"), ("fired for the tags", "silent")]
    return at.asks("^WATCH health/checks") and (at.real, at.ours) in handlers


INTENDED = [
    Intended(
        "Indexes and hashes",
        "`CreateIndex` and `ModifyIndex` count Raft entries.",
        "They count catalog changes, and the agent endpoints show them too. `ContentHash` has other values.",
        lambda at: at.field in ("CreateIndex", "ModifyIndex", "ContentHash"),
    ),
    Intended(
        "Empty fields",
        "Some are `null` or omitted. `Proxy`, `Connect` and `consul-network-segment` are always present.",
        "Lists and maps are empty, never `null`. The fields of unsupported features are omitted.",
        is_omitted,
    ),
    Intended(
        "Error texts",
        "Its own wording.",
        "Another wording, with the same status.",
        lambda at: at.path == ("error",),
    ),
    Intended(
        "An update of an unknown check",
        "500 in 1.7.3.",
        "404, as in later versions.",
        lambda at: at.asks("^PUT agent/check/pass/.*unknown") and (at.real, at.ours) == (500, 404),
    ),
    Intended(
        "A deregistration of an unknown ID or node",
        "200 in 1.7.3. Later versions return 404 on the agent endpoints.",
        "404, also for `catalog/deregister`.",
        lambda at: (
            at.asks("^PUT (agent/(service|check)|catalog)/deregister")
            and ((at.real, at.ours) == (200, 404) or (at.path, at.ours) == (("body",), ABSENT))
        ),
    ),
    Intended(
        "`Datacenter` of a service",
        "Absent in 1.7.3.",
        "Present, as in later versions.",
        lambda at: at.field == "Datacenter" and at.real == ABSENT,
    ),
    Intended(
        "Order",
        "Lists are sorted by node and ID, with exceptions. The tags in `catalog/services` have no fixed order.",
        "Lists have a fixed order, which may be another one. The tags in `catalog/services` are sorted.",
        lambda at: at.field == ORDER
        or (at.asks("catalog/services") and isinstance(at.real, list) and sorted(at.real) == at.ours),
    ),
    Intended(
        "A watch with `passing`",
        "A new failing instance can change the order of the passing ones, and the watch then fires.",
        "The order stays, and the watch does not fire.",
        lambda at: at.asks("^WATCH health/service.*passing")
        and (at.real, at.ours) == ("fired for the order", "silent"),
    ),
    Intended(
        "External nodes",
        "Have an `ID` and `TaggedAddresses` only if they were registered with them.",
        "Get the [defaults](../reference/consul-api.md#consul-nodes) of every other node.",
        lambda at: at.node.endswith("-ext") and at.is_at("ID|TaggedAddresses") and is_empty(at.real),
    ),
    Intended(
        "`Output` of an HTTP check",
        "Has the URL and the response body.",
        "Has the status code or the error, in other words.",
        lambda at: at.field == "Output" and str(at.real).startswith(("HTTP GET", "Get ")),
    ),
    Intended(
        "`Type` of an agent's check",
        "The real type.",
        "`ttl`, except on the agent's own endpoints.",
        lambda at: at.field == "Type" and at.ours == "ttl" and has_agent(at) and not at.asks("^GET agent/"),
    ),
    Intended(
        "`Type` in `agent/health`",
        "Empty in 1.7.3.",
        "The type of the check.",
        lambda at: at.asks("^GET agent/health") and at.field == "Type" and at.real == "",
    ),
    Intended(
        "A host without an agent or a service",
        "Is in the catalog, because it has an agent.",
        "Is [not listed](../reference/consul-api.md#consul-nodes), but finds its own node.",
        lambda at: at.during == "the start"
        and at.asks("catalog/nodes|health/state")
        and at.node in ("direct", "shared"),
    ),
    Intended(
        "Filters",
        "In 1.7.3, `matches` is true for a missing key. `is empty` fails for a string, and `Connect.Native` in "
        "`agent/services`.",
        "A missing key counts as an empty string, and both filters work.",
        None,
    ),
    Intended(
        "A reload of `node_meta`",
        "Reaches the catalog with the agent's next full sync.",
        "Takes effect at once.",
        None,
    ),
    Intended(
        "The address of a shared node",
        "The address of the agent that the callers share.",
        "The address of a caller.",
        lambda at: at.node == "shared" and at.real == "10.0.0.24",
    ),
    Intended(
        "A change of only the output",
        "Reaches the catalog with the next write of the check, or after five minutes.",
        "The same, but the two systems write at different times, so a watch may fire in only one.",
        lambda at: "fired for an output" in (at.real, at.ours),
    ),
    Intended(
        "`ModifyIndex` of a service",
        "A service and each of its checks have their own.",
        "They share one. A watch of `catalog/service` or `health/checks` therefore fires if either changes.",
        lambda at: at.asks("^WATCH (catalog/service|health/checks)")
        and (at.real, at.ours) == ("silent", "fired for an index")
        and not at.during.startswith(("repeat", "address_unknown_id")),
    ),
    Intended(
        "A repeated registration after its TTL check has expired, without an agent",
        "Changes nothing.",
        "Replaces the expired lease. The check stays critical, but the indexes rise and watches fire.",
        lambda at: at.during.startswith("repeat (expiring on")
        and "on agent" not in at.during
        and (at.real, at.ours) == ("silent", "fired for an index"),
    ),
    Intended(
        "A service that is written through both `agent` and `catalog`",
        "Changes if its fields do, and may change when the agent syncs.",
        "Also changes when the other endpoint writes it, as the agent does after a restart. Watches then fire.",
        lambda at: at.field == "handler"
        and "overridden tags" in at.during
        and ("fired for an index" in (at.real, at.ours) or "(override on shared" in at.during),
    ),
    Intended(
        "An unchanged service with `EnableTagOverride`",
        "The agent's periodic full sync may write it again, and watches then fire.",
        "It is not written again.",
        lambda at: "overridable tags" in at.during and (at.real, at.ours) == ("fired for an index", "silent"),
    ),
    Intended(
        "Overridden tags on the agent endpoints",
        "The agent shows them after its next full sync.",
        "They appear at once.",
        lambda at: (at.asks("^GET agent/") and at.field == "Tags" and at.row["EnableTagOverride"])
        or (is_filtered_by(at, "Tags") and listed_entry(at).get("EnableTagOverride", False)),
    ),
    Intended(
        "Overridden tags after a reload",
        "Return to those of the definition.",
        "Stay if the service was registered through the API, and may stay if its file is unchanged.",
        None,
    ),
    Intended(
        "Overridden tags after a restart of a server",
        "An agent may read old tags from that server, and write them to the catalog.",
        "Stay.",
        None,
    ),
    Intended(
        "`ServiceTags` of a check that a new registration does not mention",
        "Keep their old value in 1.7.3 until the check is written again, which a later full sync may do.",
        "Are the service's current tags, so a watch of `health/checks` fires when they change.",
        concerns_tags_of_unmentioned_check,
    ),
    Intended(
        "Checks after a restart of the agent",
        "Are critical and have no output until their next result, unless they are TTL checks that were updated.",
        "Keep their results.",
        lambda at: has_agent(at)
        and at.field == "Output"
        and at.row["Status"] == "critical"
        and "" in (at.real, at.ours),
    ),
    Intended(
        "Watches during a reload, a restart or the end of an outage",
        "The agent writes services and checks one by one, and watches see the states in between.",
        "The agent writes a service with its checks. A watch whose result ends as it began may fire in only one.",
        lambda at: at.field == "handler" and at.during.startswith(("a reload", "a restart", "the return")),
    ),
    Intended(
        "The reason for maintenance mode",
        "Enabling the mode again keeps the first reason.",
        "The new reason replaces it. The default reason has another wording.",
        lambda at: at.field == "Notes" and "no reason" in str(at.real) and "no reason" in str(at.ours),
    ),
    Intended(
        "`replace-existing-checks`",
        "Ends the maintenance mode of the service in 1.7.3.",
        "Keeps it.",
        None,
    ),
    Intended(
        "Without a quorum",
        "Every host has an agent, which accepts writes and runs its checks.",
        "The writes of a host without an agent wait or fail, and its checks pause.",
        None,
    ),
]
