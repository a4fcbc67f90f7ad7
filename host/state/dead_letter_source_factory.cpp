#include "host/state/dead_letter_source.hpp"

#include "core/ledger/branch_receipts.hpp"
#include "core/route/chain/stamp_roles.hpp"

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

namespace mqb::state {

namespace {

namespace json = boost::json;
using core::failure;
using core::status;

failure bad(const std::string& text) { return {status::bad_config, text}; }

std::string text_of(const json::value& v) { return {v.get_string().data(), v.get_string().size()}; }

std::optional<std::uint64_t> count_of(const json::value& v) {
    if (v.is_uint64()) return v.get_uint64();
    if (v.is_int64() && v.get_int64() >= 0) return static_cast<std::uint64_t>(v.get_int64());
    return std::nullopt;
}

}  // namespace

std::string to_config(const letter_filter& filter) {
    json::object out;
    if (!filter.ids.empty()) out["ids"] = json::array(filter.ids.begin(), filter.ids.end());
    if (!filter.route.empty()) out["route"] = filter.route;
    if (!filter.endpoint.empty()) out["endpoint"] = filter.endpoint;
    if (filter.why) out["class"] = json::string_view{class_name(*filter.why).data(), class_name(*filter.why).size()};
    if (filter.since) out["since"] = *filter.since;
    if (filter.until) out["until"] = *filter.until;
    if (!filter.error.empty()) out["error"] = filter.error;
    if (filter.is_past_input_steps) out["past_input_steps"] = *filter.is_past_input_steps;
    if (filter.limit != 0) out["limit"] = filter.limit;
    return json::serialize(out);
}

core::result<letter_filter> filter_of(std::string_view config) {
    boost::system::error_code failed;
    const json::value value = json::parse({config.data(), config.size()}, failed);
    if (failed || !value.is_object()) return bad("is not a JSON object");
    letter_filter out;
    for (const auto& member : value.get_object()) {
        const std::string key{member.key().data(), member.key().size()};
        const json::value& v = member.value();
        const auto number = count_of(v);
        if (key == "ids" && v.is_array()) {
            for (const json::value& id : v.get_array()) {
                if (!id.is_int64()) return bad("ids: must contain only integers");
                out.ids.push_back(id.get_int64());
            }
        } else if (key == "class" && v.is_string()) {
            out.why = class_of(text_of(v));
            if (!out.why) return bad("class: must be refused, exhausted, max_deliveries or skipped");
        } else if (key == "route" && v.is_string()) {
            out.route = text_of(v);
        } else if (key == "endpoint" && v.is_string()) {
            out.endpoint = text_of(v);
        } else if (key == "error" && v.is_string()) {
            out.error = text_of(v);
        } else if (key == "since" && number) {
            out.since = number;
        } else if (key == "until" && number) {
            out.until = number;
        } else if (key == "past_input_steps" && v.is_bool()) {
            out.is_past_input_steps = v.get_bool();
        } else if (key == "limit" && number) {
            out.limit = *number;
        } else {
            return bad(key + ": unknown key or wrong type");
        }
    }
    return out;
}

std::string_view dead_letter_source_factory::schema() const noexcept {
    return R"({
  "type": "object",
  "description": "Reads each stored dead letter that matches all given filters once.",
  "properties": {
    "ids": {"type": "array", "items": {"type": "integer"}, "description": "Selects the dead letters with these ids."},
    "route": {"type": "string", "description": "Selects dead letters of this route."},
    "endpoint": {"type": "string", "description": "Selects dead letters that failed at this endpoint."},
    "class": {"type": "string", "enum": ["refused", "exhausted", "max_deliveries", "skipped"], "description": "Selects dead letters of this failure class."},
    "since": {"type": "integer", "minimum": 0, "description": "Selects dead letters that last failed at or after this time, in nanoseconds since 1970."},
    "until": {"type": "integer", "minimum": 0, "description": "Selects dead letters that last failed before this time, in nanoseconds since 1970."},
    "error": {"type": "string", "description": "Selects dead letters whose error contains this text."},
    "past_input_steps": {"type": "boolean", "description": "Selects the dead letters that were waiting messages and have passed the input's steps, or the others."},
    "limit": {"type": "integer", "minimum": 0, "default": 0, "description": "Selects only the oldest N matches. 0 selects all."}
  },
  "additionalProperties": false
})";
}

core::result<core::promises> dead_letter_source_factory::promise(std::string_view config, core::side which) const {
    if (which != core::consumer_side) return failure{status::unsupported, "dead letters can only be read"};
    if (auto filter = filter_of(config); !filter) return filter.error();
    return dead_letter_source::promised();
}

boost::asio::awaitable<core::result<std::unique_ptr<core::consumer>>> dead_letter_source_factory::make_consumer(
    core::instance_context context, std::string config) {
    auto filter = filter_of(config);
    if (!filter) co_return filter.error();
    auto source = std::make_unique<dead_letter_source>(file_, std::move(*filter), context.box, clean_, admits_);
    if ((context.input_flags & core::gives_stamps) != 0) source->give_stamps();
    source->follow(rules_, core::receipts_of(context.links));
    co_return std::unique_ptr<core::consumer>{std::move(source)};
}

boost::asio::awaitable<core::result<std::unique_ptr<core::publisher>>> dead_letter_source_factory::make_publisher(core::instance_context,
                                                                                                                  std::string) {
    co_return failure{status::unsupported, "dead letters can only be read"};
}

}  // namespace mqb::state
