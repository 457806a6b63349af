/* elf.c - reading a shared object as a file.
 * Layer: sim/image. Headers are copied before use: the file may not be aligned
 * as they are. */
#include "sim/image/elf.h"

#include <elf.h>
#include <link.h>
#include <string.h>

#include "base/assert.h"

#if defined(__x86_64__)
#define MACHINE        EM_X86_64
#define TLS_STATIC     R_X86_64_TPOFF64
#define TLS_DESCRIPTOR R_X86_64_TLSDESC
#elif defined(__aarch64__)
#define MACHINE    EM_AARCH64
#define TLS_STATIC R_AARCH64_TLS_TPREL
#endif

/* Are these bytes inside the file? Written so that no sum overflows. */
static bool inside(size_t size, uint64_t offset, uint64_t bytes)
{
    return offset <= size && bytes <= size - offset;
}

static const char *check_header(const ElfW(Ehdr) * header, size_t size)
{
    if (size < sizeof(*header) ||
        memcmp(header->e_ident, ELFMAG, SELFMAG) != 0) {
        return "is not an ELF file";
    }
    if (header->e_ident[EI_CLASS] != ELFCLASS64 ||
        header->e_machine != MACHINE) {
        return "is for another kind of machine (wrong architecture)";
    }
    if (header->e_type != ET_DYN) {
        return "is not a shared object (compile with -shared -fPIC)";
    }
    if (header->e_shentsize != sizeof(ElfW(Shdr)) ||
        header->e_phentsize != sizeof(ElfW(Phdr)) ||
        !inside(size, header->e_phoff,
                (uint64_t)header->e_phnum * sizeof(ElfW(Phdr))) ||
        !inside(size, header->e_shoff,
                (uint64_t)header->e_shnum * sizeof(ElfW(Shdr))) ||
        header->e_shoff % _Alignof(ElfW(Shdr)) != 0) {
        return "is cut off or damaged";
    }
    return NULL;
}

/* A position-independent program has the type of a shared object, but names an
 * interpreter. */
static const char *check_segments(const ElfW(Ehdr) * header,
                                  const uint8_t *bytes, size_t size)
{
    for (size_t i = 0; i < header->e_phnum; i++) {
        ElfW(Phdr) ph;
        memcpy(&ph, bytes + header->e_phoff + i * sizeof(ph), sizeof(ph));
        if (ph.p_type == PT_INTERP) {
            return "is a program, not a shared object (compile with -shared "
                   "-fPIC)";
        }
        if (ph.p_type == PT_LOAD && !inside(size, ph.p_offset, ph.p_filesz)) {
            return "is cut off or damaged";
        }
    }
    return NULL;
}

static bool find_symbols(struct elf_file *elf, const ElfW(Ehdr) * header)
{
    LAB_ASSERT(elf->symbols == NULL);
    const ElfW(Shdr) *sections = (const void *)(elf->bytes + header->e_shoff);
    for (size_t i = 0; i < header->e_shnum; i++) {
        const ElfW(Shdr) *table = &sections[i];
        if (table->sh_type != SHT_DYNSYM || table->sh_link >= header->e_shnum) {
            continue;
        }
        /* Names are used as strings, so their table must end with a zero. */
        const ElfW(Shdr) *names = &sections[table->sh_link];
        if (!inside(elf->size, table->sh_offset, table->sh_size) ||
            !inside(elf->size, names->sh_offset, names->sh_size) ||
            names->sh_size == 0 ||
            elf->bytes[names->sh_offset + names->sh_size - 1] != 0) {
            return false;
        }
        elf->symbols = elf->bytes + table->sh_offset;
        elf->symbol_count = table->sh_size / sizeof(ElfW(Sym));
        elf->names = (const char *)elf->bytes + names->sh_offset;
        elf->name_bytes = names->sh_size;
        return true;
    }
    return false;
}

/* The dynamic linker reads up to the entry DT_NULL, wherever that is: demand
 * one inside the segment. */
static bool find_dynamic(struct elf_file *elf, const ElfW(Ehdr) * header)
{
    LAB_ASSERT(elf->dynamic == NULL);
    for (size_t i = 0; i < header->e_phnum; i++) {
        ElfW(Phdr) ph;
        memcpy(&ph, elf->bytes + header->e_phoff + i * sizeof(ph), sizeof(ph));
        if (ph.p_type != PT_DYNAMIC) {
            continue;
        }
        if (elf->dynamic || !inside(elf->size, ph.p_offset, ph.p_filesz)) {
            return false;
        }
        elf->dynamic = elf->bytes + ph.p_offset;
        ElfW(Dyn) entry;
        size_t count = ph.p_filesz / sizeof(entry);
        do {
            if (elf->dynamic_count == count) {
                return false;
            }
            memcpy(&entry, elf->dynamic + elf->dynamic_count++ * sizeof(entry),
                   sizeof(entry));
        } while (entry.d_tag != DT_NULL);
        elf->dynamic_count--;
    }
    return elf->dynamic != NULL;
}

bool elf_open(struct elf_file *elf, const uint8_t *bytes, size_t size,
              const char **reason)
{
    ElfW(Ehdr) header;
    memset(&header, 0, sizeof(header));
    memcpy(&header, bytes, size < sizeof(header) ? size : sizeof(header));
    LAB_ASSERT(bytes != NULL);
    *elf = (struct elf_file){.bytes = bytes, .size = size};
    *reason = check_header(&header, size);
    if (!*reason) {
        *reason = check_segments(&header, bytes, size);
    }
    if (!*reason && !find_symbols(elf, &header)) {
        *reason = "has no table of dynamic symbols, or a damaged one";
    }
    if (!*reason && !find_dynamic(elf, &header)) {
        *reason = "has no dynamic section, or a damaged one";
    }
    return *reason == NULL;
}

const char *elf_symbol(const struct elf_file *elf, size_t i, bool *defined)
{
    ElfW(Sym) symbol;
    LAB_ASSERT(i < elf->symbol_count);
    memcpy(&symbol, elf->symbols + i * sizeof(symbol), sizeof(symbol));
    *defined = symbol.st_shndx != SHN_UNDEF;
    if (symbol.st_name == 0 || symbol.st_name >= elf->name_bytes) {
        return NULL;
    }
    return elf->names + symbol.st_name;
}

static const char *string_at(const struct elf_file *elf, uint64_t address)
{
    ElfW(Ehdr) header;
    ElfW(Phdr) ph;
    memcpy(&header, elf->bytes, sizeof(header));
    for (size_t i = 0; i < header.e_phnum; i++) {
        memcpy(&ph, elf->bytes + header.e_phoff + i * sizeof(ph), sizeof(ph));
        uint64_t offset = ph.p_offset + (address - ph.p_vaddr);
        if (ph.p_type == PT_LOAD && address - ph.p_vaddr < ph.p_filesz &&
            offset < elf->size &&
            memchr(elf->bytes + offset, 0, elf->size - offset)) {
            return (const char *)elf->bytes + offset;
        }
    }
    return NULL;
}

const char *elf_string(const struct elf_file *elf, const char *name)
{
    for (size_t i = 0; i < elf->symbol_count; i++) {
        bool defined;
        const char *found = elf_symbol(elf, i, &defined);
        if (found && defined && strcmp(found, name) == 0) {
            ElfW(Sym) symbol;
            memcpy(&symbol, elf->symbols + i * sizeof(symbol), sizeof(symbol));
            return string_at(elf, symbol.st_value);
        }
    }
    return NULL;
}

bool elf_symbol_is_weak(const struct elf_file *elf, size_t i)
{
    ElfW(Sym) symbol;
    LAB_ASSERT(i < elf->symbol_count);
    memcpy(&symbol, elf->symbols + i * sizeof(symbol), sizeof(symbol));
    return ELF64_ST_BIND(symbol.st_info) == STB_WEAK;
}

bool elf_symbol_is_unique(const struct elf_file *elf, size_t i)
{
    ElfW(Sym) symbol;
    LAB_ASSERT(i < elf->symbol_count);
    memcpy(&symbol, elf->symbols + i * sizeof(symbol), sizeof(symbol));
    return ELF64_ST_BIND(symbol.st_info) == STB_GNU_UNIQUE;
}

void elf_bind_symbol(const struct elf_file *elf, uint8_t *bytes, size_t i,
                     unsigned binding)
{
    LAB_ASSERT(bytes == elf->bytes);
    LAB_ASSERT(i < elf->symbol_count);
    uint8_t *info = bytes + (elf->symbols - bytes) + i * sizeof(ElfW(Sym)) +
                    offsetof(ElfW(Sym), st_info);
    *info = (uint8_t)ELF64_ST_INFO(binding, ELF64_ST_TYPE(*info));
}

void elf_end_uniqueness(const struct elf_file *elf, uint8_t *bytes)
{
    for (size_t i = 0; i < elf->symbol_count; i++) {
        if (elf_symbol_is_unique(elf, i)) {
            elf_bind_symbol(elf, bytes, i, STB_GLOBAL);
        }
    }
}

/* The relocations show the model: the dynamic one needs none of these two. */
static enum elf_thread_locals thread_locals_in(const uint8_t *at, size_t bytes)
{
    ElfW(Rela) entry;
    for (; bytes >= sizeof(entry);
         at += sizeof(entry), bytes -= sizeof(entry)) {
        memcpy(&entry, at, sizeof(entry));
        switch (ELF64_R_TYPE(entry.r_info)) {
        case TLS_STATIC:
            return ELF_STATIC;
#ifdef TLS_DESCRIPTOR /* those of arm64 are simulated */
        case TLS_DESCRIPTOR:
            return ELF_DESCRIPTORS;
#endif
        default:
            break;
        }
    }
    return ELF_DYNAMIC;
}

enum elf_thread_locals elf_thread_locals(const struct elf_file *elf)
{
    ElfW(Ehdr) header;
    LAB_ASSERT(elf->symbols != NULL); /* elf_open() has checked the headers */
    memcpy(&header, elf->bytes, sizeof(header));
    const ElfW(Shdr) *section = (const void *)(elf->bytes + header.e_shoff);
    enum elf_thread_locals found = ELF_DYNAMIC;
    for (size_t i = 0; i < header.e_shnum && found == ELF_DYNAMIC;
         i++, section++) {
        if (section->sh_type == SHT_RELA && (section->sh_flags & SHF_ALLOC) &&
            inside(elf->size, section->sh_offset, section->sh_size)) {
            found = thread_locals_in(elf->bytes + section->sh_offset,
                                     section->sh_size);
        }
    }
    return found;
}

const char *elf_needed(const struct elf_file *elf, size_t n)
{
    LAB_ASSERT(elf->dynamic != NULL); /* elf_open() has found them */
    for (size_t i = 0; i < elf->dynamic_count; i++) {
        ElfW(Dyn) entry;
        memcpy(&entry, elf->dynamic + i * sizeof(entry), sizeof(entry));
        if (entry.d_tag == DT_NEEDED && entry.d_un.d_val < elf->name_bytes &&
            n-- == 0) {
            return elf->names + entry.d_un.d_val;
        }
    }
    return NULL;
}

bool elf_needs(const struct elf_file *elf, const char *beginning)
{
    const char *name;
    for (size_t n = 0; (name = elf_needed(elf, n)) != NULL; n++) {
        if (strncmp(name, beginning, strlen(beginning)) == 0) {
            return true;
        }
    }
    return false;
}
