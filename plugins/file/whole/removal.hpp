// Deletes or moves the acknowledged files of `format: whole`. Failures are thrown as sdk::failure.
//
// A producer can replace a file at any moment. So the file is first renamed to a hidden name, and is removed only if it is still the one
// that was delivered. Otherwise, and after a crash, it gets its name back.
#pragma once

#include "file_listing.hpp"

namespace mqb::file::whole {

// Checks that files can be removed, and restores those that a crash has left hidden.
void prepare_removal(const config& settings, bool drains);
void remove_delivered(const config& settings, const listed_file& delivered);

}  // namespace mqb::file::whole
