/* many_seeds.c - runs examples/embed/partition.c for many seeds in one process.
 * Layer: tests. Usage: many_seeds COUNT */
#include <stdio.h>
#include <stdlib.h>

/* The example's main(), which tools/mk/library.mk renames. */
int example_main(int argc, char **argv);

int main(int argc, char **argv)
{
    long count = argc == 2 ? strtol(argv[1], NULL, 10) : 0;
    if (count <= 0) {
        fprintf(stderr, "usage: %s COUNT\n", argv[0]);
        return 2;
    }

    for (long seed = 1; seed <= count; seed++) {
        char text[32];
        snprintf(text, sizeof(text), "%ld", seed);

        int status = example_main(2, (char *[]){argv[0], text, NULL});
        if (status != 0) {
            return status;
        }
    }
    return 0;
}
