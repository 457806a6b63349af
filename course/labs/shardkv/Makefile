PARTS := shardkv
NEEDS := raft shardctrler
include ../raftlab/lab.mk
