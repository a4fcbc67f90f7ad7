// What a batch stage has made of a message, as a note that stays with the message while it waits for a retry.
#pragma once

#include "core/stateful/batch_stage.hpp"
#include "core/waiting/resume_notes.hpp"

namespace mqb::core {

void put_change_note(resume_notes& notes, const std::string& place, const message& given, const stage_change& change);
// Empty unless the stage has changed a message with this id and content.
[[nodiscard]] std::optional<stage_change> take_change_note(resume_notes& notes, const std::string& place, const message& given);

}  // namespace mqb::core
