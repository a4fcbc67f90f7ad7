// The endpoint grpc, also under the other scheme of its URIs.
#include "bridge/endpoints.hpp"
#include "dynamic/endpoints.hpp"

#include <mqb/sdk/plugin.hpp>
#include <mqb/sdk/surface.hpp>
#include <mqb/sdk/version.hpp>

namespace mqb::grpc {

class grpc_consumer final : public sdk::consumer {
public:
    grpc_consumer(const sdk::context& context, const config& settings) : sdk::consumer(context), input_(create(context, settings)) {}

    static sdk::promises promise(const config& settings) {
        if (settings.is_dynamic()) return dynamic::input_promises;
        return settings.server_mode ? bridge::server_input_promises() : bridge::client_input_promises(settings);
    }

    sdk::status connect(sdk::connect_call& request) { return input_->connect(request); }
    sdk::status receive(sdk::receive_call& request) { return input_->receive(request); }
    sdk::status settle(sdk::settle_call& request) { return input_->settle(request); }
    void free_batch(void* batch) { input_->free_batch(batch); }
    sdk::status control(sdk::control_call& request) { return input_->control(request); }
    void cancel(std::uint64_t operation) { input_->cancel(operation); }

private:
    static std::unique_ptr<input> create(const sdk::context& context, const config& settings) {
        if (settings.is_dynamic()) return dynamic::make_input(context, settings);
        return settings.server_mode ? bridge::make_server_input(context, settings) : bridge::make_client_input(context, settings);
    }

    const std::unique_ptr<input> input_;
};

class grpc_publisher final : public sdk::publisher {
public:
    grpc_publisher(const sdk::context& context, const config& settings) : sdk::publisher(context), output_(create(context, settings)) {}

    static sdk::promises promise(const config& settings) {
        if (settings.server_mode) return bridge::server_output_promises();
        sdk::promises all = settings.is_dynamic() ? dynamic::output_promises : bridge::client_output_promises();
        return settings.ignore_response ? all : all.responds();
    }

    sdk::status connect(sdk::connect_call& request) { return output_->connect(request); }
    sdk::status send(sdk::send_call& request) { return output_->send(request); }
    sdk::status control(sdk::control_call& request) { return output_->control(request); }
    void cancel(std::uint64_t operation) { output_->cancel(operation); }

private:
    static std::unique_ptr<output> create(const sdk::context& context, const config& settings) {
        if (settings.is_dynamic()) return dynamic::make_output(context, settings);
        return settings.server_mode ? bridge::make_server_output(context, settings) : bridge::make_client_output(context, settings);
    }

    const std::unique_ptr<output> output_;
};

}  // namespace mqb::grpc

MQB_PLUGIN("grpc", MQB_SDK_VERSION, "Apache-2.0",
           mqb::sdk::offer_endpoint<"grpc", mqb::grpc::config, mqb::grpc::grpc_consumer, mqb::grpc::grpc_publisher>,
           mqb::sdk::offer_endpoint<"grpcs", mqb::grpc::config, mqb::grpc::grpc_consumer, mqb::grpc::grpc_publisher>,
           mqb::sdk::offer_surface, mqb::sdk::offer_reloadable);
