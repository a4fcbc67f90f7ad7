#include "host/server/plans/position_record.hpp"

#include "host/config/secret_file.hpp"

#include <mqb/base/files.hpp>
#include <mqb/base/url.hpp>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>

namespace mqb::host {

namespace {

constexpr std::uintmax_t max_position_record_bytes = 64U << 20U;

recorded_position position_of_json(const boost::json::value& fields) {
    return {.source = std::string{fields.at("source").as_string()},
            .name = std::string{fields.at("name").as_string()},
            .file = base::percent_decoded(fields.at("file").as_string()),
            .is_default = fields.at("default").as_bool(),
            .is_local = fields.at("local").as_bool(),
            .is_translated = fields.as_object().contains("dialect")};
}

boost::json::object json_of_position(const recorded_position& position) {
    boost::json::object fields;
    fields["source"] = position.source;
    fields["name"] = position.name;
    fields["file"] = base::percent_encoded(position.file, "/");  // a path need not be UTF-8
    fields["edition"] = 2;                                       // release 0.5.0 requires it
    fields["default"] = position.is_default;
    fields["local"] = position.is_local;
    if (position.is_translated) fields["dialect"] = "mq-bridge";
    return fields;
}

}  // namespace

std::filesystem::path recorded_path(const std::string& file) {
    std::error_code ignored;
    return std::filesystem::absolute(file, ignored).lexically_normal();
}

core::result<position_record> read_position_record(const std::filesystem::path& file) {
    std::error_code error;
    const std::uintmax_t size = std::filesystem::file_size(file, error);
    if (error == std::errc::no_such_file_or_directory) return position_record{};
    const auto text = config::read_small_file(file, std::min(size, max_position_record_bytes));
    if (!text) return text.error();
    return parse_position_record(*text, file.string());
}

core::result<position_record> parse_position_record(const std::string& text, const std::string& origin) {
    position_record record;
    try {
        const boost::json::value root = boost::json::parse(text);
        for (const auto& route : root.at("routes").as_object()) {
            std::vector<recorded_position>& positions = record[std::string{route.key()}];
            for (const boost::json::value& fields : route.value().as_array()) positions.push_back(position_of_json(fields));
        }
    } catch (const std::exception&) { return core::failure{core::status::bad_config, origin + " is damaged"}; }
    return record;
}

std::string position_record_text(const position_record& record) {
    boost::json::object root;
    boost::json::object& routes = root["routes"].emplace_object();
    for (const auto& [route, positions] : record) {
        boost::json::array& list = routes[route].emplace_array();
        for (const recorded_position& position : positions) list.emplace_back(json_of_position(position));
    }
    return boost::json::serialize(root) + '\n';
}

core::result<void> write_position_record(const std::filesystem::path& file, const position_record& record) {
    const int error = base::replace_file(file, position_record_text(record), {.mode = 0600});
    if (error == 0) return {};
    return core::failure{core::status::bad_config, file.string() + " cannot be written: " + std::generic_category().message(error)};
}

}  // namespace mqb::host
