PARTS := shardctrler
NEEDS := raft
include ../raftlab/lab.mk
