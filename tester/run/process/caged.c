/* caged.c - takes a process with its plug-ins into the cage.
 * Layer: tester/run/process. See caged.h. */
#include "tester/run/process/caged.h"

#include "base/assert.h"

bool caged_fits_launcher(const struct lab_run *run)
{
    return !CAGE_SANITIZED && !run->real;
}

static void enter(const struct lab_run *run, int copies, enum cage_form form)
{
    struct sim_plugin *plugins[] = {run->impl, run->service};
    int count = run->service && run->service != run->impl ? 2 : 1;
    LAB_ASSERT(copies > 0);
    for (int i = 0; i < count; i++) {
        sim_plugin_open_libraries(plugins[i]);
    }
    cage_enter(form);
    for (int i = 0; i < count; i++) {
        sim_plugin_map(plugins[i], (size_t)copies);
    }
    cage_close_door();
}

void caged_launcher(const struct lab_run *run, int copies)
{
    enter(run, copies, CAGE_OF_LAUNCHER);
}

void caged_judges(void)
{
    cage_enter(CAGE_OF_JUDGES);
    cage_close_door();
}

void caged_run(const struct lab_run *run, int copies)
{
    if (!CAGE_SANITIZED) {
        enter(run, copies,
              run->real       ? CAGE_OF_THREADS
              : run->debugged ? CAGE_OF_DEBUGGED
                              : CAGE_OF_RUN);
    }
}
