#include "dynamic/reflection.hpp"

#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/unknown_field_set.h>

namespace mqb::grpc::dynamic {

namespace {

namespace pb = google::protobuf;

// Field numbers of reflection.proto and descriptor.proto.
namespace reflection_field {
constexpr int file_by_filename = 3, file_containing_symbol = 4;  // ServerReflectionRequest
constexpr int file_descriptor_response = 4, error_response = 7;  // ServerReflectionResponse
constexpr int file = 1;                                          // FileDescriptorResponse and FileDescriptorSet
}  // namespace reflection_field

std::string message_with_field(int number, const std::string& value) {
    pb::UnknownFieldSet fields;
    fields.AddLengthDelimited(number, value);
    std::string message;
    if (!fields.SerializeToString(&message)) throw std::runtime_error("a descriptor is too large");
    return message;
}

std::vector<std::string> values_of_field(std::string_view message, int number) {
    pb::UnknownFieldSet fields;
    if (!fields.ParseFromArray(message.data(), static_cast<int>(message.size()))) throw std::runtime_error("the response is malformed");
    std::vector<std::string> values;
    for (int i = 0; i < fields.field_count(); ++i) {
        const pb::UnknownField& field = fields.field(i);
        if (field.number() == number && field.type() == pb::UnknownField::TYPE_LENGTH_DELIMITED)
            values.emplace_back(field.length_delimited());
    }
    return values;
}

}  // namespace

reflection::reflection(channel& link, std::chrono::milliseconds timeout, std::string service_name, completion done)
    : channel_(link), timeout_(timeout), service_name_(std::move(service_name)), done_(std::move(done)) {
    start();
}

void reflection::start() {
    call_handlers handlers;
    handlers.on_message = [this](std::string_view response) { on_response(response); };
    handlers.on_close = [this](const call_status& status) { on_close(status); };
    const std::string version = uses_alpha_version_ ? "v1alpha" : "v1";
    call_ = channel_.start("/grpc.reflection." + version + ".ServerReflection/ServerReflectionInfo", timeout_, std::move(handlers));
    call_->send(message_with_field(reflection_field::file_containing_symbol, service_name_));
}

void reflection::on_response(std::string_view response) {
    if (!values_of_field(response, reflection_field::error_response).empty()) {
        call_->cancel();
        const std::string subject = received_.empty() ? "the service '" : "a file imported by the service '";
        return std::exchange(done_, {})({status_code::not_found, "the server does not describe " + subject + service_name_ + "'"}, {});
    }
    for (const std::string& files : values_of_field(response, reflection_field::file_descriptor_response))
        for (const std::string& file : values_of_field(files, reflection_field::file)) add_file(file);
    if (missing_.empty()) return call_->close_send();
    const auto next = missing_.extract(missing_.begin());
    call_->send(message_with_field(reflection_field::file_by_filename, next.value()));
}

void reflection::add_file(const std::string& bytes) {
    pb::FileDescriptorProto file;
    if (!file.ParseFromString(bytes)) throw std::runtime_error("a descriptor is malformed");
    if (!received_.insert(file.name()).second) return;
    missing_.erase(file.name());
    descriptor_set_ += message_with_field(reflection_field::file, bytes);
    if (descriptor_set_.size() > (16U << 20)) throw std::runtime_error("the descriptors are larger than 16 MiB");
    for (const std::string& name : file.dependency())
        if (!received_.contains(name) && !pb::DescriptorPool::generated_pool()->FindFileByName(name)) missing_.insert(name);
}

void reflection::on_close(const call_status& status) {
    if (status.code != status_code::unimplemented) return std::exchange(done_, {})(status, descriptor_set_);
    if (!std::exchange(uses_alpha_version_, true)) return start();
    std::exchange(done_, {})({status.code, "the server does not offer reflection; set descriptor_set_path"}, {});
}

}  // namespace mqb::grpc::dynamic
