// Adapts mimalloc to a memory limit, so that a large message fails alone. Plugins use the same operators.
#include <mimalloc.h>
#include <sys/resource.h>

#include <cstdlib>
#include <new>

#if MI_MALLOC_VERSION < 300
namespace {

// `ulimit -d` counts writable memory even if it is unused, and mimalloc would take 32 MiB of it for each thread.
[[gnu::constructor]] void commit_lazily_under_a_limit() {
    rlimit limit{};
    if (::getrlimit(RLIMIT_DATA, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY) mi_option_disable(mi_option_eager_commit);
}

}  // namespace
#endif

// When mimalloc is built as C, its operator new aborts instead of throwing. malloc matches operator delete also if mimalloc replaces neither.
// NOLINTBEGIN(misc-new-delete-overloads)
void* operator new(std::size_t size) {
    void* const memory = std::malloc(size);
    if (memory == nullptr) throw std::bad_alloc();
    return memory;
}

void* operator new[](std::size_t size) { return operator new(size); }
// NOLINTEND(misc-new-delete-overloads)
