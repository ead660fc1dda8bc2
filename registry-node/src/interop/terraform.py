"""Tests Terraform's Consul backend against three nodes with TLS, access control and the default limits.

Terraform saves a state of over 2 MiB through each node in turn, while `consul lock` takes one lock after another.
Neither program retries a rejected write.
"""
import json
import os
import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from stage import CHECKOUT, PATIENCE_SECONDS, Cluster, expect, perform, say, soon

STATE_BYTES = 2 << 20
REGISTRYCTL = str(CHECKOUT / "registry-cli/bin/registryctl")
# terraform_data is built in, so no provider is downloaded. The state holds its input twice.
CONFIGURATION = """
terraform {
  backend "consul" {
    path   = "terraform/shop"
    scheme = "https"
  }
}

resource "terraform_data" "large" {
  input = sensitive(file("input"))
}
"""


def run(*command: str, **variables: str) -> str:
    done = subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE_SECONDS, env=os.environ | variables)
    expect(f"the status of {command}, which printed {done.stderr[-2000:]!r}", done.returncode, 0)
    return done.stdout


class SecureCluster(Cluster):
    def __init__(self) -> None:
        names = [f"{node}={host}" for node, host in self.HOSTS.items()]
        run(REGISTRYCTL, "certs", "init", "certs", "--cluster", self.ID, *names)
        run(REGISTRYCTL, "token", "new", "root", "--out", "root.token", "--operators", "operators")
        auth = {"mode": "closed", "operators": str(Path("operators").resolve())}
        super().__init__({"kv": {"enabled": True}, "dns": {"enabled": False}, "auth": auth})

    def start(self, node: str) -> None:
        files = {"cert": "node.pem", "key": "node.key", "ca": "ca.pem"}
        paths = {key: str(Path("certs", node, name).resolve()) for key, name in files.items()}
        self.settings["tls"] = {"mode": "required", **paths}
        super().start(node)

    def create_token(self, name: str) -> None:
        """Creates a token for sessions, and for the keys in the directory with its name."""
        rules = [f"--allow=kv-read,kv-write:default/{name}/*", "--allow=lock:default/consul/*"]
        connection = ["--address", f"{self.HOSTS['n1']}:7401", "--ca", "certs/ca.pem", "--token-file", "root.token"]
        run(REGISTRYCTL, "token", "create", name, "--out", f"{name}.token", *rules, *connection)

    def await_ready(self) -> None:
        soon(lambda: [run_as("root", host, "consul", "kv", "put", "ready") for host in self.HOSTS.values()])


def run_as(token: str, host: str, *command: str) -> str:
    return run(
        *command,
        CONSUL_HTTP_ADDR=f"https://{host}:{Cluster.HTTP_PORT}",
        CONSUL_HTTP_TOKEN=Path(f"{token}.token").read_text().strip(),
        CONSUL_CACERT="certs/ca.pem",
        CHECKPOINT_DISABLE="1",
    )


def save_state(host: str, content: str) -> None:
    Path("input").write_text(content)
    run_as("terraform", host, "terraform", "apply", "-auto-approve", "-input=false", "-no-color")
    state = run_as("terraform", host, "terraform", "state", "pull")
    saved = json.loads(state)["resources"][0]["instances"][0]["attributes"]["input"]["value"]
    expect("the state has the input", saved == content, True)
    expect(f"a state of {len(state)} bytes is large enough", len(state) >= STATE_BYTES, True)
    keys = run_as("terraform", host, "consul", "kv", "get", "-keys", "-separator=", "terraform/").split()
    expect("remaining lock keys", [key for key in keys if ".lock" in key], [])


def trial() -> None:
    if not (shutil.which("terraform") and shutil.which("consul")):
        say("Terraform: SKIPPED, terraform or consul is not installed")
        return
    cluster = SecureCluster()
    cluster.await_ready()
    cluster.create_token("terraform")
    cluster.create_token("jobs")
    hosts = list(cluster.HOSTS.values())
    Path("main.tf").write_text(CONFIGURATION)
    run_as("terraform", hosts[0], "terraform", "init", "-input=false", "-no-color")

    locks = 0
    with ThreadPoolExecutor(1) as background:
        for number, host in enumerate(hosts):
            saving = background.submit(save_state, host, str(number) * (STATE_BYTES // 2))
            while not saving.done():
                run_as("jobs", hosts[locks % len(hosts)], "consul", "lock", "jobs/nightly", "sleep 0.1")
                locks += 1
            saving.result()
    say(f"Terraform: saved and unlocked a state of 2 MiB through each node, while all {locks} other locks succeeded")


if __name__ == "__main__":
    perform(trial)
