PARTS := 3A 3B
NEEDS := raft
SEEDS ?= 1
include ../raftlab/lab.mk
