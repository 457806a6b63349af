/* dynamic.c - what the dynamic linker does with a file when it maps it.
 * Layer: sim/image. See dynamic.h. The names are those of the System V ABI,
 * chapter 5, and of its supplements for each machine. */
#include "sim/image/dynamic.h"

#include <elf.h>
#include <link.h>
#include <string.h>
#include <unistd.h>

#include "base/assert.h"

#ifndef DT_RELR /* before glibc 2.36 */
#define DT_RELRSZ 35
#define DT_RELR   36
#endif

#if defined(__x86_64__)
#define RUNS_CODE     R_X86_64_IRELATIVE
#define WRITES_BEYOND R_X86_64_COPY
#define TWO_WORDS     R_X86_64_TLSDESC
#elif defined(__aarch64__)
#define RUNS_CODE     R_AARCH64_IRELATIVE
#define WRITES_BEYOND R_AARCH64_COPY
#define TWO_WORDS     R_AARCH64_TLSDESC
#endif

#define WORD  sizeof(ElfW(Addr))
#define PAGE  ((uint64_t)getpagesize())
#define WRONG "is damaged: its segments do not fit its sections"

/* ---- Segments -----------------------------------------------------------*/

static bool segment(const struct elf_file *elf, size_t i, ElfW(Phdr) * found)
{
    ElfW(Ehdr) header;
    memcpy(&header, elf->bytes, sizeof(header));
    if (i >= header.e_phnum) {
        return false;
    }
    LAB_ASSERT(header.e_phoff + (i + 1) * sizeof(*found) <= elf->size);
    memcpy(found, elf->bytes + header.e_phoff + i * sizeof(*found),
           sizeof(*found));
    return true;
}

/* The loaded segment that holds these addresses. */
static bool segment_at(const struct elf_file *elf, uint64_t address,
                       uint64_t bytes, ElfW(Phdr) * found)
{
    for (size_t i = 0; segment(elf, i, found); i++) {
        uint64_t from = address - found->p_vaddr;
        if (found->p_type == PT_LOAD && from <= found->p_memsz &&
            bytes <= found->p_memsz - from) {
            return true;
        }
    }
    return false;
}

/* What the file has for these addresses; NULL: nothing. */
static const uint8_t *content_at(const struct elf_file *elf, uint64_t address,
                                 uint64_t bytes)
{
    ElfW(Phdr) found;
    if (!segment_at(elf, address, bytes, &found) ||
        address - found.p_vaddr + bytes > found.p_filesz) {
        return NULL;
    }
    LAB_ASSERT(found.p_offset + found.p_filesz <= elf->size);
    return elf->bytes + found.p_offset + (address - found.p_vaddr);
}

/* The same for a table that the linker reads while it relocates. In a writable
 * segment, one relocation could rewrite what was checked for the next. */
static const uint8_t *table_at(const struct elf_file *elf, uint64_t address,
                               uint64_t bytes)
{
    ElfW(Phdr) found;
    if (!segment_at(elf, address, bytes, &found) || (found.p_flags & PF_W)) {
        return NULL;
    }
    return content_at(elf, address, bytes);
}

static bool has_writable_code(const struct elf_file *elf)
{
    ElfW(Phdr) ph;
    for (size_t i = 0; segment(elf, i, &ph); i++) {
        if (ph.p_type == PT_LOAD && (ph.p_flags & PF_W) &&
            (ph.p_flags & PF_X)) {
            return true;
        }
    }
    return false;
}

/* In ascending order, no two on one page: else one could replace another, or
 * lie beyond the room that the linker reserves. */
static bool segments_in_order(const struct elf_file *elf)
{
    ElfW(Phdr) ph;
    uint64_t end = 0;
    for (size_t i = 0; segment(elf, i, &ph); i++) {
        if (ph.p_filesz > ph.p_memsz) {
            return false;
        }
        if (ph.p_type != PT_LOAD) {
            continue;
        }
        if (ph.p_vaddr / PAGE * PAGE < end || ph.p_memsz > UINT32_MAX ||
            ph.p_vaddr > UINT32_MAX) {
            return false;
        }
        end = (ph.p_vaddr + ph.p_memsz + PAGE - 1) / PAGE * PAGE;
    }
    return end > 0;
}

/* ---- Entries ------------------------------------------------------------*/

/* The value of the entry with this tag, 0 if there is none. The linker takes
 * the last one. */
static uint64_t value_of(const struct elf_file *elf, int64_t tag)
{
    uint64_t value = 0;
    ElfW(Dyn) entry;
    LAB_ASSERT(elf->dynamic != NULL);
    for (size_t i = 0; i < elf->dynamic_count; i++) {
        memcpy(&entry, elf->dynamic + i * sizeof(entry), sizeof(entry));
        value = entry.d_tag == tag ? entry.d_un.d_val : value;
    }
    return value;
}

/* DT_RELACOUNT makes the linker trust that many relocations, whatever the size
 * of their table. It only saves time. */
static bool is_trigger(int64_t tag)
{
    static const int64_t triggers[] = {
        DT_INIT,          DT_INIT_ARRAY, DT_INIT_ARRAYSZ, DT_FINI,
        DT_FINI_ARRAY,    DT_RPATH,      DT_RUNPATH,      DT_AUDIT,
        DT_PREINIT_ARRAY, DT_DEPAUDIT,   DT_FILTER,       DT_AUXILIARY,
        DT_RELACOUNT};
    for (size_t i = 0; i < sizeof(triggers) / sizeof(triggers[0]); i++) {
        if (tag == triggers[i]) {
            return true;
        }
    }
    return false;
}

/* DT_DEBUG means nothing in a library. */
struct constructors dynamic_disarm(const struct elf_file *elf, uint8_t *bytes)
{
    static const int64_t nothing = DT_DEBUG;
    struct constructors found = {
        .first = value_of(elf, DT_INIT),
        .more = value_of(elf, DT_INIT_ARRAY),
        .count = value_of(elf, DT_INIT_ARRAYSZ) / WORD,
    };
    LAB_ASSERT(bytes == elf->bytes);
    for (size_t i = 0; i < elf->dynamic_count; i++) {
        uint8_t *entry = bytes + (elf->dynamic - bytes) + i * sizeof(ElfW(Dyn));
        int64_t tag;
        memcpy(&tag, entry, sizeof(tag));
        if (is_trigger(tag)) {
            memcpy(entry, &nothing, sizeof(nothing));
        }
    }
    return found;
}

/* No entry may escape the checks: by the address 0, which value_of() takes for
 * no table, or by a name beyond those that elf_needed() reads. */
static bool entries_are_sound(const struct elf_file *elf)
{
    ElfW(Dyn) entry;
    for (size_t i = 0; i < elf->dynamic_count; i++) {
        memcpy(&entry, elf->dynamic + i * sizeof(entry), sizeof(entry));
        bool hash = entry.d_tag == DT_HASH || entry.d_tag == DT_GNU_HASH;
        if (is_trigger(entry.d_tag) || entry.d_tag == DT_REL ||
            (hash && entry.d_un.d_val == 0) ||
            (entry.d_tag == DT_NEEDED && entry.d_un.d_val >= elf->name_bytes)) {
            return false;
        }
    }
    return true;
}

/* The tables that the checks read must be those that the linker reads. */
static bool tables_agree(const struct elf_file *elf)
{
    ElfW(Phdr) ph;
    for (size_t i = 0; segment(elf, i, &ph); i++) {
        if (ph.p_type == PT_DYNAMIC &&
            content_at(elf, ph.p_vaddr, ph.p_filesz) != elf->dynamic) {
            return false;
        }
    }
    uint64_t symbols = value_of(elf, DT_SYMTAB);
    uint64_t names = value_of(elf, DT_STRTAB);
    return table_at(elf, symbols, elf->symbol_count * sizeof(ElfW(Sym))) ==
               elf->symbols &&
           table_at(elf, names, elf->name_bytes) == (const uint8_t *)elf->names;
}

/* ---- Hash tables --------------------------------------------------------*/

/* The linker does not know how many symbols there are: it takes any that a hash
 * table leads to. Each of these must be among those that were checked. */

static bool read_word(const struct elf_file *elf, uint64_t table, uint64_t i,
                      uint32_t *word)
{
    const uint8_t *at = table_at(elf, table + i * sizeof(*word), sizeof(*word));
    if (at) {
        memcpy(word, at, sizeof(*word));
    }
    return at != NULL;
}

/* Two sizes, the buckets, and a link for each symbol: numbers of symbols. */
static bool hash_stays_inside(const struct elf_file *elf, uint64_t table)
{
    uint32_t buckets, symbol;
    if (!read_word(elf, table, 0, &buckets)) {
        return false;
    }
    for (uint64_t i = 0; i < buckets + elf->symbol_count; i++) {
        if (!read_word(elf, table, 2 + i, &symbol) ||
            symbol >= elf->symbol_count) {
            return false;
        }
    }
    return true;
}

/* Four sizes, a Bloom filter, the buckets, and a hash for each symbol from
 * `first` on. A search goes up from its bucket to the next odd hash. */
static bool gnu_hash_stays_inside(const struct elf_file *elf, uint64_t table)
{
    uint32_t buckets, first, filter, symbol, last_hash;
    bool empty = true;
    if (!read_word(elf, table, 0, &buckets) ||
        !read_word(elf, table, 1, &first) ||
        !read_word(elf, table, 2, &filter) || filter > INT32_MAX) {
        return false;
    }
    uint64_t at = 4 + filter * (WORD / sizeof(symbol));
    for (uint32_t i = 0; i < buckets; i++, at++) {
        if (!read_word(elf, table, at, &symbol) ||
            symbol >= elf->symbol_count || (symbol != 0 && symbol < first)) {
            return false;
        }
        empty &= symbol == 0;
    }
    return empty || (read_word(elf, table, at + elf->symbol_count - 1 - first,
                               &last_hash) &&
                     (last_hash & 1));
}

static bool lookups_stay_inside(const struct elf_file *elf)
{
    uint64_t gnu = value_of(elf, DT_GNU_HASH), classic = value_of(elf, DT_HASH);
    return gnu != 0 ? gnu_hash_stays_inside(elf, gnu)
                    : classic != 0 && hash_stays_inside(elf, classic);
}

/* ---- Relocations --------------------------------------------------------*/

/* Not the dynamic section: the linker finds its tables there again and again.
 */
static bool is_writable(const struct elf_file *elf, uint64_t address)
{
    ElfW(Phdr) found;
    for (size_t i = 0; segment(elf, i, &found); i++) {
        if (found.p_type == PT_DYNAMIC && address + WORD > found.p_vaddr &&
            address < found.p_vaddr + found.p_filesz) {
            return false;
        }
    }
    return segment_at(elf, address, WORD, &found) && (found.p_flags & PF_W);
}

#define RUNS                                                                   \
    "has functions that are chosen while it is loaded (ifunc, also made by "   \
    "target_clones); compile it without"
#define TEXT                                                                   \
    "needs changes to its code when it is loaded (text relocations); compile " \
    "all of it with -fPIC"

static const char *refused_table(const struct elf_file *elf, int64_t tag,
                                 int64_t size_tag)
{
    uint64_t bytes = value_of(elf, size_tag);
    const uint8_t *at = table_at(elf, value_of(elf, tag), bytes);
    ElfW(Rela) entry;
    /* The linker would take the beginning of an entry for a complete one. */
    if ((bytes > 0 && !at) || bytes % sizeof(entry) != 0) {
        return WRONG;
    }
    for (; bytes >= sizeof(entry);
         at += sizeof(entry), bytes -= sizeof(entry)) {
        memcpy(&entry, at, sizeof(entry));
        if (ELF64_R_SYM(entry.r_info) >= elf->symbol_count) {
            return WRONG;
        }
        switch (ELF64_R_TYPE(entry.r_info)) {
        case 0: /* R_*_NONE */
            break;
        case RUNS_CODE:
            return RUNS;
        case WRITES_BEYOND:
            return WRONG;
        case TWO_WORDS:
            if (!is_writable(elf, entry.r_offset) ||
                !is_writable(elf, entry.r_offset + WORD)) {
                return TEXT;
            }
            break;
        default:
            if (!is_writable(elf, entry.r_offset)) {
                return TEXT;
            }
        }
    }
    return NULL;
}

/* The packed form: an even word is an address; an odd one is a bitmap of the
 * words behind it. */
static const char *refused_packed(const struct elf_file *elf)
{
    uint64_t bytes = value_of(elf, DT_RELRSZ), next = 0, word;
    const uint8_t *at = table_at(elf, value_of(elf, DT_RELR), bytes);
    if ((bytes > 0 && !at) || bytes % WORD != 0) {
        return WRONG;
    }
    for (; bytes >= WORD; at += WORD, bytes -= WORD) {
        memcpy(&word, at, WORD);
        if ((word & 1) == 0) {
            if (!is_writable(elf, word)) {
                return TEXT;
            }
            next = word + WORD;
            continue;
        }
        for (unsigned bit = 1; bit < 64; bit++) {
            if ((word >> bit & 1) &&
                !is_writable(elf, next + (bit - 1) * WORD)) {
                return TEXT;
            }
        }
        next += 63 * WORD;
    }
    return NULL;
}

static bool defines_ifunc(const struct elf_file *elf)
{
    for (size_t i = 0; i < elf->symbol_count; i++) {
        ElfW(Sym) symbol;
        memcpy(&symbol, elf->symbols + i * sizeof(symbol), sizeof(symbol));
        if (ELF64_ST_TYPE(symbol.st_info) == STT_GNU_IFUNC &&
            symbol.st_shndx != SHN_UNDEF) {
            return true;
        }
    }
    return false;
}

const char *dynamic_refusal(const struct elf_file *elf)
{
    if (!segments_in_order(elf) || !tables_agree(elf) ||
        !entries_are_sound(elf) || !lookups_stay_inside(elf)) {
        return WRONG;
    }
    if (has_writable_code(elf)) {
        return "has a segment that is both writable and executable; keep code "
               "and data in sections of their own";
    }
    if (defines_ifunc(elf)) {
        return RUNS;
    }
    const char *reason = refused_table(elf, DT_RELA, DT_RELASZ);
    if (!reason) {
        reason = refused_table(elf, DT_JMPREL, DT_PLTRELSZ);
    }
    return reason ? reason : refused_packed(elf);
}
