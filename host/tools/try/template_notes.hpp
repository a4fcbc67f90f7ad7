// Adds the rendered templates of mocked outputs to the report of a trial.
#pragma once

#include "host/tools/test/output_templates.hpp"
#include "host/tools/try/step_recorder.hpp"

namespace mqb::host {

// Notes each destination, and warns of other templates without a value.
void add_template_notes(const output_templates& templates, const scrubber& secrets, try_report& report);

}  // namespace mqb::host
