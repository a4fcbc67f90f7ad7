#include "plugin_writer.hpp"

#include "types/message_types.hpp"

namespace mqb::formats {

plugin_writer::plugin_writer(const plugin_format& owner, byte_sink& sink, write_mode mode)
    : table_(owner.table()), sink_(sink), handle_(nullptr, table_.free_writer) {
    const std::uint32_t flags = mode == write_mode::rewritable ? std::uint32_t{MQB_FORMAT_REWRITABLE} : 0;
    void* created = nullptr;
    const mqb_status status = table_.begin(owner.instance(), &sink_table_, flags, call_.start(), &created);
    if (status == MQB_OK) handle_.reset(created);
    call_.check(status);
}

mqb_status plugin_writer::write_for_plugin(void* self, const void* data, std::size_t size) noexcept {
    auto& target = *static_cast<plugin_writer*>(self);
    return target.call_.guard([&] { target.sink_.write({static_cast<const char*>(data), size}); });
}

append_result plugin_writer::append(const sdk::message_view& message) {
    return append_typed(message.text(), takes_types() ? types::notation_in(message.metadata()) : std::string_view());
}

append_result plugin_writer::append_typed(std::string_view payload, std::string_view notation) {
    std::int32_t outcome = MQB_FORMAT_REFUSED;
    if (!notation.empty() && takes_types())
        call_.check(table_.append_typed(handle_.get(), sdk::text_of(payload), sdk::text_of(notation), call_.start(), &outcome));
    else
        call_.check(table_.append(handle_.get(), sdk::text_of(payload), call_.start(), &outcome));
    if (outcome == MQB_FORMAT_ACCEPTED) {
        is_empty_ = false;
        return {};
    }
    if (outcome != MQB_FORMAT_NEEDS_NEW_FILE) return {append_outcome::refused, call_.reason()};
    // The endpoint would otherwise start new files without end.
    if (is_empty_) return {append_outcome::refused, "the format plugin asks for a new file, although this one is empty"};
    return {append_outcome::needs_new_file};
}

std::uint64_t plugin_writer::buffered() const { return table_.buffered ? table_.buffered(handle_.get()) : 0; }

void plugin_writer::finish() { call_.check(table_.finish(handle_.get(), call_.start())); }

}  // namespace mqb::formats
