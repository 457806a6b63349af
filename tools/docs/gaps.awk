# Prints the lines that a filter has kept, with "..." wherever it has dropped some.
# If one of them was not printed at that place, prints it to stderr and exits 1.
# Usage: awk -f tools/docs/gaps.awk PRINTED KEPT

# The empty string makes awk compare "1.0" and "1" as text.
FILENAME == ARGV[1] { printed[++total] = $0 ""; next }
{ kept[++count] = $0 "" }

END {
    for (i = 1; i <= count; i++) {
        at[i] = at[i - 1] + 1
        while (at[i] <= total && printed[at[i]] != kept[i]) at[i]++
        if (at[i] > total) {
            print kept[i] >"/dev/stderr"
            exit 1
        }
    }

    # A line that was printed more than once belongs to the passage that it begins.
    for (i = count - 1; i >= 1; i--) {
        if (printed[at[i + 1] - 1] == kept[i]) at[i] = at[i + 1] - 1
    }

    for (i = 1; i <= count; i++) {
        if (at[i] > at[i - 1] + 1) print "..."
        print kept[i]
    }
    if (at[count] < total) print "..."
}
