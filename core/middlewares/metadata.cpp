#include "core/middlewares/metadata.hpp"

#include "core/metadata_entries.hpp"
#include "core/middlewares/config_fields.hpp"
#include "core/middlewares/template_stage.hpp"
#include "core/stamp_entry.hpp"
#include "core/table_marker.hpp"
#include "core/templates/text_forms.hpp"
#include "core/types_entry.hpp"

#include <algorithm>
#include <map>

namespace mqb::core {

namespace {

struct metadata_rules {
    std::vector<std::string> remove;
    std::map<std::string, std::string, std::less<>> rename;
    std::vector<std::pair<std::string, templates::text_template>> set;
};

// Whether `text`, the rendering of `source`, is the old key again or the base64 of a binary one.
bool keeps_key_form(const templates::text_template& source, std::string_view text, const buffer& metadata) {
    std::string old_key;
    if (const metadata_entry found = last_entry(metadata, "key"); found.type > 0) templates::append_metadata(old_key, found);
    if (text == old_key) return true;
    const auto& parts = source.internal().parts;
    if (parts.size() != 1) return false;
    if (parts[0].through == templates::token_filter::base64) return true;
    if (parts[0].from != templates::token_source::metadata) return false;
    const metadata_entry copied = last_entry(metadata, parts[0].text);
    return copied.type == metadata_bytes_type && copied.value != text;
}

class metadata_stage final : public template_stage {
public:
    explicit metadata_stage(metadata_rules rules) : rules_(std::move(rules)) {
        for (const auto& entry : rules_.set) declare(entry.second);
    }

    staged apply(message& m, std::vector<counted_block>& made, std::string& why) override {
        std::vector<std::string> values(rules_.set.size());
        std::vector<text_edit> edits;
        bool has_new_key = renames_text_to_key(m.metadata);
        for (std::size_t i = 0; i < values.size(); ++i) {
            const auto& [key, source] = rules_.set[i];
            const templates::rendering rendered =
                i == 0 ? renderer_.append(values[i], source, m) : renderer_.append_further(values[i], source, m);
            if (!rendered.is_whole() && is_table_marker(m)) continue;
            if (rendered.of == templates::lack::evaluation || rendered.of == templates::lack::text) {
                why = '"' + key + "\": " + templates::why_not(source, rendered);
                return staged::refused;
            }
            if (rendered.is_whole() && key == "key") has_new_key = !keeps_key_form(source, values[i], m.metadata);
            if (rendered.is_whole())
                edits.push_back({key, values[i]});
            else if (claim_warning())
                why = '"' + key + "\" is not set: " + templates::why_not(source, rendered) + "; further cases are not logged";
        }
        counted_block block = rekeyed(m.metadata, [&](std::string_view key) {
            return has_new_key && describes_record_key(key) ? std::string_view{} : key_for(key, m.metadata);
        });
        if (!block.get().is_null() && !edits.empty()) block = edited(block.get(), edits);
        if (block.get().is_null()) {
            why = "the metadata would exceed 4096 entries or 16 MiB";
            return staged::refused;
        }
        m.metadata = made.emplace_back(std::move(block)).get();
        return staged::changed;
    }

private:
    [[nodiscard]] bool renames_text_to_key(const buffer& metadata) const {
        return std::ranges::any_of(rules_.rename, [&](const auto& rule) {
            if (rule.second != "key" || rule.first == "key" || !has_key(metadata, "key")) return false;
            return last_entry(metadata, rule.first).type > metadata_bytes_type;
        });
    }
    // A renamed entry is not removed, and replaces the entry that had its new key.
    [[nodiscard]] std::string_view key_for(std::string_view key, const buffer& metadata) const {
        if (key == stamp_entry_key && last_entry(metadata, key).type == stamp_entry_type) return key;
        if (const auto found = rules_.rename.find(key); found != rules_.rename.end()) return found->second;
        const auto removes = [&](std::string_view pattern) {
            if (!pattern.ends_with('*')) return key == pattern;
            return key.starts_with(pattern.substr(0, pattern.size() - 1)) && key != types_entry_key && key != table_marker_key;
        };
        const auto replaces = [&](const auto& rule) { return rule.second == key && has_key(metadata, rule.first); };
        return std::ranges::any_of(rules_.remove, removes) || std::ranges::any_of(rules_.rename, replaces) ? std::string_view{} : key;
    }

    const metadata_rules rules_;
};

}  // namespace

std::string_view metadata_factory::schema() const noexcept {
    return R"({
  "type": "object",
  "x-mqb-traits": {"keeps_payload": true, "writes_metadata": true, "in_comparison": "apply"},
  "x-mqb-surface": {
    "summary": "Sets, renames and removes metadata.",
    "common": ["set", "rename", "remove"],
    "examples": [{"options": {"set": {"customer": "${payload:customer.id}"}}}]
  },
  "description": "Sets, renames and removes metadata entries.",
  "properties": {
    "set": {"type": "object", "additionalProperties": {"type": "string", "x-mqb-template": true}, "description": "The metadata keys to set, and their values. Each value is a template, evaluated on the unchanged message."},
    "rename": {"type": "object", "additionalProperties": {"type": "string", "minLength": 1}, "description": "The metadata keys to rename, and their new names. Values keep their types."},
    "remove": {"type": "array", "items": {"type": "string", "minLength": 1}, "description": "The metadata keys to remove. A trailing `*` matches any suffix."}
  },
  "additionalProperties": false
})";
}

result<std::unique_ptr<message_stage>> metadata_factory::make(std::string_view config, side) const {
    const auto fields = config_fields::read(config);
    if (!fields) return fields.error();
    failure bad_key{status::bad_config, "a metadata key must be 1 to 65535 bytes long and must not contain U+0000"};
    metadata_rules rules{fields->texts("remove"), {}, {}};
    for (const auto& [from, to] : fields->text_map("rename")) {
        if (!is_valid_metadata_key(to)) return bad_key;
        rules.rename.emplace(from, to);
    }
    for (const auto& [key, source] : fields->text_map("set")) {
        if (!is_valid_metadata_key(key)) return bad_key;
        auto compiled = templates::compile(source);
        if (!compiled) return failure{status::bad_config, compiled.error().text, expressions::excerpt(source, compiled.error())};
        rules.set.emplace_back(key, std::move(*compiled));
    }
    if (rules.remove.empty() && rules.rename.empty() && rules.set.empty())
        return failure{status::bad_config, "needs set, rename or remove"};
    return std::unique_ptr<message_stage>{std::make_unique<metadata_stage>(std::move(rules))};
}

}  // namespace mqb::core
