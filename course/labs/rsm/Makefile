PARTS := RSM
NEEDS := raft
include ../raftlab/lab.mk
