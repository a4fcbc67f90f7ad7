// The transforms that leave the key and the value alone.
#include "date_format.hpp"
#include "factories.hpp"
#include "pattern.hpp"

#include <algorithm>

namespace mqb::connect {

namespace {

void replace_all(std::string& text, std::string_view token, std::string_view replacement) {
    for (std::size_t at = text.find(token); at != std::string::npos; at = text.find(token, at + replacement.size()))
        text.replace(at, token.size(), replacement);
}

// Connect infers the type of a literal and writes it anew, so 007 becomes 7.
bool is_written_unchanged(const std::string& literal) {
    static const pattern plain(R"(true|false|0|-?[1-9]\d{0,17}|\d{4}-\d\d-\d\d)", "");
    static const pattern inferred(R"((?is)true|false|null|[-+]?(\d+\.?\d*|\.\d+)(e[-+]?\d+)?|[\[{"].*|\d.*:.*Z|.*\\.*)", "");
    static const pattern short_fraction(R"([1-9]\d{0,2}\.\d{0,2}[1-9])", "");
    return plain.matches(literal) || short_fraction.matches(literal) || !inferred.matches(literal);
}

}  // namespace

step filter(settings&, record_part) {
    return {[](record&) { return false; }};
}

step drop_headers(settings& properties, record_part) {
    const std::vector<std::string> names = split_list(properties.required("headers"));
    return {[names](record& item) {
        std::erase_if(item.headers, [&](const header& entry) { return std::ranges::count(names, entry.name) != 0; });
        return true;
    }};
}

step insert_header(settings& properties, record_part) {
    const std::string name = properties.required("header");
    const std::string literal = properties.required("value.literal");
    if (!is_written_unchanged(literal))
        throw setting_error("value.literal", "is a value that Connect may reformat; set the header with the step metadata");
    return {[name, literal](record& item) {
        item.headers.push_back({name, literal});
        return true;
    }};
}

step regex_router(settings& properties, record_part) {
    pattern topics(properties.required("regex"), "regex");
    topics.set_replacement(properties.required("replacement"), "replacement");
    const auto apply = [topics](record& item) {
        topics.rewrite(item.topic);
        return true;
    };
    return {apply, access::reads_topic | access::writes_topic};
}

step timestamp_router(settings& properties, record_part) {
    const std::string layout = properties.text("topic.format", "${topic}-${timestamp}");
    const date_format dates(properties.text("timestamp.format", "yyyyMMdd"), "timestamp.format");
    const auto apply = [layout, dates](record& item) {
        if (!item.timestamp) throw sdk::rejected("the record has no timestamp");
        const std::string topic = std::exchange(item.topic, layout);
        replace_all(item.topic, "${topic}", topic);
        replace_all(item.topic, "${timestamp}", dates.format(*item.timestamp));
        return true;
    };
    return {apply, access::reads_topic | access::writes_topic | access::timestamp};
}

}  // namespace mqb::connect
