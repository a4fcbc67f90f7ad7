// Serves `mqbridge checkpoint show|set|reset` for an input that saves its own position.
//
// The host sends the control `checkpoint` only to an instance that it has created for this purpose and never connects.
#pragma once

#include <mqb/sdk/call.hpp>
#include <mqb/sdk/json.hpp>
#include <mqb/sdk/thread.hpp>

#include <functional>

namespace mqb::sdk {

enum class checkpoint_action : std::uint8_t { show, set, reset };

struct checkpoint_request {
    checkpoint_action action = checkpoint_action::show;
    std::string position;  // for set, in the form that show reports
    std::string name;      // selects one of the input's checkpoints; empty for all
};

struct checkpoint_report {
    std::string name = {};
    std::string location = {};                 // the file, table or store that holds it
    std::optional<std::string> position = {};  // none if nothing is saved
    std::string source = {};                   // the source that it was saved for, if that is recorded
    std::string problem = {};                  // why the route cannot use it
};
using checkpoint_reports = std::vector<checkpoint_report>;

// The error that stops a route whose checkpoint is damaged or belongs to another source.
inline failure unusable_checkpoint(std::string_view route, std::string_view problem) {
    return bad_config(problem, "; run `mqbridge checkpoint reset ", route, " ROUTE_FILE` to start again, or `mqbridge checkpoint set ",
                      route, " ROUTE_FILE --to POSITION`. Messages between the lost position and the new one are skipped or repeated");
}

// Runs one request at a time on a thread of its own, so that the handler may block.
class checkpoint_control {
public:
    static constexpr std::string_view name = "checkpoint";
    // Performs the action and returns the checkpoints as they are afterwards; none if this configuration saves no position.
    // `show` changes nothing. `set` and `reset` also replace a damaged checkpoint. Throws `rejected` for an invalid position.
    using handler = std::function<checkpoint_reports(const checkpoint_request&)>;

    checkpoint_control() = default;
    checkpoint_control(const checkpoint_control&) = delete;
    checkpoint_control& operator=(const checkpoint_control&) = delete;
    ~checkpoint_control() { join_thread(); }

    status start(control_call& call, handler handle) {
        join_thread();
        request_ = parse_request(call.request());
        handle_ = std::move(handle);
        pending_ = call.later();
        thread_ = start_thread([this] { run(); });
        return status::pending;
    }

private:
    void run() noexcept {
        try {
            pending_->answer(response_of(handle_(request_)));
        } catch (const failure& error) { return pending_.complete(error); } catch (const std::exception& error) {
            return pending_.complete(status::retry, error.what());
        }
        pending_.complete(status::done);
    }

    void join_thread() {
        if (thread_.joinable()) thread_.join();
    }

    static checkpoint_request parse_request(std::string_view json) {
        const json_value fields = parse_json(json);
        const auto field = [&](std::string_view key) {
            const json_value* const value = fields.find(key);
            return value != nullptr ? value->text : std::string();
        };
        checkpoint_request request{checkpoint_action::show, field("position"), field("name")};
        const std::string action = field("action");
        if (action == "set")
            request.action = checkpoint_action::set;
        else if (action == "reset")
            request.action = checkpoint_action::reset;
        else if (action != "show")
            throw rejected("unknown checkpoint action \"", action, '"');
        return request;
    }

    static std::string response_of(const checkpoint_reports& reports) {
        std::string json = R"({"checkpoints":[)";
        const auto append = [&](std::string_view prefix, std::string_view text) {
            json += prefix;
            append_json_text(json, text);
        };
        for (const checkpoint_report& report : reports) {
            if (&report != reports.data()) json += ',';
            append(R"({"name":)", report.name);
            append(R"(,"location":)", report.location);
            if (report.position) append(R"(,"position":)", *report.position);
            if (!report.source.empty()) append(R"(,"source":)", report.source);
            if (!report.problem.empty()) append(R"(,"problem":)", report.problem);
            json += '}';
        }
        return json + "]}";
    }

    checkpoint_request request_;
    handler handle_;
    operation<control_call> pending_;
    std::thread thread_;
};

}  // namespace mqb::sdk
