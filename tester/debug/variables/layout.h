/* layout.h - the variables of a plug-in, from its debug information.
 * Layer: tester/debug/variables, internal; needs libdw.
 *
 * The author of a plug-in also writes its debug information, so only a caged
 * process reads it, and only the run itself looks at shapes and leaves. */
#ifndef TESTER_DEBUG_VARIABLES_LAYOUT_H
#define TESTER_DEBUG_VARIABLES_LAYOUT_H

#include <stddef.h>
#include <stdint.h>

enum {
    LAYOUT_NAME_BYTES = 64,
    LAYOUT_SHAPES = 256,
    LAYOUT_LEAVES = 2048,
    LAYOUT_LEAVES_EACH = 255, /* of one shape */
    LAYOUT_ENUMERATORS = 512,
    LAYOUT_GLOBALS = 32,
    LAYOUT_FUNCTIONS = 2048,
    LAYOUT_UNREAD = 32,
};

enum leaf_kind {
    LEAF_SIGNED,
    LEAF_UNSIGNED,
    LEAF_BOOL,
    LEAF_ENUM,
    LEAF_FLOAT,
    LEAF_CHARS,  /* an array of bytes; size 0: up to the end of its block */
    LEAF_BYTES,  /* struct bytes, or a std::string, which begins like one */
    LEAF_TEXT,   /* a pointer to bytes */
    LEAF_OPAQUE, /* void * */
    /* These lead to elements of the shape `target`: */
    LEAF_POINTER, /* as many as its block holds */
    LEAF_LIST,    /* a pointer followed by its count, as LIST() declares it */
    LEAF_VECTOR,  /* a pointer followed by one to the end: std::vector */
    LEAF_ARRAY,   /* `count` of them in place; 0: up to the end of the block */
};

/* A member that is no struct. */
struct leaf {
    char name[LAYOUT_NAME_BYTES]; /* "saved.log"; "" if the shape is a scalar */
    enum leaf_kind kind;
    uint32_t offset, size;
    uint32_t first_bit, bits; /* of a bit-field */
    uint32_t target, count;   /* LEAF_ENUM: a range of `enumerators` */
    /* In a std::optional, 1 + the number in `leaves` of its flag, which is an
     * earlier leaf of the same shape; else 0. */
    uint32_t flag;
    bool is_signed; /* of an enum, or of the bytes of LEAF_CHARS, LEAF_TEXT */
    bool is_text;   /* these bytes are plain chars */
    bool is_single; /* LEAF_POINTER: a smart pointer, so never to an array */
};

/* A type, with its inner structs flattened. */
struct shape {
    uint32_t size;
    uint32_t first_leaf, leaf_count;
    bool has_links; /* a leaf has a target */
    bool is_node;   /* of a linked list or a tree: it points to its own kind */
    bool is_flexible;    /* it ends with an array of no fixed size */
    bool is_polymorphic; /* an object of it may be part of a larger one */
};

/* The first root is the Raft. The others are the services of a test. */
enum { ROOT_RAFT = 0, LAYOUT_ROOTS = 4 };

/* It holds no pointers, so that it can pass between processes. Shape 0 stands
 * for none. */
struct layout {
    bool has_debug_information;
    uint32_t roots[LAYOUT_ROOTS];
    unsigned roles[LAYOUT_ROOTS]; /* of the roots; the caller fills them in */
    uint32_t shape_count, leaf_count, enumerator_count, global_count;
    struct shape shapes[LAYOUT_SHAPES];
    struct leaf leaves[LAYOUT_LEAVES];
    struct {
        char name[LAYOUT_NAME_BYTES];
        uint64_t value; /* as leaf_widen() returns it */
    } enumerators[LAYOUT_ENUMERATORS];
    struct {
        char name[LAYOUT_NAME_BYTES];
        uint32_t offset, shape;
    } globals[LAYOUT_GLOBALS];
    /* Members whose values cannot be read, such as unions; "" ends the list. */
    char unread[LAYOUT_UNREAD][LAYOUT_NAME_BYTES];
    /* With C++, the code that the user has written, in order; else none. */
    uint32_t function_count;
    struct layout_function {
        uint32_t low, high;
    } functions[LAYOUT_FUNCTIONS];
};

static inline bool leaf_is_link(const struct leaf *leaf)
{
    return leaf->kind >= LEAF_POINTER;
}

/* The lowest `width` bits, from 1 to 64, as a number of 64 bits. */
static inline uint64_t leaf_widen(uint64_t bits, uint32_t width, bool is_signed)
{
    uint64_t sign = UINT64_C(1) << (width - 1);
    bits &= sign | (sign - 1);
    return is_signed ? (bits ^ sign) - sign : bits;
}

/* Does the code at this offset belong to the C++ library? */
bool layout_is_library(const struct layout *layout, uint32_t offset);

/* Fill a zeroed layout from the content of an ELF file. A root is what the
 * function of that name returns a pointer to; a name may be NULL. What exceeds
 * the limits above is left out. */
void layout_read(struct layout *layout, const void *file, size_t bytes,
                 const char *const makers[LAYOUT_ROOTS]);

#endif
