// What an input remembers about a position that its server keeps, so that a later run notices if the server has lost it.
#pragma once

#include <mqb/sdk/broker/identity.hpp>
#include <mqb/sdk/broker/values.hpp>
#include <mqb/sdk/checkpoint_control.hpp>
#include <mqb/sdk/context.hpp>
#include <mqb/sdk/unique_fd.hpp>

#include <fcntl.h>
#include <system_error>

namespace mqb::sdk::broker {

// The record is a small JSON object in the state directory. It is padded to one sector and overwritten in place without a sync, so
// saving is cheap, and a power failure can leave an older record. Without a state directory nothing is stored. Threads: one.
class source_record {
public:
    // `source` describes the position and its server, without secrets. Each source has its own file.
    source_record(const context& creation, std::string source)
        : host_(creation.host()), route_(creation.route()), source_(std::move(source)) {
        if (!creation.directory().empty()) path_ = join(creation.directory(), "/source-", hex_of(id_from_text(source_).data()));
    }

    // Returns whether there is a record. Throws bad_config if it is damaged, and retry_later without a free descriptor.
    bool load() {
        const checkpoint_report report = read();
        if (!report.problem.empty())
            throw bad_config("the record of ", source_, " in ", report.location, " is unusable: ", report.problem,
                             "; run `mqbridge checkpoint reset ", route_, " ROUTE_FILE` to continue at the server's position, ",
                             "without a report of any messages that are missing before it");
        return report.position.has_value();
    }
    // The members of the loaded record.
    std::string text(std::string_view name) const {
        const json_value* const value = fields_.find(name);
        return value != nullptr ? value->text : std::string();
    }
    std::int64_t number(std::string_view name) const {
        const json_value* const value = fields_.find(name);
        return value != nullptr ? value->as_integer<std::int64_t>().value_or(0) : 0;
    }

    // Delivery does not depend on the record, so a failure is only logged.
    void save(std::string json) {
        if (path_.empty() || json == saved_) return;
        saved_ = json;
        json.resize(file_size, ' ');
        json.back() = '\n';
        const unique_fd file(::open(path_.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
        if (file && ::pwrite(file.get(), json.data(), json.size(), 0) == std::ssize(json)) return;
        const std::string reason = std::generic_category().message(errno);
        saved_.clear();
        if (!std::exchange(has_warned_, true))
            host_.warning("cannot write '", path_, "': ", reason, "; the next run may not notice if ", source_, " is lost");
    }

    // Serves the control `checkpoint`.
    status control(control_call& call) {
        return control_.start(call, [this](const checkpoint_request& request) -> checkpoint_reports {
            if (path_.empty()) return {};
            if (request.action == checkpoint_action::set)
                throw rejected("the server keeps the position of ", source_, "; change it with the server's own tools");
            if (request.action == checkpoint_action::reset && ::unlink(path_.c_str()) != 0 && errno != ENOENT)
                throw rejected("cannot remove '", path_, "': ", std::generic_category().message(errno));
            return {read()};
        });
    }

private:
    static constexpr std::size_t file_size = 512;

    checkpoint_report read() {
        checkpoint_report report{.name = "source", .location = join("the file '", path_, '\''), .source = source_};
        const unique_fd file(::open(path_.c_str(), O_RDONLY | O_CLOEXEC));
        std::string json(file_size, ' ');
        if (!file || ::pread(file.get(), json.data(), json.size(), 0) < 0) {
            const int error = errno;
            const std::string reason = std::generic_category().message(error);
            if (error == EMFILE || error == ENFILE) throw retry_later("cannot read ", report.location, ": ", reason);
            if (error != ENOENT) report.problem = reason;
            return report;
        }
        constexpr std::string_view padding(" \n\0", 3);  // a power failure can leave a new file empty or zeroed
        json.erase(json.find_last_not_of(padding) + 1);
        if (json.empty()) return report;
        try {
            fields_ = parse_json(json);
        } catch (const json_error&) { fields_ = {}; }
        if (fields_.is(json_kind::object))
            report.position = json;
        else
            report.problem = "it is damaged";
        return report;
    }

    const host_ref host_;
    const std::string route_, source_;
    std::string path_, saved_;
    json_value fields_;
    bool has_warned_ = false;
    checkpoint_control control_;  // last, because its thread uses the other members
};

}  // namespace mqb::sdk::broker
