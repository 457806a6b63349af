"""Compares a screen of `why` with what gdb sees in the same run of the plain build.

Usage: SCREEN=FILE gdb -batch -x tests/support/gdb_witness.py --args raftlab debug --no-gdb TEST --seed N --impl PLUGIN

It prints a line for each claim, which begins with "holds", "FALSE" or "unchecked", and exits with 1 unless some
claim holds and none is false. With FENCE=0 or FENCE=1, the run has guard pages on that side of each block.

The place at which a run has ended is checked exactly: each line must have run in a call that is still open, with
those values. Elsewhere a line must have run, and have had its values, at some time.
"""
from __future__ import annotations

import os
import re
from dataclasses import dataclass, field
from typing import Iterator, Optional

import gdb

HITS_MAX = 3000  # of a line whose values are still sought
VALUE = re.compile(r"(.+?) (is|becomes|has length|has room for) (\S+)$")


@dataclass
class Quote:
    function: str
    file: str
    line: int  # 0: the heading of the function, with its arguments
    is_exact: bool
    text: str = ""
    values: list[tuple[str, ...]] = field(default_factory=list)
    hits: int = 0
    seen: dict[tuple[str, ...], bool] = field(default_factory=dict)  # the values that gdb could read


# ---- The screen ----

def read_screen(text: str) -> tuple[list[Quote], str]:
    """Returns the quotes, and the sentence about the end of the run."""
    quotes: list[Quote] = []
    function = file = sentence = ending = ""

    for row in text.splitlines():
        code = re.fullmatch(r"[> ] *(?:\.\.)?(\d*) \| (.*)", row)
        if heading := re.fullmatch(r" +in (.*)\(\), (\S+):(.*)", row):
            function, file, rest = heading.groups()
        elif not code:
            sentence = row if re.match(r"\S|  \S", row) else f"{sentence} {row.strip()}"
            continue

        is_exact = bool(re.search(r" at line \d+.*:$", sentence))
        ending = sentence if is_exact else ending
        if heading or code[1]:
            quotes.append(Quote(function, file, 0 if heading else int(code[1]), is_exact))
        statement, _, values = (rest if heading else code[2]).partition("// ")
        quotes[-1].text += statement.strip()
        quotes[-1].values += [found.groups() for each in values.split(", ") if (found := VALUE.match(each))]
    return quotes, ending


# ---- Values ----

def variables_of(frame: gdb.Frame) -> Iterator[gdb.Symbol]:
    block = frame.block()
    while block and not block.is_static:
        yield from (symbol for symbol in block if symbol.is_variable or symbol.is_argument)
        block = block.superblock


def has_value(expression: str, verb: str, shown: str) -> Optional[bool]:
    """None: gdb cannot tell."""
    try:
        value = gdb.parse_and_eval(expression)
        kind = value.type.strip_typedefs().code
        if verb == "has length":
            ends = f"({expression})._M_impl._M_finish - ({expression})._M_impl._M_start"
            return int(gdb.parse_and_eval(f"{expression}_count" if kind == gdb.TYPE_CODE_PTR else ends)) == int(shown)
        if verb == "has room for":
            return value.type.range()[1] + 1 == int(shown) if kind == gdb.TYPE_CODE_ARRAY else None
        if verb == "becomes" or not re.fullmatch(r"-?\w+", shown) or re.fullmatch(r"freed|nothing|c\d+", shown):
            return None
        if shown == "NULL" or shown.lstrip("-").isdecimal():
            return int(value) == (0 if shown == "NULL" else int(shown))
        return str(value).split("::")[-1] == shown
    except gdb.error:
        return None


def look(quote: Quote, frame: gdb.Frame) -> dict[tuple[str, ...], Optional[bool]]:
    """Outside a crash, a name is relative to some struct of the server, and may have lost its beginning."""
    frame.select()
    roots = [""] if quote.is_exact else [f"{symbol.name}->" for symbol in variables_of(frame)
                                         if re.fullmatch(r"(const )?struct (raft|kv_server|server) \*", str(symbol.type))]
    found = {}
    for name, verb, shown in quote.values:
        answers = {has_value(root + name, verb, shown) for root in roots} - {None}
        found[name, verb, shown] = any(answers) if answers else None
    return found


# ---- The run ----

calls: dict[tuple[str, int], dict[int, dict]] = {}  # what each call of a function had at each line


def call_of(function: str, frame: gdb.Frame) -> tuple[str, int]:
    return function, int(frame.read_register("fp"))


class Entry(gdb.Breakpoint):
    def stop(self) -> bool:
        calls.pop(call_of(self.location, gdb.newest_frame()), None)
        return False


class Line(gdb.Breakpoint):
    quote: Quote

    def stop(self) -> bool:
        quote, frame = self.quote, gdb.newest_frame()
        quote.hits += 1
        found = look(quote, frame)
        if quote.is_exact:
            calls.setdefault(call_of(quote.function, frame), {})[quote.line] = found
            return False

        for value, holds in found.items():
            if holds is not None:
                quote.seen[value] = quote.seen.get(value, False) or holds
        return all(quote.seen.values()) or quote.hits == HITS_MAX


def run_to_end(quotes: list[Quote]) -> None:
    for command in ("set breakpoint pending on", "set confirm off", "handle all nostop noprint pass", "tbreak lab_test_run", "run"):
        gdb.execute(command, to_string=True)
    if "FENCE" in os.environ:
        gdb.execute(f"call sim_fence_heaps({int(os.environ['FENCE'])})")

    for function in {quote.function for quote in quotes if quote.is_exact and " " not in quote.function}:
        Entry(function, internal=True)
    lines = []
    for quote in (quote for quote in quotes if quote.line):
        lines.append(Line(f"{quote.file}:{quote.line}", internal=True))
        lines[-1].quote, lines[-1].silent = quote, True

    # A line that stops the run has shown all that it can.
    end = gdb.Breakpoint("run_ends", internal=True)
    gdb.events.stop.connect(lambda event: [setattr(each, "enabled", False) for each in getattr(event, "breakpoints", [])])
    while end.enabled:
        gdb.execute("continue", to_string=True)


def open_frames() -> Iterator[gdb.Frame]:
    frame = gdb.newest_frame()
    while frame:
        if frame.find_sal().symtab:
            yield frame
        frame = frame.older()


# ---- Claims ----

Claim = tuple[str, Optional[bool]]


def claims_of_turn(quote: Quote) -> Iterator[Claim]:
    if quote.line:
        yield "has run", quote.hits > 0
    for value in quote.values:
        # Before a loop's first round, and after too many hits, gdb has not seen every value.
        is_blind = quote.hits == HITS_MAX or quote.text.startswith(("for", "while"))
        yield " ".join(value), quote.seen.get(value) or (None if is_blind else quote.seen.get(value))


def claims_of_end(quote: Quote, is_last: bool) -> Iterator[Claim]:
    def is_its(frame: gdb.Frame) -> bool:
        name = "operator()" if quote.function == "a lambda" else quote.function
        return frame.find_sal().symtab.filename.endswith(quote.file) and re.search(rf"(^|::){re.escape(name)}(\(|<|$)", frame.name())

    frame = next(filter(is_its, open_frames()), None)
    if not frame:
        yield "is an open call", False
        return

    before = calls.get(call_of(quote.function, frame), {}).get(quote.line)
    if quote.line:
        yield "has run in the open call", before is not None

    # gdb stops before a line, and so not in the later rounds of a loop's head.
    for value, now in look(quote, frame).items():
        then = (before or {}).get(value)
        if not quote.line or is_last:
            yield " ".join(value), then or now
        else:
            yield " ".join(value), (then or now or None) if quote.text.startswith(("for", "while")) else then


def claims_of_message(members: str) -> Iterator[Claim]:
    """Some variable of an open call must hold the numbers of the message in hand."""
    numbers = re.findall(r"(\w+):(-?\d+|true|false)(?=,|$)", members)
    for frame in open_frames():
        frame.select()
        for path in (symbol.name + inner for symbol in variables_of(frame) for inner in ("", ".args")):
            if all(has_value(f"{path}.{name}", "is", shown) for name, shown in numbers):
                yield f"{path} is {{{members}}}", True if numbers else None
                return
    yield f"some variable is {{{members}}}", False


def main() -> int:
    with open(os.environ["SCREEN"]) as screen:
        quotes, ending = read_screen(screen.read())
    run_to_end(quotes)

    answers = []
    for quote, following in zip(quotes, [*quotes[1:], None]):
        is_last = not following or following.function != quote.function or not following.is_exact
        claims = claims_of_end(quote, is_last) if quote.is_exact else claims_of_turn(quote)
        answers += [(f"{quote.function}(), {quote.file}:{quote.line}: {claim}", holds) for claim, holds in claims]
    for members in re.findall(r"\{(.*?)\}", ending)[:1]:
        answers += claims_of_message(members)

    for claim, holds in answers:
        print("unchecked" if holds is None else "holds" if holds else "FALSE", claim)
    verdicts = {holds for _, holds in answers}
    return 0 if True in verdicts and False not in verdicts else 1


# gdb ends with 0 after an exception in its script.
status = 2
try:
    status = main()
except Exception as error:
    print("FALSE the witness has failed:", repr(error))
gdb.execute(f"quit {status}")
