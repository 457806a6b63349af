PARTS := 2A 2B 2C 2D
NEEDS :=
include ../raftlab/lab.mk
