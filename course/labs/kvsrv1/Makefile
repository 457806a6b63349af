PARTS := kvsrv1
NEEDS :=
include ../raftlab/lab.mk
