PARTS := kvraft1
NEEDS := raft rsm
include ../raftlab/lab.mk
