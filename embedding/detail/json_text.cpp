#include "embedding/detail/json_text.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/string.hpp>

#include <algorithm>

namespace mqb::embedding {

namespace {

char first_of(std::string_view json) {
    const std::size_t at = json.find_first_not_of(" \t\r\n");
    return at == std::string_view::npos ? '\0' : json[at];
}

}  // namespace

std::string in_quotes(std::string_view text) { return boost::json::serialize(boost::json::string_view{text.data(), text.size()}); }

std::string fault_in_json(std::string_view text) {
    if (text.empty()) return {};
    boost::system::error_code failed;
    static_cast<void>(boost::json::parse({text.data(), text.size()}, failed));
    return failed ? failed.message() : std::string{};
}

bool is_map(std::string_view json) { return first_of(json) == '{'; }
bool is_list(std::string_view json) { return first_of(json) == '['; }

std::string opened(const std::string& json, char end) { return json.substr(0, std::min(json.rfind(end), json.size())); }

void append_item(std::string& to, const std::string& item) {
    const char last = to.empty() ? '\0' : to[to.find_last_not_of(" \t\r\n")];
    if (last != '{' && last != '[') to += ", ";
    to += item;
}

}  // namespace mqb::embedding
