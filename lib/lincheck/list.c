/* list.c - see list.h. Layer: lincheck. */
#include "lincheck/list.h"

#include <string.h>

#include "lincheck/lincheck.h"

void list_add(struct bytes *to, struct bytes element)
{
    for (size_t i = 0; i < element.size; i++) {
        if (element.data[i] == ' ' || element.data[i] == '\\') {
            to->data[to->size++] = '\\';
        }
        to->data[to->size++] = element.data[i];
    }
    to->data[to->size++] = ' ';
}

void lin_list_add(struct bytes *list, struct bytes element)
{
    list->data = lab_xrealloc(list->data, list->size + 2 * element.size + 1);
    list_add(list, element);
}

uint32_t list_of(struct values *values, uint32_t element)
{
    struct bytes from = values_bytes(values, element);
    struct bytes list = {lab_xmalloc(2 * from.size + 1), 0};
    list_add(&list, from);
    uint32_t number = values_intern(values, list);
    bytes_free(&list);
    return number;
}

/* The place of the first space that is not escaped; the size if there is none.
 * An odd number of backslashes before a space escapes it. */
static size_t first_end(struct bytes text)
{
    for (size_t i = 0; i < text.size; i++) {
        const uint8_t *space = memchr(text.data + i, ' ', text.size - i);
        if (!space) {
            break;
        }
        size_t escapes = 0;
        i = (size_t)(space - text.data);
        while (escapes < i && text.data[i - 1 - escapes] == '\\') {
            escapes++;
        }
        if (escapes % 2 == 0) {
            return i;
        }
    }
    return text.size;
}

bool list_next(struct bytes *text, struct bytes *element)
{
    size_t i = first_end(*text);
    if (i >= text->size) {
        return false;
    }
    *element = bytes_of(text->data, i);
    *text = bytes_of(text->data + i + 1, text->size - i - 1);
    return true;
}

struct bytes list_unescaped(struct bytes element)
{
    struct bytes plain = {lab_xmalloc(element.size), 0};
    for (size_t i = 0; i < element.size; i++) {
        i += element.data[i] == '\\' && i + 1 < element.size;
        plain.data[plain.size++] = element.data[i];
    }
    return plain;
}

void list_swap_separators(struct bytes list)
{
    for (size_t i = 0; i < list.size; i++) {
        uint8_t c = list.data[i];
        list.data[i] = c == ' ' ? ',' : c == ',' ? ' ' : c;
    }
}

int list_compare(struct bytes a, struct bytes b)
{
    size_t common = a.size < b.size ? a.size : b.size;
    int order = common > 0 ? memcmp(a.data, b.data, common) : 0;
    return order ? order : (a.size > b.size) - (a.size < b.size);
}

bool list_next_step(struct bytes *list, struct list_step *step)
{
    struct bytes kind;
    if (!list_next(list, &kind)) {
        return false;
    }
    step->kind = kind.data[0] == 'w' ? 'w' : kind.data[0] == 'a' ? 'a' : 'r';
    return list_next(list, &step->name) && list_next(list, &step->value);
}

bool list_is_valid(struct bytes text)
{
    struct bytes element;
    while (list_next(&text, &element)) {
    }
    return text.size == 0;
}

bool list_is_steps(struct bytes text)
{
    struct bytes kind, element;
    while (list_next(&text, &kind)) {
        if (kind.size != 1 || !memchr("rwa", kind.data[0], 3) ||
            !list_next(&text, &element) ||
            bytes_equal(element, bytes_of_text(LIST_RESERVED)) ||
            !list_next(&text, &element)) {
            return false;
        }
    }
    return text.size == 0;
}
