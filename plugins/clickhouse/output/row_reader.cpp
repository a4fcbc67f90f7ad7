#include "row_reader.hpp"

#include "types/message_types.hpp"

#include <mqb/sdk/status.hpp>

namespace mqb::clickhouse {

namespace {

// Such a message has only a key, so its row would consist of defaults.
void refuse_deletion(sdk::message_view message) {
    constexpr std::string_view advice =
        " cannot be inserted; set mirror: true to apply it, filter it out, or record it with the option columns";
    if (message.is_null()) throw sdk::rejected("a tombstone", advice);
    for (const sdk::metadata_entry entry : message.metadata()) {
        if (entry.value() != "delete" && entry.value() != "truncate") continue;
        const std::string_view key = entry.key();
        if (key == "postgres.operation" || key == "mysql.operation" || key == "mongodb.operation")
            throw sdk::rejected("a captured ", entry.value(), advice);
    }
}

}  // namespace

typed_row row_reader::read(sdk::message_view message) {
    refuse_deletion(message);
    const std::string_view notation = types::notation_in(message.metadata());
    if (notation.empty()) return {read_object(message.text()), nullptr};
    try {
        const types::schema& schema = *schemas_.get(notation, [](std::string_view text) { return types::schema(text); });
        types::json_nulls nulls;
        const sdk::json_value& fields = read_object(schema.plain_payload(message.text(), plain_, &nulls));
        if (nulls.offsets.empty()) return {fields, &schema.root()};
        marked_ = schema.root();
        const std::string loss = types::mark_json_nulls(marked_, nulls);
        if (!loss.empty()) throw sdk::rejected(loss, "; declare its elements as string in a `types` step");
        return {fields, &marked_};
    } catch (const types::type_error& error) { throw sdk::rejected(error.what()); }
}

const sdk::json_value& row_reader::read_object(std::string_view payload) {
    const sdk::json_value& object = reader_.read(payload);
    if (!object.is(sdk::json_kind::object)) throw sdk::rejected("the payload is not a JSON object; set columns to store other payloads");
    return object;
}

}  // namespace mqb::clickhouse
