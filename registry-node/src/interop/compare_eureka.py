"""Sends the same random steps to a Eureka server and to the registry, and compares their responses.

Each seed has one application, which takes one step in each round. A client for each system follows the deltas, and must
end each round with the same instances as a full fetch. comparison/eureka_intended.py lists the differences that are no
faults. SEEDS, ROUNDS and PATIENCE are described in compare_consul.py.
"""
import os
import random
import time
from typing import Any
from urllib.parse import quote

from comparison import pages
from comparison.differences import Difference
from comparison.eureka_intended import INTENDED
from comparison.judge import POOL, Judge, Observation, reading, seeds
from comparison.wire import Api, Caller
from stage import Cluster, expect, java, launch, perform, say, soon

ROUNDS = int(os.environ.get("ROUNDS", "20"))
CLIENT = Caller("", Api("10.0.0.20", 8761, "/eureka/"), Api("10.0.0.1", Cluster.HTTP_PORT, "/eureka/"))
NAMES = ["orders", "Orders_v2", "Edge Gateway", "shop:cart", "Größen", "R&D"]
STATUSES = ["UP", "UP", "UP", "DOWN", "STARTING", "OUT_OF_SERVICE"]


class OneNode(Cluster):
    HOSTS = {"n1": CLIENT.ours.host}


class Application:
    """Two clients of one application, and an operator."""

    def __init__(self, seed: int, judge: Judge) -> None:
        self.judge = judge
        self.draw = random.Random(seed)
        self.vip = f"s{seed}-vip"
        self.name = f"s{seed}-{self.draw.choice(NAMES)}"
        self.path = f"apps/{quote(self.name.upper())}"
        self.ids = [f"s{seed}-host:app:{port}" for port in (8080, 8081)]
        self.records: dict[str, dict[str, Any]] = {}
        self.last_step = ""

    def step(self) -> None:
        instance = self.draw.choice(self.ids)
        steps = [self.change, self.change, self.repeat, self.renew, self.renew, self.override, self.end_override]
        steps += [self.add_metadata, self.cancel]
        step = self.draw.choice(steps) if instance in self.records else self.change
        self.last_step = step.__name__
        step(instance)

    def change(self, instance: str) -> None:
        """Registers a new record, as a client does when it starts or its health changes."""
        self.records[instance] = {
            "instanceId": instance,
            "app": self.name.upper(),
            "hostName": "host.example",
            "ipAddr": self.draw.choice(["10.0.0.30", "10.0.0.31"]),
            "status": self.draw.choice(STATUSES),
            "port": {"$": 8080, "@enabled": "true"},
            "securePort": {"$": 8443, "@enabled": self.draw.choice(["true", "false"])},
            "vipAddress": self.vip,
            "secureVipAddress": self.vip,
            "homePageUrl": "http://host.example:8080/",
            "dataCenterInfo": {"@class": "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo", "name": "MyOwn"},
            "leaseInfo": {"renewalIntervalInSecs": 30, "durationInSecs": 3600},
            "metadata": self.draw.choice([{}, {"zone": "a", "weight": "3"}, {"management.port": "81", "by": "Zoë"}]),
            "lastDirtyTimestamp": str(time.time_ns() // 1_000_000),
        }
        self.repeat(instance)

    def repeat(self, instance: str) -> None:
        self.judge.write(CLIENT, self.last_step, "POST", self.path, {"instance": self.records[instance]})

    def renew(self, instance: str) -> None:
        record = self.records[instance]
        query = f"?status={record['status']}&lastDirtyTimestamp={record['lastDirtyTimestamp']}"
        if self.send("PUT", instance, query) == 404:
            record["lastDirtyTimestamp"] = str(time.time_ns() // 1_000_000)  # as Netflix's client does
            self.repeat(instance)

    def override(self, instance: str) -> None:
        listed = CLIENT.real.send("GET", f"{self.path}/{instance}")
        current = listed.body["instance"]["status"] if listed.status == 200 else ""
        others = [status for status in ("OUT_OF_SERVICE", "DOWN", "UP") if status != current]
        self.send("PUT", instance, f"/status?value={self.draw.choice(others)}")

    def end_override(self, instance: str) -> None:
        self.send("DELETE", instance, "/status" + self.draw.choice(["", "?value=UP"]))

    def add_metadata(self, instance: str) -> None:
        self.send("PUT", instance, f"/metadata?color={self.draw.choice(['blue', 'green'])}")

    def cancel(self, instance: str) -> None:
        self.send("DELETE", instance, "")

    def send(self, method: str, instance: str, rest: str) -> int:
        return self.judge.write(CLIENT, self.last_step, method, f"{self.path}/{instance}{rest}").status

    def observations(self) -> list[Observation]:
        instance = self.draw.choice(self.ids)
        others = [f"{self.path}/{instance}", f"instances/{instance}", f"vips/{self.vip}", f"svips/{self.vip}"]
        return [reading(CLIENT, path, self.last_step) for path in (self.path, self.draw.choice(others))]


class DeltaClient:
    """Keeps a copy of the instances by applying deltas."""

    def __init__(self, api: Api) -> None:
        self.api = api
        self.instances: dict[str, Any] = {}

    def refresh(self) -> dict[str, Any]:
        delta = self.api.send("GET", "apps/delta").body["applications"]
        for application in delta["application"]:
            for instance in application["instance"]:
                if instance.pop("actionType") == "DELETED":
                    self.instances.pop(instance["instanceId"], None)
                else:
                    self.instances[instance["instanceId"]] = instance
        return {"apps__hashcode": delta["apps__hashcode"], "instances": self.instances}


def compare() -> None:
    settings = [f"--server.address={CLIENT.real.host}", f"--server.port={CLIENT.real.port}"]
    settings += ["--eureka.server.use-read-only-response-cache=false", "--eureka.server.enable-self-preservation=false"]
    launch("eureka", *java("eureka-server", "EurekaServer"), *settings)
    OneNode({"consul": {"enabled": False}, "dns": {"enabled": False}}).await_ready()
    soon(lambda: expect("Eureka's status", CLIENT.real.send("GET", "apps").status, 200))
    judge = Judge(INTENDED)
    applications = [Application(seed, judge) for seed in seeds()]
    real, ours = DeltaClient(CLIENT.real), DeltaClient(CLIENT.ours)
    deltas = Observation(Difference("GET apps/delta", "a round"), lambda: (real.refresh(), ours.refresh()))
    for _ in range(ROUNDS):
        list(POOL.map(Application.step, applications))
        judge.note("comparing")
        found = [observation for application in applications for observation in application.observations()]
        judge.settle([*found, reading(CLIENT, "apps", "a round"), deltas])
    say(f"compared after each of {ROUNDS} rounds")
    judge.conclude(f"ROUNDS={ROUNDS} registry-node/src/interop/run compare_eureka")


pages.check()
perform(compare)
