"""Scenarios for calls to instances. The REST clients watch a scripted node, and the Java client a real cluster."""

from collections.abc import Callable

from harness import PATIENCE, equal, free_port
from scripted_nodes import ScriptedNodes
from sessions import Session

# Makes the client watch instances with these URIs, whose ids are "0", "1" and so on.
Offer = Callable[[list[str]], object]
Scenario = Callable[[Session, Offer], object]
SCENARIOS: list[Scenario] = []
UPLOAD = "x" * 100_000


def scenario(function: Scenario) -> Scenario:
    SCENARIOS.append(function)
    return function


def upload_beside_a_dead_instance(client: Session, offer: Offer, command: str, **options: object) -> int:
    """Returns how many of four uploads have failed. Each of the others must have arrived whole, and once."""
    server, failures = ScriptedNodes(1), 0
    offer([*server.urls, f"http://127.0.0.1:{free_port()}"])
    for _ in range(4):
        call = client.start(command, body=f'"{UPLOAD}"', **options)
        if request := server.expect_before(call):
            request.send(200, "done")
            equal((len(request.body), call.result(PATIENCE)), (len(UPLOAD), "done"))
        else:
            assert call.exception(), "the call succeeded without a request"
            failures += 1
    assert server.requests.empty()
    return failures


@scenario
def a_call_is_repeated_only_if_it_was_not_sent(client: Session, offer: Offer) -> None:
    servers = ScriptedNodes(2)
    uris = [*servers.urls, f"http://127.0.0.1:{free_port()}"]
    offer(uris)
    for _ in uris:
        call = client.start("call", body="42")
        (request := servers.expect("POST")).send(200, "done")
        equal((request.body, call.result(PATIENCE)), (42, "done"))
    for _ in uris:
        call = client.start("call", body="42")
        servers.expect("POST").close()
        assert call.exception(PATIENCE) and servers.requests.empty()


@scenario
def rest_calls_eject_an_instance_that_fails_but_not_one_that_responds(client: Session, offer: Offer) -> None:
    servers = ScriptedNodes(4)
    offer(servers.urls)
    for _ in range(30):
        call = client.start("call", body="42")
        if (request := servers.expect("POST")).node:
            request.send({1: 503, 2: 404, 3: 500}[request.node], "")
        request.close()
        assert call.exception(PATIENCE)
    equal(client("choose", count=4), {"2": 2, "3": 2})


@scenario
def an_unread_stream_goes_to_another_instance(client: Session, offer: Offer) -> None:
    equal(upload_beside_a_dead_instance(client, offer, "call", stream=True), 0)


@scenario
def function_with_a_plain_body_is_repeated(client: Session, offer: Offer) -> None:
    equal(upload_beside_a_dead_instance(client, offer, "call_function"), 0)


@scenario
def function_with_a_stream_delivers_it_whole_or_fails(client: Session, offer: Offer) -> None:
    assert upload_beside_a_dead_instance(client, offer, "call_function", stream=True) <= 2


@scenario
def function_is_not_repeated_if_the_caller_forbids_it(client: Session, offer: Offer) -> None:
    equal(upload_beside_a_dead_instance(client, offer, "call_function", once=True), 2)


@scenario
def function_that_throws_an_unknown_error_has_no_outcome(client: Session, offer: Offer) -> None:
    offer(ScriptedNodes(2).urls)
    client("choose", count=8, failing="0")
    for _ in range(12):
        assert "unknown" in client.error("call_function", throw=True)
    equal(client("choose", count=10, failing="0")["0"], 1)


@scenario
def five_deadlines_eject_a_hung_instance(client: Session, offer: Offer) -> None:
    servers = ScriptedNodes(2)
    offer(servers.urls)
    # Both instances hang, so that no call has to finish within the deadline. Only one of two is ejected.
    # The calls must not overlap: a deadline of asyncio is a cancellation, and a burst of those counts once.
    for _ in range(10):
        client.error("call", body="42", timeout=2)
    equal(len(client("choose", count=2)), 1)


@scenario
def errors_of_the_caller_eject_nothing(client: Session, offer: Offer) -> None:
    offer(ScriptedNodes(2).urls)
    for _ in range(12):
        client.error("call", body="42", header="two\nlines")
    equal(client("choose", count=4), {"0": 2, "1": 2})
