"""Translates the redirects of an instance for a client that knows only the name of the service."""

from urllib.parse import SplitResult, urljoin, urlsplit


def relocate(location: str, instance: str, scheme: str, netloc: str) -> str:
    """Returns a location below the URL `instance` as a location of the service. Any other keeps its target."""
    try:
        given, base, target = urlsplit(location), urlsplit(instance), urlsplit(urljoin(instance, location))
        inside = _origin(target) == _origin(base) and f"{target.path}/".startswith(f"{base.path}/")
    except ValueError:  # the HTTP client reports it
        return location
    if target.username or not (given.netloc or (base.path and given.path.startswith("/"))):
        return location
    if not inside:  # a request to the service would get the instance's path again
        return location if given.netloc else target.geturl()
    return target._replace(scheme=scheme, netloc=netloc, path=target.path.removeprefix(base.path) or "/").geturl()


def address(url: SplitResult) -> tuple[str, int]:
    return url.hostname or "", url.port or (443 if url.scheme == "https" else 80)


def _origin(url: SplitResult) -> tuple[str, str, int]:
    return url.scheme, *address(url)
