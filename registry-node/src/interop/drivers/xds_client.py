"""Calls services through grpcio, which shares its xDS client with C++. xds.py describes the commands."""
import functools
import sys

import grpc


@functools.cache
def channel(name: str) -> grpc.Channel:
    return grpc.insecure_channel(f"xds:///{name}")


def call(name: str, deadline_seconds: int) -> str:
    try:
        method = channel(name).unary_unary("/interop.Backend/Identify")
        return method(b"", timeout=deadline_seconds, wait_for_ready=deadline_seconds >= 60).decode()
    except grpc.RpcError as error:
        print(f"{name}: {error.code().name}: {error.details()}", file=sys.stderr, flush=True)
        return error.code().name


for line in sys.stdin:
    target, count, deadline = line.split()
    print("ok", *(call(target, int(deadline)) for _ in range(int(count))), flush=True)
