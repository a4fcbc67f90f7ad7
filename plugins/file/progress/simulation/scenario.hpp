// Generates a random history of files from a seed. The simulation and the test of the real program run the same histories.
#pragma once

#include <vector>

#include "model.hpp"

namespace mqb::file::simulation {

// Records are unique, and a pause within one is shorter than the quiet time.
struct scenario {
    std::string path;  // of the input
    bool is_inbox = false;
    bool has_leases = false;  // the kernel shows the writers
    bool has_births = false;  // the file system has times of creation
    std::vector<step> steps;

    std::set<std::string> written;
    std::set<std::string> expected;   // those that still exist at the end, or were put into an inbox
    std::set<std::string> forbidden;  // older than the input, or of another program
    std::set<std::string> watched;    // destroyed in a file that the input knew, so their loss needs a gap
    int max_gaps = 0;                 // one for each step that can have destroyed unread data
};

scenario generate(std::uint64_t seed);

}  // namespace mqb::file::simulation
