// extended_json: BSON as text and back, with every type (case C046). Threads: all [any].
#pragma once

#include "config.hpp"
#include "document.hpp"

namespace mqb::mongodb {

// Throws rejected for a text in it that is no UTF-8.
std::string json_of(value any, json_style style = json_style::exact);
void append_json(std::string& to, value any, json_style style);

// What a number with a fraction or an exponent becomes.
enum class fractions {
    exact,         // a double, or a decimal if a double would change it
    doubles,       // the writer has printed doubles, perhaps with more digits than they need
    exact_doubles  // one that a double would change is an error, and so is an integer beyond int64
};

// Any JSON value, as the one member of a document. Throws rejected.
class parsed_json {
public:
    explicit parsed_json(std::string_view text, fractions numbers = fractions::exact);
    value get() const noexcept { return around_["v"]; }
    value object() const;

private:
    document around_;
};

}  // namespace mqb::mongodb
