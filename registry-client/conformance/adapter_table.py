"""The calls that adapters.py sends through every adapter, and through the plain client as the control."""

from dataclasses import dataclass, field

from harness import PATIENCE, Json

DEADLINE = PATIENCE / 20
UPLOAD = 100_000

# What an adapter can do. A function that is passed to `call` reads the whole body, so it does not stream.
#   cancel    cancel a call          close     close the client        pool    keep a connection to each instance
#   stream    read a body in parts   upload    send a stream           replay  fail over with a stream
ADAPTERS = {
    "requests": ("python", "close pool stream upload replay"),
    "httpx": ("python", "close pool stream upload replay"),
    "httpx-async": ("python", "cancel close pool stream upload replay"),
    "httpx2": ("python", "close pool stream upload replay"),
    "httpx2-async": ("python", "cancel close pool stream upload replay"),
    "requests-call": ("python", "upload"),
    "httpx-call": ("python", "upload"),
    "httpx2-call": ("python", "upload"),
    "aiohttp-call": ("python", "cancel close pool upload"),
    "httplib2-call": ("python", ""),  # a client that the library does not know
    "fetch": ("node", "cancel pool stream upload replay"),
    "fetch-call": ("node", "cancel pool stream upload"),
    "net-http": ("go", "cancel close pool stream upload replay"),
    "jdk-call": ("java", "cancel pool upload replay"),
    "rest-client": ("spring", "pool stream"),
    "web-client": ("spring", "cancel pool stream upload replay"),
}


@dataclass(frozen=True)
class Row:
    name: str
    path: str  # FOREIGN is the URL of another host, CLOSED that of a closed port, and HOST the instance's address
    expected: Json  # a part of the result, which must also equal that of the plain client
    outcome: str = ""  # how the call counts for its instance: success, failure or none
    options: Json = field(default_factory=dict)
    needs: str = ""
    prefix: str = ""  # the path of the instances' URIs
    skip: tuple[str, ...] = ()  # languages


OK, FAILS = {"status": 200}, {"failed": True}
FOLLOW, POST, SHORT = {"follow": True}, {"size": UPLOAD}, {"timeout": DEADLINE}
CANCEL, PARTS, FIRST = {"cancel": DEADLINE}, {"read": "parts"}, {"read": "first"}
AWAY, STALL, CUT = "/redirect?to=FOREIGN/echo", "/partial?then=hang", "/partial?then=drop"

ROWS = [
    Row("an escaped path", "/a%2Fb/echo?c=d%26e", {"path": "/a%2Fb/echo?c=d%26e"}, "success"),
    Row("no content", "/status?status=204", {"status": 204}, "success"),
    Row("the status 500", "/status?status=500", {"status": 500}, "success"),
    Row("the status 503", "/status?status=503", {"status": 503}, "failure"),
    Row("a compressed body", "/gzip", OK, "success"),
    Row("a streamed upload", "/echo", {"bytes": UPLOAD}, "success", POST | {"upload": True}, "upload"),
    # Each request has credentials, and each redirect sets a cookie.
    Row("a relative redirect", "/redirect?to=/echo", OK, "success", FOLLOW),
    Row("an absolute redirect", "/redirect?to=http://HOST/a%252Fb/echo%3Fc%3Dd", OK, "success", FOLLOW),
    Row("a redirect without a scheme", "/redirect?to=//HOST/echo", {}, "", FOLLOW),  # httplib2 rejects it
    Row("a redirect without a path", "/redirect?to=http://HOST", OK, "success", FOLLOW),
    # Spring Cloud uses only the host and port of an instance.
    Row("a relative redirect with a prefix", "/redirect?to=/v1/echo", OK, "", FOLLOW, prefix="/v1", skip=("spring",)),
    Row("a redirect with a prefix", "/redirect?to=http://HOST/v1/echo", OK, "", FOLLOW, prefix="/v1", skip=("spring",)),
    Row("a redirected upload", "/redirect?to=http://HOST/echo", {"bytes": UPLOAD}, "success", FOLLOW | POST),
    Row("a redirect to a foreign host", AWAY, {"cookie": None}, "", FOLLOW),
    # The plain client of JDK 17 sends this header to any host.
    Row("no credentials for a foreign host", AWAY, {"authorization": None}, "", FOLLOW, skip=("java", "spring")),
    Row("a POST with a refused redirect", "/redirect?to=CLOSED/&status=303", FAILS | {"posts": 1}, "", FOLLOW | POST),
    Row("a redirect that is not followed", "/redirect?to=http://HOST/echo", {"status": 307}, "success"),
    Row("a dropped connection", "/drop", FAILS, "failure", POST),
    Row("no response", "/hang", FAILS, "failure", SHORT),
    Row("a stalled body", STALL, FAILS, "failure", SHORT),
    Row("a stalled body without a length", "/stream?chunks=0", FAILS, "failure", SHORT),
    Row("a stalled download", STALL, FAILS, "failure", SHORT | PARTS, "stream"),
    Row("a truncated body", CUT, {}, "failure"),
    Row("a truncated download", CUT, {}, "failure", PARTS, "stream"),
    Row("a complete download", "/echo", OK, "success", PARTS, "stream"),
    Row("a body that is not read", "/echo", OK, "success", {"read": "none"}, "stream"),
    Row("a stream that the caller leaves", "/stream?chunks=1000", OK, "success", FIRST, "stream"),
    Row("a stream that becomes quiet", "/stream?chunks=3", FAILS, "success", SHORT | PARTS, "stream"),
    Row("a silent event stream", "/stream?chunks=0&kind=text/event-stream", FAILS, "success", SHORT | PARTS, "stream"),
    Row("a cancelled stream", "/stream?chunks=1000", FAILS, "success", CANCEL | PARTS, "stream cancel"),
    Row("a cancellation before the response", "/hang", FAILS, "failure", CANCEL, "cancel"),
    Row("a cancellation in a stalled body", STALL, FAILS, "failure", CANCEL, "cancel"),
]
