/* own_tables.h - adds a course's own declarations to the program's tables.
 * Layer: tester/cli. */
#ifndef TESTER_CLI_OWN_TABLES_H
#define TESTER_CLI_OWN_TABLES_H

/* First in main(): add the tests, rules, labs and headers that are linked in
 * (labapi/test.h). False: one line says which declaration is wrong. */
[[nodiscard]] bool own_tables_fill(void);

#endif
