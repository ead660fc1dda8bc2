"""Tests `registryctl kubernetes` between a real Kubernetes control plane and three nodes that enforce access control.

The bridge runs as in a pod, and authenticates to the registry with a service account token. It has only the shipped
RBAC rules: first those of cluster-config/kubernetes/bridge, and for export those of the Helm chart. The steps run in
order, and each builds on the state that the earlier ones left. The checks of .ci/helm-chart come last.
"""
import os
import shutil
import subprocess
import time
from base64 import b64encode
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from control_plane import DIRECTORY, NAMESPACE, SCRIPT, SERVICES, ControlPlane, Json, Relay, run
from kubernetes_bridge import SECRETS, Bridge, Registry
from kubernetes_mesh import ISTIO_FLAGS, ISTIO_VALUES, MeshSteps
from stage import CHECKOUT, Failure, call, expect, perform, say, soon

WRITES = ("create", "update", "patch", "delete", "deletecollection")
IMPORT, EXPORT = {"import": "true"}, {"export": "true"}
EXPORT_FLAGS = ("--allow-cidr=10.20.0.0/16", "--create-services=pay*", f"--create-in={NAMESPACE}")
EXPORT_VALUES = f"bridge.allowCidrs[0]=10.20.0.0/16,bridge.createServices[0]=pay*,bridge.createIn={NAMESPACE}"
UNREADABLE_NAMESPACE = "--map-namespace=other=unreadable"
READY = {"ready": True, "serving": True, "terminating": False}


def expect_error(what: str, status: int, attempt: Callable[[], object]) -> None:
    try:
        attempt()
    except Failure as failure:
        expect(f"{what} ({failure})", f": {status} " in str(failure), True)
    else:
        raise Failure(f"{what} succeeded (expected: status {status})")


class Trial:
    def __init__(self) -> None:
        self.kubernetes = ControlPlane()
        self.kubernetes.start()
        self.relay = Relay()
        SECRETS.mkdir()
        shutil.copy(DIRECTORY / "ca.crt", SECRETS)
        self.install_manifests()
        self.registry = Registry()
        self.registry.await_ready()
        self.registry.grant("jwt:system:serviceaccount:{}:{}".format(*self.account), "*", "register", "discover")
        self.bridge = Bridge("--removal-delay=4s")  # enough for a move between slices on a busy machine
        self.bridge.await_log("In sync")
        self.outages = 0

    def install_manifests(self) -> None:
        """Applies the shipped manifests, and issues the tokens that the kubelet would mount."""
        self.kubernetes.create_namespace_and_node()
        run("kubectl", "create", "namespace", "service-registry")
        run("kubectl", "apply", "--kustomize", CHECKOUT / "cluster-config/kubernetes/bridge")
        [deployment] = self.kubernetes.request("/apis/apps/v1/deployments")["items"]
        self.account = deployment["metadata"]["namespace"], deployment["spec"]["template"]["spec"]["serviceAccountName"]
        for file, audiences in (SECRETS / "token", []), (Path("registry.token"), ["registry"]):
            Path("next.token").write_text(self.issue_token(*self.account, audiences))
            Path("next.token").replace(file)

    def permit_export(self, *options: str) -> None:
        chart = ("registry", CHECKOUT / "cluster-config/helm", "--namespace=service-registry", "--kube-version=1.34.0")
        only_rules = ("--show-only=templates/bridge-rbac.yaml", f"--set=bridge.enabled=true,{EXPORT_VALUES}")
        token = "--set=bridge.tokenSecret=bridge-token"
        Path("rbac.yaml").write_text(run("helm", "template", *chart, *only_rules, token, *options))
        run("kubectl", "apply", "--filename=rbac.yaml")

    def issue_token(self, namespace: str, account: str, audiences: list[str]) -> str:
        path = f"/api/v1/namespaces/{namespace}/serviceaccounts/{account}/token"
        return str(self.kubernetes.request(path, "POST", {"spec": {"audiences": audiences}})["status"]["token"])

    def exported(self, service: str) -> dict[str, Json]:
        """Returns the conditions of the endpoints of a Service, keyed by address."""
        found = [each for found in self.kubernetes.slices(service) for each in found["endpoints"] or []]
        by_address = {each["addresses"][0]: each["conditions"] for each in found}
        expect(f"distinct addresses of {service}", len(by_address), len(found))
        return by_address

    def versions(self, service: str) -> set[tuple[str, str]]:
        return {(s["metadata"]["name"], s["metadata"]["resourceVersion"]) for s in self.kubernetes.slices(service)}

    def await_watch_cycles(self) -> None:
        """Waits until the bridge has renewed its watches twice, which leaves time for unwanted writes to show."""
        before = len(self.kubernetes.requests("watch"))
        soon(lambda: expect("watches were renewed", len(self.kubernetes.requests("watch")) >= before + 4, True))

    def service_account_tokens(self) -> None:
        run("kubectl", "create", "serviceaccount", "cart", "--namespace", NAMESPACE)
        token = self.issue_token(NAMESPACE, "cart", ["registry"])
        names = self.registry.request("whoami", token=token)["names"]
        expect("the caller", names, [f"jwt:system:serviceaccount:{NAMESPACE}:cart"])
        self.registry.grant(f"jwt:system:serviceaccount:{NAMESPACE}:*", "cart", "register")
        self.registry.register("cart", "c1", "10.20.9.1", token)
        expect_error("another service", 403, lambda: self.registry.register("web", "c1", "10.20.9.1", token))
        for_kubernetes = self.issue_token(NAMESPACE, "cart", [])
        expect_error("a token for the API server", 401, lambda: self.registry.request("whoami", token=for_kubernetes))
        say("service account tokens authenticate callers, but only with the registry's audience")

    def pod_lifecycle(self) -> None:
        self.kubernetes.create_service("web", IMPORT, selector={"app": "web"}, ipFamilyPolicy="RequireDualStack")
        self.kubernetes.create_pod("web-0", "10.1.0.100", "fd01::100", ready=False)
        self.registry.await_statuses("web", {"web-0": "DOWN"})

        def spec() -> Json:
            return dict(self.registry.instances("web")["web-0"]["spec"])

        uris = {"http": "http://10.1.0.100:8080", "http-ipv6": "http://[fd01::100]:8080"}
        soon(lambda: expect("endpoints", {each["name"]: each["uri"] for each in spec()["endpoints"]}, uris))
        # Each address family has its own slice. If one arrives later, the bridge registers the instance again.
        lease = self.registry.instances("web")["web-0"]["lease_id"]
        self.kubernetes.set_ready("web-0", True)
        self.registry.await_statuses("web", {"web-0": "UP"})
        expect("the zone", spec()["zone"], "zone-a")
        expect("the source", spec()["metadata"]["registry.source"], "kubernetes:prod")
        self.kubernetes.delete_pod("web-0", grace_seconds=600)
        self.registry.await_statuses("web", {"web-0": "DRAINING"})
        self.kubernetes.set_ready("web-0", False)
        self.registry.await_statuses("web", {"web-0": "DOWN"})
        expect("the lease id", self.registry.instances("web")["web-0"]["lease_id"], lease)
        self.kubernetes.delete_pod("web-0")
        self.registry.await_statuses("web", {})
        say("a dual-stack pod was one instance: DOWN, UP, DRAINING, DOWN, gone")

    def move_between_slices(self) -> None:
        first, second, marker = "10.1.1.1", "10.1.1.2", "10.1.1.3"
        self.kubernetes.create_service("manual", IMPORT)
        self.kubernetes.create_slice("manual-a", "manual", [first, second, marker])
        self.registry.await_statuses("manual", dict.fromkeys([first, second, marker], "UP"))
        before = self.registry.revisions("manual")
        # The first endpoint is in both slices for a moment, and the second in neither.
        self.kubernetes.create_slice("manual-b", "manual", [first])
        self.kubernetes.set_addresses("manual-a", [marker])
        self.kubernetes.set_addresses("manual-b", [first, second])
        self.kubernetes.set_addresses("manual-a", [])
        self.registry.await_statuses("manual", dict.fromkeys([first, second], "UP"))
        del before["manual", marker]
        expect("the moved instances", self.registry.revisions("manual"), before)
        say("moves between slices caused no write")

    def export(self) -> None:
        self.permit_export()
        self.bridge.kill()
        self.bridge = Bridge(*EXPORT_FLAGS)
        addresses = {f"o{number}": f"10.20.0.{number}" for number in range(1, 251)}
        unusable = {"loopback": "127.0.0.1", "host-name": "db.example.test", "outside": "10.21.0.1"}
        with ThreadPoolExecutor(8) as pool:
            list(pool.map(lambda each: self.registry.register("orders", *each), (addresses | unusable).items()))
        self.kubernetes.create_service("orders", EXPORT)
        expected = dict.fromkeys(addresses.values(), READY)
        soon(lambda: expect("all are exported", self.exported("orders") == expected, True))
        slices = self.kubernetes.slices("orders")
        expect("slice sizes", sorted(len(each["endpoints"]) for each in slices), [50, 100, 100])
        expect("ports", {(port["name"], port["port"]) for each in slices for port in each["ports"]}, {("http", 9000)})
        for name in unusable:
            self.bridge.await_log(f"Skipped .*{name}")

        def change_once(name: str, method: str, body: Json | None = None) -> None:
            before = self.versions("orders")
            self.registry.change("orders", name, method, body)
            soon(lambda: expect(f"the change of {name} is exported", self.exported("orders") == expected, True))
            expect("rewritten slices", len(before - self.versions("orders")), 1)

        expected[addresses["o7"]] = {"ready": False, "serving": True, "terminating": True}
        change_once("o7", "PATCH", {"status": "draining"})
        del expected[addresses["o1"]]
        change_once("o1", "DELETE")
        say("250 instances became three slices, a change rewrote one, and bad addresses were skipped")

    def created_services(self) -> None:
        self.kubernetes.create_service("payroll", {})
        for service in "payroll", "pay_later":
            self.registry.register(service, "p1", "10.20.4.1")
        eureka = {"instanceId": "p1", "app": "PAYMENTS", "hostName": "vm1.example.test", "ipAddr": "10.20.4.1"}
        eureka_port = {"status": "UP", "port": {"$": 9000, "@enabled": "true"}, "dataCenterInfo": {"name": "MyOwn"}}
        operator = {"Authorization": "Basic " + b64encode(f"eureka:{self.registry.operator}".encode()).decode()}
        call("http://127.0.0.1:7501/eureka/apps/PAYMENTS", "POST", {"instance": eureka | eureka_port}, operator)
        soon(lambda: expect("payments", self.exported("payments"), {"10.20.4.1": READY}))
        for service in "payroll", "pay_later":
            self.bridge.await_log(f"Skipped Service {NAMESPACE}/{service}")
        expect("endpoints of a foreign Service", self.exported("payroll"), {})
        spec = self.kubernetes.request(f"{SERVICES}/payments")["spec"]
        expect("ports", [(port["name"], port["port"]) for port in spec["ports"]], [("http", 9000)])
        self.registry.change("payments", "p1", "DELETE")
        soon(lambda: expect("payments", self.exported("payments"), {}))
        expect("the empty Service", self.kubernetes.request(f"{SERVICES}/payments")["spec"], spec)
        say("a created Service outlived its instances, and taken or invalid names were skipped")

    def malformed_objects(self) -> None:
        before = self.registry.revisions("manual")
        odd = {
            "bad-flag": {"import": "perhaps"},
            "bad-name": IMPORT | {"name": "a\nb" + "x" * 5000},
            "bad-weight": IMPORT | {"weight": "heavy"},
            "bad-tag": IMPORT | {"tags": "blue, " + "x" * 5000},
        }
        for number, (name, annotations) in enumerate(odd.items()):
            self.kubernetes.create_service(name, annotations)
            self.kubernetes.create_slice(name, name, [f"10.1.2.{number}"])
        self.kubernetes.create_service("bad-export", EXPORT | {"name": "orders"}, selector={"app": "none"})
        self.kubernetes.create_service("odd-slices", IMPORT)
        self.kubernetes.create_slice("no-ports", "odd-slices", ["10.1.2.10"], ports=None)
        self.kubernetes.create_slice("no-port-number", "odd-slices", ["10.1.2.11"], ports=[{"name": "http"}])
        self.kubernetes.create_slice("no-endpoints", "odd-slices", [], endpoints=None)
        self.kubernetes.create_slice("host-name", "odd-slices", ["db.example.test"], addressType="FQDN")
        self.kubernetes.create_slice("no-service", "absent", ["10.1.2.12"])
        self.kubernetes.create_slice("valid", "odd-slices", ["10.1.2.13"])
        for name in *odd, "bad-export":
            self.bridge.await_log(f"Skipped .*{name}")
        for service, address in {"bad-weight": "10.1.2.2", "bad-tag": "10.1.2.3", "odd-slices": "10.1.2.13"}.items():
            self.registry.await_statuses(service, {address: "UP"}, only=False)
        expect("endpoints of a Service with a selector", self.exported("bad-export"), {})

        # A typo in a Service that is already imported must not remove its instances.
        for value in "a\nb", None:
            change = {"metadata": {"annotations": {"serviceregistry.io/name": value}}}
            self.kubernetes.patch(f"{SERVICES}/manual", change)
            if value:
                self.bridge.await_log(f"Skipped .*{NAMESPACE}/manual")
                self.await_watch_cycles()
        expect("the instances of other Services", self.registry.revisions("manual"), before)
        self.bridge.await_in_sync()
        for name in *odd, "bad-export", "odd-slices":
            self.kubernetes.request(f"{SERVICES}/{name}", "DELETE")
        say("malformed objects were skipped and logged, and affected nothing else")

    def both_directions(self) -> None:
        for number in range(1, 9):  # The addresses are inside --allow-cidr, so a loop is possible.
            self.kubernetes.create_pod(f"web-{number}", f"10.20.1.{number}")
        self.registry.register("web", "outside", "10.20.2.1")
        self.kubernetes.create_service("web-all", IMPORT | EXPORT | {"name": "web"})
        self.registry.await_statuses("web", dict.fromkeys(["outside", *(f"web-{n}" for n in range(1, 9))], "UP"))
        soon(lambda: expect("web-all", self.exported("web-all"), {"10.20.2.1": READY}))
        for service in "bad-weight", "bad-tag", "odd-slices":
            self.registry.await_statuses(service, {})

        def writes() -> tuple[int, object]:
            return len(self.kubernetes.requests(*WRITES)), self.registry.revisions("web", "manual", "orders")

        self.await_watch_cycles()
        before = writes()
        self.await_watch_cycles()
        expect("writes to Kubernetes and to the registry", writes(), before)
        expect("instances of web", len(self.registry.instances("web")), 9)
        say("with a service that is both imported and exported, writes stopped on both sides")

    def copies(self) -> tuple[object, object]:
        """Returns the versions of copies whose originals no longer change."""
        return self.registry.revisions("web", "manual"), self.versions("orders")

    def change_during_outage(self) -> None:
        """Replaces an endpoint in each direction."""
        self.outages += 1
        self.kubernetes.set_addresses("changing", [f"10.1.3.{self.outages}"])
        self.registry.register("billing", "b1", f"10.20.3.{self.outages}")

    def await_changes(self) -> None:
        self.registry.await_statuses("changing", {f"10.1.3.{self.outages}": "UP"})
        soon(lambda: expect("billing", self.exported("billing"), {f"10.20.3.{self.outages}": READY}))
        self.bridge.await_in_sync()
        expect("the other copies", self.copies(), self.stable_copies)

    def killed_bridge(self) -> None:
        self.stable_copies = self.copies()
        self.kubernetes.create_service("changing", IMPORT)
        self.kubernetes.create_slice("changing", "changing", ["10.1.3.0"])
        self.kubernetes.create_service("billing", EXPORT)
        self.registry.register("billing", "b1", "10.20.3.0")
        self.await_changes()
        self.bridge.kill()
        self.change_during_outage()
        self.bridge = Bridge(*EXPORT_FLAGS)
        self.await_changes()
        say("a killed bridge removed nothing, and the next one applied the changes")

    def silent_connections(self) -> None:
        self.bridge.forget_log()
        self.relay.silence()
        self.change_during_outage()
        self.bridge.await_log("Out of sync: cannot read .*timed out")
        self.await_changes()
        say("silent connections were noticed and replaced")

    def forbidden(self) -> None:
        denied = [each["requestURI"] for each in self.kubernetes.requests() if each["responseStatus"]["code"] == 403]
        expect("requests that the shipped RBAC rules denied", denied, [])
        self.bridge.forget_log()
        run("kubectl", "delete", "clusterrolebinding", ":".join(self.account))
        self.bridge.await_log("Out of sync: .*403")
        self.registry.await_statuses("kubernetes-bridge", {"prod": "DOWN"})
        expect_error("the readiness probe", 503, lambda: call("http://127.0.0.1:8080/readyz"))
        self.change_during_outage()
        self.permit_export()
        self.await_changes()
        self.registry.await_statuses("kubernetes-bridge", {"prod": "UP"})
        say("the shipped RBAC rules sufficed; without them, 403 removed nothing")

    def restarted_api_server(self) -> None:
        self.bridge.forget_log()
        self.kubernetes.kill("apiserver")
        self.bridge.await_log("Out of sync")
        self.relay.accepting = False
        self.kubernetes.start("--watch-cache=false")  # for the next step: watches now depend on etcd's history
        self.change_during_outage()
        self.relay.accepting = True
        self.await_changes()
        say("a restart of the API server removed nothing")

    def expired_watches(self) -> None:
        lists = len(self.kubernetes.requests("list"))
        expired = self.kubernetes.compact()
        event = self.kubernetes.request(f"{SERVICES}?watch=true&timeoutSeconds=10&resourceVersion={expired}")
        expect("the event of an expired watch", (event["type"], event["object"]["code"]), ("ERROR", 410))
        soon(lambda: expect("the bridge listed again", len(self.kubernetes.requests("list")) >= lists + 2, True))
        self.change_during_outage()
        self.await_changes()
        say("expired watches removed nothing")

    def emptied_etcd(self) -> None:
        imported = self.registry.revisions("web", "manual", "changing")
        self.bridge.forget_log()
        self.kubernetes.lose_all_data()
        self.kubernetes.start()
        self.install_manifests()  # The old token is invalid now, so the bridge must read the new one.
        self.permit_export()
        self.bridge.await_log("Deferring the removal of 11 of 11 imported instances for 5m")
        self.kubernetes.create_service("fresh", IMPORT, selector={"app": "fresh"})
        self.kubernetes.create_pod("fresh-1", "10.1.4.1")
        self.registry.await_statuses("fresh", {"fresh-1": "UP"})
        self.await_watch_cycles()
        expect("the imported instances", self.registry.revisions("web", "manual", "changing"), imported)
        expect("deferred removals", self.bridge.gauge("deferred_removals"), 11)
        self.registry.await_statuses("kubernetes-bridge", {"prod": "DOWN"})

        self.bridge.kill()
        started_at = time.monotonic()
        self.bridge = Bridge(*EXPORT_FLAGS, "--mass-deletion-delay=6s")
        self.bridge.await_log("Deferring the removal of 11 of 12 imported instances for 6s")
        self.registry.await_statuses("web", {"outside": "UP"})
        expect("the removal waited for the delay", time.monotonic() - started_at > 6, True)
        self.bridge.await_in_sync()
        say("after the loss of etcd, the instances stayed until the delay had passed")

    def service_meshes(self) -> None:
        self.permit_export(ISTIO_VALUES)
        self.bridge.kill()
        self.bridge = Bridge(*EXPORT_FLAGS, *ISTIO_FLAGS)
        MeshSteps(self.kubernetes, self.registry, self.bridge).run()

    def ownership(self) -> None:
        def owner() -> Json:
            return dict(self.registry.instances("kubernetes-bridge")["prod"]["spec"]["metadata"])

        uid = self.kubernetes.request("/api/v1/namespaces/kube-system")["metadata"]["uid"]
        expect("the recorded cluster", owner()["kubernetes.cluster-uid"], uid)
        before = self.registry.revisions("fresh")
        self.bridge.kill()
        # Release 897366aa did not grant access to the namespace, and recorded no owner.
        role = "/apis/rbac.authorization.k8s.io/v1/clusterroles/" + ":".join(self.account)
        rules = [rule for rule in self.kubernetes.request(role)["rules"] if rule["resources"] != ["namespaces"]]
        self.kubernetes.patch(role, {"rules": rules})
        other = {"kubernetes.api-service-uid": "other"}
        self.registry.register_uri("kubernetes-bridge", "prod", "http://10.21.0.1", metadata=other)
        expect("the exit code if another cluster has the name", Bridge().process.wait(150), 6)
        expect("the exit code of --purge in that case", Bridge("--purge").process.wait(150), 6)
        self.registry.register_uri("kubernetes-bridge", "prod", "http://10.21.0.1")
        self.bridge = Bridge(*EXPORT_FLAGS, UNREADABLE_NAMESPACE)
        self.bridge.await_log("Out of sync: cannot read the registry")
        soon(lambda: expect("the owner is recorded", "kubernetes.api-service-uid" in owner(), True))
        expect("the imported instances", self.registry.revisions("fresh"), before)
        say("with the released RBAC rules, a taken name was rejected, and imports without an owner were adopted")

    def undecided_owner(self) -> None:
        """Uses a name that has no readable imports, so that only the unreadable namespace could identify its owner."""
        self.bridge.kill()
        self.bridge = Bridge(*EXPORT_FLAGS, UNREADABLE_NAMESPACE, cluster="new")
        self.registry.register("ledger", "l1", "10.20.6.1")
        self.kubernetes.create_service("ledger", EXPORT)
        soon(lambda: expect("ledger", self.exported("ledger"), {"10.20.6.1": READY}))
        expect("the claimed names", list(self.registry.instances("kubernetes-bridge")), ["prod"])
        caller = "jwt:system:serviceaccount:{}:{}".format(*self.account)
        self.registry.grant(caller, "*", "register", "discover", namespace="*")
        self.registry.await_statuses("kubernetes-bridge", {"new": "UP"}, only=False)
        self.bridge.kill()
        expect("the exit code of --purge", Bridge("--purge", cluster="new").process.wait(150), 0)
        self.bridge = Bridge(*EXPORT_FLAGS)
        say("an unreadable registry namespace delayed the claim of a name, but not the export")

    def garbage_collection_and_purge(self) -> None:
        for service in "orders", "billing":
            self.kubernetes.create_service(service, EXPORT)
        soon(lambda: expect("slices", [len(self.kubernetes.slices(each)) for each in ("orders", "billing")], [3, 1]))
        self.kubernetes.request(f"{SERVICES}/billing", "DELETE")
        soon(lambda: expect("slices of a deleted Service", self.kubernetes.slices("billing"), []))
        self.bridge.process.terminate()
        expect("the exit code after SIGTERM", self.bridge.process.wait(60), 143)
        expect("the exit code of --purge", Bridge(*EXPORT_FLAGS, *ISTIO_FLAGS, "--purge").process.wait(150), 0)
        expect("copies", (self.registry.instances("fresh"), self.kubernetes.slices("orders")), ({}, []))
        expect("other instances", list(self.registry.instances("web")), ["outside"])
        say("slices went with their Service, and --purge removed only the bridge's copies")


def trial() -> None:
    steps = Trial()
    say("the bridge is in sync")
    steps.service_account_tokens()
    steps.pod_lifecycle()
    steps.move_between_slices()
    steps.export()
    steps.created_services()
    steps.malformed_objects()
    steps.both_directions()
    steps.killed_bridge()
    steps.silent_connections()
    steps.forbidden()
    steps.restarted_api_server()
    steps.expired_watches()
    steps.emptied_etcd()
    steps.service_meshes()
    steps.ownership()
    steps.undecided_owner()
    steps.garbage_collection_and_purge()
    for node in list(steps.registry.running):
        steps.registry.kill(node)
    steps.kubernetes.lose_all_data()
    os.environ.pop("JDK_JAVA_OPTIONS", None)  # The chart's nodes must run with the chart's JVM options.
    subprocess.run([SCRIPT, "run", CHECKOUT / ".ci/helm-chart"], check=True)


if __name__ == "__main__":
    perform(trial)
