"""Installs the libraries outside the checkout, and saves the programs of their guides beside them."""

import os
import re
import shlex
import shutil
import sys
import tempfile
from pathlib import Path

from harness import CHECKOUT, LIBRARIES, cleanup, execute

REPOSITORY = "git.example.com/service-registry.git"  # as in the guides
RELEASE, GO_VERSION = "2.1.3", "v1.201.3"  # as in the Go guide


def install() -> Path:
    """Returns a directory with the programs. CONFORMANCE_INSTALLATION names one to keep, or to use again."""
    root = Path(os.environ.get("CONFORMANCE_INSTALLATION") or cleanup.enter_context(tempfile.TemporaryDirectory()))
    root.mkdir(exist_ok=True)
    if (root / "orders-from-git").exists():
        return root
    for guide in "python", "nodejs", "go":
        page = (CHECKOUT / f"docs/guides/{guide}.md").read_text()
        for code, name in re.findall(r"(?ms)^```\w+\n((?:#|//) ([\w.]+)\n.*?)^```$", page):
            (root / name).write_text(code)
    wheel, archive = execute(CHECKOUT / "cluster-config/packages/libraries", root).splitlines()
    repository = create_repository(root / "_repository")
    # Git resolves the URL of the guides to that repository. Go would also try SSH, unless it is excluded.
    git = {
        "GIT_ALLOW_PROTOCOL": "file:https",
        "GIT_CONFIG_COUNT": "1",
        "GIT_CONFIG_KEY_0": f"url.{repository.as_uri().removesuffix('.git')}.insteadOf",
        "GIT_CONFIG_VALUE_0": f"https://{REPOSITORY.removesuffix('.git')}",
    }

    pip = [sys.executable, "-m", "pip", "install", "--no-compile", "--no-index", "--no-build-isolation", "--target"]
    execute(*pip, root / "from-wheel", wheel)
    execute(*pip, root / "from-git", f"git+{repository.as_uri()}#subdirectory=registry-client/python")

    execute("npm", "install", "--prefix", root, "--ignore-scripts", "--no-audit", "--no-fund", archive, "express@5")
    execute("node", "-e", "new (require('@service-registry/client').Client)().close()", cwd=root)

    go = {"GOPRIVATE": "git.example.com", "GOPROXY": "off", "GOMODCACHE": str(root / "_modules"), **git}
    sources = {"directory": repository / "registry-client/go", "git": f"{REPOSITORY}/registry-client/go@main"}
    sources = {"release": f"{REPOSITORY}/registry-client/go@{GO_VERSION}", **sources}
    for name, source in sources.items():
        (module := root / f"go-{name}").mkdir()
        shutil.copy(root / "main.go", module)
        for command in ["init", "orders"], ["edit", f"-replace=serviceregistry.io/registry={source}"], ["tidy"]:
            execute("go", "mod", *command, cwd=module, **go)
        execute("go", "build", "-o", root / f"orders-from-{name}", cwd=module, **go)
    return root


def create_repository(parent: Path) -> Path:
    """Commits the libraries as they are in the working tree, with the tags of a release."""
    repository = parent / "service-registry.git"
    for language in "python", "go":
        shutil.copytree(LIBRARIES / language, repository / "registry-client" / language)
    git = ["git", "-c", "user.name=test", "-c", "user.email=test@example.com"]
    git += ["-c", "commit.gpgsign=false", "-c", "tag.gpgsign=false", "-c", "tag.forceSignAnnotated=false"]
    for command in ["init", "-b", "main"], ["add", "."], ["commit", "-m", "libraries"]:
        execute(*git, *command, cwd=repository)
    [function] = re.findall(r"(?ms)^print_tag_commands\(\) \{$.*?^\}$", (CHECKOUT / ".ci/prepare-release").read_text())
    for line in execute("bash", "-c", f"{function}; print_tag_commands {RELEASE}", cwd=repository).splitlines():
        execute(*git, *shlex.split(line)[1:], cwd=repository)
    return repository
