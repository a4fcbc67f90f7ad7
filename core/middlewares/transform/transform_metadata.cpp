#include "core/middlewares/transform/transform_metadata.hpp"

#include "core/metadata_entries.hpp"
#include "core/middlewares/transform/transform_failure.hpp"

#include <mqb/base/text.hpp>

#include <simdjson.h>

#include <algorithm>

namespace mqb::core {

namespace {

constexpr std::size_t max_kept_value = 64u << 10;
constexpr std::size_t max_computed_bytes = 16u << 20;

char header_letter(char c) noexcept { return c == '_' ? '-' : base::to_lower(c); }

bool is_content_type_key(std::string_view key) { return std::ranges::equal(key, std::string_view{"content-type"}, {}, header_letter); }

// The position after the first occurrence of a lower-case word, or npos.
std::size_t end_of_word(std::string_view type, std::string_view word) {
    for (std::size_t end = word.size(); end <= type.size(); ++end) {
        if (std::ranges::equal(type.substr(end - word.size(), word.size()), word, {}, header_letter)) return end;
    }
    return std::string_view::npos;
}

bool is_json_media_type(std::string_view type) { return end_of_word(type, "json") != std::string_view::npos; }

transform_failure metadata_too_large() { return {"metadata", "expression", "the metadata would exceed 4096 entries or 16 MiB"}; }

}  // namespace

transform_metadata::transform_metadata(std::vector<metadata_assignment> assignments, std::string charset)
    : assignments_(std::move(assignments)), values_(assignments_.size()), charset_(std::move(charset)) {}

void transform_metadata::evaluate(const message& input, expressions::evaluator& evaluator) {
    edits_.clear();
    content_types_.clear();
    input_metadata_ = input.metadata;
    list_keys(input.metadata, input_keys_);
    std::size_t total_bytes = 0;
    for (std::size_t i = 0; i < assignments_.size(); ++i) {
        const auto& [key, expression] = assignments_[i];
        const auto evaluation = evaluator.evaluate(expression, input);
        if (!evaluation) throw transform_failure("metadata." + key, "expression", evaluation.error().full_text());
        if (!evaluation->null_field.empty()) throw transform_failure("metadata." + key, "expression", evaluation->why_incomplete());
        total_bytes += evaluation->bytes.size();
        if (total_bytes > max_computed_bytes) throw metadata_too_large();
        computed_value& computed = values_[i];
        if (computed.bytes.capacity() > max_kept_value) std::string{}.swap(computed.bytes);
        computed.bytes = evaluation->bytes;
        computed.is_binary = evaluation->what == expressions::kind::bytes;
        edits_.push_back(evaluation->what == expressions::kind::null ? text_edit{key} : text_edit{key, computed.bytes});
    }
    for (std::size_t i = 0; i < assignments_.size(); ++i) {
        const text_edit assigned = edits_[i];
        const bool is_new_text_key = assigned.key == "key" && !values_[i].is_binary &&
                                     (assigned.value.empty() || assigned.value != last_entry(input.metadata, "key").value);
        for (const std::string_view key : input_keys_) {
            if (is_new_text_key && describes_record_key(key)) add_implied_edit({key});
            if (is_content_type_key(assigned.key) && is_content_type_key(key)) add_implied_edit({key, assigned.value});
        }
    }
}

void transform_metadata::describe_payload(std::optional<std::string_view> payload, payload_format format) {
    for (const std::string_view key : input_keys_) {
        if (!is_content_type_key(key)) continue;
        const bool declares_json = is_json_media_type(last_entry(input_metadata_, key).value);
        if (!payload) {
            add_implied_edit({key});
        } else if (format == payload_format::json) {
            if (!declares_json) add_implied_edit({key, "application/json"});
        } else if (declares_json && !is_json(*payload)) {
            add_implied_edit({key, format == payload_format::text ? "text/plain; charset=utf-8" : "application/octet-stream"});
        }
        if (payload) correct_charset(key, *payload);
    }
}

void transform_metadata::correct_charset(std::string_view key, std::string_view payload) {
    const std::string_view type = last_entry(input_metadata_, key).value;
    const std::size_t begin = end_of_word(type, "charset=");
    const std::size_t separator = type.substr(0, begin).rfind(';');
    if (begin == std::string_view::npos || separator == std::string_view::npos) return;
    const std::size_t end = std::min(type.find(';', begin), type.size());
    const auto declares = [&](std::string_view name) {
        return std::ranges::equal(type.substr(begin, end - begin), name, {}, header_letter, header_letter);
    };
    const bool is_wrong = charset_.empty() ? declares("utf-8") && !simdjson::validate_utf8(payload) : !declares(charset_);
    if (!is_wrong) return;
    std::string& corrected = content_types_.emplace_back(type.substr(0, charset_.empty() ? separator : begin));
    corrected.append(charset_).append(type.substr(end));
    add_implied_edit({key, corrected});
}

void transform_metadata::remove_tombstone_marker() {
    for (const std::string_view key : input_keys_)
        if (key.starts_with("mqb.") && key.ends_with(".tombstone")) add_implied_edit({key});
}

bool transform_metadata::write(message& output, std::vector<counted_block>& blocks) {
    if (edits_.empty()) return false;
    counted_block block = edited(input_metadata_, edits_);
    if (block.get().is_null()) throw metadata_too_large();
    for (std::size_t i = 0; i < assignments_.size(); ++i)
        if (values_[i].is_binary) mark_as_bytes(block, assignments_[i].key);
    output.metadata = blocks.emplace_back(std::move(block)).get();
    return true;
}

void transform_metadata::add_implied_edit(text_edit edit) {
    if (std::ranges::find(edits_, edit.key, &text_edit::key) == edits_.end()) edits_.push_back(edit);
}

bool transform_metadata::is_json(std::string_view payload) {
    const bool is_valid = document_.read(payload).empty();
    document_.shrink();
    return is_valid;
}

}  // namespace mqb::core
