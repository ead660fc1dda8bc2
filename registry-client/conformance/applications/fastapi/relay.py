"""FastAPI with the transport for HTTPX. ../../frameworks.py describes the routes."""

import asyncio
import hashlib
import os

import httpx
from fastapi import FastAPI, Request, Response
from service_registry import Client
from service_registry.httpx import AsyncTransport

app = FastAPI()
http = httpx.AsyncClient(transport=AsyncTransport(Client().view("back")), timeout=None)


@app.post("/store")
async def store(request: Request, sha256: str) -> Response:
    whole = hashlib.sha256(await request.body()).hexdigest() == sha256
    return Response(os.environ["PORT"], 200 if whole else 400)


@app.post("/relay")
async def relay(request: Request, sha256: str, timeout: int) -> Response:
    headers = {"x-process": str(os.getpid())}
    try:
        async with asyncio.timeout(timeout / 1000):
            response = await http.post(f"http://back/store?sha256={sha256}", content=request.stream())
    except (httpx.HTTPError, TimeoutError) as error:
        return Response(repr(error), 502, headers)
    return Response(response.content, response.status_code, headers)
