"""Django with the adapter for requests. ../../frameworks.py describes the routes."""

import hashlib
import io
import os
import sys

import requests
from django.conf import settings
from django.core.wsgi import get_wsgi_application
from django.http import HttpRequest, HttpResponse
from django.urls import path
from service_registry import Client
from service_registry.requests import Adapter

back = Client().view("back")
back.wait(60)  # so that the workers inherit a view that has been used
http = requests.Session()
http.mount("http://back/", Adapter(back))


def store(request: HttpRequest) -> HttpResponse:
    whole = hashlib.sha256(request.body).hexdigest() == request.GET["sha256"]
    return HttpResponse(os.environ["PORT"], status=200 if whole else 400)


def relay(request: HttpRequest) -> HttpResponse:
    url, body = f"http://back/store?sha256={request.GET['sha256']}", io.BytesIO(request.body)
    seconds, headers = int(request.GET["timeout"]) / 1000, {"x-process": os.getpid()}
    gevent = sys.modules.get("gevent")
    expected = (requests.RequestException, gevent.Timeout) if gevent else requests.RequestException
    try:
        if gevent:
            with gevent.Timeout(seconds):
                response = http.post(url, body)
        else:
            response = http.post(url, body, timeout=seconds)
    except expected as error:
        return HttpResponse(repr(error), status=502, headers=headers)
    return HttpResponse(response.content, status=response.status_code, headers=headers)


urlpatterns = [path("store", store), path("relay", relay)]
settings.configure(ROOT_URLCONF=__name__, ALLOWED_HOSTS=["*"], SECRET_KEY="test")
application = get_wsgi_application()
