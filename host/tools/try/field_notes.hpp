// Compares the fields that expressions read with the messages of a report.
#pragma once

#include "host/tools/try/step_recorder.hpp"

namespace mqb::host {

// Notes the values by which a switch chose its default. Warns of the fields of a `when` or a transform that no message has,
// which a running route takes for optional.
void add_field_notes(const core::endpoint_definition& endpoint, const scrubber& secrets, try_report& report);

}  // namespace mqb::host
