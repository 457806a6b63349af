/* seeds.c - see seeds.h. Layer: tests. */
#include "tests/support/seeds.h"

#include <stdlib.h>

uint64_t test_effort(void)
{
    const char *text = getenv("EFFORT");
    uint64_t effort = text ? strtoull(text, NULL, 10) : 0;
    return effort > 0 ? effort : 1;
}

uint64_t test_seeds(uint64_t usual)
{
    const char *text = getenv("TEST_SEEDS");
    return text ? strtoull(text, NULL, 10) : (usual * test_effort() + 4) / 5;
}
