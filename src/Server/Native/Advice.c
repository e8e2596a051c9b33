// Memory advice for the start of the native binary on Linux. The program also works if the kernel rejects the advice.
#define _DEFAULT_SOURCE
#include <elf.h>
#include <stdint.h>
#include <sys/mman.h>
#include <unistd.h>

// The linker defines these: the header at the start of the program, and the end of its initialized and of its zero-filled data.
extern const Elf64_Ehdr __ehdr_start;
extern char edata[], end[];

// This file is linked after the managed code and before the runtime. The runtime writes to one of its own read-only pages, which must stay.
static const char end_of_managed_constants = 1;

// Applies to the whole pages between two addresses.
static void advise(const char *from, const char *to, int advice)
{
    uintptr_t page = (uintptr_t)sysconf(_SC_PAGESIZE);
    uintptr_t first = ((uintptr_t)from + page - 1) / page * page;
    uintptr_t last = (uintptr_t)to / page * page;
    if (first < last)
    {
        (void)madvise((void *)first, last - first, advice);
    }
}

// Without Relocation.c, the runtime unpacks more than 10 MB of type data into the zero-filled data before Main. It writes to every page, so huge pages
// cost no memory. Each one replaces 512 page faults.
__attribute__((constructor)) static void request_huge_pages(void)
{
    advise(edata, end, MADV_HUGEPAGE);
}

// ProcessMemory.cs calls this after the start. Most code and constants of the start are never used again, and the others return from the page cache.
void compat_release_start_pages(void)
{
    const char *base = (const char *)&__ehdr_start;
    const Elf64_Phdr *segments = (const Elf64_Phdr *)(base + __ehdr_start.e_phoff);
    Elf64_Addr unwind_tables = 0, end_of_constants = 0;
    for (int i = 0; i < __ehdr_start.e_phnum; i++)
    {
        if (segments[i].p_type == PT_GNU_EH_FRAME)
        {
            unwind_tables = segments[i].p_vaddr;
        }
        else if (segments[i].p_type == PT_LOAD && !(segments[i].p_flags & PF_W))
        {
            end_of_constants = segments[i].p_vaddr + segments[i].p_memsz;
        }
    }

    // The unwind tables follow all constants. A start reads them for each missing file, because that is an exception.
    if (base + unwind_tables > &end_of_managed_constants)
    {
        advise(base + unwind_tables, base + end_of_constants, MADV_DONTNEED);
    }

    advise(base, &end_of_managed_constants, MADV_DONTNEED);
}
