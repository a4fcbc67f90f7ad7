#include "middleware.hpp"

#include <algorithm>
#include <mqb/sdk/broker/headers.hpp>

namespace mqb::schema_registry {

namespace {

constexpr std::size_t header_size = 5;  // the magic byte 0, and the schema id in big-endian order

}  // namespace

consumer::consumer(const sdk::context& made, const config& with)
    : payload::consumer(made, {"schema_registry", with.policy, std::uint64_t{16} << 20}), schemas_(made.host(), with) {}

std::optional<payload::byte_block> consumer::rewrite(const mqb_message& of, std::string& why) try {
    const std::string_view record = sdk::view(of.payload);
    payload::byte_block block;
    metadata_.clear();
    if (sdk::broker::is_tombstone(sdk::message_view(&of))) return block;
    if (record.size() < header_size || record[0] != 0) throw invalid("the payload does not begin with a zero byte and a schema id");
    std::uint32_t id = 0;
    for (const char byte : record.substr(1, header_size - 1)) id = id << 8 | static_cast<unsigned char>(byte);
    codec& converter = *schemas_.get(id).converter;
    std::string json;
    json.reserve(2 * record.size());
    try {
        const record_details details = converter.decode(record.substr(header_size), json);
        write_details(sdk::metadata_view(of.metadata), id, details, metadata_);
    } catch (const invalid& error) { throw invalid(sdk::join("schema id ", id, ": ", std::string_view(error.what()))); }
    block.append(json);
    return block;
} catch (const invalid& error) {
    why = error.what();
    return std::nullopt;
}

publisher::publisher(const sdk::context& made, config with)
    : selective_publisher(made, "schema_registry", with.policy), config_(std::move(with)), subject_(config_.subject_for(config_.topic)) {}

// Only a subject that a message has chosen is that message's fault. Otherwise the route waits until the registry has the schema.
const registered_schema& publisher::schema_for(const mqb_message& message) {
    if (topics_.is_templated()) {
        const std::string& topic = topics_.of(sdk::message_view(&message));
        if (topic.size() > 249 || !std::ranges::all_of(topic, is_unreserved)) topics_.reject("is not a valid topic name");
        subject_ = config_.subject_for(topic);
        return schemas_.get(subject_);
    }
    try {
        return schemas_.get(subject_);
    } catch (const invalid& error) { throw sdk::retry_later("schema_registry: ", std::string_view(error.what())); }
}

std::optional<std::string> publisher::examine(mqb_message& message, std::vector<payload::byte_block>& made) try {
    if (sdk::broker::is_tombstone(sdk::message_view(&message))) return {};
    const registered_schema& schema = schema_for(message);
    std::string record(1, '\0');
    record.reserve(header_size + message.payload.size);
    for (int shift = 24; shift >= 0; shift -= 8) record += static_cast<char>(schema.id >> shift);
    const sdk::metadata_view metadata(message.metadata);
    encoding_hints hints = read_hints(metadata);
    hints.takes_first_record = config_.ambiguous_union == "first";
    schema.converter->encode(sdk::view(message.payload), record, hints);
    if (const auto remaining = without_hints(metadata)) {
        made.emplace_back().append(sdk::view(remaining->buffer()));
        message.metadata = sdk::borrowed(made.back().text());
    }
    made.emplace_back().append(record);
    message.payload = sdk::borrowed(made.back().text());
    return {};
} catch (const invalid& error) { return error.what(); } catch (const sdk::failure& error) {
    if (error.answer != sdk::status::rejected) throw;
    return error.what();
}

}  // namespace mqb::schema_registry
