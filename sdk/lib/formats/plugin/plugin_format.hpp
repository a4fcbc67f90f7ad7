// The table of <mqb/format.h> behind the common interface.
#pragma once

#include "formats/format.hpp"
#include "plugin_call.hpp"

namespace mqb::formats {

// Throws bad_config unless the table has every function that this side needs.
void check_table(const mqb_format& table, std::string_view name, std::uint32_t side);

class plugin_format final : public format {
public:
    // The table must have passed check_table().
    plugin_format(sdk::host_ref host, const format_options& chosen, std::uint32_t side, const mqb_format& table);

    std::unique_ptr<reader> open_reader(byte_source& source, read_settings settings) override;
    std::unique_ptr<writer> open_writer(byte_sink& sink, write_mode mode) override;
    std::string save_state() override;
    void load_state(std::string_view state) override;
    bool can_learn() const noexcept override { return table_.learn != nullptr; }
    void learn(byte_source& source, std::string_view name) override;

    sdk::host_ref host() const noexcept { return host_; }
    const mqb_format& table() const noexcept { return table_; }
    void* instance() const noexcept { return instance_.get(); }

private:
    static void log_warning(void* self, mqb_text text) noexcept;

    sdk::host_ref host_;
    const mqb_format& table_;
    plugin_handle instance_;
};

}  // namespace mqb::formats
