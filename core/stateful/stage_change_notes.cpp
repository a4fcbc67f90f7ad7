#include "core/stateful/stage_change_notes.hpp"

#include "core/ledger/branch_receipts.hpp"

namespace mqb::core {

namespace {

// The fields of a note. The keys and values of the added metadata follow them.
enum change_field : std::uint8_t { given_content, new_payload, new_metadata, fixed_change_fields };

// The first byte tells an empty string from none.
std::string optional_to_field(const std::optional<std::string>& text) { return text ? '=' + *text : std::string{}; }
std::optional<std::string> field_to_optional(const std::string& field) {
    return field.empty() ? std::nullopt : std::optional{field.substr(1)};
}

// Copies of a message may differ in their metadata alone, which matters only if the change replaces it.
std::string content_field(message given, bool includes_metadata) {
    if (!includes_metadata) given.metadata = {};
    return std::to_string(content_fingerprint(given));
}

}  // namespace

void put_change_note(resume_notes& notes, const std::string& place, const message& given, const stage_change& change) {
    resume_note note{place};
    note.fields.push_back(content_field(given, change.whole_metadata.has_value()));
    note.fields.push_back(optional_to_field(change.payload));
    note.fields.push_back(optional_to_field(change.whole_metadata));
    for (const auto& [key, value] : change.metadata) note.fields.insert(note.fields.end(), {key, value});
    notes.put(given.id, std::move(note));
}

std::optional<stage_change> take_change_note(resume_notes& notes, const std::string& place, const message& given) {
    const std::optional<resume_note> note = notes.take(given.id, place, [&given](const resume_note& candidate) {
        const std::vector<std::string>& fields = candidate.fields;
        return fields.size() >= fixed_change_fields && fields[given_content] == content_field(given, !fields[new_metadata].empty());
    });
    if (!note) return std::nullopt;
    const std::vector<std::string>& fields = note->fields;
    stage_change change{field_to_optional(fields[new_payload]), {}, field_to_optional(fields[new_metadata])};
    for (std::size_t key = fixed_change_fields; key + 1 < fields.size(); key += 2)
        change.metadata.emplace_back(fields[key], fields[key + 1]);
    return change;
}

}  // namespace mqb::core
