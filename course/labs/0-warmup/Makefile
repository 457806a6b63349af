PARTS := 0A 0B 0C 0D
NEEDS :=
include ../raftlab/lab.mk
