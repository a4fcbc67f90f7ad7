// Converts line protocol to JSON: one line for each point, or one array.
#include "config.hpp"
#include "json/text.hpp"
#include "line_reader.hpp"

#include <mqb/sdk/broker/destination.hpp>

#include <algorithm>

namespace mqb::line_protocol {

namespace {

void append_entries(std::string& json, const std::vector<point_entry>& entries) {
    for (const point_entry& entry : entries) {
        json::begin_member(json, entry.key);
        if (entry.type == field_type::string)
            sdk::append_json_text(json, entry.value);
        else
            json += entry.value;
    }
}

// A JSON number cannot show that it is unsigned.
void append_unsigned_types(std::string& json, const std::vector<point_entry>& fields) {
    if (std::ranges::find(fields, field_type::unsigned_integer, &point_entry::type) == fields.end()) return;
    json += R"(,"types":{)";
    for (const point_entry& field : fields) {
        if (field.type != field_type::unsigned_integer) continue;
        json::begin_member(json, field.key);
        json += R"("unsigned")";
    }
    json += '}';
}

class decoder final : public conversion::converter {
public:
    explicit decoder(const config& options)
        : options_(options), measurement_key_(options.measurement_key.value_or("measurement")),
          time_key_(options.time_key.value_or("time")) {}

    void convert(std::string_view payload, std::string& result) override {
        line_reader reader(payload, options_);
        if (options_.array) result += '[';
        for (bool is_first = true; reader.read(point_); is_first = false) {
            require_distinct_keys(reader);
            if (!is_first) result += options_.array ? ',' : '\n';
            append_point(result);
        }
        if (options_.array) result += ']';
    }

private:
    void require_distinct_keys(const line_reader& reader) {
        const bool is_flat = options_.is_flat();
        keys_.clear();
        if (is_flat) keys_.assign({measurement_key_, time_key_});
        for (const auto* entries : {&point_.tags, &point_.fields}) {
            if (!is_flat) keys_.clear();
            for (const point_entry& entry : *entries) keys_.emplace_back(entry.key);
            std::ranges::sort(keys_);
            const auto repeated = std::ranges::adjacent_find(keys_);
            if (repeated != keys_.end())
                throw reader.error(
                    sdk::join("the key ", sdk::broker::quoted(*repeated), " occurs twice", is_flat ? " in `flat` JSON" : ""));
        }
    }

    void append_point(std::string& json) {
        json += '{';
        json::begin_member(json, measurement_key_);
        sdk::append_json_text(json, point_.measurement);
        if (options_.is_flat()) {
            append_entries(json, point_.tags);
            append_entries(json, point_.fields);
        } else {
            json += R"(,"tags":{)";
            append_entries(json, point_.tags);
            json += R"(},"fields":{)";
            append_entries(json, point_.fields);
            json += '}';
            append_unsigned_types(json, point_.fields);
        }
        if (point_.nanoseconds) {
            json::begin_member(json, time_key_);
            const bool is_exact = append_time(json, *point_.nanoseconds, options_.time_format.value_or(options_.precision));
            if (!is_exact && !std::exchange(has_reported_rounding_, true)) warn("a timestamp is rounded down to `time_format`");
        }
        json += '}';
    }

    const config options_;
    const std::string measurement_key_;
    const std::string time_key_;
    parsed_point point_;
    std::vector<std::string_view> keys_;
    bool has_reported_rounding_ = false;
};

}  // namespace

std::unique_ptr<conversion::converter> make_decoder(const config& options) { return std::make_unique<decoder>(options); }

}  // namespace mqb::line_protocol
