PARTS := kvsrv
NEEDS :=
include ../raftlab/lab.mk
