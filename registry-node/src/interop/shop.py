"""Migrates a shop of five Spring Boot services from a real Eureka server to the cluster and back, under load.

The server and the cluster replicate to each other as Eureka peers. Each service moves by a rolling deployment: a new
instance starts with the other registry's URL, then the old one stops. No purchase may fail, and none is retried.
"""
import json
import threading

from driver import Driver, Instance, await_found
from stage import FAILURES, Cluster, call, expect, java, launch, perform, say, soon

# The call chain: each service calls the next.
SERVICES = ["storefront", "orders", "stock", "payments", "shipping"]
# The migration order, chosen so that calls cross between the registries in both directions.
MOVES = ["orders", "payments", "storefront", "shipping", "stock"]
EUREKA = "http://10.0.0.20:8761/eureka/"


class EurekaServer:
    name = "the Eureka server"

    def __init__(self):
        settings = [
            "--server.address=10.0.0.20",
            "--server.port=8761",
            f"--eureka.client.service-url.defaultZone={Cluster.EUREKA}",
            "--eureka.server.response-cache-update-interval-ms=500",  # the default is 30 s
            "--eureka.server.peer-node-read-timeout-ms=5000",  # a node responds only after the commit
        ]
        launch("eureka", *java("eureka-server", "EurekaServer"), *settings)
        soon(lambda: call(f"{EUREKA}apps"))

    def find(self, service):
        found = json.loads(call(f"{EUREKA}apps/{service}"))["application"]["instance"]
        return [f"{each['hostName']}:{each['port']['$']}" for each in found]


class Customer(threading.Thread):
    """A thread that makes purchases continuously, one at a time."""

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
        """Waits for a purchase that starts after this call, so that no earlier one is still in flight."""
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
    expect("the call chain of a purchase", customer.last_way, [shop[each].address for each in SERVICES])
    old.do("stop")


def await_agreement(shop, eureka, cluster):
    """Waits until both registries contain exactly the running instances, and no others in any status."""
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
    say("the shop is running on Eureka only")

    cluster = Cluster(REGISTRY_EUREKA_PEERS=EUREKA)
    cluster.await_ready()
    await_agreement(shop, eureka, cluster)
    say("the cluster has replicated the shop's instances")

    for registry, name in (Cluster.EUREKA, "the cluster"), (EUREKA, "Eureka"):
        for service in MOVES:
            move(shop, service, registry, customer)
        await_agreement(shop, eureka, cluster)
        customer.await_purchase()
        say(f"the shop is on {name}: {customer.purchases} purchases through five services so far, none failed")
    customer.done.set()


if __name__ == "__main__":
    perform(trial)
