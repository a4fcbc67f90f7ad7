// When mimalloc is built as C, its operator new aborts if memory runs out. This one throws, so that a large message fails alone.
// malloc and operator delete are still mimalloc's, and plugins use the same operators.
#include <cstdlib>
#include <new>

// NOLINTBEGIN(misc-new-delete-overloads)
void* operator new(std::size_t size) {
    void* const memory = std::malloc(size);
    if (memory == nullptr) throw std::bad_alloc();
    return memory;
}

void* operator new[](std::size_t size) { return operator new(size); }
// NOLINTEND(misc-new-delete-overloads)
