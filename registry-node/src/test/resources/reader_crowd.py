"""Opens loopback connections that each send one request and discard the response, at full speed or at 2 KB a second.

Arguments: PORT CONNECTIONS slow|fast GREETING REQUEST, the last two in hex. Each connection waits for a response to
its greeting, so that the node has accepted all before the load starts. Prints "connected", and "served" after 500 KB.
Ends after five minutes.

It is a Python program because Java cannot set TCP_MAXSEG. With the 64 KB segments of loopback, the kernel buffers
megabytes for each connection, which hides a slow reader from the node.
"""

import resource
import selectors
import socket
import struct
import sys
import time


def connect(port: int, number: int, slow: bool) -> socket.socket:
    link = socket.socket()
    link.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 1460)
    link.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    if slow:
        link.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 8192)
    # One address gets only 90% of a node's connections.
    link.bind((f"127.0.0.{2 + number % 2}", 0))
    link.connect(("127.0.0.1", port))
    return link


def main(port: int, count: int, slow: bool, greeting: bytes, request: bytes) -> None:
    end = time.monotonic() + 300
    resource.setrlimit(resource.RLIMIT_NOFILE, (count + 100, resource.getrlimit(resource.RLIMIT_NOFILE)[1]))
    links = selectors.DefaultSelector()
    connections = []
    for number in range(count):
        link = connect(port, number, slow)
        if greeting:
            link.send(greeting)
            link.recv(4096)
        links.register(link, selectors.EVENT_READ)
        connections.append(link)
    for link in connections:
        link.send(request)
    print("connected", flush=True)
    buffer = bytearray(2048 if slow else 1 << 20)
    missing = 500_000
    while time.monotonic() < end:
        for key, _ in links.select(1):
            assert isinstance(key.fileobj, socket.socket)
            try:
                size = key.fileobj.recv_into(buffer)
            except OSError:
                size = 0
            if size == 0:
                links.unregister(key.fileobj)
            if 0 < missing <= size:
                print("served", flush=True)
            missing -= size
        if slow:
            time.sleep(1)


if __name__ == "__main__":
    main(int(sys.argv[1]), int(sys.argv[2]), sys.argv[3] == "slow", *map(bytes.fromhex, sys.argv[4:6]))
