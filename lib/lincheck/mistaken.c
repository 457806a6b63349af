/* mistaken.c - files that are taken for histories, and what to do with them.
 * Layer: lincheck. */
#include <string.h>

#include "lincheck/reader.h"

struct format {
    const char *mark;
    size_t size;
    bool anywhere; /* else at the beginning */
    const char *advice;
};

#define BEGINS(mark, advice)                                                   \
    {                                                                          \
        mark, sizeof(mark) - 1, false, advice                                  \
    }
#define CONTAINS(mark, advice)                                                 \
    {                                                                          \
        mark, sizeof(mark) - 1, true, advice                                   \
    }

/* The first one that fits counts. */
static const struct format formats[] = {
    BEGINS("\x1f\x8b", "gzip data: unpack it first (gunzip -c FILE | raftlab "
                       "lincheck -)"),
    BEGINS("\x28\xb5\x2f\xfd", "zstd data: unpack it first (zstdcat FILE | "
                               "raftlab lincheck -)"),
    BEGINS("\xfd"
           "7zXZ",
           "xz data: unpack it first (xzcat FILE | raftlab lincheck -)"),
    BEGINS("BZh", "bzip2 data: unpack it first (bzcat FILE | raftlab lincheck "
                  "-)"),
    BEGINS("PK\x03\x04", "a zip archive: unpack it first; the history of a "
                         "Jepsen test is history.edn"),
    BEGINS("JEPSEN", "the binary record of a Jepsen test: give history.edn or "
                     "history.txt, which lie beside it"),
    BEGINS("<", "a web page or XML: pages of Porcupine and Jepsen draw a "
                "history; give the history itself"),
    BEGINS("\x7f"
           "ELF",
           "a program: give the history that it wrote"),
    CONTAINS(":valid?", "the results of a Jepsen test: give history.edn, which "
                        "lies beside results.edn"),
    CONTAINS("\"ClientId\"", "Go structures of Porcupine: write each operation "
                             "as a line of raftlab's JSON (docs/lincheck.md, "
                             "Formats)"),
    CONTAINS("\"traceEvents\"", "a trace for a viewer, not the operations of "
                                "clients"),
};

const char *mistaken_for_history(struct bytes text)
{
    for (size_t i = 0; i < sizeof(formats) / sizeof(formats[0]); i++) {
        const struct format *format = &formats[i];
        if (text.size < format->size) {
            continue;
        }
        if (format->anywhere
                ? memmem(text.data, text.size, format->mark, format->size) !=
                      NULL
                : memcmp(text.data, format->mark, format->size) == 0) {
            return format->advice;
        }
    }
    return NULL;
}
