"""The values that the library accepts and returns, and their JSON encoding."""

import re
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, Literal, NamedTuple, get_args
from urllib.parse import SplitResult, urlsplit

Json = dict[str, Any]
Status = Literal["STARTING", "UP", "DOWN", "OUT_OF_SERVICE", "DRAINING"]
CLAIM = re.compile("[a-z0-9_-]+")


class RegistryError(Exception):
    """A failed request. `reason` is a stable name, such as PERMISSION_DENIED, or UNREACHABLE if no node responded."""

    def __init__(self, reason: str, detail: str, status: int = 0, retry_after: float = 0) -> None:
        super().__init__(reason, detail)
        self.reason = reason
        self.status = status
        self.retry_after = retry_after

    def __str__(self) -> str:
        return ": ".join(self.args)

    @property
    def transient(self) -> bool:
        """True if another node, or a later attempt, may succeed without a change by an operator."""
        full = self.reason in ("TOO_MANY_INSTANCES", "REGISTRY_FULL")
        return not full and (self.status in (0, 408, 429) or self.status >= 500)


class NoInstanceError(RegistryError):
    """A view has no instance that can be called."""


def require(valid: object, name: str, value: object, expected: str) -> None:
    if not valid:
        raise ValueError(f"{name}: {value!r} (expected: {expected})")


def require_name(name: str, value: object, shortest: int = 1, longest: int = 255) -> None:
    valid = isinstance(value, str) and re.fullmatch(r"[A-Za-z0-9._-]*", value) and shortest <= len(value) <= longest
    require(valid, name, value, f"{shortest} to {longest} characters of A-Z a-z 0-9 . _ -")


def split_service(service: str, default_namespace: str = "") -> tuple[str, str]:
    """Returns the namespace and the name of SERVICE or NAMESPACE/SERVICE."""
    parts = service.split("/", 1) if isinstance(service, str) else [service]
    for part in parts:
        require_name("service", part)
    return parts[0] if len(parts) > 1 else default_namespace, parts[-1]


def is_word(value: object, longest: int) -> bool:
    return isinstance(value, str) and len(value) <= longest and bool(re.fullmatch("[!-~]+", value))


def parse_url(name: str, value: str) -> SplitResult:
    try:
        if is_word(value, 2048) and (url := urlsplit(value)).scheme and url.hostname and url.port != 0:
            return url
    except ValueError:
        pass
    raise ValueError(f"{name}: {value!r} (expected: SCHEME://HOST:PORT, with an IPv6 address in brackets)")


def host_port(host: str, port: int | str) -> str:
    """Returns HOST:PORT for a URI or a server's address. An IPv6 address may be given with or without brackets."""
    host = host.strip("[]")
    return f"[{host}]:{port}" if ":" in host else f"{host}:{port}"


@dataclass(frozen=True)
class InstanceSpec:
    """An instance to register. Times are in seconds, and `service` may be NAMESPACE/SERVICE.

    `uri` is the address at which callers reach the instance, and `endpoints` has further ones by name. `id` defaults to
    the host and port of `uri`. During `warmup`, callers raise the instance's share of calls to its full `weight`.
    It claims the `exclusive_tags`, each of which the registry gives to one passing instance at a time.
    """

    service: str
    uri: str
    id: str = ""
    status: Status = "UP"
    weight: int = 100
    zone: str = ""
    tags: Sequence[str] = ()
    metadata: Mapping[str, str] = field(default_factory=dict)
    endpoints: Mapping[str, str] = field(default_factory=dict)
    ttl: float = 15
    warmup: float = 0
    exclusive_tags: Sequence[str] = ()

    def __post_init__(self) -> None:
        split_service(self.service)
        url = parse_url("uri", self.uri)
        require(url.hostname not in ("0.0.0.0", "::"), "uri", self.uri, "an address that callers can reach")
        object.__setattr__(self, "id", self.id or url.netloc.rpartition("@")[2])
        require(is_word(self.id, 255), "id", self.id, "1 to 255 visible ASCII characters")
        require(self.status in get_args(Status), "status", self.status, ", ".join(get_args(Status)))
        require(type(self.weight) is int and 1 <= self.weight <= 1_000_000, "weight", self.weight, "1 to 1000000")
        require_name("zone", self.zone, 0, 64)
        for name, value, low, high in ("ttl", self.ttl, 1, 86400), ("warmup", self.warmup, 0, 3600):
            require(isinstance(value, (int, float)) and low <= value <= high, name, value, f"{low} to {high} seconds")
        valid = isinstance(self.tags, (list, tuple)) and all(is_word(tag, 128) for tag in self.tags)
        require(valid and len(self.tags) <= 64, "tags", self.tags, "a list of up to 64 words")
        object.__setattr__(self, "tags", tuple(self.tags))
        claims = self.exclusive_tags
        valid = isinstance(claims, (list, tuple)) and all(is_word(tag, 63) and CLAIM.fullmatch(tag) for tag in claims)
        require(valid and len(claims) <= 8, "exclusive_tags", claims, "a list of up to 8 words of a-z 0-9 _ -")
        object.__setattr__(self, "exclusive_tags", tuple(claims))
        for name, entries in ("metadata", self.metadata), ("endpoints", self.endpoints):
            require(isinstance(entries, Mapping), name, entries, "a mapping")
            object.__setattr__(self, name, dict(entries))
        for name, uri in self.endpoints.items():
            require_name("endpoints", name, 1, 64)
            parse_url("endpoints", uri)
        metadata = encode_spec(self)["metadata"]
        for key, text in metadata.items():
            require(is_word(key, 128) and isinstance(text, str), "metadata", key, "a word with a string as its value")
        size = sum(len((key + text).encode()) for key, text in metadata.items())
        require(len(metadata) <= 64 and size <= 8192, "metadata", list(metadata), "at most 64 entries and 8192 bytes")


def encode_spec(spec: InstanceSpec) -> Json:
    warmup = round(spec.warmup * 1000)
    return {
        "key": {"instance_id": spec.id},
        "endpoints": [{"uri": spec.uri}, *({"name": name, "uri": uri} for name, uri in spec.endpoints.items())],
        "status": f"REPORTED_STATUS_{spec.status}",
        "weight": spec.weight,
        "zone": spec.zone,
        "tags": spec.tags,
        **({"exclusive_tags": spec.exclusive_tags} if spec.exclusive_tags else {}),
        "metadata": {**spec.metadata, **({"registry-warmup-millis": str(warmup)} if warmup else {})},
        "lease": {"ttl_millis": round(spec.ttl * 1000)},
    }


class Endpoint(NamedTuple):
    name: str
    uri: str


@dataclass(frozen=True)
class Instance:
    """A registered instance. `held` is true if its lease has expired, but self-preservation retains it."""

    id: str
    endpoints: tuple[Endpoint, ...]
    status: str
    healthy: bool
    held: bool
    weight: int
    zone: str
    tags: tuple[str, ...]
    metadata: Mapping[str, str] = field(hash=False)
    lease_id: str
    _claims: tuple[str, ...] = field(repr=False)  # it holds those that are among its tags
    _ttl: float = field(repr=False)
    _withdrawn: bool = field(repr=False)  # taken out of rotation on purpose
    _retained: bool = field(repr=False)  # held, and healthy if no instance is live
    _warmup: float = field(repr=False)
    _warmup_start: float = field(repr=False, compare=False)  # in time.monotonic()

    @property
    def uri(self) -> str:
        """The address of the first endpoint, or an empty string if there is none."""
        return self.endpoints[0].uri if self.endpoints else ""


def decode_instance(data: Json, header: Json) -> Instance:
    spec, warmup = data["spec"], data.get("warmup", {})
    registry_time = max(int(data["modified_at_millis"]), int(header.get("registry_time_millis", 0)))
    return Instance(
        id=spec["key"]["instance_id"],
        endpoints=tuple(Endpoint(endpoint["name"], endpoint["uri"]) for endpoint in spec["endpoints"]),
        status=data["status"].removeprefix("EFFECTIVE_STATUS_"),
        healthy=data["healthy"],
        held=data["held"],
        weight=spec["weight"],
        zone=spec["zone"],
        tags=tuple(spec["tags"]),
        metadata=spec["metadata"],
        lease_id=data["lease_id"],
        _claims=tuple(spec.get("exclusive_tags", ())),
        _ttl=int(spec["lease"].get("ttl_millis", 0)) / 1000,
        _withdrawn="override" in data or spec["status"].endswith(("STARTING", "DRAINING", "OUT_OF_SERVICE")),
        _retained=data["held"]
        and spec["status"] == "REPORTED_STATUS_UP"
        and not data.get("override")
        and all(check["status"] != "CHECK_STATUS_CRITICAL" for check in spec.get("checks", ())),
        _warmup=int(warmup.get("duration_millis", 0)) / 1000,
        _warmup_start=time.monotonic() - max(0, registry_time - int(warmup.get("started_at_millis", 0))) / 1000,
    )
