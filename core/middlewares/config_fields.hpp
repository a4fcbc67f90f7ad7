// config_fields: the fields of a middleware's configuration, which is valid against its schema.
#pragma once

#include "core/result.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace mqb::core {

// What is not there, or null, has the default that the reader gives.
class config_fields {
public:
    // json: a map or null. The failure is one of the configuration.
    static result<config_fields> read(std::string_view json) {
        boost::system::error_code failed;
        boost::json::value value = boost::json::parse({json.data(), json.size()}, failed);
        if (failed) return failure{status::bad_config, failed.message()};
        if (value.is_null()) return config_fields{{}};
        if (!value.is_object()) return failure{status::bad_config, "must be a map"};
        return config_fields{std::move(value.get_object())};
    }

    [[nodiscard]] std::optional<double> number(std::string_view name) const {
        const boost::json::value* const v = find(name);
        if (!v) return std::nullopt;
        boost::system::error_code failed;
        const auto out = v->to_number<double>(failed);
        return failed ? std::nullopt : std::optional<double>{out};
    }
    [[nodiscard]] bool truth(std::string_view name, bool standard) const {
        const boost::json::value* const v = find(name);
        return v && v->is_bool() ? v->get_bool() : standard;
    }
    [[nodiscard]] bool has(std::string_view name) const {
        const boost::json::value* const v = find(name);
        return v && !v->is_null();
    }
    // Of a list, and of a map in its order: what is a text.
    [[nodiscard]] std::vector<std::string> texts(std::string_view name) const {
        std::vector<std::string> out;
        const boost::json::value* const v = find(name);
        if (v && v->is_array())
            for (const boost::json::value& one : v->get_array())
                if (one.is_string()) out.emplace_back(one.get_string());
        return out;
    }
    [[nodiscard]] std::vector<std::pair<std::string, std::string>> text_map(std::string_view name) const {
        std::vector<std::pair<std::string, std::string>> out;
        const boost::json::value* const v = find(name);
        if (v && v->is_object())
            for (const auto& one : v->get_object())
                if (one.value().is_string()) out.emplace_back(std::string{one.key()}, std::string{one.value().get_string()});
        return out;
    }
    // Of a list: what is a map.
    [[nodiscard]] std::vector<config_fields> maps(std::string_view name) const {
        std::vector<config_fields> out;
        if (const boost::json::value* const v = find(name); v && v->is_array())
            for (const boost::json::value& one : v->get_array())
                if (one.is_object()) out.push_back(config_fields{one.get_object()});
        return out;
    }
    // An endpoint or a store stands there.
    [[nodiscard]] bool nests(std::string_view name) const { return find(name) && !has(name); }
    [[nodiscard]] std::uint64_t count(std::string_view name) const { return static_cast<std::uint64_t>(number(name).value_or(0)); }
    // Valid as long as this.
    [[nodiscard]] std::string_view text(std::string_view name, std::string_view standard) const {
        const boost::json::value* const v = find(name);
        return v && v->is_string() ? std::string_view{v->get_string().data(), v->get_string().size()} : standard;
    }

private:
    explicit config_fields(boost::json::object all) : all_(std::move(all)) {}
    [[nodiscard]] const boost::json::value* find(std::string_view name) const {
        return all_.if_contains(boost::json::string_view{name.data(), name.size()});
    }
    boost::json::object all_;
};

}  // namespace mqb::core
