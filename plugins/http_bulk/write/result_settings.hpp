// The options under `result`: where a response reports what became of each document.
#pragma once

#include "request_settings.hpp"

#include <map>

namespace mqb::http_bulk {

struct status_settings {
    optional_text status;
    std::vector<std::uint16_t> accepted_statuses;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
            option("status", &status_settings::status)
                .doc("The JSON pointer to an item's HTTP status. By default, a failed item's `status`, `statusCode` or `code` is used."),
            option("accepted_statuses", &status_settings::accepted_statuses)
                .doc("Statuses with which a failed item counts as delivered, such as the 409 of a document that exists."));
    }
};

struct lines_settings : status_settings {
    std::string success;
    optional_text error;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(
                   option("success", &lines_settings::success)
                       .required()
                       .doc("The JSON pointer to a boolean in each line of the response that is true for a stored document."),
                   option("error", &lines_settings::error).doc("The JSON pointer to the reason of a failure in a line of the response.")) +
               status_settings::options();
    }
};

struct success_settings {
    std::string path;
    sdk::json_value equals;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(option("path", &success_settings::path).required().doc("The JSON pointer to the item's state."),
                            option("equals", &success_settings::equals)
                                .required()
                                .schema(R"("type":["boolean","number","string"])")
                                .doc("The value at `path` that marks a stored document."));
    }
};

struct items_settings : status_settings {
    std::string path, error;
    optional_text index;
    std::optional<success_settings> success;

    static constexpr auto options() {
        using sdk::option;
        using self = items_settings;
        return sdk::options(
                   option("path", &self::path).doc("The JSON pointer to the array of items. The default is the whole response."),
                   option("error", &self::error)
                       .required()
                       .doc("The JSON pointer to an item's error. An item has failed if this is present and not null, false or empty."),
                   option("index", &self::index)
                       .doc("The JSON pointer to the document's position in the request, from 0, for an API that lists only failures."),
                   option("success", &self::success)
                       .doc("A further condition for a stored document: the item's value at the JSON pointer `path` must be `equals`.")) +
               status_settings::options();
    }
};

struct job_settings {
    std::string id, poll, status;
    std::vector<std::string> succeeded, failed, retry_codes, accepted_codes;
    optional_text error, code;
    std::map<std::string, std::string> hints;  // by error code; only presets set them
    std::uint32_t timeout_ms = 300'000;

    static constexpr auto options() {
        using sdk::option;
        using self = job_settings;
        return sdk::options(option("id", &self::id).required().doc("The JSON pointer to the job's id in the first response."),
                            option("poll", &self::poll)
                                .required()
                                .doc("The URL path at which the job's state is polled. The job's id replaces `{id}` in it."),
                            option("status", &self::status).required().doc("The JSON pointer to the job's state."),
                            option("succeeded", &self::succeeded).required().doc("The job states that mean that all documents are stored."),
                            option("failed", &self::failed).required().doc("The job states that mean that the request is rejected."),
                            option("error", &self::error).doc("The JSON pointer to the reason why a job has failed."),
                            option("code", &self::code).doc("The JSON pointer to a failed job's error code."),
                            option("retry_codes", &self::retry_codes)
                                .doc("The error codes of a failed job after which the request is retried, such as that of a full disk."),
                            option("accepted_codes", &self::accepted_codes)
                                .doc("The error codes of a failed job with which the request still counts as delivered."),
                            option("timeout", &self::timeout_ms)
                                .duration()
                                .by_default(300'000)
                                .at_least(1)
                                .doc("The time after which the request of an unfinished job is sent again."));
    }
};

struct result_settings {
    std::optional<lines_settings> lines;
    std::optional<items_settings> items;
    std::optional<job_settings> job;

    static constexpr auto options() {
        using sdk::option;
        return sdk::options(option("lines", &result_settings::lines).doc("The response has one line of JSON for each document."),
                            option("items", &result_settings::items).doc("The response has an array with one item for each document."),
                            option("job", &result_settings::job).doc("The response names a job, which is polled until it ends."));
    }
};

template <class Settings>
constexpr auto result_option() {
    return sdk::option("result", &Settings::result)
        .doc(
            "Where the response reports the result for each document: one of `lines`, `items` and `job`. Without it, the response's status "
            "applies to all messages.");
}

}  // namespace mqb::http_bulk
