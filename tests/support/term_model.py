"""A drawn term of two labs, and the scores that docs/deadlines.md gives for it. term_people.py plays it."""
import math
import random
import subprocess
from dataclasses import dataclass, field
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
DAY, START = 86400, 1801526340
PARTS = ["2A", "2B", "2C", "3A", "3B"]
LABS = {"raft": range(0, 3), "kvraft": range(3, 5)}
PEOPLE = range(6)

# For each test, the number of its deadline, and the stage of Raft that passes it. STRICT is in a part that needs 2A.
STRICT = "TestStrictRefusedVote"
TESTS = {"TestInitialElection2A": (0, 0), STRICT: (0, 0), "TestBasicAgree2B": (1, 1), "TestPersist12C": (2, 2),
         "TestReElection2A": (3, 0), "TestRPCBytes2B": (4, 1)}
STAGES = [subprocess.check_output([ROOT / "tests/stages/cut.sh", "raft", part], text=True) for part in PARTS[:3]]
EMPTY = -1


def lab_of(k):
    return next(deadlines for deadlines in LABS.values() if k in deadlines)


@dataclass
class Upload:
    stage: int
    has_bug: bool
    time: int

    def passes(self, test):
        return self.stage >= TESTS[test][1] and not (test == STRICT and self.has_bug)

    def source(self):
        line = "    reply->vote_granted = grant;"
        text = STAGES[self.stage] if self.stage != EMPTY else ""
        return text.replace(line, "    reset_election_timer(rf);\n" + line) if self.has_bug else text


@dataclass
class Decision:
    people: list  # one person, or a whole team
    column: str  # "days", "points" or "score"
    number: int
    part: str = ""


@dataclass
class Deadline:
    teams: list  # of all who are in the class, each with its upload or None
    decisions: list = field(default_factory=list)

    def people(self):
        return [person for members, _ in self.teams for person in members]

    def upload_of(self, person):
        return next((upload for members, upload in self.teams if person in members), None)

    def decided(self, person, column):
        return [row for row in self.decisions if person in row.people and row.column == column]


class Term:
    """What really happened. The course carries free days from its first lab to its second."""

    def __init__(self, seed):
        self.rng = rng = random.Random(seed)
        gap = rng.choice([3, 7])
        self.due = [START + k * gap * DAY for k in range(len(PARTS))]
        self.penalty, self.grace = rng.choice([.05, .1, .2]), rng.choice([0, 15])
        self.free = {deadlines: rng.choice(days) for deadlines, days in zip(LABS.values(), [[0, 3, 3, 5], [0, 0, 2]], strict=True)}
        self.points = {test: rng.randint(5, 30) for test in TESTS}

        stays = [range(len(PARTS))] * 4 + [range(rng.randint(1, 3), len(PARTS)), range(rng.randint(1, 4))]
        self.deadlines = [self.draw_deadline(k, [p for p in PEOPLE if k in stays[p]]) for k in range(len(PARTS))]

    def draw_deadline(self, k, people):
        rng, teams = self.rng, []
        rng.shuffle(people)
        while people:
            members = sorted(people.pop() for _ in range(min(len(people), rng.choice([1, 1, 2, 3]))))
            stage = k - lab_of(k).start
            late = rng.choice([-DAY, -60, 600, DAY + 3600, 3 * DAY - 60, 5 * DAY - 60])
            upload = Upload(rng.choice([stage, stage, stage, stage - 1, EMPTY]), rng.random() < .5, self.due[k] + late)
            teams.append((members, None if teams and len(members) == 1 and rng.random() < .3 else upload))

        decisions = []
        for members, upload in teams:
            whom = [members, members[:1], members[-1:]]
            if rng.random() < .4:
                decisions.append(Decision(rng.choice(whom), "days", rng.choice([1, 2, 5]), rng.choice(["", "", "all"])))
            if rng.random() < .3:
                decisions.append(Decision(rng.choice(whom), *rng.choice([("points", -2) if upload else ("score", 3), ("score", 5)])))
        return Deadline(teams, decisions)

    # ---- The model ----

    def days_late(self, person, k):
        upload = self.deadlines[k].upload_of(person)
        extra = max((row.number for n in lab_of(k) for row in self.deadlines[n].decided(person, "days")
                     if n == k or row.part == "all"), default=0)
        return max(0, math.ceil((upload.time - 60 * self.grace - self.due[k]) / DAY) - extra) if upload else 0

    def days_before(self, person, k):
        """A lab without free days has none to pass on."""
        earlier = [n for n in range(k) if person in self.deadlines[n].people() and (n in lab_of(k) or self.free[lab_of(n)])]
        return self.days_after(person, earlier[-1]) if earlier else self.free[lab_of(k)] or self.free[lab_of(0)]

    def days_after(self, person, k):
        return max(0, self.days_before(person, k) - self.days_late(person, k))

    def score(self, person, k):
        deadline = self.deadlines[k]
        upload, given = deadline.upload_of(person), deadline.decided(person, "score")
        if not upload and not given:
            return None

        share = max(0, 1 - self.penalty * max(0, self.days_late(person, k) - self.days_before(person, k)))
        score = given[0].number if given else sum(share * self.points[t] for t in TESTS if TESTS[t][0] == k and upload.passes(t))
        return round(max(0, score + sum(row.number for row in deadline.decided(person, "points"))), 2)

    def sum(self, person, k):
        scores = [score for n in range(lab_of(k).start, k + 1) if (score := self.score(person, n)) is not None]
        return round(sum(scores), 2) if scores else None
