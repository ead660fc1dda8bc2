"""Scenarios for the REST clients with responses that real nodes cannot be made to send on demand."""

import contextlib
import os
import resource
import signal
import time
from collections.abc import Callable

from harness import PATIENCE, WORK, Json, equal, eventually, throughout
from scripted_nodes import HEADER, LEASE, Request, ScriptedNodes, instance
from sessions import URI, Driver, Session

Scenario = Callable[[Session, ScriptedNodes], object]
FAST: list[Scenario] = []
SLOW: list[Scenario] = []
LAPSED: Json = {"status": "EFFECTIVE_STATUS_LAPSED", "healthy": False}


def fast(scenario: Scenario) -> Scenario:
    FAST.append(scenario)
    return scenario


def slow(scenario: Scenario) -> Scenario:
    SLOW.append(scenario)
    return scenario


def watch(client: Session, nodes: ScriptedNodes, *instances: Json, **query: object) -> Request:
    client("watch", service="orders", **query)
    stream = nodes.expect("GET")
    stream.snapshot(*instances)
    eventually(lambda: client("stale"), False)
    return stream


def register(client: Session, nodes: ScriptedNodes, ttl: int) -> None:
    client.register(id=client.name, ttl=ttl)
    nodes.expect("POST").respond(lease_id=LEASE, ttl_millis=str(ttl * 1000))
    client.await_state("registered")


@fast
def bad_arguments_name_their_field(client: Session, nodes: ScriptedNodes) -> None:
    fields = {"service": "a b", "id": "a b", "weight": -1, "ttl": 90000, "warmup": -1, "status": "up", "zone": "?"}
    more = [("uri", "host:80"), ("uri", "http://0.0.0.0:80"), ("tags", [""]), ("metadata", {"k": "v" * 9000})]
    assert "exclusive" in client.error("register", service="orders", uri=URI, exclusive_tags=["Primary"]).lower()
    more += [("service", name) for name in ("/orders", "shop/", "a/b/c", "*/orders")]
    for field, value in [*fields.items(), *more]:
        assert field in client.error("register", **{"service": "orders", "uri": URI, field: value}).lower(), field
    (token := WORK / client.name).write_text("secret")
    for urls in ["127.0.0.1:7501"], ["http://registry.invalid"]:  # a token needs TLS
        assert "urls" in client.error("connect", urls=urls, addresses=[], token_file=token).lower()
    assert "PEM" in client.error("connect", urls=["https://127.0.0.1"], addresses=[], ca_file=token)
    client("connect", urls=nodes.urls, addresses=[])


@fast
def a_token_file_must_be_utf8(client: Session, nodes: ScriptedNodes) -> None:
    for encoding in "utf-16", "utf-16-le", "latin-1":
        (file := WORK / client.name).write_text("# M\u00fcller\nREGISTRY_TOKEN=a\n", encoding)
        assert f"{file} is not UTF-8" in client.error("connect", urls=nodes.urls, addresses=[], token_file=file)
    client("connect", urls=nodes.urls, addresses=[])


@fast
def token_files_are_reread_in_any_format(client: Session, nodes: ScriptedNodes) -> None:
    (file := WORK / client.name).write_text("first")
    client("connect", urls=nodes.urls, addresses=[], token_file=file)
    for text, encoding, token in [
        ("a\r\n", "ascii", "a"),
        ("unreadable", "utf-16", "a"),
        (' "Bearer b" \n', "utf-8-sig", "b"),
        ("# comment\r\nexport REGISTRY_TOKEN='c'\r\n", "ascii", "c"),
        ('{"name": "x", "token": "d"}', "ascii", "d"),
        ("", "ascii", "d"),
    ]:
        file.write_text(text, encoding)
        lookup = client.start("lookup", service="orders")
        (request := nodes.expect("GET")).respond(instances=[])
        equal((request.headers["authorization"], lookup.result(PATIENCE)), (f"Bearer {token}", []))


@fast
def a_token_file_is_read_again_after_a_failed_read(client: Session, nodes: ScriptedNodes) -> None:
    (file := WORK / client.name).write_text("old")
    driver = Driver(client.driver.language, client.driver.command)
    Session(driver, urls=nodes.urls, token_file=file).register(ttl=1)
    request = nodes.expect("POST")
    limits = resource.prlimit(driver.process.pid, resource.RLIMIT_NOFILE)
    resource.prlimit(driver.process.pid, resource.RLIMIT_NOFILE, (3, limits[1]))
    file.write_text("rotated")
    request.respond(lease_id=LEASE, ttl_millis="1000")
    eventually(lambda: driver.process.printed(str(file), "previous"))
    resource.prlimit(driver.process.pid, resource.RLIMIT_NOFILE, limits)
    eventually(lambda: nodes.expect("POST").headers["authorization"], "Bearer rotated")
    driver.process.kill()


@fast
def a_registration_is_repeated_unchanged_on_the_next_node(client: Session, nodes: ScriptedNodes) -> None:
    client.register(ttl=600)
    (first := nodes.expect("POST")).close()
    update = client.start("update", weight=7)
    (second := nodes.expect("POST")).send(404, "<html>the error page of a proxy</html>")
    (third := nodes.expect("POST")).send(200, "{}")
    (last := nodes.expect("POST")).respond(lease_id=LEASE, ttl_millis="600000")
    equal({first.node, second.node, third.node}, {0, 1, 2})
    assert first.body["request_id"] and first.body == second.body == third.body == last.body
    (patch := nodes.expect("PATCH")).respond()
    equal((patch.body["lease_id"], patch.body["weight"]), (LEASE, 7))
    update.result(PATIENCE)


@fast
def an_oversized_registration_is_not_repeated(client: Session, nodes: ScriptedNodes) -> None:
    client("register", service="orders", uri="http://[::1]:80/")
    nodes.expect("POST").reject(413, "REQUEST_ENTITY_TOO_LARGE")
    client.await_state("rejected")


@fast
def only_an_invalid_field_ends_a_registration(client: Session, nodes: ScriptedNodes) -> None:
    client("register", service="orders", uri="http://[::1]:80/")
    (first := nodes.expect("POST")).reject(429, "REGISTRY_FULL")
    equal(first.body["instance"]["key"], {"instance_id": "[::1]:80"})
    (second := nodes.expect("POST")).reject(400, "INVALID_FIELD")
    assert first.body["request_id"] != second.body["request_id"]
    client.await_state("rejected")
    throughout(1, nodes.requests.empty)


@fast
def renewals_continue_after_a_denial(client: Session, nodes: ScriptedNodes) -> None:
    register(client, nodes, ttl=1)
    nodes.expect("POST").reject(403, "PERMISSION_DENIED")
    for status in "DENIED", "OF_A_LATER_RELEASE", "DENIED":
        nodes.expect("POST").renew(status)
    equal(nodes.renew_until_another_request("UNKNOWN").body.get("previous_lease_id"), LEASE)
    eventually(lambda: client.driver.process.printed(client.name, "PERMISSION_DENIED"))


@fast
def renewals_continue_while_the_log_is_blocked(client: Session, nodes: ScriptedNodes) -> None:
    reader, writer = os.pipe()
    os.set_blocking(writer, False)
    with contextlib.suppress(BlockingIOError):
        while True:
            os.write(writer, b"\n")
    os.set_blocking(writer, True)
    driver = Driver(client.driver.language, client.driver.command, stderr=writer)
    os.close(writer)
    register(Session(driver, urls=nodes.urls), nodes, ttl=1)
    nodes.expect("POST").reject(403, "PERMISSION_DENIED")  # is logged at once
    for _ in range(3):
        nodes.expect("POST").renew("RENEWED")
    with open(reader) as log:
        assert any("PERMISSION_DENIED" in line for line in log)
        driver.process.kill()


@fast
def a_replaced_registration_reclaims_only_a_vacant_id(client: Session, nodes: ScriptedNodes) -> None:
    register(client, nodes, ttl=1)
    request = nodes.renew_until_another_request("REPLACED")
    while request.method == "GET":
        request.reject(403, "PERMISSION_DENIED")
        request = nodes.expect()
    request.reject(409, "INSTANCE_EXISTS")
    client.await_state("replaced")
    equal(request.body.get("if_absent"), True)
    client("close")
    assert all(each.method != "DELETE" for each in list(nodes.requests.queue))
    eventually(lambda: client.driver.process.printed(client.name, "replaced"))


@fast
def close_drains_and_then_deregisters(client: Session, nodes: ScriptedNodes) -> None:
    register(client, nodes, ttl=600)
    start = time.monotonic()
    closed = client.start("close")
    (drain := nodes.expect("PATCH")).respond()
    while (request := nodes.expect()).method == "PATCH":
        request.respond()
    request.reject(404, "LEASE_UNKNOWN")
    equal((drain.body["status"], request.method), ("REPORTED_STATUS_DRAINING", "DELETE"))
    assert request.path.endswith(f"?lease_id={LEASE}")
    # A drain ends two seconds after its confirmation, but at most five after the call.
    assert request.time > min(drain.time + 1.9, start + 4.9)
    closed.result(PATIENCE)
    assert "closed" in client.error("update", weight=1)


@fast
def a_node_that_rejects_the_reason_of_a_crash_still_deregisters(client: Session, nodes: ScriptedNodes) -> None:
    register(client, nodes, ttl=600)
    closed = client.start("crash", reason="\u00fc" * 300)
    (first := nodes.expect("DELETE")).reject(400, "INVALID_FIELD")
    (second := nodes.expect("DELETE")).respond()
    equal(first.path, f"{second.path}&crashed=true&reason={'%C3%BC' * 255}")
    closed.result(PATIENCE)
    eventually(lambda: client.driver.process.printed(client.name, "planned stop"))


@fast
def timeouts_grow(client: Session, nodes: ScriptedNodes) -> None:
    client.register()
    first, second = nodes.expect("POST"), nodes.expect("POST")
    assert first.node != second.node
    assert nodes.expect("POST").time - second.time > 3


@fast
def every_address_of_a_name_is_tried(client: Session, nodes: ScriptedNodes) -> None:
    def expect_at(node: int) -> Request:
        equal((request := nodes.expect("GET")).node, node)
        return request

    client("connect", urls=[nodes.behind_one_name()], addresses=[])
    lookup = client.start("lookup", service="orders")
    expect_at(0)  # hangs
    expect_at(1).respond(instances=[])
    lookup.result(PATIENCE)
    lookup = client.start("lookup", service="orders")
    nodes.keep_alive(expect_at(1)).respond(instances=[])  # a new connection starts with the address that works
    lookup.result(PATIENCE)
    lookup = client.start("lookup", service="orders")
    expect_at(1).reject(503, "NO_QUORUM")  # on the reused connection
    expect_at(0).respond(instances=[])
    lookup.result(PATIENCE)
    client("watch", service="orders")
    expect_at(0).reject(503, "NOT_READY")
    expect_at(1).snapshot(instance("a"))
    client.await_instances("a")


@fast
def one_url_is_retried_on_a_new_connection(client: Session, nodes: ScriptedNodes) -> None:
    def fill_the_pool() -> list[object]:
        lookups = [client.start("lookup", service="orders") for _ in range(2)]
        requests = [nodes.keep_alive(nodes.expect("GET")) for _ in lookups]
        for request in requests:
            request.respond(instances=[])
        equal([lookup.result(PATIENCE) for lookup in lookups], [[], []])
        return [request.connection for request in requests]

    def fail_and_expect_a_retry(pool: list[object], reason: str) -> Request:
        failed = nodes.keep_alive(nodes.expect())
        if reason:
            failed.reject(503, reason)
        retry = nodes.expect(failed.method)
        assert retry.connection not in [*pool, failed.connection], f"a connection was reused after {reason!r}"
        return retry

    client("connect", urls=nodes.urls[:1], addresses=[])
    for reason in "NO_QUORUM", "":  # the second node hangs
        pool, lookup = fill_the_pool(), client.start("lookup", service="orders")
        fail_and_expect_a_retry(pool, reason).respond(instances=[])
        lookup.result(PATIENCE)
    pool = fill_the_pool()
    client("watch", service="orders")
    fail_and_expect_a_retry(pool, "NO_QUORUM").reject(400, "INVALID_FIELD")
    register(client, nodes, ttl=1)
    fail_and_expect_a_retry([], "NO_LEADER").renew("RENEWED")


@fast
def retries_are_delayed_and_spread(client: Session, nodes: ScriptedNodes) -> None:
    fleet = [Session(client.driver, urls=nodes.urls) for _ in range(20)]
    for member in fleet:
        member.register()
    requests = [nodes.expect("POST") for _ in fleet]
    start = time.monotonic()
    for request in requests:
        request.reject(429, "OVERLOADED", retry_after_millis=2000)
    delays = []
    for _ in fleet:
        (request := nodes.expect("POST")).reject(400, "INVALID_FIELD")
        delays.append(request.time - start)
    assert min(delays) > 1.9 and max(delays) - min(delays) > 0.25, delays
    assert len({request.node for request in requests}) > 1


@fast
def a_delay_is_shortened_for_a_short_lease(client: Session, nodes: ScriptedNodes) -> None:
    register(client, nodes, ttl=1)
    nodes.expect("POST").reject(429, "OVERLOADED", retry_after_millis=3_600_000)
    eventually(nodes.requests.empty, False, seconds=25)  # without a lease, the client would wait for 30 s
    nodes.expect("POST").renew("RENEWED")


@fast
def events_may_be_split_at_every_byte(client: Session, nodes: ScriptedNodes) -> None:
    stream = watch(client, nodes, instance("a"))
    stream.bytewise = True
    stream.write(": comment\r\n\r\nretry: 1000\n\nevent: of-a-later-release\ndata: ?\n\n")
    stream.change("JOINED", "b")
    client.await_instances("a b")


@fast
def incomplete_updates_are_discarded(client: Session, nodes: ScriptedNodes) -> None:
    first = watch(client, nodes, instance("a"), instance("b"))
    first.change("LEFT", "a", continues=True)
    first.write('event: changes\nid: incomplete\ndata: {"chan')
    first.close()
    second = nodes.expect("GET")
    second.event("resync")
    second.event("snapshot", instances=[instance("x")])
    second.reject(503, "STOPPING")
    third = nodes.expect("GET")
    equal((client("instances"), client("stale"), third.headers["last-event-id"]), (["a", "b"], True, "position-1"))
    equal({first.node, second.node, third.node}, {0, 1, 2})
    third.change("LEFT", "b", continues=True)
    third.change("JOINED", "c")
    client.await_instances("a c")
    third.event("resync")
    third.snapshot(instance("d"), revision="12")
    client.await_instances("d")


@fast
def a_view_retains_instances_for_one_ttl_after_a_data_loss(client: Session, nodes: ScriptedNodes) -> None:
    watch(client, nodes, instance("a")).close()
    nodes.expect("GET").reject(400, "REVISION_IN_FUTURE")
    (stream := nodes.expect("GET")).snapshot(instance("b"), founding_id="2")
    equal(stream.headers["last-event-id"], None)
    client.await_instances("a b")
    throughout(3.1, lambda: "b" in client("instances"))
    stream.event("bookmark", header=HEADER)
    client.await_instances("b")


@fast
def a_data_loss_leaves_no_former_holder_of_an_exclusive_tag(client: Session, nodes: ScriptedNodes) -> None:
    def holder(name: str) -> Json:
        found = instance(name)
        found["spec"] |= {"tags": ["db", "primary"], "exclusive_tags": ["primary"], "lease": {"ttl_millis": "600000"}}
        return found

    for selector, retained in ("primary", {}), ("", {"a": "db"}):
        watch(client, nodes, holder("a"), selector=selector).snapshot(holder("b"), founding_id="2")
        eventually(lambda: client("tags"), {"b": "db primary", **retained})


@fast
def a_first_watch_falls_back_to_a_stale_read(client: Session, nodes: ScriptedNodes) -> None:
    client("watch", service="orders")
    for _ in range(2):
        (request := nodes.expect("GET")).reject(503, "NO_QUORUM")
        assert "consistency=local" not in request.path
    assert "consistency=local" in nodes.expect("GET").path


@fast
def choices_follow_the_traffic_rule(client: Session, nodes: ScriptedNodes) -> None:
    held = [instance(name, held=True, status="EFFECTIVE_STATUS_LAPSED") for name in "bcdef"]
    stream = watch(client, nodes, instance("a"), *({**each, "healthy": False} for each in held))
    equal(client("choose", count=12), {"a": 12})
    stream.snapshot(*held)
    client.await_instances("b c d e f")
    stream.snapshot(instance("a"), *held)
    client.await_instances("a")
    stream.snapshot(instance("a", **LAPSED), instance("b", override={"reason": ""}, **LAPSED))
    client.await_instances("")
    equal(client("choose", count=4), {"a": 4})


@fast
def passing_only_admits_no_warning_and_nothing_retained(client: Session, nodes: ScriptedNodes) -> None:
    warning = instance("w", status="EFFECTIVE_STATUS_WARN")
    held = instance("h", held=True, status="EFFECTIVE_STATUS_LAPSED")
    stream = watch(client, nodes, instance("a"), warning, passing_only=True)
    equal((client("instances"), client("choose", count=4)), (["a"], {"a": 4}))
    for others in [warning], [held], [instance("d", **LAPSED)], []:
        stream.snapshot(instance("a"))
        client.await_instances("a")
        stream.snapshot(*others, founding_id="1" if others else "2")  # the last one follows a data loss
        client.await_instances("")
        assert "none is passing" in client.error("choose", count=1)
        lookup = client.start("lookup", service="orders", passing_only=True)
        nodes.expect("GET").respond(instances=others)
        equal(lookup.result(PATIENCE), [])


@fast
def choices_follow_zone_weight_and_warmup(client: Session, nodes: ScriptedNodes) -> None:
    half = {"started_at_millis": "7200000", "duration_millis": "3600000"}
    local = instance("a", 90, zone="z"), instance("b", 5, zone="z"), instance("c", 10, zone="z", warmup=half)
    watch(client, nodes, *local, instance("d"), zone="z")
    counts = client("choose", count=1000)
    assert 45 <= counts["b"] <= 55 and 45 <= counts["c"] <= 55 and "d" not in counts, counts


@fast
def expired_instances_keep_no_calls_from_a_live_zone(client: Session, nodes: ScriptedNodes) -> None:
    held = [instance(name, zone="z", held=True, status="EFFECTIVE_STATUS_LAPSED") for name in "abcd"]
    stream = watch(client, nodes, *held, instance("e"), zone="z")
    equal(client("choose", count=50), {"e": 50})
    stream.snapshot(*held, instance("f", held=True, status="EFFECTIVE_STATUS_LAPSED"))
    client.await_instances("a b c d f")
    equal(sorted(client("choose", count=50)), list("abcd"))


@fast
def five_failures_eject_at_most_half(client: Session, nodes: ScriptedNodes) -> None:
    watch(client, nodes, *map(instance, "abc"))
    equal(client("choose", count=100, failing="a")["a"], 5)
    client("choose", count=100, failing="a b c")
    equal(len(client("choose", count=100, failing="a b c")), 2)


@fast
def python_fork_restarts_views_and_leaves_registrations(client: Session, nodes: ScriptedNodes) -> None:
    register(client, nodes, ttl=600)
    parent = watch(client, nodes, instance("a"))
    status = client.start("fork", delay=1.1, expected=["b"])
    (child := nodes.expect("GET")).snapshot(instance("b"))
    equal(status.result(PATIENCE), 0)
    child.close()
    parent.change("JOINED", "c")
    client.await_instances("a c")
    assert nodes.requests.empty()


def nodes_in_use(nodes: ScriptedNodes) -> set[int]:
    """Rejects the next renewals, so that a client with a short lease tries all the nodes that it knows."""
    requests = []
    for _ in range(2 * len(nodes.urls)):
        (request := nodes.expect("POST")).reject(503, "NO_LEADER")
        requests.append(request)
    return {request.node for request in requests}


@slow
def verified_members_are_used_until_they_are_removed(client: Session, nodes: ScriptedNodes) -> None:
    nodes.members = {"n0": 0, "n1": 1, "elsewhere": 2}
    client("connect", urls=[nodes.urls[0].replace("127.0.0.1", "localhost")], addresses=[])
    register(client, nodes, ttl=1)
    eventually(lambda: nodes_in_use(nodes), {0, 1})
    nodes.members, nodes.log_index = {"n0": 0, "n2": 2}, 20
    eventually(lambda: nodes_in_use(nodes), {0, 2}, seconds=25)  # after failures, sooner than the regular poll
    nodes.log_index, nodes.members, polls = 15, {"n0": 0, "n1": 1}, len(nodes.polls)  # as a lagging node lists them
    while len(nodes.polls) < polls + 3:
        equal(nodes_in_use(nodes), {0, 2})


@slow
def a_hung_former_member_delays_no_renewal(client: Session, nodes: ScriptedNodes) -> None:
    nodes.members, nodes.silent = {"n0": 0, "n1": 1}, {2}
    register(client, nodes, ttl=1)
    eventually(lambda: nodes_in_use(nodes), {0, 1})


@slow
def a_configured_url_returns_when_the_members_hang(client: Session, nodes: ScriptedNodes) -> None:
    a_hung_former_member_delays_no_renewal(client, nodes)
    nodes.silent = {0, 1}
    eventually(lambda: 2 in nodes_in_use(nodes), seconds=45)


@slow
def a_client_stays_with_a_load_balancer(client: Session, nodes: ScriptedNodes) -> None:
    nodes.members = {"n1": 1, "n2": 2}
    client("connect", urls=nodes.urls[:1], addresses=[])
    register(client, nodes, ttl=1)
    throughout(12, lambda: nodes_in_use(nodes), {0})
    eventually(lambda: nodes_in_use(nodes) == {0} and nodes.polls, [0])


@slow
def a_short_lease_survives_two_hung_nodes(client: Session, nodes: ScriptedNodes) -> None:
    register(client, nodes, ttl=6)
    (renewed := nodes.expect("POST")).renew("RENEWED")
    attempts = [nodes.expect("POST") for _ in nodes.urls]
    assert attempts[-1].time - renewed.time < 6


@slow
def a_lease_survives_two_delays(client: Session, nodes: ScriptedNodes) -> None:
    register(client, nodes, ttl=12)
    (renewed := nodes.expect("POST")).renew("RENEWED")
    for _ in range(2):
        nodes.expect("POST").reject(429, "OVERLOADED", retry_after_millis=5000)
    assert 7 < nodes.expect("POST").time - renewed.time < 12


@slow
def delays_shrink_before_a_lease_expires(client: Session, nodes: ScriptedNodes) -> None:
    register(client, nodes, ttl=30)
    granted = time.monotonic()
    for _ in range(5):
        nodes.expect("POST").reject(429, "OVERLOADED", retry_after_millis=5000)
    assert nodes.expect("POST").time - granted < 30


@slow
def delays_shrink_for_a_drain_and_a_deregistration(client: Session, nodes: ScriptedNodes) -> None:
    register(client, nodes, ttl=600)
    closed = client.start("close")
    for method in "PATCH", "DELETE":
        nodes.expect(method).reject(429, "TOO_MANY_REQUESTS_REMEMBERED", retry_after_millis=5000)
        nodes.expect(method).respond()
    closed.result(PATIENCE)


@slow
def the_longest_delay_of_a_node_is_honored(client: Session, nodes: ScriptedNodes) -> None:
    client.register(ttl=600)
    request = nodes.expect("POST")
    for _ in range(3):
        request.reject(429, "TOO_MANY_REQUESTS_REMEMBERED", retry_after_millis=5000)
        previous, request = request, nodes.expect("POST")
        assert request.time - previous.time > 4.9


@slow
def the_grpc_port_is_named_as_a_cause(client: Session, nodes: ScriptedNodes) -> None:
    def answer_with_a_settings_frame() -> bool:
        while not nodes.requests.empty():
            with nodes.expect().connection as connection:
                connection.sendall(bytes.fromhex("000000040000000000"))
        return client.driver.process.printed(client.name, "gRPC port")

    client.register(id=client.name)
    eventually(answer_with_a_settings_frame)


@slow
def a_view_leaves_a_silent_node(client: Session, nodes: ScriptedNodes) -> None:
    first = watch(client, nodes, instance("a"))
    second = nodes.expect("GET")
    assert second.node != first.node and second.time - first.time > 14


@slow
def a_view_is_stale_as_soon_as_a_pause_ends(client: Session, nodes: ScriptedNodes) -> None:
    driver = Driver(client.driver.language, client.driver.command)
    watch(paused := Session(driver, urls=nodes.urls), nodes, instance("a"))
    driver.process.send_signal(signal.SIGSTOP)
    throughout(16, nodes.requests.empty)
    stale = paused.start("stale")
    driver.process.send_signal(signal.SIGCONT)
    equal(stale.result(PATIENCE), True)
    driver.process.kill()


@slow
def a_view_leaves_a_partitioned_node(client: Session, nodes: ScriptedNodes) -> None:
    first = watch(client, nodes, instance("a"))
    throughout(10.5, nodes.requests.empty)
    first.event("bookmark", header=HEADER | {"age_millis": "11000"})
    eventually(nodes.requests.empty, False, seconds=12)  # before the timeout for silence
    assert nodes.expect("GET").node != first.node


@slow
def an_outage_is_a_warning_and_does_not_block_close(client: Session, nodes: ScriptedNodes) -> None:
    register(client, nodes, ttl=1)
    eventually(lambda: client.driver.process.printed(client.name, "timed out", "127.0.0.1"))
    client.start("close").exception(PATIENCE)
    client.await_state("closed")


def the_cost_of_a_choice(client: Session, nodes: ScriptedNodes) -> str:
    """Measures views with unequal weights, which is the slower case."""
    count = 500 if client.driver.language == "python" else 10_000
    views = {size: Session(client.driver, urls=nodes.urls) for size in (50, 5000)}
    for size, view in views.items():
        watch(view, nodes, *(instance(str(number), 1 + number * 37 % 200) for number in range(size))).close()
        nodes.expect("GET").reject(400, "INVALID_FIELD")  # ends the watch, so that only choices use the CPU
    rounds = [{size: view("measure", count=count) for size, view in views.items()} for _ in range(100)]
    best = {size: min(each[size] for each in rounds) for size in views}
    return ", ".join(f"{nanos:.0f} ns with {size} instances" for size, nanos in best.items())
