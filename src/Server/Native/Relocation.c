// Relocates the type data of the native binary for Linux x64, before the runtime starts (docs/DECISIONS.md).
//
// PackRelocations.cs has prepared the data: each pointer holds its target's distance from the global offset table, and a bitmap marks the pointers.
#define _GNU_SOURCE
#include <stdint.h>
#include <string.h>
#include <sys/mman.h>

enum
{
    PAGE_BYTES = 4096,
    HUGE_PAGE_BYTES = 2 << 20,
    // MADV_POPULATE_WRITE, which the headers of older systems lack.
    POPULATE = 23,
};

// The linker defines the bounds of the section.
extern uintptr_t __start_data[], __stop_data[];

// One bit for each word of the section, from the lowest bit of the first byte.
extern const uint8_t compat_pointers[];

// Copies the section to `target` with the final addresses. The target may be the section itself.
static void relocate(uintptr_t *target)
{
    // The compiler gives this name a special meaning in C.
    uintptr_t table;
    __asm__("lea _GLOBAL_OFFSET_TABLE_(%%rip), %0" : "=r"(table));

    // A table of what to add to four words avoids a branch per word, which the processor could not predict.
    typedef uintptr_t four_words __attribute__((vector_size(32), aligned(8), may_alias));
    four_words addends[16];
    for (unsigned bits = 0; bits < 16; bits++)
    {
        addends[bits] = (four_words){bits & 1, bits >> 1 & 1, bits >> 2 & 1, bits >> 3} * table;
    }

    size_t words = ((uintptr_t)__stop_data - (uintptr_t)__start_data) / sizeof(uintptr_t);
    const four_words *from = (const four_words *)__start_data;
    four_words *to = (four_words *)target;
    for (size_t i = 0; i < words / 8; i++)
    {
        uint8_t bits = compat_pointers[i];
        to[2 * i] = from[2 * i] + addends[bits & 15];
        to[2 * i + 1] = from[2 * i + 1] + addends[bits >> 4];
    }

    for (size_t i = words / 8 * 8; i < words; i++)
    {
        target[i] = __start_data[i] + (compat_pointers[i / 8] >> i % 8 & 1) * table;
    }
}

// Writing to the section itself would cost a page fault and a copy for each of 3,000 pages. So the result is built in huge pages, which then replace the
// section's pages. The priority puts this before the runtime's constructors.
__attribute__((constructor(101))) static void relocate_type_data(void)
{
    uintptr_t first = (uintptr_t)__start_data / PAGE_BYTES * PAGE_BYTES;
    size_t length = ((uintptr_t)__stop_data - first + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
    size_t reserved = length + 3 * HUGE_PAGE_BYTES;
    char *reservation = mmap(NULL, reserved, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (reservation == MAP_FAILED)
    {
        relocate(__start_data);
        return;
    }

    // A huge page survives the move only if it keeps its alignment.
    char *copy = reservation + -(uintptr_t)reservation % HUGE_PAGE_BYTES + first % HUGE_PAGE_BYTES;
    (void)madvise(reservation, reserved, MADV_HUGEPAGE);
    (void)madvise(copy, length, POPULATE);

    // The first and the last page also hold other sections.
    memcpy(copy, (char *)first, PAGE_BYTES);
    memcpy(copy + length - PAGE_BYTES, (char *)first + length - PAGE_BYTES, PAGE_BYTES);
    relocate((uintptr_t *)(copy + (uintptr_t)__start_data % PAGE_BYTES));
    if (mremap(copy, length, length, MREMAP_MAYMOVE | MREMAP_FIXED, (void *)first) == MAP_FAILED)
    {
        memcpy((char *)first, copy, length);
    }

    (void)munmap(reservation, reserved);
}
