"""A real Kubernetes control plane for kubernetes.py, and a TCP relay that injects network faults in front of it."""
import json
import os
import shutil
import socket
import ssl
import subprocess
from contextlib import suppress
from pathlib import Path
from threading import Thread
from typing import Any

from stage import CHECKOUT, Failure, call, launch

Json = dict[str, Any]

SCRIPT = CHECKOUT / ".ci/kubernetes/control-plane"
DIRECTORY = Path("control-plane").resolve()
API_PORT, ETCD_PORT, ETCD_PEER_PORT = 7643, 7379, 7380
API_SERVER = f"https://127.0.0.1:{API_PORT}"
NAMESPACE = "shop"
PODS = f"/api/v1/namespaces/{NAMESPACE}/pods"
SERVICES = f"/api/v1/namespaces/{NAMESPACE}/services"
SLICES = f"/apis/discovery.k8s.io/v1/namespaces/{NAMESPACE}/endpointslices"
SERVICE_NAME = "kubernetes.io/service-name"
MANAGED_BY = "endpointslice.kubernetes.io/managed-by"


def run(*command: object) -> str:
    done = subprocess.run([str(word) for word in command], capture_output=True, text=True, timeout=150)
    if done.returncode:
        raise Failure(f"{command} exited with {done.returncode}: {done.stdout}{done.stderr}")
    return done.stdout.strip()


class ControlPlane:
    """etcd, the API server and the controller manager, with an audit log of the requests of service accounts.

    The methods that write pods stand in for the kubelet. Nothing connects to the addresses of pods.
    """

    def __init__(self) -> None:
        run(SCRIPT, "init", DIRECTORY, API_PORT, ETCD_PORT, ETCD_PEER_PORT)
        os.environ.update(KUBECONFIG=str(DIRECTORY / "kubeconfig"), KUBECACHEDIR=str(DIRECTORY / "cache"))
        os.environ["PATH"] = f"{DIRECTORY}/bin:{os.environ['PATH']}"
        self.tls = ssl.create_default_context(cafile=DIRECTORY / "ca.crt")
        self.authorization = "Bearer " + (DIRECTORY / "admin.token").read_text().strip()
        rule = {"level": "Metadata", "userGroups": ["system:serviceaccounts"], "omitStages": ["RequestReceived"]}
        policy = {"apiVersion": "audit.k8s.io/v1", "kind": "Policy", "rules": [rule]}
        (DIRECTORY / "audit-policy.json").write_text(json.dumps(policy))
        self.running: dict[str, subprocess.Popen[bytes]] = {}

    def start(self, *apiserver_flags: str) -> None:
        """Starts the components that are not running, and waits until the API server is ready."""
        audit = [f"--audit-policy-file={DIRECTORY}/audit-policy.json", f"--audit-log-path={DIRECTORY}/audit.jsonl"]
        for component, flags in {"etcd": [], "apiserver": [*audit, *apiserver_flags], "controllers": []}.items():
            if component not in self.running:
                self.running[component] = launch(component, SCRIPT, component, DIRECTORY, *flags)
        run(SCRIPT, "await", DIRECTORY)

    def kill(self, *components: str) -> None:
        for component in components:
            process = self.running.pop(component)
            process.kill()
            process.wait()

    def lose_all_data(self) -> None:
        self.kill(*self.running)
        shutil.rmtree(DIRECTORY / "etcd")

    def compact(self) -> str:
        """Discards etcd's history, and returns a resource version that has expired as a result."""
        marks = [self.patch(f"/api/v1/namespaces/{NAMESPACE}", {"metadata": {"labels": {"mark": n}}}) for n in "123"]
        versions = [mark["metadata"]["resourceVersion"] for mark in marks]
        call(f"http://127.0.0.1:{ETCD_PORT}/v3/kv/compaction", "POST", {"revision": versions[-1]})
        return str(versions[0])

    def requests(self, *verbs: str) -> list[Json]:
        """Returns the audit events of the completed requests for API objects, optionally only those with some verbs."""
        events = map(json.loads, (DIRECTORY / "audit.jsonl").read_text().split("\n")[:-1])
        completed = [each for each in events if each["stage"] == "ResponseComplete" and "objectRef" in each]
        return [each for each in completed if not verbs or each["verb"] in verbs]

    def request(self, path: str, method: str = "GET", body: Json | None = None) -> Json:
        content_type = "application/merge-patch+json" if method == "PATCH" else "application/json"
        headers = {"Authorization": self.authorization, "Content-Type": content_type}
        response: Json = json.loads(call(API_SERVER + path, method, body, headers, self.tls))
        return response

    def patch(self, path: str, body: Json) -> Json:
        return self.request(path, "PATCH", body)

    def create_namespace_and_node(self) -> None:
        self.request("/api/v1/namespaces", "POST", {"metadata": {"name": NAMESPACE}})
        node = {"name": "k1", "labels": {"topology.kubernetes.io/zone": "zone-a"}}
        self.request("/api/v1/nodes", "POST", {"metadata": node})

    def create_service(self, name: str, annotations: dict[str, str], **spec: object) -> None:
        """Creates a Service, by default with one port. The keys of the annotations get the bridge's prefix."""
        prefixed = {f"serviceregistry.io/{key}": value for key, value in annotations.items()}
        spec = {"ports": [{"name": "http", "port": 80, "targetPort": 8080}], **spec}
        self.request(SERVICES, "POST", {"metadata": {"name": name, "annotations": prefixed}, "spec": spec})

    def create_pod(self, name: str, *ips: str, ready: bool = True) -> None:
        """Creates a running pod. The pod APP-N has the label app=APP."""
        metadata = {"name": name, "labels": {"app": name.rpartition("-")[0]}}
        spec = {"nodeName": "k1", "containers": [{"name": "app", "image": "none"}]}
        self.request(PODS, "POST", {"metadata": metadata, "spec": spec})
        self.set_ready(name, ready, phase="Running", podIP=ips[0], podIPs=[{"ip": ip} for ip in ips])

    def set_ready(self, pod: str, ready: bool, **status: object) -> None:
        conditions = [{"type": "Ready", "status": str(ready)}]
        self.patch(f"{PODS}/{pod}/status", {"status": {"conditions": conditions, **status}})

    def delete_pod(self, pod: str, grace_seconds: int = 0) -> None:
        self.request(f"{PODS}/{pod}?gracePeriodSeconds={grace_seconds}", "DELETE")

    def create_slice(self, name: str, service: str, addresses: list[str], **fields: object) -> None:
        """Creates an EndpointSlice as a user would, so its endpoints have no conditions."""
        metadata = {"name": name, "labels": {SERVICE_NAME: service, MANAGED_BY: "test"}}
        ports = [{"name": "http", "port": 8080}]
        body = {"metadata": metadata, "addressType": "IPv4", "ports": ports, "endpoints": endpoints(addresses)}
        self.request(SLICES, "POST", body | fields)

    def set_addresses(self, name: str, addresses: list[str]) -> None:
        self.patch(f"{SLICES}/{name}", {"endpoints": endpoints(addresses)})

    def slices(self, service: str) -> list[Json]:
        return list(self.request(f"{SLICES}?labelSelector={SERVICE_NAME}%3D{service}")["items"])


def endpoints(addresses: list[str]) -> list[Json]:
    return [{"addresses": [address]} for address in addresses]


class Relay:
    """Forwards TCP connections to the API server. Closes new connections while `accepting` is false."""

    PORT = 7644

    def __init__(self) -> None:
        self.listener = socket.create_server(("127.0.0.1", self.PORT))
        self.forwarding: set[socket.socket] = set()
        self.silent: list[socket.socket] = []
        self.accepting = True
        Thread(target=self.accept, daemon=True).start()

    def silence(self) -> None:
        """Drops all further data of the open connections without closing them, as a NAT that lost its table does."""
        silenced, self.forwarding = self.forwarding, set()
        self.silent += silenced

    def accept(self) -> None:
        while True:
            client, _ = self.listener.accept()
            server = socket.socket()
            if not self.accepting or server.connect_ex(("127.0.0.1", API_PORT)):
                client.close()
                server.close()
                continue
            self.forwarding.update((client, server))
            for pair in (client, server), (server, client):
                Thread(target=self.forward, args=pair, daemon=True).start()

    def forward(self, source: socket.socket, target: socket.socket) -> None:
        with suppress(OSError):
            target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while (data := source.recv(1 << 16)) and source in self.forwarding:
                target.sendall(data)
        if source in self.forwarding:
            with suppress(OSError):
                target.shutdown(socket.SHUT_RDWR)
