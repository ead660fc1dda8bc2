"""Counts the calls that a Spring application with the starter's defaults loses while its three instances change.

The phases are a rolling deployment, a canary and its restart, a hung instance and a crash. The calls are sequential
POST requests, so at most one is in flight. callers_eureka.py runs the same phases with Eureka.
"""
import json
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from subprocess import Popen

from stage import HOST, Cluster, call, expect, java, launch, perform, say, soon

CALLER = 8080
OLD = 8001, 8002, 8003
NEW = 8011, 8012, 8013
CANARY = NEW[2]
FAILED = 0
PAUSE_SECONDS = 0.05
FAULT_SECONDS = 30
TIMEOUT_SECONDS = 2
AVOIDED_FOR_CALLS = 12


def post(port: int, path: str) -> str:
    return call(f"http://{HOST}:{port}/{path}", "POST")


def calls(count: int) -> list[int]:
    return json.loads(post(CALLER, f"calls?count={count}"))


class Deployment:
    """One caller and three instances, each in its own JVM. `options` returns the registry's properties for a port."""

    def __init__(self, program: str, options: Callable[[int], list[str]]) -> None:
        self.program = program
        self.options = options
        self.running: dict[int, Popen[bytes]] = {}
        self.results: list[int] = []
        for port in *OLD, CALLER:
            self.start(port)
        post(CALLER, "client?timeout=0")
        self.calling_during(self.await_steady)

    def start(self, port: int) -> None:
        name = "order" if port == CALLER else "payment"
        options = [f"--spring.application.name={name}", f"--server.port={port}", *self.options(port)]
        self.running[port] = launch(f"{name}-{port}", *java(self.program, "PaymentService"), *options)
        soon(lambda: call(f"http://{HOST}:{port}/actuator/health/readiness"))

    def stop(self, port: int) -> None:
        process = self.running.pop(port)
        process.terminate()
        process.wait()

    def calling_during(self, action: Callable[[], None]) -> list[int]:
        self.results = []
        with ThreadPoolExecutor() as threads:
            running = threads.submit(action)
            while not running.done():
                self.results += calls(1)
                time.sleep(PAUSE_SECONDS)
            running.result()
        return self.results

    def await_steady(self) -> None:
        soon(lambda: expect("the recently called ports", set(self.results[-40:]), set(self.running) - {CALLER}))

    def roll(self) -> int:
        """Stops each old instance once its successor is ready, as Kubernetes does."""

        def replace() -> None:
            for old, new in zip(OLD, NEW, strict=True):
                self.start(new)
                self.stop(old)
            self.await_steady()

        return self.report("rolling deployment", self.calling_during(replace))

    def canary_shares(self) -> list[float]:
        def share(when: str) -> float:
            self.calling_during(self.await_steady)
            count = sum(calls(100).count(CANARY) for _ in range(50))
            say(f"canary {when} its restart: {count} of 5000 calls")
            return count / 5000

        before = share("before")
        self.stop(CANARY)
        self.start(CANARY)
        return [before, share("after")]

    def hang(self) -> int:
        """Blocks the requests of an instance, but not its heartbeats. Returns the timeouts before it was avoided."""
        post(CALLER, f"client?timeout={TIMEOUT_SECONDS}")
        self.calling_during(self.await_steady)
        post(NEW[0], "hang?on=true")
        results = self.calling_during(lambda: time.sleep(FAULT_SECONDS))
        self.report("hung instance", results)
        marks = "".join("x" if port == FAILED else "." for port in results)
        before, avoided, _ = marks.lstrip(".").partition("." * AVOIDED_FOR_CALLS)
        say(f"hung instance: {'avoided' if avoided else 'still called'} after {before.count('x')} timeouts")
        post(NEW[0], "hang?on=false")
        post(CALLER, "client?timeout=0")
        self.calling_during(self.await_steady)
        return before.count("x")

    def crash(self) -> int:
        def kill() -> None:
            self.await_steady()
            self.running.pop(NEW[1]).kill()
            time.sleep(FAULT_SECONDS)

        return self.report("kill -9", self.calling_during(kill))

    @staticmethod
    def report(phase: str, results: list[int]) -> int:
        say(f"{phase}: {results.count(FAILED)} of {len(results)} calls failed")
        return results.count(FAILED)


def options(port: int) -> list[str]:
    addresses = ",".join(f"{host}:7401" for host in Cluster.HOSTS.values())
    tag = "canary" if port == CANARY else "stable"
    return [f"--serviceregistry.addresses={addresses}", f"--serviceregistry.instance.tags={tag}"]


def trial() -> None:
    Cluster(JDK_JAVA_OPTIONS="").await_ready()  # the published results need the default JVM options
    deployment = Deployment("with-starter", options)
    expect("failed calls in the deployment", deployment.roll(), 0)

    override = f"http://{Cluster.HOSTS['n1']}:7501/v1/namespaces/default/services/payment/weight-override"
    call(override, "PUT", {"weight": 11, "selector": "canary"})
    expect("the canary gets 4 to 6 %", all(0.04 <= share <= 0.06 for share in deployment.canary_shares()), True)
    call(f"{override}?selector=canary", "DELETE")

    expect("a hung instance is avoided after 1 to 5 timeouts", 1 <= deployment.hang() <= 5, True)
    expect("a crash fails at most the call in flight", deployment.crash() <= 1, True)


if __name__ == "__main__":
    perform(trial)
