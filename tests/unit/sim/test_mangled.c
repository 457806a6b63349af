/* test_mangled.c - plain names for the symbols of C++.
 * Layer: tests. */
#include "tests/support/suites.h"

#include <stdcountof.h>

#include "sim/image/mangled.h"

/* What g++ 12 emits, and symbols that are cut off. "": it has no plain name. */
static const char *const names[][2] = {
    {"ticker", "ticker"},
    {"_ZL6tickerPv", "ticker"},
    {"_Z3maxIiET_S0_S0_", "max"},
    {"_ZN4Raft6tickerEv", "Raft::ticker"},
    {"_ZNK2kv6Server8snapshotB5cxx11Ev", "kv::Server::snapshot"},
    {"_ZN4RaftC2ERK11raft_config", "Raft::Raft"},
    {"_ZN4RaftD1Ev", "Raft::~Raft"},
    {"_ZN12_GLOBAL__N_14workEv", "work"},
    {"_ZN4RaftclEv", ""},
    {"_ZZN4Raft4tickEvENKUlvE_clEv", ""},
    {"_ZNSt6thread4joinEv", ""},
    {"_ZN9__gnu_cxx3fooEv", ""},
    {"_ZN4Ra", ""},
    {"_Z99999999999999x", ""},
    {"_Z", ""},
};

START_TEST(a_name_is_plain_or_empty)
{
    char name[64];
    bool is_plain = mangled_plain(names[_i][0], name, sizeof(name));
    ck_assert_str_eq(name, names[_i][1]);
    ck_assert_int_eq(is_plain, name[0] != '\0');
}
END_TEST

SUITE(sim_mangled)
{
    Suite *suite = suite_create("sim_mangled");
    TCase *all = tcase_create("mangled");
    tcase_add_loop_test(all, a_name_is_plain_or_empty, 0, countof(names));
    suite_add_tcase(suite, all);
    return suite;
}
