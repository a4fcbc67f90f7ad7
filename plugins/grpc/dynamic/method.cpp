#include "dynamic/method.hpp"

#include "json/tree.hpp"
#include "protobuf_json/decoded_types.hpp"
#include "protobuf_json/descriptors.hpp"
#include "protobuf_json/encoder.hpp"
#include "protobuf_json/payload_adapter.hpp"
#include "protobuf_json/printer.hpp"

#include <mqb/sdk/status.hpp>

namespace mqb::grpc::dynamic {

namespace {

namespace pb = google::protobuf;

void append_choice(std::string& choices, std::string_view name) {
    if (!choices.empty()) choices += ", ";
    choices += name;
}

const pb::ServiceDescriptor& load_service(pb::DescriptorPool& pool, const std::string& descriptor_set, const std::string& name) {
    std::string choices;
    for (const pb::FileDescriptor* const file : protobuf_json::build_descriptor_set(pool, descriptor_set)) {
        for (int i = 0; i < file->service_count(); ++i) append_choice(choices, file->service(i)->full_name());
    }
    if (const pb::ServiceDescriptor* const service = pool.FindServiceByName(name)) return *service;
    throw sdk::bad_config("service_name: the descriptors have no service '", name, "'; they have ", choices.empty() ? "none" : choices);
}

const pb::MethodDescriptor& find_method(const pb::ServiceDescriptor& service, const std::string& name) {
    if (const pb::MethodDescriptor* const found = service.FindMethodByName(name)) return *found;
    std::string choices;
    for (int i = 0; i < service.method_count(); ++i) append_choice(choices, service.method(i)->name());
    throw sdk::bad_config("method_name: ", service.full_name(), " has no method '", name, "'; it has ", choices.empty() ? "none" : choices);
}

}  // namespace

struct method::state {
    pb::DescriptorPool pool{pb::DescriptorPool::generated_pool()};  // which has the well-known types
    protobuf_json::printer printer{pool};
    json::tree_reader reader;
    const pb::MethodDescriptor* descriptor = nullptr;
    std::optional<protobuf_json::payload_adapter> adapter;
    std::string request;
    std::optional<std::string> response;  // of which `decoded` is the result; many services always send the same one
    decoded_response decoded;
};

method::method(const std::string& descriptor_set, const std::string& service_name, const std::string& method_name,
               protobuf_json::json_style style)
    : state_(std::make_unique<state>()), path_(sdk::join('/', service_name, '/', method_name)), style_(style) {
    const protobuf_json::log_silencer quiet;
    state_->descriptor = &find_method(load_service(state_->pool, descriptor_set, service_name), method_name);
    state_->adapter.emplace(*state_->descriptor->input_type());
}

method::~method() = default;

bool method::streams_requests() const noexcept { return state_->descriptor->client_streaming(); }

bool method::streams_responses() const noexcept { return state_->descriptor->server_streaming(); }

std::string_view method::encode(const sdk::json_value& request, bool has_types) {
    const pb::Descriptor& type = *state_->descriptor->input_type();
    state_->request.clear();
    try {
        protobuf_json::encode(state_->pool, type, request, state_->request, {.takes_numbers_as_text = has_types});
    } catch (const protobuf_json::error& error) {
        throw sdk::rejected("the request is not a valid ", type.full_name(), ": ", error.what());
    }
    return state_->request;
}

std::string_view method::encode(std::string_view json, std::string_view notation) try {
    return encode(state_->reader.read(state_->adapter->adapt(json, notation)), !notation.empty());
} catch (const protobuf_json::error& error) { throw sdk::rejected(error.what()); }

std::string method::response_types() const { return protobuf_json::decoded_types(*state_->descriptor->output_type(), style_); }

const decoded_response& method::decode(std::string_view response) {
    if (state_->response == response) return state_->decoded;
    const protobuf_json::log_silencer quiet;
    try {
        protobuf_json::printed_message printed = state_->printer.print(*state_->descriptor->output_type(), response, style_);
        state_->response = response;
        state_->decoded = {std::move(printed.json), printed.omits_data};
    } catch (const protobuf_json::error& error) { throw sdk::rejected("cannot convert the response to JSON: ", error.what()); }
    return state_->decoded;
}

}  // namespace mqb::grpc::dynamic
