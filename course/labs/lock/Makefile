PARTS := lock
NEEDS := kvsrv1
include ../raftlab/lab.mk
