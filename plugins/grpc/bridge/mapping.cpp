#include "bridge/mapping.hpp"

#include <mqb/sdk/metadata_text.hpp>

namespace mqb::grpc::bridge {

namespace {

constexpr sdk::broker::dialect bridge_dialect{"grpc.", {}};

}  // namespace

bridge_message message_reader::read(std::string_view bytes) {
    entries_.clear();
    arrival_.clear();
    const bridge_message message = bridge_message::parse(bytes, &entries_);
    for (const auto& [name, value] : entries_) arrival_.header(bridge_dialect, name, value, omissions_);
    if (message.id.empty()) return message;
    const bool is_uuid = message.id.size() == sdk::uuid_text_size && sdk::get_uuid(message.id.data(), arrival_.id.emplace().data());
    if (is_uuid) return message;
    arrival_.id = sdk::id_from_text(message.id);
    arrival_.text("grpc.id", message.id);
    return message;
}

void message_reader::add(sdk::batch& batch, std::string_view bytes) {
    const bridge_message message = read(bytes);
    arrival_.add_to(batch, message.payload);
}

void message_reader::answer(const sdk::send_call& request, std::uint32_t index, std::string_view bytes) {
    const bridge_message message = read(bytes);
    if (!arrival_.fault().empty()) return request.refused(index, sdk::join("the reply cannot be used: ", arrival_.fault()));
    mqb_message reply;
    mqb_message_copy(&request.raw().messages, index, &reply);
    reply.payload = arrival_.is_null(message.payload) ? mqb_buffer{} : sdk::borrowed(message.payload);
    reply.metadata = arrival_.metadata().raw();
    request.answer(index, reply);
    request.done(index);
}

std::string_view message_writer::write(sdk::message_view message, std::string_view id) {
    bytes_.clear();
    names_.clear();
    bridge_message::append_payload(bytes_, message.text());
    bridge_message::append_id(bytes_, id);
    const auto has_field = [](const sdk::metadata_entry& /*entry*/) { return false; };
    const auto add = [this](std::string_view name, const sdk::metadata_entry& entry) { add_entry(name, entry); };
    sdk::broker::each_header(bridge_dialect, message, has_field, add);
    if (sdk::broker::is_tombstone(message)) bridge_message::append_metadata(bytes_, sdk::broker::keys::tombstone, "true");
    bridge_message::append_metadata(bytes_, topic_key, topic_);
    return bytes_;
}

void message_writer::add_entry(std::string_view name, const sdk::metadata_entry& entry) {
    if (name == topic_key) return;
    value_.clear();
    if (entry.as_bytes())
        value_ = entry.value();
    else
        sdk::append_text_form(value_, entry);
    if (!sdk::is_utf8(name) || !sdk::is_utf8(value_)) return omissions_.add(name, "the Bridge service carries only UTF-8 metadata");
    if (std::ranges::find(names_, name) != names_.end()) omissions_.add(name, "a receiver may keep only the last value of a repeated name");
    names_.push_back(name);
    bridge_message::append_metadata(bytes_, name, value_);
}

sdk::message_id id_or_new(sdk::message_view message) {
    sdk::message_id id;
    std::ranges::copy(message.id(), id.begin());
    if (!message.has_id()) sdk::make_uuid(id.data());
    return id;
}

std::string oversize_reason(std::size_t size, std::uint64_t limit) {
    return sdk::join("the message has ", size, " bytes, but max_encoding_message_size is ", limit);
}

}  // namespace mqb::grpc::bridge
