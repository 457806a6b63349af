#!/usr/bin/env bash
# With an old compiler, each job that needs a new one stops at once with one message. This script
# follows that message, which needs micromamba and the network, and tries the new compiler.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL

old=$scratch/old-gcc
printf '#!/bin/sh\nexec cc -U__clang_major__ -U__GNUC__ -D__GNUC__=15 "$@"\n' >"$old" && chmod +x "$old"

# stops <command...>: apart from make's last words, it prints the message and nothing else.
stops() {
    expect 2 'needs GCC 16 or clang 22' env CC="$old" "$@"
    grep -v '^make: ' "$out" >"$scratch/said"
    holds 'and says nothing else' diff "$scratch/message" "$scratch/said"
}

# A copy, because make check forgets the results of the checkout in which it runs.
mkdir "$scratch/tree" && cp -R Makefile tools "$scratch/tree" || exit 2
for entry in "$PWD"/*; do
    [[ $entry == */build || $entry == */raftlab || -e $scratch/tree/${entry##*/} ]] || ln -s "$entry" "$scratch/tree"
done
"$scratch/tree/tools/kit/needs_compiler.sh" "$old" 2>"$scratch/message"
for goal in all grade check handout autograder install; do
    stops env -C "$scratch/tree" make $goal
done

tools/kit/needs_compiler.sh "$old" 2>"$scratch/message"
for command in handout autograder; do
    stops "$lab" $command "$scratch/$command"
    holds 'and writes nothing' test ! -e "$scratch/$command"
done

mkdir "$scratch/bin" && ln -s -t "$scratch/bin" "$(type -P bash)" "$(type -P dirname)" "$(type -P realpath)" "$(type -P uname)"
expect 2 '^ +tar .* bin/micromamba$' env PATH="$scratch/bin" tools/kit/needs_compiler.sh gcc
expect 2 'micromamba is not in PATH' env PATH="$scratch/bin" tools/toolchain.sh "$scratch/none"

needs micromamba 'the compiler of tools/toolchain.sh' || facts_exit

# ---- Another GCC 16 would hide these faults ----

new=$scratch/toolchain
sed -n "s|~/|$scratch/|g; s/^    //p" "$scratch/message" >"$scratch/steps"
echo "tools/kit/needs_compiler.sh gcc && command -v gcc" >>"$scratch/steps"
expect 0 "^$new/bin/gcc\$" bash -e "$scratch/steps"

echo 'int main(void) { return 0; }' >"$scratch/main.c"
printf '#include <iostream>\nint main() { std::cout << "runs"; }\n' >"$scratch/main.cpp"

# Only our own programs and plug-ins leave the machine.
for options in '' '-shared -fPIC' '-shared -fPIC -fsanitize=thread -nodefaultlibs -lc'; do
    # shellcheck disable=SC2086 # a list of words
    holds "gcc $options links" "$new/bin/gcc" -o "$scratch/main" "$scratch/main.c" $options
    expect 0 'Dynamic section' readelf -d "$scratch/main"
    has_no 'R(UN)?PATH'
done

for command in 'g++ main.cpp' 'gcc -fsanitize=address main.c' 'gcc -fsanitize=undefined -Wl,--no-as-needed main.c'; do
    # shellcheck disable=SC2086 # likewise
    holds "$command links" env -C "$scratch" "$new"/bin/$command -o main
    expect 0 "lib(stdc..|asan|ubsan).so.* => $new/" ldd "$scratch/main"
done
facts_end
