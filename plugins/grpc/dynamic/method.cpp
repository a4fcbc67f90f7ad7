#include "dynamic/method.hpp"

#include "json/tree.hpp"
#include "protobuf_json/encoder.hpp"
#include "protobuf_json/printer.hpp"

#include <mqb/sdk/status.hpp>

#include <google/protobuf/descriptor.pb.h>

#include <map>

namespace mqb::grpc::dynamic {

namespace {

namespace pb = google::protobuf;

class pool_builder {
public:
    pool_builder(pb::DescriptorPool& pool, const pb::FileDescriptorSet& set) : pool_(pool) {
        for (const pb::FileDescriptorProto& file : set.file()) files_.emplace(file.name(), &file);
    }

    const pb::FileDescriptor& build(const std::string& name, int depth = 0) {
        if (const pb::FileDescriptor* const known = pool_.FindFileByName(name)) return *known;
        const auto entry = files_.find(name);
        if (entry == files_.end())
            throw sdk::bad_config("the descriptors lack the imported file '", name, "'; run protoc with --include_imports");
        if (depth > 100) throw sdk::bad_config("the imports of '", name, "' form a cycle or are deeper than 100 files");
        for (const std::string& dependency : entry->second->dependency()) build(dependency, depth + 1);
        const pb::FileDescriptor* const file = pool_.BuildFileCollectingErrors(*entry->second, &error_);
        if (!file) throw sdk::bad_config("the descriptor of '", name, "' cannot be used: ", error_.text());
        return *file;
    }

private:
    pb::DescriptorPool& pool_;
    std::map<std::string, const pb::FileDescriptorProto*> files_;
    protobuf_json::first_error error_;
};

void append_choice(std::string& choices, std::string_view name) {
    if (!choices.empty()) choices += ", ";
    choices += name;
}

const pb::ServiceDescriptor& load_service(pb::DescriptorPool& pool, const std::string& descriptor_set, const std::string& name) {
    pb::FileDescriptorSet set;
    if (!set.ParseFromString(descriptor_set) || set.file().empty())
        throw sdk::bad_config("the descriptor set is not valid; create it with protoc --include_imports --descriptor_set_out=FILE");
    pool_builder builder(pool, set);
    std::string choices;
    for (const pb::FileDescriptorProto& source : set.file()) {
        const pb::FileDescriptor& file = builder.build(source.name());
        for (int i = 0; i < file.service_count(); ++i) append_choice(choices, file.service(i)->full_name());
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
    std::string request;
    std::optional<std::string> response;  // of which `decoded` is the result; many services always send the same one
    decoded_response decoded;
};

method::method(const std::string& descriptor_set, const std::string& service_name, const std::string& method_name)
    : state_(std::make_unique<state>()), path_(sdk::join('/', service_name, '/', method_name)) {
    const protobuf_json::log_silencer quiet;
    state_->descriptor = &find_method(load_service(state_->pool, descriptor_set, service_name), method_name);
}

method::~method() = default;

bool method::streams_requests() const noexcept { return state_->descriptor->client_streaming(); }

bool method::streams_responses() const noexcept { return state_->descriptor->server_streaming(); }

std::string_view method::encode(const sdk::json_value& request) {
    const pb::Descriptor& type = *state_->descriptor->input_type();
    state_->request.clear();
    try {
        protobuf_json::encode(state_->pool, type, request, state_->request);
    } catch (const protobuf_json::error& error) {
        throw sdk::rejected("the request is not a valid ", type.full_name(), ": ", error.what());
    }
    return state_->request;
}

std::string_view method::encode(std::string_view json) { return encode(state_->reader.read(json)); }

const decoded_response& method::decode(std::string_view response) {
    if (state_->response == response) return state_->decoded;
    const protobuf_json::log_silencer quiet;
    try {
        const auto message = state_->printer.parse(*state_->descriptor->output_type(), response);
        protobuf_json::printed_message printed = state_->printer.print(*message, protobuf_json::json_style::standard);
        state_->response = response;
        state_->decoded = {std::move(printed.json), printed.omits_data};
    } catch (const protobuf_json::error& error) { throw sdk::rejected("cannot convert the response to JSON: ", error.what()); }
    return state_->decoded;
}

}  // namespace mqb::grpc::dynamic
