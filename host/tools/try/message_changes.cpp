#include "host/tools/try/message_changes.hpp"

#include "core/middlewares/json_view.hpp"
#include "core/text/controls.hpp"
#include "host/config/finding.hpp"
#include "host/config/scalar.hpp"
#include "host/state/letter_json.hpp"

#include <mqb/base/utf8.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace mqb::host {

namespace {

constexpr int max_compared_depth = 8;

std::string without_blanks(std::string_view json) {
    std::string text;
    bool is_in_string = false;
    for (std::size_t i = 0; i < json.size(); ++i) {
        if (json[i] == '"') is_in_string = !is_in_string;
        if (is_in_string || static_cast<unsigned char>(json[i]) > ' ') text += json[i];
        if (json[i] == '\\') text += json[++i];
    }
    return text;
}

class parsed_payload {
public:
    explicit parsed_payload(const written_message& message) {
        if (message.payload && document_.read(*message.payload).empty()) root.emplace(document_, document_.at(0), memory_);
    }
    [[nodiscard]] bool is_object() const { return root && root->is_object(); }
    std::optional<core::json_view> root;

private:
    core::expressions::json_document document_;
    core::expressions::arena memory_{SIZE_MAX};
};

struct field_comparison {
    std::vector<std::string>& lines;
    std::vector<std::string> removed = {};

    void compare_members(const std::string& path, const core::json_view& before, const core::json_view& after, int depth) {
        const auto old_members = before.members();
        std::map<std::string, core::json_view> unmatched{old_members.begin(), old_members.end()};
        for (const auto& [key, value] : after.members()) {
            if (const auto old = unmatched.extract(key))
                compare(config::joined(path, key), old.mapped(), value, depth + 1);
            else
                lines.push_back("+ " + config::joined(path, key) + ": " + without_blanks(value.json()));
        }
        for (const auto& member : unmatched) removed.push_back(config::joined(path, member.first));
    }

    void compare(const std::string& path, const core::json_view& before, const core::json_view& after, int depth) {
        const std::string old_text = without_blanks(before.json());
        const std::string new_text = without_blanks(after.json());
        if (old_text == new_text) return;
        if (depth < max_compared_depth && before.is_object() && after.is_object()) return compare_members(path, before, after, depth);
        if (depth < max_compared_depth && before.is_list() && after.is_list() && before.elements().size() == after.elements().size()) {
            const auto old_items = before.elements();
            const auto new_items = after.elements();
            for (std::size_t i = 0; i < old_items.size(); ++i)
                compare(fmt::format("{}[{}]", path, i), old_items[i], new_items[i], depth + 1);
            return;
        }
        constexpr std::size_t max_old_bytes = 100;
        lines.push_back(fmt::format("~ {}: {} → {}", path, old_text.size() > max_old_bytes ? "…" : old_text, new_text));
    }
};

std::string shown_key(const written_entry& entry) {
    const auto is_in_name = [](unsigned char character) { return std::isalnum(character) != 0 || character == '_'; };
    return std::ranges::all_of(entry.key, is_in_name) ? "meta." + entry.key : "meta[" + config::json_string(entry.key) + ']';
}

std::string shown_value(const written_entry& entry) {
    if (entry.type == "bytes") return "(base64) " + entry.value;
    return entry.type == "text" ? config::json_string(entry.value) : entry.value;
}

}  // namespace

std::string payload_line(const written_message& message) {
    if (!message.payload) return "(no payload)";
    if (message.payload->empty()) return "(empty)";
    if (!base::is_utf8(*message.payload)) return "(base64) " + state::base64(*message.payload);
    return parsed_payload{message}.root ? without_blanks(*message.payload) : *message.payload;
}

std::string metadata_line(const written_entry& entry) { return shown_key(entry) + ": " + shown_value(entry); }

void append_changes(const written_message& before, const written_message& after, std::vector<std::string>& lines) {
    field_comparison fields{lines};
    if (before.payload != after.payload) {
        const std::size_t count = lines.size();
        const parsed_payload old_payload{before};
        const parsed_payload new_payload{after};
        if (old_payload.is_object() && new_payload.is_object()) fields.compare_members("", *old_payload.root, *new_payload.root, 0);
        if (lines.size() == count && fields.removed.empty()) lines.push_back("→ " + payload_line(after));
    }
    for (const written_entry& entry : after.metadata) {
        const written_entry* const old = before.find(entry.key);
        if (old == nullptr)
            lines.push_back("+ " + metadata_line(entry));
        else if (*old != entry)
            lines.push_back("~ " + metadata_line(*old) + " → " + shown_value(entry));
    }
    for (const written_entry& entry : before.metadata)
        if (after.find(entry.key) == nullptr) fields.removed.push_back(shown_key(entry));
    if (!fields.removed.empty()) lines.push_back(fmt::format("- {}", fmt::join(fields.removed, ", ")));
}

std::map<std::string, std::string> payload_members(const written_message& message) {
    std::map<std::string, std::string> members;
    if (const parsed_payload payload{message}; payload.is_object())
        for (const auto& [key, value] : payload.root->members()) members[key] = without_blanks(value.json());
    return members;
}

std::string with_escaped_controls(std::string_view json) { return core::escaped_controls(json, core::escape_style::json); }

}  // namespace mqb::host
