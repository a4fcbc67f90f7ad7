// Reports what has become of each file of an inbox: in the log, and as a message to the endpoint `report_to`.
#pragma once

#include <functional>
#include <string>

#include <mqb/publisher.h>
#include <mqb/sdk/host.hpp>

namespace mqb::file {

struct file_outcome {
    std::string path;
    std::string name;  // below the inbox
    std::uint64_t size = 0, records = 0, dead_letters = 0;
};

class outcome_report {
public:
    // `target` may be null. `should_stop` ends the wait for it.
    outcome_report(sdk::host_ref host, mqb_publisher* target, std::function<bool()> should_stop)
        : host_(host), target_(target), should_stop_(std::move(should_stop)) {}

    // Returns when the endpoint has the message. Throws sdk::failure.
    void send(const file_outcome& outcome) const;
    // `new_path` is empty if the file was deleted.
    void log(const file_outcome& outcome, std::string_view new_path) const;

private:
    sdk::host_ref host_;
    mqb_publisher* target_;
    std::function<bool()> should_stop_;
};

}  // namespace mqb::file
