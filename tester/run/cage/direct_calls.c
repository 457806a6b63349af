/* direct_calls.c - instructions by which a plug-in bypasses the simulator.
 * Layer: tester/run/cage. See direct_calls.h.
 *
 * The two bytes of such an instruction often stand inside another one, as part
 * of a number. So code around them is decoded, from the last place before them
 * where an instruction surely begins: the beginning or end of a function. Most
 * files have few such bytes, and hardly any code is decoded. Between functions
 * lie tables of hand-written assembly, such as those of libcrypto: where all
 * functions are named, what looks like code there is none. */
#include "tester/run/cage/direct_calls.h"

#include <stdbool.h>

#ifdef DIRECT_CALLS_FOUND

#include <elf.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"

struct search {
    const uint8_t *file;
    size_t bytes;
    const Elf64_Shdr *sections;
    size_t section_count;
    uint64_t *borders; /* sorted; where functions begin and end */
    size_t border_count;
    struct direct_call *calls;
    size_t room, found;
    bool reads; /* look for unrepeatable reads instead of system calls */
};

static bool inside(const struct search *search, const Elf64_Shdr *section)
{
    return section->sh_type != SHT_NOBITS &&
           section->sh_offset <= search->bytes &&
           section->sh_size <= search->bytes - section->sh_offset;
}

/* ---- Functions ----------------------------------------------------------*/

/* The functions of one table of symbols; the file may not be aligned. */
static bool function_at(const struct search *search, const Elf64_Shdr *table,
                        size_t i, Elf64_Sym *symbol)
{
    memcpy(symbol, search->file + table->sh_offset + i * sizeof(*symbol),
           sizeof(*symbol));
    return ELF64_ST_TYPE(symbol->st_info) == STT_FUNC &&
           symbol->st_shndx != SHN_UNDEF;
}

/* The full table, which has static functions, too; a stripped file has only
 * that of the dynamic linker. NULL if both are damaged. */
static const Elf64_Shdr *symbol_table(const struct search *search)
{
    const Elf64_Shdr *table = NULL;
    for (size_t i = 0; i < search->section_count; i++) {
        const Elf64_Shdr *section = &search->sections[i];
        if ((section->sh_type == SHT_SYMTAB ||
             (section->sh_type == SHT_DYNSYM && !table)) &&
            inside(search, section)) {
            table = section;
        }
    }
    return table;
}

/* Names are printed; a file may hold control characters in their place. */
static void copy_name(const uint8_t *from, size_t bytes, char *name)
{
    size_t i = 0;
    for (; i + 1 < bytes && from[i] != '\0'; i++) {
        name[i] = from[i] > ' ' && from[i] < 0x7f ? (char)from[i] : '?';
    }
    name[i] = '\0';
}

static void name_function(const struct search *search, uint64_t address,
                          char *name, size_t bytes)
{
    Elf64_Sym symbol;
    const Elf64_Shdr *table = symbol_table(search);
    name[0] = '\0';
    if (!table || table->sh_link >= search->section_count) {
        return;
    }
    const Elf64_Shdr *names = &search->sections[table->sh_link];
    for (size_t i = 0; i < table->sh_size / sizeof(symbol); i++) {
        if (function_at(search, table, i, &symbol) &&
            address - symbol.st_value < symbol.st_size &&
            inside(search, names) && symbol.st_name < names->sh_size) {
            size_t left = names->sh_size - symbol.st_name;
            copy_name(search->file + names->sh_offset + symbol.st_name,
                      left < bytes ? left : bytes, name);
            return;
        }
    }
}

/* ---- Instructions -------------------------------------------------------*/

static void add(struct search *search, const char *instruction,
                uint64_t address)
{
    struct direct_call call = {.instruction = instruction, .address = address};
    const Elf64_Shdr *table = symbol_table(search);
    name_function(search, address, call.function, sizeof(call.function));
    if (call.function[0] == '\0' && table && table->sh_type == SHT_SYMTAB) {
        return;
    }
    if (search->found < search->room) {
        search->calls[search->found] = call;
    }
    search->found++;
}

#ifdef __aarch64__

static const char *enters_kernel(uint32_t word)
{
    return (word & 0xffe0001f) == 0xd4000001 ? "svc" : NULL;
}

/* The lowest five bits of mrs name the register that receives the value. */
static const char *reads_processor(uint32_t word)
{
    switch (word & 0xffffffe0) {
    case 0xd53b2400:
        return "mrs rndr";
    case 0xd53b2420:
        return "mrs rndrrs";
    case 0xd53be020:
        return "mrs cntpct_el0";
    case 0xd53be040:
        return "mrs cntvct_el0";
    case 0xd53be0a0:
        return "mrs cntpctss_el0";
    case 0xd53be0c0:
        return "mrs cntvctss_el0";
    case 0xd53b9d00:
        return "mrs pmccntr_el0";
    default:
        return NULL;
    }
}

/* Every instruction is one aligned word, so nothing needs decoding. */
static void search_section(struct search *search, const Elf64_Shdr *section)
{
    uint32_t word;
    for (size_t i = 0; i + sizeof(word) <= section->sh_size;
         i += sizeof(word)) {
        memcpy(&word, search->file + section->sh_offset + i, sizeof(word));
        const char *name =
            search->reads ? reads_processor(word) : enters_kernel(word);
        if (name) {
            add(search, name, section->sh_addr + i);
        }
    }
}

#else

#include <Zydis/Zydis.h>

static int by_address(const void *a, const void *b)
{
    uint64_t first = *(const uint64_t *)a;
    uint64_t second = *(const uint64_t *)b;
    return (first > second) - (first < second);
}

static void find_borders(struct search *search)
{
    Elf64_Sym symbol;
    const Elf64_Shdr *table = symbol_table(search);
    size_t count = table ? table->sh_size / sizeof(symbol) : 0;
    search->borders = lab_xcalloc(2 * count + 1, sizeof(*search->borders));
    for (size_t i = 0; i < count; i++) {
        if (function_at(search, table, i, &symbol)) {
            search->borders[search->border_count++] = symbol.st_value;
            search->borders[search->border_count++] =
                symbol.st_value + symbol.st_size;
        }
    }
    qsort(search->borders, search->border_count, sizeof(*search->borders),
          by_address);
}

/* The last border that is not behind this address, but at least `from`. */
static uint64_t border_before(const struct search *search, uint64_t from,
                              uint64_t address)
{
    size_t low = 0;
    size_t high = search->border_count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (search->borders[middle] <= address) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low > 0 && search->borders[low - 1] > from ? search->borders[low - 1]
                                                      : from;
}

/* Do these two bytes mean such an instruction, if one begins here? */
static bool looks_like_one(const struct search *search, const uint8_t *at)
{
    if (search->reads) {
        return at[0] == 0x0f && (at[1] == 0xc7 || at[1] == 0x31 ||
                                 at[1] == 0x01 || at[1] == 0x33);
    }
    return (at[0] == 0x0f && (at[1] == 0x05 || at[1] == 0x34)) ||
           (at[0] == 0xcd && at[1] == 0x80);
}

static const char *enters_kernel(const ZydisDecodedInstruction *instruction)
{
    switch (instruction->mnemonic) {
    case ZYDIS_MNEMONIC_SYSCALL:
        return "syscall";
    case ZYDIS_MNEMONIC_SYSENTER:
        return "sysenter";
    case ZYDIS_MNEMONIC_INT:
        return instruction->raw.imm[0].value.u == 0x80 ? "int 0x80" : NULL;
    default:
        return NULL;
    }
}

static const char *reads_processor(const ZydisDecodedInstruction *instruction)
{
    switch (instruction->mnemonic) {
    case ZYDIS_MNEMONIC_RDRAND:
    case ZYDIS_MNEMONIC_RDSEED:
    case ZYDIS_MNEMONIC_RDTSC:
    case ZYDIS_MNEMONIC_RDTSCP:
    case ZYDIS_MNEMONIC_RDPMC:
    case ZYDIS_MNEMONIC_RDPID:
    case ZYDIS_MNEMONIC_RDPRU:
        return ZydisMnemonicGetString(instruction->mnemonic);
    default:
        return NULL;
    }
}

/* Decode from one offset of a section until behind another; return where. */
static size_t decode(struct search *search, const Elf64_Shdr *section,
                     size_t from, size_t suspect)
{
    const uint8_t *code = search->file + section->sh_offset;
    ZydisDecoder decoder;
    ZydisDecoderInit(&decoder, ZYDIS_MACHINE_MODE_LONG_64,
                     ZYDIS_STACK_WIDTH_64);
    while (from <= suspect) {
        ZydisDecodedInstruction instruction;
        const char *name = NULL;
        size_t length = 1; /* of what is no instruction */
        if (ZYAN_SUCCESS(ZydisDecoderDecodeInstruction(
                &decoder, NULL, code + from, section->sh_size - from,
                &instruction))) {
            name = search->reads ? reads_processor(&instruction)
                                 : enters_kernel(&instruction);
            length = instruction.length;
        }
        if (name) {
            add(search, name, section->sh_addr + from);
        }
        from += length;
    }
    return from;
}

/* No byte is decoded twice, whatever the symbols say. */
static void search_section(struct search *search, const Elf64_Shdr *section)
{
    const uint8_t *code = search->file + section->sh_offset;
    size_t decoded = 0;
    for (size_t i = 0; i + 1 < section->sh_size; i++) {
        if (i < decoded || !looks_like_one(search, code + i)) {
            continue;
        }
        if (!search->borders) {
            find_borders(search);
        }
        uint64_t from = border_before(search, section->sh_addr + decoded,
                                      section->sh_addr + i);
        decoded = decode(search, section, from - section->sh_addr, i);
    }
}

#endif

static size_t scan(const void *file, size_t bytes, bool reads,
                   struct direct_call *calls, size_t room)
{
    Elf64_Ehdr header;
    memcpy(&header, file, sizeof(header));
    struct search search = {
        .file = file,
        .bytes = bytes,
        .sections = (const void *)((const uint8_t *)file + header.e_shoff),
        .section_count = header.e_shnum,
        .calls = calls,
        .room = room,
        .reads = reads,
    };
    for (size_t i = 0; i < search.section_count; i++) {
        const Elf64_Shdr *section = &search.sections[i];
        if ((section->sh_flags & SHF_EXECINSTR) && inside(&search, section)) {
            search_section(&search, section);
        }
    }
    free(search.borders);
    return search.found;
}

#else

static size_t scan(const void *file, size_t bytes, bool reads,
                   struct direct_call *calls, size_t room)
{
    (void)file, (void)bytes, (void)reads, (void)calls, (void)room;
    return 0;
}

#endif

size_t direct_calls(const void *file, size_t bytes, struct direct_call *calls,
                    size_t room)
{
    return scan(file, bytes, false, calls, room);
}

size_t unrepeatable_reads(const void *file, size_t bytes,
                          struct direct_call *calls, size_t room)
{
    return scan(file, bytes, true, calls, room);
}
