// Maps a copybook to the types of its JSON.
#pragma once

#include "variant_selector.hpp"

namespace mqb::copybook {

// One notation serves all records: it has the fields of every definition that `variants` can choose.
std::string record_notation(const layout& record, const variant_selector& variants, float_format floats);

}  // namespace mqb::copybook
