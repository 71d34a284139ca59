/* symbols.c
 * Damages this program's own file at random, and lets the recorder's reader of ELF files look for a function in it
 *
 *     fuzz-symbols SEED COUNT
 *
 * SPDX-License-Identifier: GPL-2.0-or-later
 */

#include <stdio.h>
#include <string.h>

#include "mutate.h"
#include "recorder/symbols.h"

#define MAX_CHANGES 4

typedef struct {
    size_t offset, size;
} region;

static const char *const names[] = { "fuzz_seed", "no_such_function" };

static int
take_first(struct dl_phdr_info *loaded, size_t size G_GNUC_UNUSED, void *program)
{
    *(struct dl_phdr_info *)program = *loaded;
    return 1;
}

static bool
is_code(const struct dl_phdr_info *program, const void *address)
{
    for (size_t i = 0; i < program->dlpi_phnum; i++) {
        const Elf64_Phdr *segment = &program->dlpi_phdr[i];
        if (segment->p_flags & PF_X && (uintptr_t)address - program->dlpi_addr - segment->p_vaddr < segment->p_filesz)
            return true;
    }
    return false;
}

/* The parts that the reader follows: the header, the two sections, and the function's symbol. */
static void
find_regions(const char *file, region regions[4])
{
    const Elf64_Ehdr *header = (const void *)file;
    const Elf64_Shdr *sections = (const void *)(file + header->e_shoff), *table = sections;

    while (table->sh_type != SHT_SYMTAB)
        table++;

    const Elf64_Sym *symbol = (const void *)(file + table->sh_offset);
    while (strcmp(file + sections[table->sh_link].sh_offset + symbol->st_name, names[0]) != 0)
        symbol++;
    regions[0] = (region){ 0, sizeof *header };
    regions[1] = (region){ (size_t)((const char *)table - file), sizeof *table };
    regions[2] = (region){ (size_t)((const char *)&sections[table->sh_link] - file), sizeof *table };
    regions[3] = (region){ (size_t)((const char *)symbol - file), sizeof *symbol };
}

static void
damage(char *file, size_t size, region part, uint64_t *random)
{
    size_t width = (size_t)1 << fuzz_random(random) % 4,
           at = part.offset + fuzz_random(random) % part.size / width * width;
    uint64_t near = fuzz_random(random) % 100, old = 0;

    if (at + width > size)
        return;
    memcpy(&old, file + at, width);

    uint64_t values[] = { near, -near, size - near, size + near, old + near, old - near, fuzz_random(random) };
    memcpy(file + at, &values[fuzz_random(random) % G_N_ELEMENTS(values)], width);
}

int
main(int count, char **arguments)
{
    struct dl_phdr_info program;
    region regions[4];
    char *original;
    size_t whole;
    uint64_t hits = 0;

    if (count != 3 || !g_file_get_contents("/proc/self/exe", &original, &whole, NULL))
        return 2;
    dl_iterate_phdr(take_first, &program);
    find_regions(original, regions);

    uint64_t seed = g_ascii_strtoull(arguments[1], NULL, 10), inputs = g_ascii_strtoull(arguments[2], NULL, 10);
    for (uint64_t input = 0; input < inputs; input++) {
        uint64_t random = fuzz_seed(seed, input), changes = input % (MAX_CHANGES + 1);
        size_t size = input % 7 == 6 ? fuzz_random(&random) % whole + 1 : whole;
        char *file = g_memdup2(original, size);
        void *found[2] = { 0 };

        for (uint64_t i = 0; i < changes; i++)
            damage(file, size, regions[fuzz_random(&random) % G_N_ELEMENTS(regions)], &random);
        kafka_find_functions(file, size, &program, names, G_N_ELEMENTS(names), found);
        g_free(file);
        hits += found[0] != NULL;
        if (found[1] || (found[0] && !is_code(&program, found[0])) ||
            (changes == 0 && size == whole && found[0] != (void *)fuzz_seed)) {
            printf("Input %" G_GUINT64_FORMAT " of seed %s gives a wrong address\n", input, arguments[1]);
            return 1;
        }
    }

    /* The file of another build, in which the function has other code */
    Elf64_Sym symbol;
    void *found[2] = { 0 };
    memcpy(&symbol, original + regions[3].offset, sizeof symbol);
    for (size_t i = 0; i < program.dlpi_phnum; i++)
        if (program.dlpi_phdr[i].p_flags & PF_X)
            original[symbol.st_value - program.dlpi_phdr[i].p_vaddr + program.dlpi_phdr[i].p_offset] ^= 1;
    kafka_find_functions(original, whole, &program, names, G_N_ELEMENTS(names), found);
    g_free(original);
    printf("%" G_GUINT64_FORMAT " inputs, of which %" G_GUINT64_FORMAT " have the function; other code is %s\n", inputs,
           hits, found[0] ? "accepted" : "rejected");
    return found[0] != NULL;
}
