"""Registration, discovery and client-side load balancing for the service registry. Start with `Client`."""

from ._balancer import Choice
from ._client import Client
from ._model import Endpoint, Instance, InstanceSpec, NoInstanceError, RegistryError, Status, host_port
from ._registration import Registration, RegistrationState
from ._view import View

__all__ = [
    "Choice",
    "Client",
    "Endpoint",
    "Instance",
    "InstanceSpec",
    "NoInstanceError",
    "Registration",
    "RegistrationState",
    "RegistryError",
    "Status",
    "View",
    "host_port",
]
