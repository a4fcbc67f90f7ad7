// endpoint: an endpoint and its steps as an application writes them down. Text only: nothing is looked up or checked before it is
// deployed or opened, and then as in a route file.
#pragma once

#include "embedding/option_map.hpp"

#include <string>
#include <utility>
#include <vector>

namespace mqb::embedding {

class endpoint;

// A type and its options, in JSON. Not thread-safe.
class typed_options {
public:
    // `options`: any JSON, as in a route file; empty: the defaults.
    explicit typed_options(std::string type, std::string options = {}) : type_(std::move(type)), options_(std::move(options)) {}

    [[nodiscard]] const std::string& type() const noexcept { return type_; }
    // {"TYPE": OPTIONS}, without the braces.
    [[nodiscard]] std::string entry() const;
    // Appends what is not JSON, each with its path of keys. `path`: where this stands.
    void add_faults(const std::string& path, std::vector<std::string>& to) const;

protected:
    // Options that are a map get one entry more, options that are a list one item more. `value`: JSON.
    void set_value(const std::string& key, std::string value);
    void add_value(std::string value);

private:
    [[nodiscard]] std::string value() const;

    std::string type_;
    std::string options_;
    option_map entries_;
    std::vector<std::string> items_;
};

class middleware : public typed_options {
public:
    using typed_options::typed_options;
    // An endpoint inside its options: middleware{"dlq"}.set("endpoint", endpoint{"file", …}).
    middleware& set(const std::string& key, const endpoint& inner);
    // Any other option: middleware{"retry"}.set("max_attempts", 5).
    template <option_value Value>
    middleware& set(const std::string& key, const Value& value) {
        set_value(key, option_map::json_of(value));
        return *this;
    }
};

class endpoint : public typed_options {
public:
    using typed_options::typed_options;
    // An endpoint inside its options, at a key, or in the list that its options are: endpoint{"fanout"}.add(…).add(…).
    endpoint& set(const std::string& key, const endpoint& inner);
    endpoint& add(const endpoint& inner);
    // Any other option: endpoint{"memory"}.set("topic", "orders").set("capacity", 10).
    template <option_value Value>
    endpoint& set(const std::string& key, const Value& value) {
        set_value(key, option_map::json_of(value));
        return *this;
    }
    // Appends to the steps, which a message passes from the first to the last.
    endpoint& step(middleware next);
    endpoint& with(middleware) = delete;  // call step(), in the opposite order

    // As in a route file: {"TYPE": OPTIONS, "steps": […]}.
    [[nodiscard]] std::string json() const;
    void add_faults(const std::string& path, std::vector<std::string>& to) const;

private:
    std::vector<middleware> steps_;
};

}  // namespace mqb::embedding
