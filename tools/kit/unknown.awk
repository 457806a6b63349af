# Prints the needles whose text occurs nowhere in a file. A needle is a line of three
# fields, which are separated by tabs, and the last is its text.
# Usage: awk -f tools/kit/unknown.awk FILE NEEDLES
BEGIN { FS = "\t" }

FILENAME == ARGV[1] { known = known $0 "\n"; next }

# In mawk 1.3.4 20200120, index() can read past the end of a string, and crash, if the
# needle's first character is near that end. No needle begins with a newline.
FNR == 1 { for (i = 0; i < 256; i++) padding = padding "\n"; known = known padding }

!index(known, $3)
