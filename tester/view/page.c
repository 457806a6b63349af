/* page.c - runs as one HTML page.
 * Layer: tester/view. See page.h. */
#include "tester/view/page.h"

#include "tester/tape/json.h"

void page_write(const struct page *page, FILE *to)
{
    fputs("<!doctype html><title>raftlab</title><plaintext>\n", to);
    json_write(page->shrunk.tape ? page->shrunk.tape : page->whole.tape, to);
}
