"""A service of any size, for the responses that cannot hold all instances."""
import random
from typing import Any

from comparison.consul_steps import STATUSES, TAGS
from comparison.consul_systems import OPERATOR
from comparison.judge import Judge

MAX_INSTANCES = 200
ADDRESSES = {"ipv4": "10.1.0.{}", "ipv6": "fd00::{}", "name": "host-{}.example.com", "one host": "10.2.0.1"}


class Fleet:
    """The instances of one service name, all on one external node. Used by one thread at a time."""

    def __init__(self, name: str, judge: Judge) -> None:
        self.name = name
        self.node = f"{name}-ext"
        self.judge = judge
        self.random = random.Random(name)
        self.size = 0
        self.last_step = "nothing"
        self.kinds = self.random.choice([["ipv4"]] * 4 + [[kind] for kind in ADDRESSES] + [list(ADDRESSES)])

    def resize(self) -> None:
        """Chooses a size. Small ones are more likely, because they cost less."""
        size = self.random.choice([round(MAX_INSTANCES ** self.random.random())] * 15 + [MAX_INSTANCES])
        step = self.last_step = f"a resize to {size}" + ", with mixed addresses" * (len(self.kinds) > 1)
        for number in range(self.size, size):
            self.judge.write(OPERATOR, step, "PUT", "catalog/register", self.registration(number + 1))
        for number in range(size, self.size):
            instance = {"Node": self.node, "ServiceID": f"{self.name}-{number + 1}"}
            self.judge.write(OPERATOR, step, "PUT", "catalog/deregister", instance)
        self.size = size

    def registration(self, number: int) -> dict[str, Any]:
        service = {
            "ID": f"{self.name}-{number}",
            "Service": self.name,
            "Address": ADDRESSES[self.random.choice(self.kinds)].format(number),
            "Port": 8000 + number,
            "Tags": self.random.sample(TAGS, self.random.randrange(3)),
            "Weights": self.random.choice([{"Passing": 1, "Warning": 1}, {"Passing": 5, "Warning": 2}]),
        }
        check = {"CheckID": f"{service['ID']}-up", "Name": "up", "ServiceID": service["ID"]}
        checks = [check | {"Status": self.random.choice(STATUSES)}] if self.random.random() < 0.05 else []
        return {"Node": self.node, "Address": "10.0.0.42", "Service": service, "Checks": checks}
