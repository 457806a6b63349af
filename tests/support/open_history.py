#!/usr/bin/python3
"""Prints a history of one key in which many operations time out, as in Jepsen's tests.

Half of the open operations take effect, some long after their timeout. A read ends the history.
"""
import argparse
import json
import random

CHANGES = {
    "set": ["add"], "list": ["append"], "counter": ["add"], "queue": ["enqueue"],
    "register": ["write", "cas"], "kv": ["put", "append", "append", "append"], "versioned": ["put"],
    "mutex": ["acquire"], "lock": ["acquire"], "registers": ["txn"],
}
READS = {"queue": "dequeue", "kv": "get", "versioned": "get", "registers": "txn"}
NOBODY = 999999


class Copy:
    """The single copy on which operations take effect."""

    def __init__(self, model):
        self.model, self.items, self.version = model, [], 0

    def last(self, nil=None):
        return self.items[-1] if self.items else nil

    def read(self, op):
        if op["f"] == "dequeue":
            op["value"] = self.items.pop(0) if self.items else None
        elif op["f"] == "txn":
            op["value"] = [["r", "x", list(self.items)]]
        elif self.model == "versioned":
            op.update(value=self.last(""), version=self.version)
        elif self.model == "kv":
            op["value"] = "".join(self.items)
        elif self.model == "counter":
            op["value"] = sum(self.items)
        elif self.model == "set":
            op["value"] = list(dict.fromkeys(self.items))
        else:
            op["value"] = self.last() if self.model == "register" else list(self.items)

    def allows(self, op):
        if op["f"] in ("acquire", "release"):
            return self.items == ([] if op["f"] == "acquire" else [op["value"]])
        if op["f"] == "cas":
            return op["expected"] == self.last()
        return op.get("version", self.version) == self.version

    def change(self, op):
        if op["f"] in ("put", "write", "cas", "release"):
            self.items = []
        if op["f"] != "release":
            self.items.append(op["value"][0][2] if op["f"] == "txn" else op["value"])
        self.version += 1


def request(options, draw, copy, number, client):
    model = options.model
    op = {"f": draw.choice(CHANGES[model]), "value": draw.randint(1, options.values) if options.values else number}
    if model in ("mutex", "lock"):  # whoever finds it held releases it, as a lease would
        op = {"f": "release", "value": copy.last()} if copy.items else {"f": "acquire", "value": client}
    elif draw.random() < options.reads:
        return {"f": READS.get(model, "read"), "value": [["r", "x", None]] if model == "registers" else None, "reads": True}
    elif op["f"] == "cas":
        op["expected"] = copy.last()
    elif model == "registers":
        op["value"] = [["append", "x", op["value"]]]
    elif model in ("kv", "versioned"):
        op["value"] = f"<{op['value']}>"
    if model == "versioned":
        op["version"] = copy.version
    return op


def take_effect(options, copy, op, is_due):
    """Return whether the fault is over."""
    op["done"] = True
    if op.get("reads"):
        copy.read(op)
    elif not copy.allows(op):
        op["failed"] = True
    elif is_due and options.fault in ("lost", "frozen") and not op["open"]:
        return options.fault == "lost"
    else:
        copy.change(op)
        if is_due and options.fault == "alien":
            copy.items.append(f"<{NOBODY}>" if isinstance(op["value"], str) else NOBODY)
            return True
    return False


def simulate(options):
    """Return the operations, with times that count events."""
    draw, copy = random.Random(options.seed), Copy(options.model)
    ops, pending, late = [], {}, []
    now, owed, planted = 0, 0, False
    timeouts = set(draw.sample(range(options.ops), options.open))
    while len(ops) < options.ops or pending:
        now += 1
        if late and draw.random() < 0.02:
            take_effect(options, copy, late.pop(draw.randrange(len(late))), False)

        client = draw.randrange(options.clients)
        op = pending.get(client)
        if op is None and len(ops) < options.ops:
            op = pending[client] = request(options, draw, copy, len(ops), client)
            owed += len(ops) in timeouts
            op.update(client=client, call=now, open=owed > 0 and (not op.get("reads") or op["f"] == "dequeue"))
            owed -= op["open"]
            ops.append(op)
        elif op and op["open"]:
            pending.pop(client)["end"] = now
            fate = draw.random()
            if fate < 0.4:
                take_effect(options, copy, op, False)
            elif fate < 0.5:
                late.append(op)
        elif op and not op.get("done"):
            planted |= take_effect(options, copy, op, not planted and len(ops) > options.at * options.ops)
        elif op:
            pending.pop(client)["end"] = now

    options.reads = 1
    last = request(options, draw, copy, len(ops), 0) | {"client": 0, "call": now + 1, "end": now + 2, "open": False}
    take_effect(options, copy, last, False)
    return ops + [last]


def edn(value):
    if isinstance(value, list):
        return "[" + " ".join(f":{v}" if isinstance(v, str) else edn(v) for v in value) + "]"
    return "nil" if value is None else json.dumps(value)


def print_edn(model, ops):
    events = []
    for op in ops:
        value = [op["expected"], op["value"]] if op["f"] == "cas" else None if model == "mutex" else op["value"]
        asked = value if not op.get("reads") else [["r", "x", None]] if op["f"] == "txn" else None
        end = "info" if op["open"] else "fail" if op.get("failed") else "ok"
        events += [(op["call"], op, "invoke", asked), (op["end"], op, end, asked if op["open"] else value)]

    key = ':key "x", ' if model == "kv" else ""
    for _, op, kind, value in sorted(events, key=lambda event: event[0]):
        text = "#{" + edn(value)[1:-1] + "}" if model == "set" and isinstance(value, list) else edn(value)
        print(f"{{:process {op['client']}, :type :{kind}, :f :{op['f']}, {key}:value {text}}}")


def print_versioned(ops):
    """Only raftlab's own format has this model."""
    print(json.dumps({"history": "raftlab", "version": 1, "model": "versioned"}))
    for op in ops:
        line = {name: op[name] for name in ("client", "call", "f", "value", "version")} | {"key": "x"}
        if not op["open"]:
            line |= {"return": op["end"]} | ({"outcome": "mismatch"} if op.get("failed") else {})
        print(json.dumps(line))


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("model", choices=CHANGES)
    parser.add_argument("--ops", type=int, default=1000)
    parser.add_argument("--open", type=int, default=100)
    parser.add_argument("--clients", type=int, default=5)
    parser.add_argument("--reads", type=float, default=0.3, help="their share of the operations")
    parser.add_argument("--values", type=int, default=0, help="draw from so many; 0: each change has its own")
    parser.add_argument("--fault", choices=["lost", "frozen", "alien"],
                        help="one acknowledged change has no effect, or all later ones, or a value appears that nobody wrote")
    parser.add_argument("--at", type=float, default=0.5, help="the share of the history before the fault")
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args()

    ops = simulate(options)
    if options.model == "versioned":
        print_versioned(ops)
    else:
        print_edn(options.model, ops)


if __name__ == "__main__":
    main()
