# The program of handouts and autograders.

# The program that leaves the house is the framework alone. tools/kit/kit.sh adds the
# chosen tests, and the files that differ: course/README.md.
KIT_LAYERS := base sim labrpc persister raftapi lincheck tester
KIT_OMIT   := labs/%.o cluster/scenario/load.o \
              $(patsubst %,cli/cmd_%.o,bench datadriven mutants new)
handout autograder kit-program: export KIT_OBJECTS = $(filter-out \
    $(addprefix build/plain/tester/,$(KIT_OMIT)),\
    $(filter $(KIT_LAYERS:%=build/plain/%/%),$(host_plain)))
handout autograder kit-program: export KIT_CC = $(CC) $(HOST)
handout autograder kit-program: export KIT_LIBS = $(LDFLAGS) -Wl,-z,now,--as-needed \
    -Wl,--dynamic-list=build/plain/exports.list $(LIBS)

# For tools/kit/handout.sh, in the tree of a cross-build.
.PHONY: kit-program
kit-program: build/plain/raftlab
	@tools/kit/kit_link.sh "$$KIT_SOURCES" "$$KIT_FOLDER"
