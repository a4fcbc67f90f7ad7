// Converts the messages of a trial to the form in which they are shown and saved.
#pragma once

#include "host/runtime/scrubber.hpp"
#include "host/tools/test/written_message.hpp"

namespace mqb::host {

// Neither keeps the id.
[[nodiscard]] written_message written_form(const core::message& message);
[[nodiscard]] written_message masked_form(const core::message& message, const scrubber& secrets);

}  // namespace mqb::host
