#include "host/state/waiting_json.hpp"

#include "host/state/utf8.hpp"

#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

namespace mqb::state {

namespace {

boost::json::value waiting_text(const std::string& text, const text_filter& clean) {
    return text.empty() ? boost::json::value() : boost::json::value(storable_text(clean(text), SIZE_MAX));
}

}  // namespace

std::string waiting_json(const waiting_head& head, const text_filter& clean, std::uint64_t now, const letter_content* content) {
    boost::json::parse_options lenient;
    lenient.allow_invalid_utf8 = true;
    const std::string as_letter = content != nullptr ? to_json(head.record, *content, clean) : to_json(head.record, clean);
    boost::json::value value = boost::json::parse(as_letter, {}, lenient);
    boost::json::object& fields = value.as_object();
    fields["id"] = waiting_name(head.record.id);
    fields.erase("class");
    if (head.record.attempts == 0)
        for (const char* const key : {"endpoint", "error", "first_at", "last_at"}) fields[key] = nullptr;
    fields["behind"] = head.is_behind;
    fields["next_attempt"] = head.is_behind ? boost::json::value() : boost::json::value(rfc3339(head.next_attempt(now)));
    return boost::json::serialize(fields);
}

std::string waiting_json(const waiting_usage& usage, const text_filter& clean, std::uint64_t now) {
    const waiting_head next = usage.next.value_or(waiting_head{});
    const boost::json::value next_attempt = usage.next ? boost::json::value(rfc3339(next.next_attempt(now))) : boost::json::value();
    return boost::json::serialize(boost::json::object{{"count", usage.count},
                                                      {"behind", usage.behind},
                                                      {"in_memory", usage.in_memory},
                                                      {"bytes", usage.bytes},
                                                      {"next_attempt", next_attempt},
                                                      {"attempts", next.record.attempts},
                                                      {"endpoint", waiting_text(next.record.endpoint, clean)},
                                                      {"error", waiting_text(next.masked_error, clean)}});
}

}  // namespace mqb::state
