#include "field_selection.hpp"

#include <mqb/sdk/broker/headers.hpp>

namespace mqb::sqlx {

field_selection::field_selection(const config& options) : config_(options), key_columns_(options.key_columns()) {
    if (key_columns_.size() == 1 && key_columns_.front() == "auto") key_columns_.clear();
}

std::span<const json_field> field_selection::apply(const outgoing& item, std::span<const json_field> fields, std::string_view key) {
    if (config_.fields.empty() && !config_.key_from) return fields;
    selected_.clear();
    for (const json_field& field : fields) {
        const bool is_listed = config_.fields.empty() || std::ranges::count(config_.fields, field.name) != 0;
        if (is_listed || is_key_column(field.name)) selected_.push_back(field);
    }
    if (config_.key_from == key_source::message_key) add_key(message_key(item, key));
    if (config_.key_from == key_source::kafka_position) add_key(kafka_position(item));
    return selected_;
}

std::string_view field_selection::message_key(const outgoing& item, std::string_view decoded) const {
    if (decoded.empty() && key_columns_.size() == 1) decoded = item.reader.tombstone_key(key_columns_.front());
    if (decoded.empty())
        throw sdk::rejected("key_from: the metadata `key` must be a JSON object, or a single value if the option `key` names one column");
    return decoded;
}

std::string_view field_selection::kafka_position(const outgoing& item) {
    constexpr std::string_view names[] = {"mqb.src.kafka_topic", "mqb.src.kafka_partition", "mqb.src.kafka_offset"};
    position_.clear();
    for (std::size_t index = 0; index < std::size(names); ++index) {
        const auto entry = item.message.metadata().get(names[index]);
        if (!entry) throw sdk::rejected("key_from: the message has no Kafka position; set source_metadata on the kafka input");
        position_.add(key_columns_.at(index), {index == 0 ? type::text : type::integer, sdk::text_form(entry.value())});
    }
    return position_.finish();
}

// A field of the key replaces the payload's field of that name.
void field_selection::add_key(std::string_view object) {
    for (const json_field& field : key_fields_.read_object(object)) {
        if (!key_columns_.empty() && !is_key_column(field.name)) continue;
        const auto namesake = std::ranges::find(selected_, field.name, &json_field::name);
        if (namesake == selected_.end())
            selected_.push_back(field);
        else
            *namesake = field;
    }
}

}  // namespace mqb::sqlx
