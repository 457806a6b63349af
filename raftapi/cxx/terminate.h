/* terminate.h - how the headers for C++ end a run.
 * Layer: raftapi; public to labs, which need not call it. Any thread. */
#ifndef RAFTAPI_CXX_TERMINATE_H
#define RAFTAPI_CXX_TERMINATE_H

#ifdef __cplusplus
extern "C" {
#endif

/* End the run. type and what describe the exception that nobody has caught;
 * each is borrowed, and is NULL if there is none. */
void lab_terminate(const char *type, const char *what)
    __attribute__((noreturn));

/* End the run, because the caller has used a header against its contract. The
 * sentence is borrowed. */
void lab_misuse(const char *sentence) __attribute__((noreturn));

#ifdef __cplusplus
}
#endif

#endif
