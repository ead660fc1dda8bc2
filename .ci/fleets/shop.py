"""A shop of five Spring Boot services moves from a real Eureka server to the cluster and back, while a customer buys.

The server and the cluster are each other's peers. A service moves as it is always deployed: a new instance starts,
with another URL of the registry, then the old one leaves. No purchase may fail, and none is tried twice.
"""
import json
import threading

from driver import Driver, Instance, await_found
from stage import FAILURES, Cluster, call, expect, java, launch, perform, say, soon

# Each calls the next.
SERVICES = ["storefront", "orders", "stock", "payments", "shipping"]
# So that calls cross between the registries in both directions.
MOVES = ["orders", "payments", "storefront", "shipping", "stock"]
EUREKA = "http://10.0.0.20:8761/eureka/"


class EurekaServer:
    name = "the Eureka server"

    def __init__(self):
        settings = [
            "--server.address=10.0.0.20",
            "--server.port=8761",
            f"--eureka.client.service-url.defaultZone={Cluster.EUREKA}",
            "--eureka.server.response-cache-update-interval-ms=500",  # for 30 s
            "--eureka.server.peer-node-read-timeout-ms=5000",  # a node answers when it has committed
        ]
        launch("eureka", *java("eureka-server", "EurekaServer"), *settings)
        soon(lambda: call(f"{EUREKA}apps"))

    def find(self, service):
        found = json.loads(call(f"{EUREKA}apps/{service}"))["application"]["instance"]
        return [f"{each['hostName']}:{each['port']['$']}" for each in found]


class Customer(threading.Thread):
    """Buys again and again, one purchase at a time."""

    def __init__(self, shop):
        super().__init__(daemon=True)
        self.shop = shop
        self.purchases = 0
        self.failures = []
        self.last_way = []
        self.done = threading.Event()

    def run(self):
        while not self.done.wait(0.05):
            try:
                self.last_way = call(f"http://{self.shop[SERVICES[0]].address}/buy/{'/'.join(SERVICES[1:])}").split()
            except FAILURES as failure:
                self.failures.append(repr(failure))
            self.purchases += 1

    def await_purchase(self):
        """One that begins from now on: no earlier one is under way then."""
        enough = self.purchases + 2
        soon(lambda: expect("the customer buys", self.purchases >= enough, True))
        expect(f"{len(self.failures)} failed purchases", self.failures[:3], [])


def move(shop, service, registry, customer):
    old = shop[service]
    new = Instance(old.driver, "eureka", service, registry)
    await_found([*shop.values(), new], service, [old, new])
    shop[service] = new
    old.do("healthy", "no")
    await_found(shop.values(), service, [new])
    customer.await_purchase()
    expect("the way of a purchase", customer.last_way, [shop[each].address for each in SERVICES])
    old.do("stop")


def await_agreement(shop, eureka, cluster):
    """Until both registries have the instances that run, and no others in whatever status."""
    for service, instance in shop.items():
        await_found([eureka], service, [instance])
        soon(lambda: expect(f"{service} in the cluster", list(cluster.instances(service)), [instance.address]))


def trial():
    eureka = EurekaServer()
    driver = Driver("shop", *java("boot-4", "SpringClient"))
    shop = {service: Instance(driver, "eureka", service, EUREKA) for service in SERVICES}
    for service, instance in shop.items():
        await_found(shop.values(), service, [instance])
    customer = Customer(shop)
    customer.start()
    customer.await_purchase()
    say("the shop serves, on Eureka alone")

    cluster = Cluster(REGISTRY_EUREKA_PEERS=EUREKA)
    cluster.await_ready()
    await_agreement(shop, eureka, cluster)
    say("the cluster has learnt of the shop")

    for registry, name in (Cluster.EUREKA, "the cluster"), (EUREKA, "Eureka"):
        for service in MOVES:
            move(shop, service, registry, customer)
        await_agreement(shop, eureka, cluster)
        customer.await_purchase()
        say(f"the shop is on {name}: {customer.purchases} purchases through five services so far, none failed")
    customer.done.set()


if __name__ == "__main__":
    perform(trial)
