PARTS := 3A 3B
NEEDS := raft
include ../raftlab/lab.mk
