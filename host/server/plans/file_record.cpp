#include "host/server/plans/file_record.hpp"

#include "host/config/secret_file.hpp"
#include "host/state/file_fault.hpp"

#include <mqb/base/files.hpp>
#include <mqb/base/url.hpp>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>

namespace mqb::host {

namespace {

constexpr const char* file_record_name = "route-files.json";
constexpr std::uintmax_t max_file_record_bytes = 256U << 20U;

}  // namespace

core::result<file_record> read_file_record(const std::filesystem::path& state_directory) {
    const std::filesystem::path path = state_directory / file_record_name;
    file_record record;
    std::error_code error;
    const std::uintmax_t size = std::filesystem::file_size(path, error);
    if (error == std::errc::no_such_file_or_directory) return record;
    const auto text = config::read_small_file(path, std::min(size, max_file_record_bytes));
    if (!text) return text.error();
    try {
        const boost::json::value root = boost::json::parse(*text);
        for (const auto& member : root.at("files").as_object()) {
            const boost::json::object& fields = member.value().as_object();
            recorded_file& file = record[base::percent_decoded(member.key())];
            if (fields.contains("text")) file.text = std::string{fields.at("text").as_string()};
            if (fields.contains("failed")) file.failed = std::string{fields.at("failed").as_string()};
        }
    } catch (const std::exception&) { return core::failure{core::status::bad_config, path.string() + " is damaged"}; }
    return record;
}

core::result<void> write_file_record(const std::filesystem::path& state_directory, const file_record& record) {
    const std::filesystem::path path = state_directory / file_record_name;
    boost::json::object root;
    boost::json::object& files = root["files"].emplace_object();
    for (const auto& [name, file] : record) {
        boost::json::object& fields = files[base::percent_encoded(name, "/")].emplace_object();  // a path need not be UTF-8
        if (file.text) fields["text"] = *file.text;
        if (file.failed) fields["failed"] = *file.failed;
    }
    const int error = base::replace_file(path, boost::json::serialize(root) + '\n', {.mode = 0600, .sync = base::durability::full});
    if (error != 0) return state::file_fault(path, "cannot be written", error);
    return {};
}

}  // namespace mqb::host
