// Writes one file through a format plugin.
#pragma once

#include "plugin_format.hpp"

namespace mqb::formats {

class plugin_writer final : public writer {
public:
    plugin_writer(const plugin_format& owner, byte_sink& sink, write_mode mode);
    plugin_writer(const plugin_writer&) = delete;

    append_result append(const sdk::message_view& message) override;
    append_result append_typed(std::string_view payload, std::string_view notation) override;
    std::uint64_t buffered() const override;
    void finish() override;

private:
    bool takes_types() const noexcept { return MQB_HAS(mqb_format, &table_, append_typed) && table_.append_typed != nullptr; }
    static mqb_status write_for_plugin(void* self, const void* data, std::size_t size) noexcept;

    const mqb_format& table_;
    byte_sink& sink_;
    const mqb_byte_sink sink_table_{sizeof(mqb_byte_sink), 0, this, write_for_plugin};
    plugin_call call_;
    bool is_empty_ = true;
    plugin_handle handle_;
};

}  // namespace mqb::formats
