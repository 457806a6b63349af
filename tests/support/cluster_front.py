"""Clients of a running cluster's front, for tests/e2e/cluster.sh.

Usage: cluster_front.py FRONT_PID FOLDER FRONT_PORT CHECK...
"""
import os
import socket
import sys
from pathlib import Path

PID, FOLDER, PORT = sys.argv[1], sys.argv[2], int(sys.argv[3])
SECRET = Path(FOLDER, "secret").read_text().strip()
FULL = "-ERR max number of clients reached"
socket.setdefaulttimeout(600)  # it only turns a hang into a failure


class Client:
    """Over TCP it has yet to present the secret."""

    def __init__(self, tcp=False):
        self.socket = socket.socket(socket.AF_INET if tcp else socket.AF_UNIX)
        self.socket.connect(("127.0.0.1", PORT) if tcp else f"{FOLDER}/socket")
        self.file = self.socket.makefile("r", newline="\r\n")

    def send(self, *requests):
        for words in map(str.split, requests):
            self.socket.sendall((f"*{len(words)}\r\n" + "".join(f"${len(w)}\r\n{w}\r\n" for w in words)).encode())

    def read(self):
        line = self.file.readline().rstrip()
        if line[:1] in ("$", "="):
            return line[0] + self.file.read(int(line[1:]) + 2)[:-2]
        if line[:1] == "*":
            return [self.read() for _ in range(int(line[1:]))]
        if line[:1] == "%":
            return {self.read(): self.read() for _ in range(int(line[1:]))}
        return line

    def ask(self, request):
        self.send(request)
        return self.read()

    def expect(self, *pairs):
        """Writes all requests, and then compares the first word of each reply."""
        self.send(*(request for request, _ in pairs))
        for request, wanted in pairs:
            reply = self.read()
            assert reply.split(" ")[0] == wanted, (request[:80], reply[:80])
        return self

    def close(self):
        self.file.close()
        self.socket.close()


def over_tcp():
    return Client(tcp=True).expect((f"AUTH {SECRET}", "+OK"))


def hello():
    client = Client(tcp=True).expect(
        ("HELLO 3", "-NOAUTH"), ("HELLO 3 AUTH default wrong", "-WRONGPASS"),
        (f"HELLO 3 AUTH other {SECRET}", "-WRONGPASS"), (f"HELLO 4 AUTH default {SECRET}", "-NOPROTO"),
        (f"HELLO 3 AUTH default {SECRET} SETNAME", "-ERR"), ("INFO", "-NOAUTH"), (f"AUTH {SECRET}", "+OK"))
    assert client.ask("HELLO")[4:6] == ["$proto", ":2"]
    for offered, wanted in ((SECRET + "\n", "+OK"), (SECRET + "x", "-WRONGPASS"), ("\n", "-WRONGPASS")):
        client = Client(tcp=True)
        client.socket.sendall(f"*2\r\n$4\r\nAUTH\r\n${len(offered)}\r\n{offered}\r\n".encode())
        assert client.read().split(" ")[0] == wanted
    client = Client(tcp=True)
    properties = client.ask(f"HELLO 3 SETNAME me AUTH default {SECRET}")
    assert list(properties) == "$server $version $proto $id $mode $role $modules".split()
    assert properties["$proto"] == ":3" and client.ask("HELLO") == properties
    client.expect(("INFO", "=txt:#"), ("ECHO x", "$x"), ("PING y", "$y"))
    assert client.ask("HELLO 2")[4:6] == ["$proto", ":2"]
    client.expect(("INFO", "$#"), ("CLIENT SETNAME me", "+OK"), ("CLIENT SETNAME", "-ERR"), ("CLIENT LIST", "-ERR"))
    Client(tcp=True).expect(("CLIENT SETNAME me", "-NOAUTH"))


def multi():
    lost = ("SET refused 1", "-ERR")
    over_tcp().expect(
        ("MULTI", "-ERR"), lost, ("EXEC", "-EXECABORT"), ("EXEC", "-ERR"),
        ("MULTI x", "-ERR"), lost, ("MULTI", "-ERR"), ("DISCARD x", "-ERR"), lost, ("DISCARD", "+OK"),
        ("SELECT 1", "-ERR"), lost, ("SELECT 0", "+OK"), ("SET refused 1 NX", "-ERR"), ("GET refused", "$"))
    Client(tcp=True).expect(("MULTI", "-NOAUTH"), ("SET refused 1", "-NOAUTH"), (f"AUTH {SECRET}", "+OK"),
                            ("EXEC", "-ERR"), ("GET refused", "$"))
    for data in (b"QUIT\r\nSET refused 1\r\n", b"*1\r\n:1\r\nSET refused 1\r\n", b"SET refused 1"):
        client = Client()
        client.socket.sendall(data)
        client.socket.shutdown(socket.SHUT_WR)
        assert len(client.file.readlines()) == data.endswith(b"\n")
    Client().expect(("GET refused", "$"))


def pipeline():
    Client().expect(*[(f"SET key {i}", "+OK") for i in range(3000)], ("GET key", "$2999"))
    words = [f"{i:050000}" for i in range(400)]  # more than the kernel's buffers hold
    for client in (Client(), over_tcp()):
        client.expect(*[(f"ECHO {word}", f"${word}") for word in words])


def half_closed():
    for client in (Client(), over_tcp()):
        client.send("SET half 0", *["APPEND half 1"] * 9, "GET half")
        client.socket.shutdown(socket.SHUT_WR)
        assert [client.read() for _ in range(12)] == ["+OK"] * 10 + ["$0111111111", ""]


def large():
    for start in (b"*1\r\n$9999999\r\n", b"*1\r\n$"):
        client = over_tcp()
        client.socket.sendall(start + b"\n" * (1 << 20))
        assert "exceeds 1 MiB" in client.read()


def unread():
    patient, greedy, word, sent = Client(), Client(), "x" * 1000000, 0
    patient.send(f"ECHO {word}")
    try:
        for sent in range(200):
            greedy.send(f"ECHO {word}")
    except ConnectionError:
        pass
    assert 128 < sent < 150, sent
    assert patient.read() == f"${word}"


def full():
    held = [over_tcp() for _ in range(256)]
    assert Client().read() == FULL
    late = Client(tcp=True)
    late.socket.sendall(f"AUTH {SECRET}\r\nSET late 1\r\n".encode())
    assert late.file.read() == FULL + "\r\n"
    held.pop().close()
    Client().expect(("GET late", "$"))


def strangers():
    early = over_tcp()
    held = [Client(tcp=True).expect(("PING", "-NOAUTH")) for _ in range(600)]
    for client in (early, Client(), over_tcp()):
        client.expect(("PING", "+PONG"))
    assert len(os.listdir(f"/proc/{PID}/fd")) < len(held)


def departed():
    """The servers are down, and the clerk starts no threads. Prints a line when they may return."""
    waiting = over_tcp()
    waiting.send("SET waiting 1")
    waiting.socket.shutdown(socket.SHUT_WR)
    for i in range(600):
        client = over_tcp() if i % 3 else Client().expect(("ECHO x", "$x"))
        client.send("GET x")
        client.close()
    last = over_tcp()
    last.send("PING")
    assert len(os.listdir(f"/proc/{PID}/task")) <= 1 + 256
    print("all have left", flush=True)
    assert (waiting.read(), last.read()) == ("+OK", "+PONG")


for check in sys.argv[4:]:
    globals()[check]()
