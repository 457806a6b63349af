/* read.h - histories from files and to files.
 * Layer: lincheck; public. Input is untrusted: any error gives a message with
 * file, line and reason, and no history.
 *
 * Formats, recognized by content:
 *
 * - EDN maps, of Jepsen, Knossos, Maelstrom and Porcupine, one after the other
 *   or in one vector or list: {:process 0, :type :invoke, :f :append, :key "x",
 *   :value "y"}. Functions are :read, :write and :cas with [expected new], or
 *   :get, :put and :append, which need keys. The key is :key, or the first
 *   half of all values: [key value], [key [expected new]]. Other fields are
 *   skipped, with a warning if they are unusual.
 * - The same as JSON: {"process": 0, "type": "invoke", "f": "read", ...}.
 * - Jepsen's text: "0 <tab> :invoke <tab> :write <tab> 3", alone, as in
 *   history.txt, or in logs behind the name of the logger that writes the
 *   invocations, such as jepsen.print. Lines of other loggers are skipped.
 * - raftlab's own: JSON, one object per line. The first is the header,
 *     {"history": "raftlab", "version": 1, "model": "kv"}
 *   (with "initial": lin_set_initial(); other fields are ignored), and each
 *   further one an operation,
 *     {"client": 1, "call": 10, "return": 25, "f": "get", "key": "x",
 *      "value": "y"}
 *   in any order. Without "return" the operation is open. "call" and "return"
 *   are integers of any unit. "f": read, write and cas of a register; get, put
 *   and append of kv; get and put of versioned. "key": optional for a
 *   register. "value": of all operations except open reads; null is nil.
 *   "expected": of a cas. "version": of versioned only, what a put expects or
 *   a get returned; from 2^63 on a string of digits. "outcome" of a cas or a
 *   versioned put: "ok" (the default), "mismatch" or "maybe". "client": a
 *   number or a name; default 0. Keys and values that are not UTF-8: {"hex":
 * "c0ff"}. Other fields are errors. docs/lincheck.md has the other models.
 *
 * In all but the last, events are in time order: :invoke calls an operation,
 * and :ok of the same process is its return. After :info the operation stays
 * open, and the process may invoke another. :fail: it certainly had no effect
 * and is left out; but in a log ":fail :cas [a b]" is a response, namely that
 * the value was not a. :ok of a write repeats its value, or has none. Times are
 * line numbers. A process with a name is a client if it invokes operations of
 * the model, or if it reports :ok and is not the nemesis. Other events are
 * skipped, with a warning unless they are the nemesis's.
 *
 * In all formats keys and values keep their types: 3 is not "3", and :a is not
 * "a". nil is the initial value of a register; in texts it is "". */
#ifndef LINCHECK_READ_H
#define LINCHECK_READ_H

#include <stdio.h>

#include "lincheck/lincheck.h"

/* Parse a history; name is used in messages. Return it, the caller's to
 * lin_history_free(), or NULL with a message "name:line: reason". */
struct lin_history *lin_parse(const char *name, struct bytes text, char *error,
                              size_t error_bytes);

/* The same for a file; path "-" is standard input. It may have up to 1 GiB,
 * and be in UTF-16. If it cannot be read, the message is "path: reason". */
struct lin_history *lin_read(const char *path, char *error, size_t error_bytes);

/* lin_read(), but keys and values are compared by their spelling alone, as in
 * version 0.1: 3 equals "3". */
struct lin_history *lin_read_untyped(const char *path, char *error,
                                     size_t error_bytes);

/* Return what its reader found unusual, NULL if nothing: there are no
 * operations, or an event or a field that may matter was skipped. */
const char *lin_warning(const struct lin_history *history);

/* Has any operation returned? If not, a check of the history proves nothing. */
bool lin_has_result(const struct lin_history *history);

/* lin_set_initial() for a history that was read, with the value as a user types
 * it: nil, 0 or text. If the history mixes numbers and strings of digits, "0"
 * with its quotes is the string. */
bool lin_parse_initial(struct lin_history *history, const char *text);

/* Write a history as JSON, without withdrawn operations. Reading the result
 * and writing it again gives the same bytes. Keys and values are written as
 * strings; where types must be told apart, the number 4 becomes "#4". Return
 * false with errno set. */
bool lin_write(const struct lin_history *history, FILE *to);

#endif
