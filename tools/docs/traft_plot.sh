#!/usr/bin/env bash
# Draws docs/traft.svg from the table in lib/hosts/compare/results.txt:
# mean times of 3 servers with their confidence intervals, and below them what
# 99 % of the commands need. Needs gnuplot.
# Usage: tools/docs/traft_plot.sh [TABLE [OUT.svg]]
set -u
cd "$(dirname "$0")/../.." || exit 2
table=${1:-lib/hosts/compare/results.txt} out=${2:-docs/traft.svg}
command -v gnuplot >/dev/null || {
    echo "traft_plot: needs gnuplot: apt-get install gnuplot-nox" >&2
    exit 2
}
scratch=$(mktemp -d) || exit 2
trap 'rm -rf "$scratch"' EXIT

# rows JITTER: loss, then mean, distance and 99 % of each log.
rows() {
    awk -F' *[|] *' -v jitter="$1 ms" '$2 == 3 && $3 == jitter && $4 ~ /%$/ {
        line = $4 + 0
        for (i = 5; i < NF; i++) {
            split($i, word, " ") # mean, a sign, distance, "/", 99 %
            line = line " " word[1] " " word[3] " " word[5]
        }
        print line
    }' "$table"
}
for jitter in 0 2 20; do
    rows $jitter >"$scratch/$jitter"
    [ -s "$scratch/$jitter" ] || {
        echo "traft_plot: $table has no table of raftlab bench traft" >&2
        exit 2
    }
done

gnuplot - >"$scratch/svg" <<END || exit 2
set terminal svg size 1100,620 font 'sans-serif,13' background 'white'
set multiplot layout 2,3
logs = "'lab Raft' 'raftcore' 'traft in order' 'traft' 'traft, 16 keys' 'traft, 1 key'"
array colour[6] = ['#999999', '#666666', '#d95f02', '#1b9e77', '#7570b3', '#e7298a']
set xrange [-0.5:10.5]
set xtics ('0' 0, '1' 1, '5' 5, '10 %%' 10)
set yrange [0:*]
set grid ytics linecolor '#dddddd'
set border 3
set tics nomirror
set key bottom right maxrows 3 samplen 1 width -2 font ',10'
do for [jitter in '0 2 20'] {
    set title 'mean, jitter '.jitter.' ms'
    set ylabel 'ms'
    plot for [i=1:6] '$scratch/'.jitter using 1:3*i-1:3*i with yerrorlines \
        linecolor rgb colour[i] linewidth 2 pointtype 7 pointsize 0.4 \
        title (jitter eq '0' ? word(logs, i) : '')
}
do for [jitter in '0 2 20'] {
    set title '99 % within, jitter '.jitter.' ms'
    set xlabel 'messages lost'
    plot for [i=1:6] '$scratch/'.jitter using 1:3*i+1 with linespoints \
        linecolor rgb colour[i] linewidth 2 pointtype 7 pointsize 0.4 title ''
}
END
mv "$scratch/svg" "$out"
