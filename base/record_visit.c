/* record_visit.c - the ranges of memory that a record consists of.
 * Layer: base. See record_fields.h. */
#include "base/record_layout.h"

struct visitor {
    enum record_depth depth;
    void (*visit)(const void *at, size_t size, const void *context);
    const void *context;
};

static void visit_all(const struct visitor *visitor,
                      const struct record_layout *layout, const char *at,
                      size_t count)
{
    visitor->visit(at, count * layout->size, visitor->context);
    for (; layout->owns && count > 0; count--, at += layout->size) {
        for (size_t i = 0; i < layout->count; i++) {
            const struct record_field *field = &layout->field[i];
            if (field->kind == RECORD_BYTES &&
                visitor->depth == RECORD_CONTENT) {
                struct bytes bytes = record_get_bytes(field, at);
                visitor->visit(bytes.data, bytes.size, visitor->context);
            } else if (field->kind == RECORD_TEXT) {
                const char *text = record_get_text(field, at);
                visitor->visit(text, text ? strlen(text) + 1 : 0,
                               visitor->context);
            } else if (field->kind == RECORD_LIST) {
                size_t length;
                const char *list = record_get_list(field, at, &length);
                visit_all(visitor, field->element, list, length);
            }
        }
    }
}

void record_visit(struct record_type *type, const void *record,
                  enum record_depth depth,
                  void (*visit)(const void *at, size_t size,
                                const void *context),
                  const void *context)
{
    visit_all(&(struct visitor){depth, visit, context}, record_layout_of(type),
              record, 1);
}
