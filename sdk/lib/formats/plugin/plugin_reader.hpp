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
    using shared_notation = std::shared_ptr<const std::string>;  // null: no types

    struct destination {
        plugin_reader& self;
        sdk::batch& batch;
        const batch_limits& limits;
        std::vector<std::uint64_t>* positions;
        shared_notation last_types = {};
        std::uint32_t typed_index = 0;  // of a message whose only metadata is `last_types`
        bool is_paused = false;
    };
    struct waiting_record {
        std::string payload;
        std::string rejection;
        std::uint64_t position;
        shared_notation notation;
    };

    bool open();
    bool deliver_overflow(destination& target);
    void read_from_plugin(destination& target);
    static mqb_status put_for_plugin(void* self, const mqb_format_record* record) noexcept;
    static mqb_status set_types_for_plugin(void* self, mqb_text notation) noexcept;
    void set_types(std::string_view notation);
    void accept(destination& target, const mqb_format_record& record);
    std::string rejection_of(const mqb_format_record& record) const;
    void deliver(destination& target, std::string_view payload, std::string_view rejection, std::uint64_t position,
                 const shared_notation& notation) const;
    static void attach_types(destination& target, sdk::added_message message, const shared_notation& notation);

    const plugin_format& owner_;
    byte_source& stored_;
    const read_settings settings_;
    plugin_call call_;
    std::optional<plugin_source> source_;
    std::deque<waiting_record> overflow_;
    shared_notation types_;  // of the records that the plugin puts next
    std::uint64_t position_;
    std::uint64_t records_ = 0;  // since the reader was opened
    bool is_open_ = false;
    mqb_status status_ = MQB_OK;
    plugin_handle handle_;
};

}  // namespace mqb::formats
