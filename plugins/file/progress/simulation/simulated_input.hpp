// Runs the state machine of the file input through a scenario, and checks what it delivers against the model.
#pragma once

#include "scenario.hpp"

namespace mqb::file::simulation {

// To prove that the checks find such faults.
enum class planted_fault {
    none,
    rotations_unlisted,  // only matching names are listed
    writers_unseen,      // every file seems to have no writer
    saved_early,         // a position is saved when its records are given
    reopenings_unseen,   // a closing ends an upload although the file was opened again
};

// Returns the first violation, or an empty text. `seed` decides how the steps of the input fall between those of the scenario.
std::string simulate(const scenario& history, std::uint64_t seed, planted_fault fault = planted_fault::none, bool traces = false);

}  // namespace mqb::file::simulation
