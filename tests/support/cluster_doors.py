"""Knocks at the ports of a running cluster of one server, for tests/e2e/cluster.sh.

Usage: cluster_doors.py LAUNCHER_PID FOLDER FRONT_PORT CHECK...
"""
import os
import resource
import select
import socket
import struct
import sys

PID, FOLDER, FRONT = sys.argv[1], sys.argv[2], int(sys.argv[3])
with open(f"{FOLDER}/secret", "rb") as secret_file:
    SECRET = secret_file.read().strip()
GET = b"\x0a\x06KV.Get\x12\x03\x0a\x01k"
FRAME = struct.pack("<I", len(GET)) + GET


def listeners() -> list[tuple[str, int]]:
    """The addresses, in hexadecimal, and ports of the launcher's own sockets."""
    own = {os.readlink(f"/proc/{PID}/fd/{fd}") for fd in os.listdir(f"/proc/{PID}/fd")}
    with open(f"/proc/{PID}/net/tcp", encoding="ascii") as table:
        rows = [line.split() for line in table]
    found = {row[1] for row in rows if f"socket:[{row[9]}]" in own and row[3] == "0A"}
    return [(address[:8], int(address[9:], 16)) for address in found]


(SERVER,) = {port for _, port in listeners()} - {FRONT}


def send(port: int, data: bytes) -> socket.socket:
    connection = socket.create_connection(("127.0.0.1", port), timeout=600)
    connection.sendall(data)
    return connection


def answer(port: int, data: bytes) -> bytes:
    """The first bytes of the answer; none if the connection is closed."""
    try:
        with send(port, data) as connection:
            return connection.recv(200)
    except ConnectionError:
        return b""


def loopback() -> None:
    assert [address for address, _ in listeners()] == ["0100007F"] * 2


def peers() -> None:
    assert answer(SERVER, SECRET + FRAME)
    assert not answer(SERVER, SECRET[:-1] + b"x" + FRAME)
    assert not answer(SERVER, FRAME * 8)


def frames() -> None:
    assert not answer(SERVER, SECRET + struct.pack("<I", (64 << 20) + 1))
    assert not answer(SERVER, SECRET + struct.pack("<I", 2) + b"\xff\xff")
    assert not answer(SERVER, SECRET + FRAME.replace(b"Get", b"Got"))


def requests() -> None:
    for data in (b"*2147483647\r\n", b"*1\r\n*1\r\n", b"*1\r\n:1\r\n", b'SET a "b"\r\n'):
        assert answer(FRONT, data).startswith(b"-ERR Protocol error"), data
    assert answer(FRONT, b"*1\r\n$99999\r\n" + b"x" * (16 << 10)).startswith(b"-NOAUTH")


def strangers() -> None:
    held = [send(SERVER, b"") for _ in range(2100)]
    assert answer(SERVER, SECRET + FRAME)
    assert held[0].recv(1) == b""  # by now the server has accepted some
    assert answer(SERVER, SECRET + FRAME)


def connections() -> None:
    held = [send(SERVER, SECRET) for _ in range(2048)]
    assert held and not answer(SERVER, SECRET + FRAME)


def handlers() -> None:
    """The server's raft_start() never returns."""
    held, closed = [send(SERVER, SECRET + FRAME) for _ in range(1025)], select.poll()
    for connection in held:
        closed.register(connection, select.POLLIN)
    assert len(closed.poll(600_000)) == 1
    vote = b"\x0a\x10Raft.RequestVote"
    assert answer(SERVER, SECRET + struct.pack("<I", len(vote)) + vote)


def silence() -> None:
    for connection in [send(SERVER, b""), send(FRONT, b"*")]:
        assert connection.recv(1) == b""


resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
for check in sys.argv[4:]:
    globals()[check]()
