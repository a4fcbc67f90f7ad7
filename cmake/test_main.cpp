// The main() of every test executable.
#define DOCTEST_CONFIG_IMPLEMENT
#include <doctest/doctest.h>

#include <sys/single_threaded.h>

#include <cstdio>
#include <cstdlib>

int main(int count, char** arguments) {
    const int result = doctest::Context(count, arguments).run();
    if (__libc_single_threaded || !std::getenv("MQB_SINGLE_THREADED")) return result;
    std::puts("This test started a thread. Remove SINGLE_THREADED from its mqb_add_test, so that every CI run checks it for data races.");
    return EXIT_FAILURE;
}
