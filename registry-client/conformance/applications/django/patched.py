"""Patches before any other import, as gevent recommends. With --preload, that includes gunicorn's master process."""

from gevent import monkey

monkey.patch_all()

from relay import application  # noqa: E402

__all__ = ["application"]
