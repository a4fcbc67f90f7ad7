#include "core/middlewares/metadata.hpp"

#include "core/metadata_entries.hpp"
#include "core/middlewares/config_fields.hpp"
#include "core/templates/renderer.hpp"

#include <algorithm>
#include <map>

namespace mqb::core {

namespace {

struct metadata_rules {
    std::vector<std::string> remove;
    std::map<std::string, std::string, std::less<>> rename;
    std::vector<std::pair<std::string, templates::text_template>> set;
    bool computes_text_key = false;
};

class metadata_stage final : public message_stage {
public:
    explicit metadata_stage(metadata_rules rules) : rules_(std::move(rules)) {}

    staged apply(message& m, std::vector<counted_block>& made, std::string& why) override {
        std::vector<std::string> values(rules_.set.size());
        std::vector<text_edit> edits;
        for (std::size_t i = 0; i < values.size(); ++i) {
            const auto& [key, source] = rules_.set[i];
            const templates::rendering rendered = renderer_.append(values[i], source, m);
            if (rendered.of == templates::lack::evaluation) {
                why = '"' + key + "\": " + templates::why_not(source, rendered);
                return staged::refused;
            }
            if (rendered.is_whole())
                edits.push_back({key, values[i]});
            else if (!std::exchange(has_warned_, true))
                why = '"' + key + "\" is not set: " + templates::why_not(source, rendered) + "; further cases are not logged";
        }
        const bool has_new_key = rules_.computes_text_key && std::ranges::find(edits, "key", &text_edit::key) != edits.end();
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
    // A renamed entry is not removed, and replaces the entry that had its new key.
    [[nodiscard]] std::string_view key_for(std::string_view key, const buffer& metadata) const {
        if (const auto found = rules_.rename.find(key); found != rules_.rename.end()) return found->second;
        const auto removes = [&](std::string_view pattern) {
            return pattern.ends_with('*') ? key.starts_with(pattern.substr(0, pattern.size() - 1)) : key == pattern;
        };
        const auto replaces = [&](const auto& rule) { return rule.second == key && has_key(metadata, rule.first); };
        return std::ranges::any_of(rules_.remove, removes) || std::ranges::any_of(rules_.rename, replaces) ? std::string_view{} : key;
    }

    const metadata_rules rules_;
    templates::renderer renderer_;
    bool has_warned_ = false;
};

// Such a token gives base64, which an output decodes again if the old key was binary.
bool may_encode_bytes(const templates::text_template& value) {
    const auto& parts = value.internal().parts;
    return parts.size() == 1 && (parts[0].from == templates::token_source::metadata || parts[0].through == templates::token_filter::base64);
}

}  // namespace

std::string_view metadata_factory::schema() const noexcept {
    return R"({
  "type": "object",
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
        if (key == "key") rules.computes_text_key = !may_encode_bytes(*compiled);
        rules.set.emplace_back(key, std::move(*compiled));
    }
    if (rules.remove.empty() && rules.rename.empty() && rules.set.empty())
        return failure{status::bad_config, "needs set, rename or remove"};
    return std::unique_ptr<message_stage>{std::make_unique<metadata_stage>(std::move(rules))};
}

}  // namespace mqb::core
