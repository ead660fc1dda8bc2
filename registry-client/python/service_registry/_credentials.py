"""Reads tokens and certificates. Error messages never quote their content."""

import os
import re
import ssl
from collections.abc import Callable

from ._log import log
from ._model import is_word

MAX_FILE_BYTES = 4 << 20  # all public root CAs together take about 250 KB
IN_JSON = r'"(?:access_)?token"\s*:\s*"([^"\\]*)"'
ASSIGNED = r"(?im)^(?:export |set |\$env:)?(?:\w+[_.])?token[ \t]*(?:=|: )(.*?)(?:[ \t]#.*)?$"


class Reloaded[T]:
    """A value that is loaded again if its files change. Until that succeeds, the previous value stays in use.

    `kind` returns anything else on which the value depends.
    """

    def __init__(self, load: Callable[[], T], *paths: str, kind: Callable[[], object] = lambda: None) -> None:
        self._load, self._kind = load, kind
        self._paths = [path for path in paths if os.path.isfile(path)]  # a pipe can be read only once
        self._version = self._reported = self._kind(), self._read_version()
        self._value = load()

    def get(self) -> T:
        if (version := (self._kind(), self._read_version())) != self._version:
            try:
                self._value = self._load()
                self._version = version
            except ValueError as error:
                if version != self._reported:
                    log.warning("%s; keeping the previous credentials", error)
            self._reported = version
        return self._value

    def _read_version(self) -> object:
        try:
            return [(stat.st_ino, stat.st_size, stat.st_mtime, stat.st_ctime) for stat in map(os.stat, self._paths)]
        except OSError:
            return None


def read_text(name: str, path: str) -> str:
    """Reads the ASCII characters of a UTF-8 file, without indentation and blank lines."""
    try:
        with open(path, "rb") as file:
            text = file.read(MAX_FILE_BYTES).decode(errors="replace")
    except OSError as error:
        if re.search(r"reg_.+_[0-9a-f]{64}|eyJ[\w-]+\.eyJ|-----BEGIN", path):
            raise ValueError(f"{name}: a token or PEM text (expected: the path of a file)") from None
        raise ValueError(f"{name}: cannot read {path}: {error.strerror}") from None
    if "\ufffd" in text or "\0" in text:  # UTF-16 without a byte order mark has NUL characters
        raise ValueError(f"{name}: {path} is not UTF-8 (expected: a file saved as UTF-8)")
    return re.sub(r"\s*[\r\n]\s*", "\n", re.sub(r"[^\t\r\n -~]", "", text)).strip()


def extract_token(name: str, text: str) -> str:
    """Accepts a token that is bare, quoted, after `Bearer`, in an assignment, or in the JSON of registryctl."""
    text = text.strip()
    found = set(re.findall(IN_JSON if text.startswith("{") else ASSIGNED, text)) or {text}
    token = re.sub(r"(?i)^(?:Authorization: *)?Bearer +", "", found.pop().strip().strip("\"'"))
    if found or token.startswith("{") or not is_word(token, MAX_FILE_BYTES):
        raise ValueError(f"{name} is empty or has several words (expected: a token, and nothing else)")
    return token


def tls_context(ca_file: str, cert_file: str, key_file: str) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    if ca_file:
        roots = read_text("ca_file", ca_file)
        try:
            context.load_verify_locations(cadata=roots)
        except (ssl.SSLError, ValueError):
            raise ValueError(f"ca_file: {ca_file} has no valid certificate (expected: PEM)") from None
    else:
        context.load_default_certs()
    if cert_file:
        # OpenSSL reads these files itself, but does not report which one is missing.
        read_text("cert_file", cert_file)
        read_text("key_file", key_file)
        try:
            context.load_cert_chain(cert_file, key_file, password="")  # with None, OpenSSL would prompt for one
        except OSError as error:
            expected = "a certificate and its unencrypted key, as plain PEM in UTF-8"
            raise ValueError(f"cert_file, key_file: {cert_file}, {key_file}: {error} (expected: {expected})") from None
    return context
