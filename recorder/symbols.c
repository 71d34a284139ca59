/* symbols.c
 * Finds functions that a loaded library does not export, in the symbol table of its file
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include "symbols.h"

#include <string.h>

typedef struct {
    const char *bytes;
    size_t size;
} span;

static bool
is_inside(uint64_t offset, uint64_t size, uint64_t whole)
{
    return offset <= whole && size <= whole - offset;
}

/* Empty unless all of it is inside. */
static span
part_of(span whole, uint64_t offset, uint64_t size)
{
    return is_inside(offset, size, whole.size) ? (span){ whole.bytes + offset, size } : (span){ whole.bytes, 0 };
}

/* Copies an entry, because a table need not be aligned. False after the last one. */
static bool
get_entry(span table, size_t index, void *entry, size_t size)
{
    if (index >= table.size / size)
        return false;
    memcpy(entry, table.bytes + index * size, size);
    return true;
}

static bool
has_name(span strings, const Elf64_Sym *symbol, const char *name)
{
    span text = part_of(strings, symbol->st_name, strlen(name) + 1);

    return text.size > 0 && memcmp(text.bytes, name, text.size) == 0;
}

/* NULL unless the function is in an executable segment, and has the same code as in the file. */
static void *
loaded_function(span file, const struct dl_phdr_info *loaded, const Elf64_Sym *symbol)
{
    for (size_t i = 0; i < loaded->dlpi_phnum; i++) {
        const Elf64_Phdr *segment = &loaded->dlpi_phdr[i];
        uint64_t offset = symbol->st_value - segment->p_vaddr;
        if (segment->p_type != PT_LOAD || (segment->p_flags & (PF_R | PF_X)) != (PF_R | PF_X) ||
            !is_inside(offset, symbol->st_size, segment->p_filesz))
            continue;

        span code = part_of(file, segment->p_offset + offset, symbol->st_size);
        void *address = (void *)(loaded->dlpi_addr + symbol->st_value); /* NOLINT(performance-no-int-to-ptr) */
        return code.size > 0 && memcmp(code.bytes, address, code.size) == 0 ? address : NULL;
    }
    return NULL;
}

void
kafka_find_functions(const void *file, size_t size, const struct dl_phdr_info *loaded, const char *const *names,
                     size_t count, void **found)
{
    span whole = { file, size };
    Elf64_Ehdr header;
    Elf64_Shdr table = { 0 }, texts;
    Elf64_Sym symbol;

    if (!get_entry(whole, 0, &header, sizeof header) || memcmp(header.e_ident, ELFMAG, SELFMAG) != 0 ||
        header.e_ident[EI_CLASS] != ELFCLASS64 || header.e_shentsize != sizeof table)
        return;

    span sections = part_of(whole, header.e_shoff, header.e_shnum * sizeof table);
    for (size_t i = 0; table.sh_type != SHT_SYMTAB; i++)
        if (!get_entry(sections, i, &table, sizeof table))
            return;
    if (table.sh_entsize != sizeof symbol || !get_entry(sections, table.sh_link, &texts, sizeof texts))
        return;

    span symbols = part_of(whole, table.sh_offset, table.sh_size);
    span strings = part_of(whole, texts.sh_offset, texts.sh_size);
    for (size_t i = 0; get_entry(symbols, i, &symbol, sizeof symbol); i++) {
        if (symbol.st_shndx == SHN_UNDEF || ELF64_ST_TYPE(symbol.st_info) != STT_FUNC)
            continue;
        for (size_t name = 0; name < count; name++)
            if (has_name(strings, &symbol, names[name]))
                found[name] = loaded_function(whole, loaded, &symbol);
    }
}
