"""The scenarios into which fair_demands.py puts faults: each demand, in each kind of scenario."""
from dataclasses import dataclass, field


def do(word, **keys):
    return {"do": word, **keys}


@dataclass
class Frame:
    """A scenario is `begin`, the faults with `work` among them, and `end`."""
    name: str
    kind: str
    head: dict
    begin: list
    work: list
    end: list
    without: set = field(default_factory=set)  # steps that the lab lacks, or need not tolerate
    servers: tuple = (0, 1, 2)  # that faults may strike
    options: tuple = ()


CRASHES = {"crash", "restart", "start", "crash_at"}
UNSHARDED = {"outage"}
NO_CLERKS = UNSHARDED | {"reach"}
NO_RAFT = UNSHARDED | {"slow_apply"}

OFFERS = [do("offer", server=i, value="a") for i in range(3)]
SUBMISSIONS = [do("submit", server=i, value="a") for i in range(3)]
APPEND = [do("append", clerk=1, key="k", value="a")]
PUT = [do("put_version", clerk=1, key="k", value="a", version=0)]
ADDITIONS = [do("call", server=i, method="Add", args={"value": 1}) for i in range(3)]
MOVE = [do("fill", clerk=1, shard=0, keys=2), do("move_shard", clerk=0, shard=0, group=2)]
ANSWERS = "an answer to each call"


def like(name, test, work, what, without, **more):
    return Frame(name, "like", {"like": test}, [], work, [do("demand", what=what)], without, **more)


def episode(lab, test, without, **more):
    return Frame(f"{lab}-settle", "like", {"lab": lab, "like": test}, [do("episode")], [do("work")], [do("settle")],
                 without | NO_RAFT | NO_CLERKS, **more)


def sharded(name, test, demand, servers):
    return Frame(name, "like", {"like": test, "first_groups": [1]}, [], MOVE, [demand], servers=tuple(servers))


def timed(name, **head):
    return Frame(name, "timed", {"servers": 3, **head}, [do("load", ms=300)], [], [do("demand", what="progress")])


def steered(name, end, without, options=(), **head):
    return Frame(name, "steered", {"servers": 3, **head}, [do("elect", server=0, **{"with": [1, 2]})],
                 [do("offer", command="a", may_refuse=True), do("wait", ms=1000)], end, without, options=options)


QUEUED = ("--impl", "build/plain/raftcore-queued.so")
AGREE = [do("agree", command="z", **{"with": [0, 1, 2]})]
CATCH_UP = [do("catch_up", command="z", **{"with": [1, 2]})]
# docs/scenario-reference.md: "agree" leaves links and slow parts as they are, and restarts no server.
OUTLAST_AGREE = {"link", "links", "partition", "slow", "crash", "crash_at"}

FRAMES = [
    like("raft-progress", "TestBasicAgree2B", OFFERS, "progress", NO_CLERKS),
    like("raft-leader", "TestBasicAgree2B", OFFERS, "a leader", NO_CLERKS),
    like("members-progress", "TestMembersRounds", OFFERS, "progress", NO_CLERKS, servers=tuple(range(5))),
    like("kvraft-progress", "TestRoundsService", APPEND, "progress", UNSHARDED),
    like("kvraft-answers", "TestRoundsService", APPEND, ANSWERS, UNSHARDED),
    like("kvraft1-answers", "TestRoundsKVRaft1", PUT, ANSWERS, UNSHARDED),
    like("rsm-answers", "TestRoundsRSM", SUBMISSIONS, ANSWERS, NO_CLERKS),
    Frame("gossip-convergence", "like", {"lab": "gossip", "like": "TestCounterRounds"}, [], ADDITIONS,
          [do("demand", what="convergence")], NO_RAFT | NO_CLERKS),
    episode("paxos", "TestPaxosEpisodeThree", CRASHES),
    episode("gossip", "TestCounterRounds", set()),
    episode("txn", "TestTxnEpisodeOne", set()),
    Frame("shardkv-shard", "like", {"like": "TestRoundsShardSingles"}, [do("join", clerk=0, groups=[1], **{"await": True})],
          APPEND, [do("demand_shard", shard=0)], servers=tuple(range(4))),
    sharded("shardkv-keys", "TestRoundsShardTriples", do("demand_keys"), range(7)),
    # Server 0 of shardkv1 saves nothing.
    sharded("shardkv1-move", "TestRoundsShardKV1", do("demand_move", shard=0, minority="down"), range(1, 7)),
    timed("timed-raft"),
    timed("timed-members", voters=[0, 1, 2]),
    timed("timed-kvraft", service="kvraft"),
    steered("steered-agree", AGREE, OUTLAST_AGREE | {"disk"}),
    steered("steered-catch-up", CATCH_UP, {"disk"}),
    steered("steered-settle", [do("settle")], {"disk"}, voters=[0, 1, 2]),
    steered("queued-agree", AGREE, OUTLAST_AGREE, QUEUED),
    steered("queued-catch-up", CATCH_UP, set(), QUEUED),
    steered("queued-settle", [do("settle")], set(), QUEUED, voters=[0, 1, 2]),
    # Such a scenario always ends by reading every key.
    Frame("groups", "groups", {"servers": 3, "groups": 2}, [do("join", group=1), do("join", group=2)],
          [do("write", shard=0, command="a")], [], servers=tuple(range(9))),
]
