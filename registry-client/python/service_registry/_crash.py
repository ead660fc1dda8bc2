"""Tells a crash from a planned stop. Each function returns the reason of the crash, or an empty string."""

import signal
import sys
import threading
from traceback import walk_tb

PLANNED_EXIT_CODES = 0, 129, 130, 143  # success, and the codes with which shells report SIGHUP, SIGINT and SIGTERM


def of_exit_code(code: int) -> str:
    """A negative code is the number of a signal, as in `subprocess`."""
    if (128 - code if code < 0 else code) in PLANNED_EXIT_CODES:
        return ""
    names = {-each: each.name for each in signal.Signals}
    return f"signal {names[code]} (exit code {128 - code})" if code in names else f"exit code {code}"


def of_exception(error: BaseException | None) -> str:
    """Names only the type, because the message may have secrets. An interrupt or a cancellation is no Exception."""
    if _follows_stop_signal(error):
        return ""
    if isinstance(error, SystemExit):
        return of_exit_code(error.code if isinstance(error.code, int) else int(error.code is not None))
    return f"uncaught {type(error).__name__}" if isinstance(error, Exception) else ""


def _follows_stop_signal(error: BaseException | None) -> bool:
    """Returns true if a handler of SIGINT or SIGTERM has raised the exception, or one that has led to it."""
    handlers = [getattr(signal.getsignal(each), "__code__", None) for each in (signal.SIGINT, signal.SIGTERM)]
    while error is not None:
        frames = walk_tb(error.__traceback__)
        if isinstance(error, KeyboardInterrupt) or any(frame.f_code in handlers for frame, _ in frames):
            return True
        error = error.__context__
    return False


def of_main_thread() -> str:
    """The interpreter stores the exception that has ended the main thread. An interactive one stores every error."""
    ended = not threading.main_thread().is_alive() and not hasattr(sys, "ps1")
    return of_exception(getattr(sys, "last_exc", None)) if ended else ""


def of_closing_caller() -> str:
    """For a method that closes. Sees an exception if the caller of that method is handling it, as in `finally`.

    Exceptions of other frames do not count, because a signal handler may interrupt any `except` clause.
    """
    _, error, traceback = sys.exc_info()
    handling = traceback and traceback.tb_frame is sys._getframe(1).f_back
    return of_exception(error) if handling else of_main_thread()
