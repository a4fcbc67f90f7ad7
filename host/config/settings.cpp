#include "host/config/settings.hpp"

#include "host/config/home_path.hpp"
#include "host/config/scalar.hpp"

#include <algorithm>
#include <array>

namespace mqb::config {

namespace {

constexpr std::array used{"plugins",          "state_dir",    "log",      "endpoints",           "env_vars",        "envVars",
                          "shutdown_timeout", "memory_limit", "replicas", "permanent_state_dir", "required_plugins"};
constexpr std::array retired{"log_level",   "logger",          "shutdown_timeout_ms", "history",
                             "default_tab", "config_security", "extract_secrets",     "ui_addr"};
constexpr std::array services{"admin", "metrics_addr", "coordinator", "journal", "otel", "state"};
constexpr std::array entities{"consumers", "publishers"};

template <std::size_t N>
bool is_one_of(std::string_view key, const std::array<const char*, N>& of) {
    return std::find(of.begin(), of.end(), key) != of.end();
}

bool is_empty(const node& value) {
    return value.what == shape::null || (value.what == shape::scalar && value.text.empty()) ||
           (value.what != shape::scalar && value.items.empty() && value.entries.empty());
}

void read_text(const entry& from, const std::string& path, std::string& into, findings& to) {
    if (from.value->what == shape::scalar) {
        into = from.value->text;
        if (std::string fault = fault_in_name(into); !fault.empty()) to.error(from.value->at, path, std::move(fault));
    } else if (from.value->what != shape::null) {
        to.error(from.at, path, "must be a string");
    }
}

void check_level(const entry& from, const std::string& path, std::string& level, findings& to) {
    constexpr std::array known{"debug", "info", "warning", "error"};
    if (level == "trace") level = "debug";
    if (level == "warn") level = "warning";
    if (!level.empty() && !is_one_of(level, known)) to.error(from.value->at, path, "expected debug, info, warning or error");
}

void check_format(const entry& from, const std::string& path, std::string& format, findings& to) {
    if (format.empty()) format = "human";
    if (format != "human" && format != "json") to.error(from.value->at, path, "expected human or json");
}

void read_log(const entry& from, const std::string& at, settings& into, findings& to) {
    if (from.value->what != shape::map) return to.error(from.at, at, "takes a map with level and format");
    for (const entry& e : from.value->entries) {
        const std::string path = joined(at, e.key);
        if (e.key == "level") {
            read_text(e, path, into.log_level, to);
            check_level(e, path, into.log_level, to);
        } else if (e.key == "format") {
            read_text(e, path, into.log_format, to);
            check_format(e, path, into.log_format, to);
        } else {
            to.error(e.at, path, "unknown key; expected level or format", finding_code::wrong_shape);
        }
    }
}

void read_plugins(const entry& from, const std::string& path, settings& into, findings& to) {
    if (from.value->what == shape::null) return;
    if (from.value->what != shape::list) return to.error(from.at, path, "must be a list of files", finding_code::wrong_shape);
    for (const node_ptr& item : from.value->items) {
        if (item->what == shape::scalar) {
            into.plugins.push_back(item->text);
            if (std::string fault = home_path_fault(item->text); !fault.empty()) to.error(item->at, path, std::move(fault));
            if (std::string fault = fault_in_name(item->text); !fault.empty()) to.error(item->at, path, std::move(fault));
        } else {
            to.error(item->at, path, "must be a list of files");
        }
    }
}

void read_service(const entry& from, const std::string& path, settings& into, findings& to) {
    if (is_empty(*from.value)) return;
    const bool is_address = from.key == "metrics_addr";
    if (from.value->what != (is_address ? shape::scalar : shape::map))
        return to.error(from.at, path, is_address ? "must be an address such as 127.0.0.1:9090" : "must be a map");
    (is_address ? into.metrics_addr : from.key == "admin" ? into.admin : into.coordinator) = {from.value, {from.at, path}};
}

// An empty map turns the feature on with its defaults.
void read_tracing(const entry& from, const std::string& path, service_setting& into, findings& to) {
    if (from.value->what != shape::map) return to.error(from.at, path, "must be a map; write \"" + from.key + ": {}\" for the defaults");
    into = {from.value, {.at = from.at, .path = path}};
}

// An empty value is an error, so that an unset variable cannot make the state local.
void read_state_setting(const entry& from, const std::string& path, settings& into, findings& to) {
    if (from.value->what != shape::map)
        return to.error(from.at, path, R"(must be a map; write "state: {url: …}")", finding_code::wrong_shape);
    into.state = {from.value, {.at = from.at, .path = path}};
}

void refuse_retired(const entry& from, const std::string& path, findings& to) {
    if (from.key != "log_level" && from.key != "logger") return to.retired(from.at, path, "is a retired option; remove this option");
    const std::string option = from.key == "logger" ? "format" : "level";
    to.retired(from.at, path, "is a retired name; write \"log: {" + option + ": " + from.value->text + "}\"");
}

void read_memory_limit(const entry& from, const std::string& path, settings& into, findings& to) {
    const std::string& text = from.value->text;
    const bool is_valid = text == "auto" || text == "none" || read_size(text).value_or(0) != 0;
    if (from.value->what != shape::scalar || !is_valid) return to.error(from.at, path, "must be a size such as 512MiB, auto or none");
    into.memory_limit = {from.value, {from.at, path}};
}

}  // namespace

bool is_setting(std::string_view key) {
    return is_one_of(key, used) || is_one_of(key, retired) || is_one_of(key, services) || is_one_of(key, entities);
}

std::vector<std::string> setting_names() {
    std::vector<std::string> out{used.begin(), used.end()};
    out.insert(out.end(), services.begin(), services.end());
    out.insert(out.end(), {"routes", "step_lists", "input", "output"});
    return out;
}

bool is_retired_setting(std::string_view key) { return is_one_of(key, retired); }

void read_setting(const entry& from, const std::string& path, settings& into, findings& to) {
    const std::string& key = from.key;
    if (is_one_of(key, entities)) {
        to.error(from.at, path, "is not supported; write the entries as routes, each with an input and an output");
    } else if (is_retired_setting(key)) {
        refuse_retired(from, path, to);
    } else if (key == "journal" || key == "otel") {
        read_tracing(from, path, key == "journal" ? into.journal : into.otel, to);
    } else if (key == "state") {
        read_state_setting(from, path, into, to);
    } else if (is_one_of(key, services)) {
        read_service(from, path, into, to);
    } else if (key == "memory_limit") {
        read_memory_limit(from, path, into, to);
    } else if (key == "replicas") {
        into.replicas = {from.value, {from.at, path}};
    } else if (key == "required_plugins") {
        if (from.value->what != shape::null) into.required_plugins = {from.value, {from.at, path}};
    } else if (key == "plugins") {
        read_plugins(from, path, into, to);
    } else if (key == "log") {
        read_log(from, path, into, to);
    } else if (key == "permanent_state_dir") {
        into.is_state_dir_permanent = read_bool(from.value->text);
        if (!into.is_state_dir_permanent) to.error(from.at, path, "must be true or false");
    } else if (key == "state_dir") {
        read_text(from, path, into.state_dir, to);
        if (std::string fault = home_path_fault(into.state_dir); !fault.empty()) to.error(from.value->at, path, std::move(fault));
    }
}

}  // namespace mqb::config
