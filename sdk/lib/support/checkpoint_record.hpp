// The stored form of a checkpoint: a position and the source that it belongs to.
#pragma once

#include "checkpoint_storage.hpp"

#include <mqb/sdk/json.hpp>

namespace mqb::support {

struct checkpoint_source {
    std::string name = {};      // what the configuration reads, such as a table and its cursor column
    std::string identity = {};  // tells sources of that name apart; must survive a failover and a change of address

    // A part that either side does not know matches, which adopts checkpoints that were saved without it.
    bool matches(const checkpoint_source& other) const noexcept {
        const auto agree = [](const std::string& left, const std::string& right) { return left.empty() || right.empty() || left == right; };
        return agree(name, other.name) && agree(identity, other.identity);
    }
    std::string text() const { return identity.empty() ? name : sdk::join(name, " (", identity, ')'); }
};

// {"mqb_checkpoint":1,"source":NAME,"identity":IDENTITY,"value":POSITION}. Any other text is a position without a source.
struct checkpoint_record {
    checkpoint_source source;
    std::string position;

    // Throws damaged_checkpoint.
    static checkpoint_record parse(const std::string& text) {
        const bool is_record = text.starts_with('{') && text.find(R"("mqb_checkpoint")") != std::string::npos;
        if (!is_record) return {{}, text};
        sdk::json_value fields;
        try {
            fields = sdk::parse_json(text, {.bytes = text.size()});
        } catch (const sdk::json_error& error) { throw damaged_checkpoint(sdk::join("it is not valid JSON: ", error.what())); }
        const sdk::json_value* const version = fields.find("mqb_checkpoint");
        if (version == nullptr) return {{}, text};
        if (version->as_integer<int>() != 1) throw damaged_checkpoint("it has a format that this version of mqbridge does not know");
        const auto field = [&](std::string_view key) {
            const sdk::json_value* const value = fields.find(key);
            if (value == nullptr || !value->is(sdk::json_kind::text)) throw damaged_checkpoint(sdk::join("it has no string \"", key, '"'));
            return value->text;
        };
        checkpoint_record record;
        record.source.name = field("source");
        if (fields.find("identity") != nullptr) record.source.identity = field("identity");
        record.position = field("value");
        return record;
    }

    std::string text() const {
        std::string json = R"({"mqb_checkpoint":1,"source":)";
        sdk::append_json_text(json, source.name);
        if (!source.identity.empty()) {
            json += R"(,"identity":)";
            sdk::append_json_text(json, source.identity);
        }
        json += R"(,"value":)";
        sdk::append_json_text(json, position);
        return json + '}';
    }
};

}  // namespace mqb::support
