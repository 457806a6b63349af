PARTS := 5A 5B 5C
NEEDS := raft rsm kvsrv1
include ../raftlab/lab.mk
