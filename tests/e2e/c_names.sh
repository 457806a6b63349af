#!/usr/bin/env bash
# Each function or macro that the manual offers to users compiles against the public
# headers (tools/docs/c_names.py). Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh

holds 'the public headers declare each name that the manual offers' tools/docs/c_names.py

# In this order: public, a macro, of the C library, internal, and only a member of a struct.
printf "\`%s()\`\n" raft_start REQUIRE nanosleep set_long_stalls is_leader >"$scratch/page.md"
expect 1 'page.md:4: .* set_long_stalls$' tools/docs/c_names.py "$scratch/page.md"
has 'page.md:5: .* is_leader$'
has_no 'page.md:[123]:'

facts_end
