// route: a route as an application writes it down. Nothing is checked before it is deployed, and then as in a route file.
#pragma once

#include "core/handlers/handler_factory.hpp"
#include "core/handlers/typed_handlers.hpp"
#include "embedding/endpoint.hpp"
#include "embedding/message.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace mqb::embedding {

// Not thread-safe.
class route {
public:
    explicit route(std::string name) : name_(std::move(name)) {}

    // As in bridge_options, for this route alone.
    route& edition(int number);
    route& input(endpoint from) { return input_ = std::move(from), *this; }
    // To discard the messages, pass endpoint{"null"}.
    route& output(endpoint to) { return output_ = std::move(to), *this; }
    // A handler that a plugin or the bridge offers, or one of the application's own. `config`: JSON.
    route& handler(std::string name, std::string config = {});
    route& handler(std::shared_ptr<core::handler_factory> made_by, std::string config = {});
    // A function that takes a `message`, and returns one, `handled` or nothing; or a coroutine with such a result. It gets the messages
    // that no function of on() takes.
    template <core::in_code::handles<message> Function>
    route& handler(Function function) {
        functions_.otherwise([function = std::move(function)](const core::message_view& view) {
            if constexpr (core::in_code::suspends<Function, message>)
                return core::in_code::call_suspending(function, message{view});
            else
                return core::in_code::call(function, message{view});
        });
        return use_functions();
    }
    // A function for the messages of one kind, which gets their payload as a Value. See typed_handlers::on.
    template <core::bindable Value, core::in_code::handles_typed<Value> Function>
    route& on(std::string kind, Function function) {
        functions_.on<Value>(std::move(kind), std::move(function));
        return use_functions();
    }
    // Any other key of a route, as in docs/components/route-files.md: set("concurrency", 4), set("on_error", "reject"),
    // set("exit_on_empty", true).
    route& set(std::string key, std::int64_t number) { return put(std::move(key), std::to_string(number)); }
    route& set(std::string key, int number) { return put(std::move(key), std::to_string(number)); }
    route& set(std::string key, bool value) { return put(std::move(key), value ? "true" : "false"); }
    route& set(std::string key, const char* text);
    route& set(std::string key, const std::string& text);
    template <option_value Value>
    route& set(std::string key, const Value& value) {
        return put(std::move(key), option_map::json_of(value));
    }
    // The same, in JSON: set_json("require", R"(["ordered"])").
    route& set_json(std::string key, std::string json) { return put(std::move(key), std::move(json)); }

    [[nodiscard]] const std::string& name() const noexcept { return name_; }
    // As a route file: {"routes": {"NAME": {…}}}.
    [[nodiscard]] std::string json() const;
    // What is not even JSON, each with its path of keys.
    [[nodiscard]] std::vector<std::string> faults() const;
    [[nodiscard]] const std::shared_ptr<core::handler_factory>& own_handler() const noexcept { return own_handler_; }

    // What stands in the route for a handler of its own.
    static constexpr const char* own_handler_name = "(of the application)";

private:
    route& put(std::string key, std::string json);
    route& use_functions();

    std::string name_;
    std::optional<endpoint> input_;
    std::optional<endpoint> output_;
    std::optional<std::string> handler_name_;
    std::string handler_config_;
    std::shared_ptr<core::handler_factory> own_handler_;
    core::typed_handlers functions_;  // of on() and handler(function), since the last other handler
    std::vector<std::pair<std::string, std::string>> keys_;
    std::optional<int> edition_;
};

}  // namespace mqb::embedding
