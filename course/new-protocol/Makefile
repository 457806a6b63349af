# make        builds the servers and the tests
# make hunt   looks for failures, and shrinks and draws one of each kind
# make test   plays scenarios/*.json and some seeds, and writes junit.xml
# The manual is docs/protocol.md.
RAFTLAB ?= raftlab
# The servers, in C or C++. The tests are tests/*.c.
SOURCES ?= $(wildcard *.c *.cc *.cpp *.cxx)
# For the servers, as in -I../include. BUG=1 stands for -DBUG=1.
CPPFLAGS ?=
# The seeds of each test in "make test", and the options of "raftlab hunt".
SEEDS ?= 100
HUNT ?= --seeds 1000

export RAFTLAB SOURCES CC CXX CPPFLAGS CFLAGS CXXFLAGS LDLIBS BUG RACE SEEDS HUNT

# The last of the flags is raftlab's folder, which may contain spaces.
hash := \#
.PHONY: all hunt test
.NOTPARALLEL:
all hunt test:
	@flags=$$("$$RAFTLAB" flags) && "$${flags$(hash)* -isystem }/tools/kit/protocol.sh" $@
