// Memory advice for the start of the native binary on Linux.
//
// At each start the runtime unpacks more than 10 MB of type data from the binary's read-only data into its zero-filled data. That happens before Main,
// so this file is in C. The program also works if the kernel rejects the advice.
#define _DEFAULT_SOURCE
#include <stdint.h>
#include <sys/mman.h>
#include <unistd.h>

// The linker defines these: the end of the code, of the initialized data and of the zero-filled data.
extern char etext[], edata[], end[];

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

// The unpacking writes to every page, so huge pages cost no memory. Each one replaces 512 page faults.
__attribute__((constructor)) static void request_huge_pages(void)
{
    advise(edata, end, MADV_HUGEPAGE);
}

// ProcessMemory.cs calls this after the start. The packed data is never read again, and other constants return from the page cache when they are used.
void compat_release_constants(void)
{
    advise(etext, &end_of_managed_constants, MADV_DONTNEED);
}
