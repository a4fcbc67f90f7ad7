// The options of the command input, output and step.
#pragma once

#include "timing/schedule.hpp"

#include <mqb/sdk/option.hpp>

#include <set>

namespace mqb::command {

enum class role { input, output, step };

template <class Struct>
constexpr auto guarantees_option(std::vector<std::string> Struct::*member) {
    return sdk::option("guarantees", member)
        .value("at_least_once")
        .value("stable_ids")
        .value("keeps_position")
        .value("finite")
        .value("rejects")
        .value("ordered")
        .value("idempotent");
}

struct guarantee_rule {
    sdk::json_value conditions;
    std::vector<std::string> guarantees;

    static constexpr auto options() {
        return sdk::options(sdk::option("options", &guarantee_rule::conditions)
                                .required()
                                .schema(R"("type":"object","additionalProperties":true)")
                                .doc("The condition of this rule: a map from JSON pointers into the program's `options` to the values that "
                                     "they must all have. `*` matches any option that is set, and null one that is unset."),
                            guarantees_option(&guarantee_rule::guarantees)
                                .required()
                                .doc("The guarantees that the program also gives if this rule matches."));
    }
};

struct config {
    std::vector<std::string> run;
    std::map<std::string, std::string> env;
    std::string directory;
    std::optional<std::uint32_t> protocol;
    std::optional<sdk::json_value> child_options;
    std::vector<std::string> guarantees;
    std::vector<guarantee_rule> guarantees_if;
    std::optional<std::uint32_t> connect_timeout_ms;
    std::uint32_t request_timeout_ms = 0;
    std::uint64_t max_message_bytes = 0;
    bool is_pure = false, is_single_instance = false;
    std::optional<std::int64_t> interval_ms;
    std::optional<std::string> cron, zone;

    static constexpr auto options_with(std::string_view protocol_rules, std::string_view timeout_rules) {
        using sdk::option;
        return sdk::options(
            option("run", &config::run)
                .required()
                .doc("The program and its arguments, as a list. The program is started directly, without a shell."),
            option("env", &config::env).doc("Variables that are added to the program's environment."),
            option("directory", &config::directory).doc("The program's working directory. By default it is the host's."),
            option("protocol", &config::protocol)
                .at_least(1)
                .at_most(1)
                .warns(protocol_rules)
                .doc("The version of the child protocol that the program implements. If unset, the program reads and writes plain lines."),
            option("options", &config::child_options)
                .schema(R"("type":"object","additionalProperties":true)")
                .doc("With `protocol`: the options that are passed to the program."),
            guarantees_option(&config::guarantees)
                .doc("With `protocol`: the delivery guarantees of the input or output, such as `at_least_once`. The program must confirm "
                     "them."),
            option("guarantees_if", &config::guarantees_if)
                .doc("With `protocol`: rules that add guarantees if the program's `options` have certain values."),
            option("connect_timeout", &config::connect_timeout_ms)
                .duration()
                .at_least(1)
                .doc("With `protocol`: how long the program may take to start and connect. If unset, it is one minute."),
            option("request_timeout", &config::request_timeout_ms)
                .duration()
                .by_default(60'000)
                .at_least(1)
                .warns(timeout_rules)
                .doc("How long the program may take for one batch before it is restarted, or for one scheduled run before it is ended."),
            option("max_message_bytes", &config::max_message_bytes)
                .by_default(16 << 20)
                .size()
                .at_least(1)
                .at_most(1 << 30)
                .doc("The maximum size of a line or protocol frame that the program sends."));
    }

    void check(std::uint32_t side) const;
    // Those of `guarantees` and of the matching rules that apply to the role.
    std::set<std::string> guarantees_of(role part) const;
    std::string child_options_json() const;
    std::optional<timing::schedule> schedule() const { return timing::schedule_of(interval_ms, cron, zone); }
};

struct endpoint_config : config {
    static constexpr auto options() {
        using sdk::option;
        constexpr std::string_view protocol_rules =
            R"([{"sides":["consumer"],"local_state":"state_directory","text":"the program may save its position in the state directory"}])";
        constexpr std::string_view timeout_rules =
            R"([{"sides":["consumer"],"without":["protocol","interval","cron"],)"
            R"("text":"has no effect on an input that runs without a schedule; set interval or cron, or remove it"}])";
        return options_with(protocol_rules, timeout_rules) +
               sdk::options(option("interval", &config::interval_ms)
                                .duration()
                                .at_least(1)
                                .at_most(366 * 86'400'000.0)
                                .consumer_only()
                                .doc("Runs the program at this interval, for the first time when the route starts."),
                            option("cron", &config::cron)
                                .not_empty()
                                .consumer_only()
                                .doc("Runs the program at the times of a cron expression, such as `0 6 * * MON-FRI`."),
                            option("timezone", &config::zone)
                                .not_empty()
                                .consumer_only()
                                .doc("The time zone of `cron`, such as `Europe/Berlin`. The default is UTC."));
    }
};

struct step_config : config {
    static constexpr auto options() {
        return options_with({}, {}) +
               sdk::options(sdk::option("pure", &config::is_pure)
                                .by_default(false)
                                .doc("For a step on plain lines, declares that each result depends only on its line and that the program "
                                     "has no side effects. The program then runs once for each batch, instead of once for each message."),
                            sdk::option("single_instance", &config::is_single_instance)
                                .by_default(false)
                                .doc("Declares that the program keeps state across messages. The route then has one instance of the step, "
                                     "with one state directory, whatever its `concurrency`."));
    }
};

}  // namespace mqb::command
