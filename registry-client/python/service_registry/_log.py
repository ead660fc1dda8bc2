"""The library's logger. A background thread calls its handlers, so that a blocked one cannot stop renewals."""

import atexit
import contextlib
import logging
import threading
from collections import deque

from . import _fork

MAX_QUEUED_BYTES = 4 << 20
RECORD_BYTES = 1024  # the approximate size of a record without its message
FLUSH_TIMEOUT = 0.5

log = logging.getLogger("service_registry")


class _LogQueue(logging.Filter):
    """Withholds each record, and passes it to the logger again later. Once full, drops records until it is empty."""

    def __init__(self) -> None:
        super().__init__()
        self._after_fork()
        _fork.tracked.add(self)

    def _after_fork(self) -> None:
        self._changed = threading.Condition()
        self._thread: threading.Thread | None = None
        self._records: deque[tuple[int, logging.LogRecord]] = deque()
        self._bytes = 0
        self._dropped = 0

    def filter(self, record: logging.LogRecord) -> bool:
        _fork.check()
        if threading.current_thread() is self._thread or _fork.is_uwsgi_master():
            return True
        size = RECORD_BYTES + len(record.getMessage())
        with self._changed:
            if self._dropped or self._bytes > MAX_QUEUED_BYTES:
                self._dropped += 1
            else:
                self._records.append((size, record))
                self._bytes += size
            if self._thread:
                return False
            thread = self._thread = threading.Thread(target=self._write, name="service-registry-log", daemon=True)
        try:
            thread.start()  # without the lock, which may be older than gevent's patch, and then excludes no greenlet
        except RuntimeError:  # the interpreter is exiting, or has no more threads
            with self._changed:
                self._records.clear()
                self._thread, self._bytes, self._dropped = None, 0, 0
            return True
        return False

    def flush(self) -> None:
        """Waits briefly until the queued records are handled."""
        _fork.check()
        with self._changed:
            self._changed.wait_for(lambda: not self._thread, FLUSH_TIMEOUT)

    def _write(self) -> None:
        while True:
            record, dropped = None, 0
            with self._changed:
                if self._records:
                    size, record = self._records.popleft()
                    self._bytes -= size
                elif self._dropped:
                    dropped, self._dropped = self._dropped, 0
                else:
                    self._thread = None
                    self._changed.notify_all()
                    return
            with contextlib.suppress(Exception):  # a failed handler must not end the thread
                if record:
                    log.handle(record)
                else:
                    log.warning("Dropped %d log messages because logging was too slow", dropped)


_queue = _LogQueue()
log.addFilter(_queue)
flush_log = _queue.flush
atexit.register(flush_log)
