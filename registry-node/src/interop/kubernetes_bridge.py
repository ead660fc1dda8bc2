"""The registry and the bridge process of kubernetes.py."""
import json
import os
import re
from pathlib import Path

from control_plane import API_SERVER, NAMESPACE, Json, Relay, run
from stage import CHECKOUT, Cluster, Failure, call, expect, launch, soon

REGISTRYCTL = CHECKOUT / "registry-cli/bin/registryctl"
SECRETS = Path("serviceaccount").resolve()  # mounted into the bridge's "pod"
POD_SECRETS = "/var/run/secrets/kubernetes.io/serviceaccount"


class Registry(Cluster):
    """A cluster that accepts service account tokens as JWTs, with the settings of the manual."""

    HOSTS = {"n1": "127.0.0.1", "n2": "127.0.0.2", "n3": "127.0.0.3"}  # tokens without TLS need loopback
    ADDRESSES = ",".join(f"{host}:7401" for host in HOSTS.values())

    def __init__(self) -> None:
        run(REGISTRYCTL, "token", "new", "admin", "--out", "operator.token", "--operators", "operators")
        self.operator = Path("operator.token").read_text().strip()
        auth = {"mode": "closed", "operators": str(Path("operators").resolve())}
        manual = (CHECKOUT / "docs/operations/security.md").read_text()
        manual = manual.replace("https://kubernetes.default.svc/", API_SERVER + "/").replace(POD_SECRETS, str(SECRETS))
        auth.update(re.findall(r"^ +(jwt-\S+): (\S+)$", manual, re.M))
        super().__init__({"auth": auth, "consul": {}, "dns": {}})

    def request(self, path: str, method: str = "GET", body: Json | None = None, token: str = "") -> Json:
        headers = {"Authorization": f"Bearer {token or self.operator}"}
        response: Json = json.loads(call(f"http://127.0.0.1:{self.HTTP_PORT}/v1/{path}", method, body, headers))
        return response

    def grant(self, caller: str, service: str, *verbs: str, namespace: str = "default") -> None:
        rule = {"verbs": verbs, "namespace": namespace, "service": service}
        soon(lambda: self.request("grants", "POST", {"who": caller, "rules": [rule]}))

    def register(self, service: str, name: str, host: str, token: str = "") -> None:
        endpoint = {"name": "http", "uri": f"http://{host}:9000"}
        instance = {"key": {"instance_id": name}, "endpoints": [endpoint], "lease": {"no_ttl": True}}
        self.request(f"namespaces/default/services/{service}/instances", "POST", {"instance": instance}, token)

    def register_uri(self, service: str, name: str, uri: str, **fields: object) -> None:
        instance = {"key": {"instance_id": name}, "endpoints": [{"uri": uri}], "lease": {"no_ttl": True}, **fields}
        self.request(f"namespaces/default/services/{service}/instances", "POST", {"instance": instance})

    def change(self, service: str, name: str, method: str, body: Json | None = None) -> None:
        self.request(f"namespaces/default/services/{service}/instances/{name}", method, body)

    def instances(self, service: str) -> dict[str, Json]:
        """Returns all instances of a service, keyed by their id without the prefix of imported instances."""
        found = self.request(f"namespaces/default/services/{service}/instances?filter=all")["instances"]
        return {each["spec"]["key"]["instance_id"].removeprefix(f"prod/{NAMESPACE}/"): each for each in found}

    def revisions(self, *services: str) -> dict[tuple[str, str], str]:
        """Returns a value that differs after any write to an instance, even if the instance was restored since."""
        return {(s, name): each["modified_revision"] for s in services for name, each in self.instances(s).items()}

    def await_statuses(self, service: str, expected: dict[str, str], only: bool = True) -> None:
        def compare() -> None:
            found = {name: each["status"].split("_")[-1] for name, each in self.instances(service).items()}
            expect(service, {name: found[name] for name in found if only or name in expected}, expected)

        soon(compare)


class Bridge:
    """The bridge's process. It finds the API server and its credentials where a pod has them."""

    def __init__(self, *flags: str, cluster: str = "prod") -> None:
        self.log = Path("bridge.log")
        self.log.touch()
        self.forget_log()
        mount = f'mount -t tmpfs pod /var/run && mkdir -p {POD_SECRETS} && mount --bind "$0" {POD_SECRETS} && exec "$@"'
        self.process = launch(
            "bridge",
            *("unshare", "--mount", "sh", "-c", mount, SECRETS, REGISTRYCTL, "kubernetes", f"--cluster={cluster}"),
            *(f"--address={Registry.ADDRESSES}", "--token-file=registry.token", "--health-port=8080"),
            *("--watch-timeout=1s", "--kube-timeout=4s", "--retry-delay=1s", *flags),
            env=os.environ | {"KUBERNETES_SERVICE_HOST": "127.0.0.1", "KUBERNETES_SERVICE_PORT": str(Relay.PORT)},
        )

    def kill(self) -> None:
        self.process.kill()
        self.process.wait()

    def forget_log(self) -> None:
        self.log_start = len(self.log.read_text())

    def await_log(self, pattern: str) -> None:
        def search() -> None:
            if self.process.poll() is not None:
                raise RuntimeError(f"the bridge exited with {self.process.returncode}")
            if not re.search(pattern, self.log.read_text()[self.log_start :]):
                raise Failure(f"the bridge has not logged {pattern!r}")

        soon(search)

    def await_in_sync(self) -> None:
        soon(lambda: call("http://127.0.0.1:8080/readyz"))

    def gauge(self, name: str) -> float:
        metrics = call("http://127.0.0.1:8080/metrics")
        return float(re.findall(f'^registry_kubernetes_{name}{{direction="import"}} (.*)$', metrics, re.M)[0])
