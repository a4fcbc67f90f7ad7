// Converts JSON to line protocol: finds the measurement, tags, fields and time of each point.
#include "config.hpp"
#include "line_writer.hpp"

#include "json/tree.hpp"

#include <mqb/base/time_scanner.hpp>
#include <mqb/sdk/broker/destination.hpp>

#include <algorithm>

namespace mqb::line_protocol {

namespace {

using sdk::json_kind;

class encoder final : public conversion::converter {
public:
    explicit encoder(const config& options)
        : options_(options), is_flat_(options.is_flat()), measurement_key_(options.measurement_key.value_or("measurement")),
          time_key_(options.time_key.value_or("time")) {}

    void convert(std::string_view payload, std::string& result) override {
        const sdk::json_value& json = reader_.read(payload);
        name_bytes_ = 0;
        if (!json.is(json_kind::array)) return append_point(result, json);
        for (std::size_t i = 0; i < json.items.size(); ++i) {
            if (i > 0) result += '\n';
            try {
                append_point(result, json.items[i]);
            } catch (const sdk::failure& failure) { throw sdk::rejected("point ", i + 1, ": ", failure.what()); }
        }
    }

private:
    enum class section { flat, tags, fields };
    struct column {
        std::string name;
        const sdk::json_value* value;
        const std::string* enclosing_type = nullptr;  // from `types`, for the nearest array or object around the value
    };

    void append_point(std::string& line, const sdk::json_value& point) {
        collect_point(point);
        if (options_.measurement)
            append_measurement(line, *options_.measurement);
        else if (measurement_ && measurement_->is(json_kind::text))
            append_measurement(line, measurement_->text);
        else
            throw sdk::rejected("the JSON has no string at ", sdk::broker::quoted(measurement_key_),
                                "; set `measurement` or `measurement_key`");

        std::ranges::sort(tags_, {}, &column::name);
        require_distinct_names(tags_);
        for (const column& tag : tags_) append_tag(line, tag.name, *tag.value);

        if (fields_.empty()) throw sdk::rejected("the point has no field with a value, and InfluxDB requires one");
        require_distinct_names(fields_);
        for (const column& field : fields_) {
            line += &field == &fields_.front() ? ' ' : ',';
            append_field(line, field.name, *field.value, type_of(field), options_.newlines);
        }
        append_timestamp(line);
        report_missing_tag();
    }

    void collect_point(const sdk::json_value& point) {
        if (!point.is(json_kind::object)) throw sdk::rejected("a point must be a JSON object, not ", sdk::name_of(point.kind));
        measurement_ = nullptr;
        time_ = nullptr;
        tags_.clear();
        fields_.clear();
        point_types_.clear();
        if (is_flat_) return collect_members(point, section::flat);
        for (const auto& [key, value] : point.members) {
            if (take_measurement_or_time(key, value)) continue;
            if (key != "tags" && key != "fields" && key != "types")
                throw sdk::rejected("the key ", sdk::broker::quoted(key),
                                    " is not part of a point; for flat JSON, set `measurement` or `flat`");
            if (!value.is(json_kind::object) && !value.is(json_kind::null)) throw sdk::rejected("`", key, "` must be an object");
            if (key == "types")
                collect_types(value);
            else
                collect_members(value, key == "tags" ? section::tags : section::fields);
        }
    }

    bool take_measurement_or_time(std::string_view key, const sdk::json_value& value) {
        const bool is_time = key == time_key_;
        if (!is_time && (options_.measurement || key != measurement_key_)) return false;
        const sdk::json_value*& slot = is_time ? time_ : measurement_;
        if (slot) throw repeated_name(key);
        slot = &value;
        return true;
    }

    void collect_types(const sdk::json_value& types) {
        for (const auto& [field, name] : types.members) {
            const auto type = field_type_named(name.text);
            if (!type) throw sdk::rejected("the type of ", sdk::broker::quoted(field), " must be ", field_type_names);
            point_types_.emplace(field, *type);
        }
    }

    void collect_members(const sdk::json_value& object, section target) {
        for (const auto& [key, value] : object.members) collect_value(key, value, target);
    }

    // A nested value is named by its path. Paths repeat their keys, so the size of the JSON does not bound their size.
    void collect_value(std::string name, const sdk::json_value& value, section target, const std::string* enclosing_type = nullptr) {
        name_bytes_ += name.size();
        if (name_bytes_ > options_.max_bytes) throw sdk::rejected("the names of the nested values alone exceed max_bytes");
        if (target == section::flat) {
            const bool is_tag = std::ranges::find(options_.tags, name) != options_.tags.end();
            const bool is_taken = take_measurement_or_time(name, value);
            if (is_taken && !is_tag) return;
            if (is_tag) target = section::tags;
        }
        if (!value.members.empty() || !value.items.empty()) {
            if (const auto type = options_.types.find(name); type != options_.types.end()) enclosing_type = &type->second;
        }
        if (value.is(json_kind::object)) {
            for (const auto& [key, member] : value.members) collect_value(sdk::join(name, '.', key), member, target, enclosing_type);
        } else if (value.is(json_kind::array)) {
            for (std::size_t i = 0; i < value.items.size(); ++i)
                collect_value(sdk::join(name, '.', i), value.items[i], target, enclosing_type);
        } else if (target == section::tags) {
            tags_.push_back({std::move(name), &value});
        } else if (!value.is(json_kind::null)) {
            fields_.push_back({std::move(name), &value, enclosing_type});
        }
    }

    static sdk::failure repeated_name(std::string_view name) {
        return sdk::rejected("two values have the path ", sdk::broker::quoted(name), "; rename one");
    }

    void require_distinct_names(const std::vector<column>& columns) {
        names_.clear();
        for (const column& entry : columns) names_.emplace_back(entry.name);
        std::ranges::sort(names_);
        const auto repeated = std::ranges::adjacent_find(names_);
        if (repeated != names_.end()) throw repeated_name(*repeated);
    }

    // InfluxDB refuses a field that changes its type, and most producers of flat JSON write 21.0 as 21.
    field_type type_of(const column& field) const {
        if (const auto type = options_.types.find(field.name); type != options_.types.end()) return field_type_named(type->second).value();
        if (field.enclosing_type) return field_type_named(*field.enclosing_type).value();
        if (const auto type = point_types_.find(field.name); type != point_types_.end()) return type->second;
        if (field.value->is(json_kind::text)) return field_type::string;
        if (field.value->is(json_kind::boolean)) return field_type::boolean;
        return !is_flat_ && is_integer_literal(field.value->text) ? field_type::integer : field_type::floating;
    }

    void append_timestamp(std::string& line) {
        constexpr std::int64_t year_1971 = 365LL * 86'400 * 1'000'000'000;
        const auto subject = [this] { return "the timestamp " + sdk::broker::quoted(time_key_); };
        if (!time_ || time_->is(json_kind::null)) {
            if (options_.time_key) throw sdk::rejected(subject(), " is missing");
            return;
        }
        auto time = nanoseconds_of_number(time_->text, options_.time_format.value_or(options_.precision));
        const bool has_unlikely_unit = time && !options_.time_format && *time > 0 && *time < year_1971;
        if (has_unlikely_unit) throw sdk::rejected(subject(), " would be in 1970; set `time_format` to its unit");
        if (!time) time = nanoseconds_of_rfc3339(time_->text);
        if (!time)
            throw sdk::rejected(subject(),
                                " must be an RFC 3339 time with an offset or a number in the unit of `time_format`, from 1677 to 2262",
                                base::time_fault_note(time_->text));
        line += ' ';
        const bool is_exact = append_time(line, *time, options_.precision);
        if (!is_exact && !std::exchange(has_reported_rounding_, true))
            warn(subject() + " is rounded down to `precision`; InfluxDB overwrites a point that has the same tags and time");
    }

    void report_missing_tag() {
        if (has_reported_tag_) return;
        for (const std::string& key : options_.tags) {
            const auto has_key = [&](const column& tag) {
                return tag.name.starts_with(key) && (tag.name.size() == key.size() || tag.name[key.size()] == '.');
            };
            if (std::ranges::any_of(tags_, has_key)) continue;
            warn(sdk::join("a message has no key ", sdk::broker::quoted(key), ", so its point is written without that tag"));
            has_reported_tag_ = true;
        }
    }

    const config options_;
    const bool is_flat_;
    const std::string measurement_key_;
    const std::string time_key_;
    json::tree_reader reader_;
    std::uint64_t name_bytes_ = 0;  // of the payload
    bool has_reported_rounding_ = false;
    bool has_reported_tag_ = false;

    // The current point.
    const sdk::json_value* measurement_ = nullptr;
    const sdk::json_value* time_ = nullptr;
    std::vector<column> tags_;
    std::vector<column> fields_;
    std::map<std::string_view, field_type> point_types_;
    std::vector<std::string_view> names_;
};

}  // namespace

std::unique_ptr<conversion::converter> make_encoder(const config& options) { return std::make_unique<encoder>(options); }

}  // namespace mqb::line_protocol
