"""Scenarios for all clients against a healthy cluster."""

import sys
from collections.abc import Callable

import crashes
from backends import Backend
from cluster import CERTS, Namespace
from harness import LIBRARIES, PATIENCE, WORK, Process, concurrently, equal, eventually, execute, throughout
from sessions import URI

Scenario = Callable[[Namespace], object]
SCENARIOS: list[Scenario] = [crashes.rest_crashes_are_reported_and_planned_stops_are_not]


def scenario(function: Scenario) -> Scenario:
    SCENARIOS.append(function)
    return function


def authorize_the_certificate(space: Namespace) -> None:
    rules = [{"verbs": ["discover", "register"], "namespace": "*", "service": "*"}]
    space.cluster.api("POST", "/v1/grants", who="spiffe://test/workload/app", rules=rules)


@scenario
def an_instance_is_registered_updated_restored_and_removed(space: Namespace) -> None:
    name, owner, reader = "a/b?+%", space.connect(), space.connect()
    space.add("other")
    reader("watch", service="orders", selector="version in (1, 2)")
    owner.register(id=name, zone="z", tags=["blue"], metadata={"version": "1"})
    reader.await_instances(name)
    owner("update", weight=7, metadata={"version": "2", "city": "Z\u00fcrich"})
    equal(reader("lookup", service="orders", selector="version=2"), [name])
    spec = space.get(name)["spec"]
    equal((spec["weight"], spec["zone"], spec["tags"], spec["metadata"]["city"]), (7, "z", ["blue"], "Z\u00fcrich"))
    space.remove(name)
    eventually(lambda: space.get(name).get("spec"), spec)
    owner("update", status="DRAINING")
    reader.await_instances("")
    assert reader.error("choose", count=1)
    assert "selector" in reader.error("lookup", service="orders", selector="((")
    owner("close")
    equal(space.status(name), "absent")


@scenario
def a_watch_is_listed_under_the_service_that_its_client_registers_later(space: Namespace) -> None:
    def consumers() -> list[tuple[str, int]]:
        rows = space.cluster.api("GET", f"{space.services}/ledger/consumers").get("consumers", [])
        return [(row.get("reported_service", ""), row.get("open_watches", 0)) for row in rows]

    client = space.connect()
    client("watch", service="ledger")
    eventually(lambda: ("", 1) in consumers())
    client.register()
    eventually(lambda: [row for row in consumers() if row[1]], [("orders", 1)])
    space.add("l1", service="ledger")
    client.await_instances("l1")


@scenario
def rest_clients_share_the_log_entries_of_their_renewals(space: Namespace) -> None:
    def most_leases_share_an_entry() -> bool:
        rows = space.cluster.api("GET", f"{space.services}/orders/instances?with_lease_state=true").get("instances", [])
        # After two renewals, the jitter alone would have spread the leases over 40 ticks.
        remaining = [row["lease_remaining_millis"] for row in rows if int(row["renewals"]) >= 2]
        # Leases that one entry has renewed expire at the same time.
        return len(remaining) == count and len(set(remaining)) <= count // 2

    # A renewal interval has ten half seconds. In each, an idle node writes the first renewal at once, and the others
    # at its next tick.
    count = 40
    one_node = space.proxies()[:1]
    for number in range(count):
        space.connect(one_node).register(id=str(number))
    eventually(most_leases_share_an_entry)


@scenario
def a_lost_response_grants_no_second_lease(space: Namespace) -> None:
    proxy = space.proxies()[0]
    client = space.connect([proxy])
    client("lookup", service="orders")  # opens the connection
    proxy.muted = True
    client.register()
    eventually(space.status, "UP")
    lease = space.get()["lease_id"]
    proxy.reset()
    eventually(lambda: client("state"), ["registered", lease])


@scenario
def a_client_with_one_address_leaves_a_hung_node(space: Namespace) -> None:
    proxy = space.proxies()[0]
    client = space.connect([proxy])
    client.register()
    client("watch", service="orders")
    client.await_instances("a")
    concurrently(lambda _: client("lookup", service="orders"), range(8))  # leaves idle connections
    space.await_renewals()
    proxy.hang()
    space.await_renewals()
    equal(space.get()["lapses"], 0)
    space.add("b")
    equal(client("lookup", service="orders"), ["a", "b"])
    client.await_instances("a b")


@scenario
def clients_leave_the_frozen_address_of_a_name(space: Namespace) -> None:
    first, _ = space.proxies_behind_one_name()
    running = space.connect([first])
    running.register()
    running("watch", service="orders")
    running.await_instances("a")
    first.freeze()
    starting = space.connect([first])
    equal(starting("lookup", service="orders"), ["a"])
    starting.register(id="b")
    space.await_renewals(2)
    equal(space.get()["lapses"], 0)
    running.await_instances("a b")


@scenario
def an_idle_view_resumes(space: Namespace) -> None:
    proxy = space.proxies()[0]
    client = space.connect([proxy])
    client("watch", service="orders")
    eventually(lambda: client("stale"), False)
    proxy.muted = True
    eventually(lambda: client("stale"))
    proxy.reset()
    eventually(lambda: client("stale"), False)
    space.add("a")
    client.await_instances("a")


@scenario
def a_replaced_instance_returns_when_its_id_is_vacant(space: Namespace) -> None:
    client = space.connect()
    client.register(ttl=6)
    client.await_state("registered")
    lease = space.add("a")
    client.await_state("replaced")
    throughout(8, lambda: space.get()["lease_id"], lease)
    space.remove("a")
    client.await_state("registered")
    space.add("a", ttl=6, zone=space.name)
    client.await_state("replaced")
    eventually(lambda: client("state")[0], "registered", seconds=50)  # before the expired holder is removed
    equal(client("state")[1], space.get()["lease_id"])


@scenario
def a_token_can_be_rotated(space: Namespace) -> None:
    client = space.connect(token_file=(file := space.token()))
    client.register()
    client("watch", service="orders")
    client.await_instances("a")
    space.token().replace(file)
    space.cluster.api("POST", "/v1/grants:revoke", who=f"token:{file.stem}")
    space.await_renewals(2)
    space.add("b")
    client.await_instances("a b")
    equal(space.get()["lapses"], 0)


@scenario
def a_client_recovers_from_a_denial(space: Namespace) -> None:
    client = space.connect(token_file=(file := space.token()))
    client.register(ttl=6, zone=space.name)
    client("watch", service="orders")
    client.await_instances("a")
    space.grant(f"token:{file.stem}", "lock")
    eventually(space.status, "LAPSED")
    equal(client("instances"), ["a"])
    eventually(lambda: space.driver.process.printed(f"token:{file.stem}"))
    space.grant(f"token:{file.stem}", "register", "discover")
    space.add("b")
    eventually(space.status, "UP")
    client.await_instances("a b")


@scenario
def both_sides_verify_certificates(space: Namespace) -> None:
    authorize_the_certificate(space)
    space.add("a")
    cert, key = CERTS / "app/client.pem", CERTS / "app/client.key"
    equal(space.connect(token_file=None, cert_file=cert, key_file=key)("lookup", service="orders"), ["a"])
    assert space.connect(token_file=None).error("lookup", service="orders")
    assert "certificate" in space.connect(ca_file=cert).error("lookup", service="orders")


@scenario
def a_denied_certificate_can_be_replaced(space: Namespace) -> None:
    def install(workload: str) -> None:
        parts = [(CERTS / workload / name).read_text() for name in ("client.pem", "client.key")]
        (staged := file.with_suffix(".new")).write_text("".join(parts))
        staged.replace(file)

    file = WORK / f"{space.name}.pem"
    authorize_the_certificate(space)
    install("stranger")
    client = space.connect(space.proxies()[:1], token_file=None, cert_file=file, key_file=file)
    client.register(id=space.name)
    eventually(lambda: space.driver.process.printed(space.name, "workload/stranger"))
    install("app")
    client.await_state("registered")


@scenario
def rest_callers_can_ask_for_passing_instances_only(space: Namespace) -> None:
    space.add("a")
    space.add("w", checks=[{"name": "disk", "status": "CHECK_STATUS_WARNING"}])
    client = space.connect()
    equal(client("lookup", service="orders"), ["a", "w"])
    equal(client("lookup", service="orders", passing_only=True), ["a"])
    client("watch", service="orders", passing_only=True)
    client.await_instances("a")
    space.add("a", status="REPORTED_STATUS_DOWN")
    client.await_instances("")
    assert client.error("choose", count=1)


@scenario
def rest_views_of_an_exclusive_tag_choose_only_its_holder(space: Namespace) -> None:
    first, second, caller = space.connect(), space.connect(), space.connect()
    for client, name in (first, "a"), (second, "b"):
        client.register(id=name, exclusive_tags=["primary"])
        client.await_state("registered")
    caller("watch", service="orders", selector="primary")
    caller.await_instances("a")
    first("update", status="DOWN")
    caller.await_instances("b")
    first("update", status="UP")
    equal((caller("lookup", service="orders", selector="primary"), caller("choose", count=4)), (["b"], {"b": 4}))
    for client in first, second:
        client("update", status="DOWN")
    caller.await_instances("")
    assert caller.error("choose", count=1)  # panic mode has no former holder to offer


@scenario
def rest_calls_can_name_a_service_of_another_namespace(space: Namespace) -> None:
    other, backend = Namespace(space.cluster, space.driver), Backend()
    space.add("own")
    client, service = space.connect(), f"{other.name}/orders"
    client.register(service=service, uri=backend.uri)
    client("watch", service=service)
    client.await_instances("a")
    equal((other.status(), space.status()), ("UP", "absent"))
    equal((client("lookup", service=service), client("lookup", service="orders")), (["a"], ["own"]))
    assert client("call")  # to http://orders/
    consumers = space.cluster.api("GET", f"{other.services}/orders/consumers")["consumers"]
    equal({each["reported_service"] for each in consumers}, {"orders"})
    client("close")
    equal(other.status(), "absent")


@scenario
def rest_views_name_the_namespace_that_has_a_missing_service(space: Namespace) -> None:
    (other := Namespace(space.cluster, space.driver)).add("a", service=space.name)
    client = space.connect()
    client("watch", service=space.name)
    eventually(lambda: f"another namespace: {other.name}/{space.name}" in client.error("choose", count=1))


@scenario
def a_client_stays_with_its_load_balancer(space: Namespace) -> None:
    proxy = space.proxies()[0]
    client = space.connect([proxy])
    space.add("a")
    client("watch", service="orders")
    client.await_instances("a")
    throughout(12, lambda: client("lookup", service="orders"), ["a"])  # until it has read the member list
    proxy.freeze()
    space.add("b")
    assert client.error("lookup", service="orders")
    equal(client("instances"), ["a"])


@scenario
def a_canary_gets_its_share(space: Namespace) -> None:
    concurrently(space.add, "abc")
    space.cluster.api("PUT", f"{space.services}/orders/weight-override", instance_id="c", weight=11)
    client = space.connect()
    client("watch", service="orders")
    client.await_instances("a b c")
    counts = client("choose", count=5000)
    assert 250 <= counts["c"] <= 270, counts


@scenario
def a_new_instance_warms_up(space: Namespace) -> None:
    space.add("b")
    client = space.connect()
    client("watch", service="orders")
    client.await_instances("b")
    client.register(warmup=20)
    client.await_instances("a b")
    assert 0 < client("choose", count=100)["a"] < 40
    eventually(lambda: client("choose", count=100), {"a": 50, "b": 50})


@scenario
def an_ejected_instance_gets_one_trial_call(space: Namespace) -> None:
    concurrently(space.add, "abc")
    client = space.connect()
    client("watch", service="orders")
    client.await_instances("a b c")
    equal(client("choose", count=60, failing="a")["a"], 5)
    eventually(lambda: client("choose", count=60, hanging="a").get("a"), 1)
    eventually(lambda: client("choose", count=60).get("a"), 20)


@scenario
def rest_examples_register_watch_and_stop(space: Namespace) -> None:
    examples, language = LIBRARIES / "examples", space.driver.language
    if language == "go":
        execute("go", "build", "-o", WORK / "example", ".", cwd=examples / "go")
    scripts = {
        "python": [sys.executable, examples / "python/client.py"],
        "node": ["node", examples / "node/client.mjs"],
    }
    command = [*scripts.get(language, [WORK / "example"]), "orders", "a", URI, "orders"]
    variables = space.variables() | {"REGISTRY_TTL_MILLIS": "20000"}
    example = Process(space.name, command, variables)
    eventually(lambda: example.printed(f"instances of orders: [a {URI}]"))
    eventually(lambda: example.printed(f"registered with lease {space.get()['lease_id']}"))
    equal(space.get()["spec"]["lease"]["ttl_millis"], "20000")
    example.terminate()
    equal((example.wait(PATIENCE), space.status()), (0, "absent"))
    example = Process(space.name, command, variables | {"REGISTRY_TOKEN_FILE": "", "REGISTRY_TOKEN": "wrong-secret"})
    equal(example.wait(PATIENCE), 1)
    assert example.printed("failed: UNAUTHENTICATED") and not example.printed("wrong-secret")
