// schema: the JSON Schema of one configuration, as much of it as mqbridge knows, with its extensions.
//
// Keywords: type, properties, required, default, description, enum, minimum, maximum, minLength, items, additionalProperties,
// deprecated. Extensions: x-mqb-secret, x-mqb-aliases, x-mqb-uri, x-mqb-uri-default, x-mqb-size, x-mqb-template, x-mqb-endpoint, x-mqb-store,
// x-mqb-sides, x-mqb-exclusive, x-mqb-address, x-mqb-warnings, x-mqb-suggested, x-mqb-secret-files, x-mqb-checkpoint-store,
// x-mqb-duration, x-mqb-comma-list, x-mqb-field-name, x-mqb-consumer-alias.
// x-mqb-formats is described at format_rules. Other keywords say nothing to us.
#pragma once

#include "core/result.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::config {

// Bits, since a value may be of several types.
enum json_type : std::uint32_t { is_null = 1, is_bool = 2, is_integer = 4, is_number = 8, is_string = 16, is_array = 32, is_object = 64 };

struct property;
struct surface;

// When an option that is set deserves a warning. All conditions that are present must hold.
struct warning_rule {
    std::string text;
    std::optional<std::string> equals;
    std::optional<double> below;
    std::uint32_t sides = 3;
    std::vector<std::pair<std::string, std::string>> with;  // sibling options and their values; "*" is any value
    std::vector<std::string> without;                       // sibling options that are not set
    bool is_about_loss = false;                             // names the cause in the warning about the whole route
    bool is_unset = false;                                  // applies if the option is not set; warns only with warns_if_unset
    bool is_about_local_state = false;                      // applies only to an exclusive route
    std::string prefix = {};                                // of the value
    bool needs_one_process = false;                         // applies only to routes that share the value, if one of them is isolated
    bool warns_if_unset = false;
    bool is_about_null = false;    // applies if the key is written without a value
    bool is_limit = false;         // a note beside the guarantee instead of a warning; applies to the default value too
    bool listens = false;          // no warning: the value is an address that the endpoint listens on
    bool has_empty_item = false;   // the last item of the value is an empty string
    bool is_about_filter = false;  // of an input; it warns at each `filter` of the route that reads only the payload
    std::optional<double> above = {};
    std::string pattern = {};     // a glob that the value matches
    std::string input_type = {};  // of the route's input
    std::vector<std::pair<std::string, std::string>> input_with = {};
    std::vector<std::string> input_without = {};
    bool is_about_crash = false;  // of a limit: only `explain` prints it, with the effects of a crash

    // Of local state.
    bool is_in_state_directory = false;  // a position in the instance directory
    bool has_backlog = false;            // the value is a directory whose file `backlog` means unsent messages
};

// x-mqb-formats, on the option that holds the options of a format plugin.
struct format_rules {
    using string_map = std::map<std::string, std::string>;

    std::string name_option = "format";  // the sibling that names the format
    std::string compression_option;      // the sibling whose value a format that compresses receives
    std::uint32_t side = 0;              // whether the format is read or written; 0: as the component's side
    std::uint32_t send_window = 0;       // the default of a route whose output has a plugin's format
    std::vector<std::string> built_in;
    // The built-in names for which a plugin takes precedence.
    std::vector<std::string> replaceable = {};
    string_map extensions;  // of built-in formats
    // For `copy`.
    std::string other_format;                           // of an unknown extension; empty: names imply no format
    std::string stream_format;                          // of a standard stream opposite a known extension
    std::map<std::string, string_map> target_defaults;  // by format: dotted option names and their values
};

struct schema {
    std::uint32_t types = 0;  // 0: anything
    std::vector<property> properties;
    std::vector<std::string> required;
    std::optional<std::string> standard;  // `default`, as JSON
    std::string description;
    std::vector<std::string> choices;  // `enum`: texts as they are, others as JSON
    std::optional<double> minimum;
    std::optional<double> maximum;
    std::size_t shortest = 0;  // minLength
    std::shared_ptr<const schema> items;
    bool takes_others = false;             // keys that are no property
    std::shared_ptr<const schema> others;  // what their values have to be; null: anything
    bool is_default_implied = false;       // `standard` is only shown, so that the plugin can tell whether the option is set
    bool is_deprecated = false;
    bool is_secret = false;
    bool is_size = false;
    std::int64_t duration_step_ms = 0;  // 0: no duration; `standard`, `minimum` and `maximum` of a duration count milliseconds
    bool joins_list = false;            // a list becomes its items with commas between them
    bool takes_field_name = false;      // a text without tokens names a field of the payload
    bool is_template = false;
    bool is_path_template = false;  // one of the path of a file
    bool is_url_template = false;
    bool has_own_tokens = false;  // the plugin receives the text and evaluates its tokens
    bool is_endpoint = false;
    std::uint32_t endpoint_side = 0;  // of a nested endpoint; 0: that of the endpoint around it
    std::string store;                // what the store that stands here is for, as one word; empty: it is none
    std::string exclusive;  // "path", "text": how two names of one thing are compared that has one writer; empty: it may have many
    std::string uri;        // the role of the field in a URI
    std::optional<std::string> uri_standard;  // its value in a URI that gives none, where that is not `standard`
    std::uint32_t sides = 3;
    std::vector<std::string> aliases;
    std::string consumer_alias;  // the alias that an output does not take
    std::string address;         // the option's role in the address of an endpoint
    std::vector<warning_rule> warnings;
    std::uint32_t send_window = 0;         // the default of a route whose output has a template here; 0: none
    std::optional<std::string> suggested;  // for a generated route
    bool rereads_secrets = false;
    std::vector<std::string> own_schemes = {};  // of a checkpoint store: URLs that the plugin opens by itself
    std::string default_table = {};             // of a store; empty: one for each route and purpose
    std::string why_durable = {};               // of a store: the error if it is in memory; empty: it may be
    std::shared_ptr<const format_rules> formats = {};
    bool names_format = false;                       // takes the name of a format plugin besides its choices
    std::shared_ptr<const surface> appearance = {};  // x-mqb-surface and the names for name_adapter.hpp; null: none

    [[nodiscard]] bool takes(std::uint32_t type) const noexcept { return types == 0 || (types & type) != 0; }
    // A list of [name, value] pairs, which a route file may also write as a map.
    [[nodiscard]] bool is_pair_list() const noexcept;
    // By name or alias; null if there is none.
    [[nodiscard]] const property* find(std::string_view key) const noexcept;
    [[nodiscard]] std::vector<std::string> names() const;
    // "text", "integer or list": for people.
    [[nodiscard]] std::string type_text() const;
};

struct property {
    std::string name;
    schema what;
    bool is_required = false;
};

// Fails where the text is not a JSON object or a keyword has a value of a wrong type.
// Equal texts give the same object, which lives as long as the process. Any thread.
[[nodiscard]] core::result<std::shared_ptr<const schema>> read_schema(std::string_view text);

}  // namespace mqb::config
