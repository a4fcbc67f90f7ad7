// Fetches the descriptors of a service with gRPC's server reflection, version v1 or v1alpha.
#pragma once

#include "channel.hpp"

#include <set>

namespace mqb::grpc::dynamic {

// It asks for the service's file, and then for each import that the server has not sent, with one request open at a time.
// Destroying it cancels the call. Threads: the channel's loop.
class reflection {
public:
    using completion = std::function<void(const call_status& status, const std::string& descriptor_set)>;

    reflection(channel& link, std::chrono::milliseconds timeout, std::string service_name, completion done);
    reflection(const reflection&) = delete;
    reflection& operator=(const reflection&) = delete;
    ~reflection() { call_->cancel(); }

private:
    void start();
    void on_response(std::string_view response);
    void on_close(const call_status& status);
    void add_file(const std::string& bytes);

    channel& channel_;
    const std::chrono::milliseconds timeout_;
    const std::string service_name_;
    completion done_;  // it may destroy this object
    call_ptr call_;
    std::string descriptor_set_;
    std::set<std::string> received_, missing_;  // file names
    bool uses_alpha_version_ = false;
};

}  // namespace mqb::grpc::dynamic
