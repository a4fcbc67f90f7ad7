// The value of the option `format`, and the schema by which the host checks it.
#pragma once

#include <mqb/sdk/option_schema.hpp>

#include "format_table.hpp"

namespace mqb::formats {

inline constexpr std::string_view whole_format_name = "whole";

// A name that is not built in is that of a plugin. `whole` counts as one, because it also needs complete files.
class format_choice {
public:
    format_choice& operator=(std::string_view name) {
        const built_in_format* const entry = find_built_in(name);
        name_ = name;
        kind_ = entry ? entry->kind : record_format::plugin;
        return *this;
    }

    operator record_format() const noexcept { return kind_; }
    // As configured, so it may be an alias.
    const std::string& name() const noexcept { return name_; }
    // The format's part in the names of state files. It must never change.
    std::string_view stored_name() const noexcept {
        switch (kind_) {
            case record_format::envelope: return "normal";
            case record_format::envelope_json: return "json";
            case record_format::envelope_text: return "text";
            default: return name_ == "lines" ? std::string_view("raw") : std::string_view(name_);
        }
    }
    bool is_plugin() const noexcept { return kind_ == record_format::plugin; }

private:
    std::string name_ = "envelope";
    record_format kind_ = record_format::envelope;
};

namespace detail {

constexpr void write_names(sdk::detail::schema_writer& schema) {
    std::string_view comma;
    for (const built_in_format& entry : built_in_formats) {
        for (const std::string_view name : {entry.alias, entry.info.name, entry.second_alias}) {
            if (name.empty()) continue;
            schema.put(comma);
            schema.quoted(name);
            comma = ",";
        }
    }
}

constexpr void write_extensions(sdk::detail::schema_writer& schema) {
    std::string_view comma;
    for (const built_in_format& entry : built_in_formats) {
        for (std::string_view rest = entry.info.extensions; !rest.empty();) {
            schema.put(comma);
            schema.quoted(take_word(rest));
            schema.put(':');
            schema.quoted(entry.info.name);
            comma = ",";
        }
    }
}

// Returns the size. With a null `text` it writes nothing.
constexpr std::size_t write_file_formats(char* text) {
    sdk::detail::schema_writer schema{text};
    schema.put(R"("type":"object","x-mqb-formats":{"built_in":[)");
    write_names(schema);
    schema.put(',');
    schema.quoted(whole_format_name);
    schema.put(R"(],"replaceable":[)");
    schema.quoted(whole_format_name);
    schema.put(R"(],"extensions":{)");
    write_extensions(schema);
    schema.put(R"(},"compression":"compression","send_window":4096,"copy":{"other":"raw","stream":"jsonl",)");
    schema.put(R"("targets":{"plugin>csv":{"csv.nested":"json"},"plugin>tsv":{"csv.nested":"json"}}}})");
    return schema.size;
}

inline constexpr auto file_formats_text = [] {
    std::array<char, write_file_formats(nullptr)> text{};
    write_file_formats(text.data());
    return text;
}();

}  // namespace detail

// The schema of `format_options` on an endpoint that stores named files in every format.
inline constexpr std::string_view file_formats_schema{detail::file_formats_text.data(), detail::file_formats_text.size()};

}  // namespace mqb::formats

template <>
constexpr void mqb::sdk::detail::write_type<mqb::formats::format_choice>(schema_writer& out, const option_traits&) {
    out.put(R"("type":"string")");
}
