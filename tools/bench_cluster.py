#!/usr/bin/env python3
"""make bench-cluster: puts and gets on raftlab's cluster and on a three-node etcd, in turns.

Usage: tools/bench_cluster.py [ROUNDS]       in the root; see docs/benchmarks.md

etcd is the one on the PATH, or else Debian's, which is only unpacked, because its
package would start a daemon. All data lies in build/, since /tmp may be in memory.
"""
import contextlib
import csv
import os
import re
import shutil
import socket
import statistics
import subprocess
import sys
import tempfile
import time
import urllib.request
from pathlib import Path
from typing import Callable, NamedTuple

VALUE = "v" * 16
SLOW_SYNC_MS = 8
VERBS = ("put", "get")  # in this order, so that the gets find the value


class Store(NamedTuple):
    name: str
    pids: list[int]
    call: Callable[[str, int, int], tuple[float, float]]  # verb, clients, calls -> calls/s, median ms
    loads: dict[int, int]  # clients -> calls


def run(*command: object, cwd: Path = Path(".")) -> str:
    return subprocess.run([str(word) for word in command], cwd=cwd, check=True, text=True,
                          capture_output=True, timeout=600).stdout


def wait_for(what: str, is_ready: Callable[[], object]) -> None:
    deadline = time.monotonic() + 60
    while not is_ready():
        if time.monotonic() > deadline:
            sys.exit(f"{what} did not start")
        time.sleep(0.1)


def spawn(stack: contextlib.ExitStack, command: list[str], **more: str) -> int:
    process = stack.enter_context(subprocess.Popen(
        command, env=os.environ | more, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL))
    stack.callback(process.kill)
    return process.pid


def start_raftlab(stack: contextlib.ExitStack, folder: Path, name: str, raft: str,
                  loads: dict[int, int], **more: str) -> Store:
    pid = spawn(stack, ["./raftlab", "cluster", "--dir", str(folder), "--impl", f"build/optimized/{raft}.so"], **more)
    wait_for(name, (folder / "socket").exists)
    run("redis-cli", "-s", "socket", "ping", cwd=folder)

    def call(verb: str, clients: int, count: int) -> tuple[float, float]:
        words = ["SET", "key", VALUE] if verb == "put" else ["GET", "key"]
        output = run("redis-benchmark", "-s", "socket", "--csv", "-c", clients, "-n", count, *words, cwd=folder)
        row = next(csv.DictReader(output.splitlines()[-2:]))
        return float(row["rps"]), float(row["p50_latency_ms"])

    return Store(name, [int(child) for child in run("pgrep", "-P", pid).split()], call, loads)


def find_etcd() -> str:
    found = shutil.which("etcd") or "build/etcd/usr/bin/etcd"
    if not Path(found).exists():
        if not shutil.which("apt-get"):
            sys.exit("put etcd on your PATH; conda-forge has it, for example")
        Path("build/etcd").mkdir(exist_ok=True)
        run("sh", "-c", "apt-get download etcd-server && dpkg-deb -x ./*.deb .", cwd=Path("build/etcd"))
    return found


def metric(url: str, name: str) -> float:
    """0 while that member does not answer."""
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"{url}/metrics", timeout=60) as page:
            found = re.search(rf"^{name} (\S+)", page.read().decode(), re.MULTILINE)
    except OSError:
        return 0
    return float(found[1]) if found else 0


def start_etcd(stack: contextlib.ExitStack, folder: Path, loads: dict[int, int]) -> Store:
    etcd = find_etcd()
    with contextlib.ExitStack() as sockets:
        ports = [sockets.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(6)]
    urls = [f"http://127.0.0.1:{port}" for port in ports]
    members = ",".join(f"m{i}={urls[3 + i]}" for i in range(3))
    pids = [spawn(stack, [etcd, f"--name=m{i}", f"--data-dir={folder}/etcd-{i}", f"--initial-cluster={members}",
                          f"--listen-client-urls={urls[i]}", f"--advertise-client-urls={urls[i]}",
                          f"--listen-peer-urls={urls[3 + i]}", f"--initial-advertise-peer-urls={urls[3 + i]}"])
            for i in range(3)]
    # A PutRequest and a RangeRequest of etcd's rpc.proto. The latter is linearizable by default.
    requests = {"put": ("Put", b"\x0a\x03key\x12\x10" + VALUE.encode()), "get": ("Range", b"\x0a\x03key")}

    def leaders() -> list[str]:
        return [url for url in urls[:3] if metric(url, "etcd_server_is_leader")]

    def call(verb: str, clients: int, count: int) -> tuple[float, float]:
        wait_for("etcd", leaders)
        leader, log = leaders()[0], folder / "latencies"
        log.unlink(missing_ok=True)
        method, request = requests[verb]
        (folder / "request").write_bytes(b"\0" + len(request).to_bytes(4, "big") + request)
        answered = rf'grpc_server_handled_total{{grpc_code="OK",grpc_method="{method}",\S+'
        before = metric(leader, answered)
        run("h2load", "-c", clients, "-n", count, "-d", folder / "request", "--log-file", log,
            "-H", "content-type: application/grpc", "-H", "te: trailers", f"{leader}/etcdserverpb.KV/{method}")
        # An error of gRPC has the status 200, too.
        if metric(leader, answered) - before != count:
            sys.exit(f"etcd has not answered every {verb}")
        calls = [(int(row[0]), int(row[2])) for row in map(str.split, log.read_text().splitlines())]
        took_us = max(began + took for began, took in calls) - min(began for began, _ in calls)
        return count * 1e6 / took_us, statistics.median(took for _, took in calls) / 1000

    wait_for("etcd", leaders)
    return Store("etcd " + run(etcd, "--version").split()[2], pids, call, loads)


def cpu_us(store: Store) -> float:
    fields = [Path(f"/proc/{pid}/stat").read_text().rsplit(")")[-1].split() for pid in store.pids]
    return sum(int(row[11]) + int(row[12]) for row in fields) * 1e6 / os.sysconf("SC_CLK_TCK")


def measure(stores: list[Store], verb: str, rounds: int) -> None:
    """The first store is the measure for those with the same load."""
    results: dict[tuple[str, int], list[tuple[float, float, float]]] = {}
    for _ in range(rounds):
        for clients in sorted({clients for store in stores for clients in store.loads}):
            for store in (store for store in stores if clients in store.loads):
                before, count = cpu_us(store), store.loads[clients]
                rate, median_ms = store.call(verb, clients, count)
                results.setdefault((store.name, clients), []).append(
                    (rate, median_ms, (cpu_us(store) - before) / count))
    print(f"{'':30} clients   {verb}s/s  median ms  CPU µs/{verb}  {verb}s/s against etcd in each round")
    for store in stores:
        for clients in store.loads:
            rows = results[store.name, clients]
            rate, median_ms, cpu = (statistics.median(row[i] for row in rows) for i in range(3))
            pairs = zip(rows, results.get((stores[0].name, clients), [])) if store is not stores[0] else []
            ratios = " ".join(f"{ours[0] / theirs[0]:.2f}" for ours, theirs in pairs)
            print(f"{store.name:30} {clients:7} {rate:8.0f} {median_ms:10.2f} {cpu:11.0f}  {ratios}")
    print(f"Medians of {rounds} rounds; the load average is {os.getloadavg()[0]:.1f}.")


def main() -> None:
    with contextlib.ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory(dir="build"))).resolve()
        run("cc", "-D_GNU_SOURCE", "-shared", "-fPIC", "-o", folder / "slow.so", "tests/e2e/watched_disk.c")
        loads = {1: 500, 32: 6400}
        stores = [
            start_etcd(stack, folder, loads),
            start_raftlab(stack, folder / "core", "raftcore, queued writes", "raftcore-queued", loads),
            start_raftlab(stack, folder / "plain", "reference", "raft", {1: 500, 8: 2000, 32: 2000, 64: 2000}),
            start_raftlab(stack, folder / "slow", f"reference, syncs {SLOW_SYNC_MS} ms slower", "raft", {16: 320, 64: 640},
                          LD_PRELOAD=str(folder / "slow.so"), DISK_SYNC_MS=str(SLOW_SYNC_MS)),
        ]
        for verb in VERBS:
            measure(stores, verb, int(sys.argv[1]) if len(sys.argv) > 1 else 3)


if __name__ == "__main__":
    try:
        main()
    except subprocess.CalledProcessError as error:
        sys.exit(f"{error}\n{error.stderr}")
