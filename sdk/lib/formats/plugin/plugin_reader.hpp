// Reads one file through a format plugin.
#pragma once

#include <deque>

#include "plugin_format.hpp"
#include "plugin_source.hpp"

namespace mqb::formats {

// The plugin ends a read with the record that reaches the byte limit, whereas a batch must stay below it. That record waits in
// `overflow_`. The plugin is not called, and its last status is not reported, until `overflow_` is empty.
class plugin_reader final : public reader {
public:
    plugin_reader(const plugin_format& owner, byte_source& stored, read_settings settings);

    bool read(sdk::batch& batch, const batch_limits& limits, std::vector<std::uint64_t>* positions) override;

private:
    struct destination {
        plugin_reader& self;
        sdk::batch& batch;
        const batch_limits& limits;
        std::vector<std::uint64_t>* positions;
    };
    struct waiting_record {
        std::string payload;
        std::string rejection;
        std::uint64_t position;
    };

    bool open();
    bool deliver_overflow(const destination& target);
    void read_from_plugin(destination& target);
    static mqb_status put_for_plugin(void* self, const mqb_format_record* record) noexcept;
    void accept(const destination& target, const mqb_format_record& record);
    std::string rejection_of(const mqb_format_record& record) const;
    void deliver(const destination& target, std::string_view payload, std::string_view rejection, std::uint64_t position) const;

    const plugin_format& owner_;
    byte_source& stored_;
    const read_settings settings_;
    plugin_call call_;
    std::optional<plugin_source> source_;
    std::deque<waiting_record> overflow_;
    std::uint64_t position_;
    std::uint64_t records_ = 0;  // since the reader was opened
    bool is_open_ = false;
    mqb_status status_ = MQB_OK;
    plugin_handle handle_;
};

}  // namespace mqb::formats
