// The file endpoint: what it offers. Its options stand in config.hpp.
#include "input/consumer.hpp"
#include "output/background_target.hpp"
#include "table/endpoint.hpp"
#include "whole/message_output.hpp"
#include "whole/output.hpp"

#include <mqb/sdk/plugin.hpp>
#include <mqb/sdk/surface.hpp>
#include <mqb/sdk/version.hpp>

namespace mqb::file {
namespace {

// The options decide whether the input has a thread, and which output writes the format.
struct offer_by_format {
    using streamed = sdk::offer_endpoint<"file", config, consumer, background_target>;
    using whole_files = sdk::offer_endpoint<"file", config, threaded_consumer, whole::output>;
    using file_per_message = sdk::offer_endpoint<"file", config, threaded_consumer, whole::message_output>;

    static const mqb_factory& factory_for(mqb_text text, std::uint32_t side) noexcept {
        try {
            const auto settings = sdk::parse_config<config>(sdk::view(text), side);
            if (settings.is_whole()) return file_per_message::factory;
            if (settings.reads_complete_files()) return whole_files::factory;
        } catch (const std::exception&) {  // the factory reports it
        }
        return streamed::factory;
    }
    static mqb_status promise(mqb_promise* call) noexcept { return factory_for(call->config, call->side).promises(call); }
    static mqb_status create(mqb_create* call) noexcept { return factory_for(call->config, call->side).create(call); }

    static constexpr mqb_factory factory = [] {
        mqb_factory table = streamed::factory;
        table.promises = promise;
        table.create = create;
        return table;
    }();
};

using offer_file_table = sdk::offer_endpoint<"file_table", table::config, sdk::none, table::endpoint>;

}  // namespace
}  // namespace mqb::file

MQB_PLUGIN("file", MQB_SDK_VERSION, "Apache-2.0", mqb::file::offer_by_format, mqb::file::offer_file_table, mqb::sdk::offer_surface,
           mqb::sdk::offer_reloadable);
