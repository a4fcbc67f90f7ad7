#include "dynamic/remote_method.hpp"

#include "protobuf_json/descriptors.hpp"
#include "types/schema_file.hpp"

namespace mqb::grpc::dynamic {

remote_method::remote_method(sdk::host_ref host, channel& link, const config& settings) : host_(host), channel_(link), settings_(settings) {
    if (const auto& bytes = settings.descriptor_set_bytes) {
        if (settings.descriptor_set_path) host.warning("descriptor_set_path has no effect with descriptor_set_bytes");
        load({bytes->begin(), bytes->end()});
    } else if (settings.descriptor_set_path) {
        load(types::read_schema_file("descriptor_set_path", settings.descriptor_set_path.value()));
    }
    if (method_ && settings.reflection) host.warning("reflection has no effect with a descriptor set");
}

void remote_method::load(const std::string& descriptor_set) {
    method_ = std::make_unique<method>(descriptor_set, settings_.service_name.value(), settings_.method_name.value(), settings_.style());
}

void remote_method::resolve(std::function<void()> work, std::function<void(const sdk::failure&)> on_failure) {
    auto proceed = [this, work = std::move(work), on_failure = std::move(on_failure)](const call_status& status,
                                                                                      const std::string& descriptor_set) {
        if (!status.is_ok()) return on_failure(sdk::retry_later("reflection failed: ", status.text()));
        try {
            if (!method_) load(descriptor_set);
            work();
        } catch (const sdk::failure& error) { on_failure(error); } catch (const std::exception& error) {
            on_failure(sdk::retry_later(error.what()));
        }
    };
    if (method_) return proceed({}, {});
    reflection_ = std::make_unique<reflection>(channel_, settings_.request_timeout(), settings_.service_name.value(), std::move(proceed));
}

void remote_method::forget() {
    if (!reflection_) return;
    reflection_.reset();
    method_.reset();
}

std::string_view remote_method::within_limit(std::string_view request) const {
    const std::uint64_t limit = settings_.max_encoding_message_size.value_or(INT32_MAX);
    if (request.size() > limit) throw sdk::rejected("the request has ", request.size(), " bytes, and max_encoding_message_size is ", limit);
    return request;
}

const std::string& remote_method::decode(std::string_view response) {
    const decoded_response& decoded = method_->decode(response);
    if (!decoded.omits_data) return decoded.json;
    host_.count("responses_incomplete", 1);
    if (!std::exchange(has_warned_of_omission_, true))
        host_.warn(
            "the JSON form of a response omits unknown fields or values that JSON cannot express. If the service has changed, "
            "update the descriptors; further cases are counted as responses_incomplete");
    return decoded.json;
}

call_status remote_method::checked(const call_status& status, std::uint64_t responses) const {
    if (!status.is_ok() || responses == 1 || method_->streams_responses()) return status;
    return {status_code::internal, sdk::join("the server sent ", responses, " responses instead of one")};
}

}  // namespace mqb::grpc::dynamic
