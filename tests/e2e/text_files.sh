#!/usr/bin/env bash
# Each file that users type gives the same result however an editor saved it, and
# a file past its format's limit is refused in one sentence, even with little memory.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh

# saved_as <form>: copies standard input to standard output in that form.
saved_as() {
    case $1 in
    clean) cat ;;
    bom) printf '\xef\xbb\xbf' && cat ;;
    crlf) sed 's/$/\r/' ;;
    cr) tr '\n' '\r' ;;
    spaces) sed 's/$/ \t/' ;;
    utf16le) printf '\xff\xfe' && sed 's/$/\r/' | iconv -f UTF-8 -t UTF-16LE ;;
    utf16be) iconv -f UTF-8 -t UTF-16BE ;;
    esac
}

# same_in_each_form <file> <status> <regular expression> <arguments before the file...>
same_in_each_form() {
    local form file=$scratch/saved.${1##*.}
    for form in clean bom crlf cr spaces utf16le utf16be; do
        saved_as $form <"$1" >"$file"
        "$lab" "${@:4}" "$file" >"$out" 2>&1
        status=$?
        sed -i -E 's/[0-9.]+ (m?s|runs.s)\b/TIME/g' "$out"
        [ $form != clean ] || cp "$out" "$scratch/clean"
        [ $status = "$2" ] && grep -qE -- "$3" "$out" && diff -b "$out" "$scratch/clean" >&2
        fact "$4 reads ${1##*/} saved as $form" $?
    done
}

capped() { (ulimit -v "${cap_kib:-1000000}" && exec "$lab" "$@"); }

# refuses_more <limit> <ending> <arguments before the file...>
refuses_more() {
    truncate -s 3G "$scratch/zeros.$2"
    expect 2 "zeros.$2: the file is larger than $1, the limit for" \
        capped "${@:3}" "$scratch/zeros.$2"
}

cat >"$scratch/rubric.json" <<'END'
{"parts": [{"name": "2A: Élections & <terms>", "seeds": 1,
            "tests": [{"test": "TestInitialElection2A", "name": "Première"}]}]}
END
same_in_each_form "$scratch/rubric.json" 0 '^2A: Élections & <terms> .* Première$' rubric
"$lab" grade --rubric "$scratch/rubric.json" --out "$scratch/graded" >"$out" 2>&1
holds 'JUnit escapes the name of a part' \
    grep -r 'classname="2A: Élections &#38; &#60;terms&#62;"' "$scratch/graded"
sed -i 's/terms/\\n/' "$scratch/rubric.json"
shows 2 'parts.0..name: must be at most 64 bytes' rubric "$scratch/rubric.json"
shows 2 'the file is empty; a rubric is' rubric /dev/null
refuses_more '1 MiB' json rubric

same_in_each_form tester/labs/scenarios/TestStrictOwnVote.json 0 '1 passed' run
refuses_more '256 KiB' json run

for history in json-kv-bad.jsonl edn-types-bad.edn jepsen-named-client-bad.txt; do
    same_in_each_form tests/data/histories/$history 1 'not-linearizable' lincheck
done
refuses_more '1024 MiB' edn lincheck
expect 2 'not enough memory to read the file .the limit for a history' capped lincheck /dev/zero
{ printf '{"a": [' && yes '{},' | tr -d '\n' | head -c 9M; } >"$scratch/wide.json"
expect 2 'wide.json:1: the line is longer than 8 MiB' capped lincheck "$scratch/wide.json"
yes '{:process 0 :type :invoke :f :read}{:process 0 :type :ok :f :read :value nil}' |
    head -n 600000 >"$scratch/long.edn"
cap_kib=120000 expect 2 'not enough memory to check' capped lincheck "$scratch/long.edn"
# Below some limit the kernel or the loader gives up. Above it, raftlab must never abort.
for cap in $(seq 26000 4000 62000); do
    cap_kib=$cap capped lincheck "$scratch/long.edn" >"$out" 2>&1
    status=$?
    fact "lincheck does not abort with $cap KiB" $((status == 134))
done

same_in_each_form tests/data/scenarios/interaction/reads_safe.txt 0 '1 passed' datadriven
refuses_more '16 MiB' txt datadriven

# Each run builds a plug-in, so one file has all the irregularities at once.
if needs python3 'patches'; then
    sed 's/^Harm: /Harm:  /' tests/mutants/raft/08-*.patch | saved_as spaces |
        saved_as utf16le >"$scratch/saved.patch"
    shows 0 '^saved: killed' mutants --seeds 1 --patch "$scratch/saved.patch"
fi
refuses_more '1 MiB' patch mutants --patch

# Stand-ins for ssh and parallel: the first records the host and fails.
mkdir "$scratch/bin"
cat >"$scratch/bin/ssh" <<END
#!/usr/bin/env bash
echo "<\${*: -2:1}>" >>"$scratch/hosts"
exit 1
END
printf '#!/bin/sh\necho GNU parallel\n' >"$scratch/bin/parallel"
chmod +x "$scratch"/bin/*
PATH=$scratch/bin:$PATH PARALLEL_SSH=$scratch/bin/ssh \
    shows 2 'none of the hosts' sweep 2A -o "$scratch/sweep" \
    --hosts "$(printf 'a, b \n2/c\n' | saved_as crlf | saved_as bom)"
[ "$(sort "$scratch/hosts" | tr -d '\n')" = '<a><b><c>' ]
fact 'a host list may have spaces and lines' $?

facts_end
