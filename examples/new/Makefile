# make 2A           run a part: 2A, 2B, 2C, 2D, or strict; SEEDS=100
# make race         look for data races in part 2A; PART=2B
# make run          play a scenario: what-if.json; SCENARIO=mine.json
# make replay       repeat the last failure, with its log; TEST=TestBackup2B SEED=7
# make debug        a run in gdb, stopped where it fails; TEST=TestBackup2B SEED=7
# make grade        points for all parts
# make 2A RAFT=election      the same with election.c instead of raft.c
RAFTLAB ?= raftlab
RAFT    ?= raft
FILES   ?= $(RAFT).c

SEEDS ?= 20
PART  ?= 2A
SEED  ?= 1

$(RAFT).so: $(FILES) $(wildcard *.h) Makefile
	$(CC) $$($(RAFTLAB) flags) -o $@ $(FILES)

$(RAFT)-race.so: $(FILES) $(wildcard *.h) Makefile
	$(CC) $$($(RAFTLAB) flags --race) -O1 -o $@ $(FILES)

2A 2B 2C 2D strict contract swarm: $(RAFT).so
	$(RAFTLAB) test $@ --impl ./$< --seeds $(SEEDS)

race: $(RAFT)-race.so
	$(RAFTLAB) test $(PART) --race --impl ./$< --seeds $(SEEDS)

run: $(RAFT).so
	$(RAFTLAB) run $(or $(SCENARIO),what-if.json) --impl ./$< --seeds $(SEEDS)

replay: $(RAFT).so $(wildcard $(RAFT)-race.so)
	$(RAFTLAB) replay $(if $(TEST),$(TEST) --seed $(SEED) --impl ./$<) --log all

debug: $(RAFT).so
	$(RAFTLAB) debug $(or $(TEST),TestInitialElection2A) --seed $(SEED) --impl ./$<

grade: $(RAFT).so
	$(RAFTLAB) grade --impl ./$< --race-impl $(RAFT).c

clean:
	rm -f *.so report.json

.PHONY: 2A 2B 2C 2D strict contract swarm race run replay debug grade clean
