#include "conversion/json_reader.hpp"

#include <mqb/base/decimal.hpp>
#include <mqb/sdk/broker/destination.hpp>
#include <mqb/sdk/status.hpp>

#include <simdjson.h>

#include <algorithm>

namespace mqb::conversion {

namespace {

namespace ondemand = simdjson::ondemand;
using sdk::json_kind;

std::string_view token_of(ondemand::value& value) {
    const std::string_view token = value.raw_json_token();
    return token.substr(0, token.find_last_not_of(" \t\r\n") + 1);
}

template <class Item>
Item& reused_item(std::vector<Item>& items, std::size_t index) {
    return index < items.size() ? items[index] : items.emplace_back();
}

}  // namespace

struct json_reader::state {
    ondemand::parser parser;
    std::string wrapped_text;
    sdk::json_value wrapper;
    std::vector<std::string_view> keys;
    std::size_t values = 0;
    std::size_t bytes_read = 0;  // of all payloads; the memory that is kept is proportional to it

    void require_distinct_keys(const sdk::json_value& object) {
        keys.clear();
        for (const sdk::json_member& member : object.members) keys.emplace_back(member.name);
        std::ranges::sort(keys);
        const auto repeated = std::ranges::adjacent_find(keys);
        if (repeated != keys.end()) throw sdk::rejected("the JSON repeats the key ", sdk::broker::quoted(*repeated));
    }

    void read(ondemand::value source, sdk::json_value& target, int depth) {
        if (depth > max_depth) throw sdk::rejected("the JSON is nested more than ", max_depth, " levels deep");
        if (++values > max_values) throw sdk::rejected("the JSON has more than ", max_values, " values");
        std::size_t items = 0;
        std::size_t members = 0;
        target.text.clear();
        target.boolean = false;
        switch (source.type().value()) {
            case ondemand::json_type::array:
                target.kind = json_kind::array;
                for (auto item : source.get_array()) read(item.value(), reused_item(target.items, items++), depth + 1);
                break;
            case ondemand::json_type::object:
                target.kind = json_kind::object;
                for (auto field : source.get_object()) {
                    sdk::json_member& member = reused_item(target.members, members++);
                    member.name = field.unescaped_key().value();
                    read(field.value().value(), member.value, depth + 1);
                }
                break;
            case ondemand::json_type::number:
                target.kind = json_kind::number;
                target.text = token_of(source);
                if (!base::is_json_number(target.text)) throw simdjson::simdjson_error(simdjson::NUMBER_ERROR);
                break;
            case ondemand::json_type::string:
                target.kind = json_kind::text;
                target.text = source.get_string().value();
                break;
            case ondemand::json_type::boolean:
                target.kind = json_kind::boolean;
                target.boolean = source.get_bool().value();
                break;
            default:
                target.kind = json_kind::null;
                if (token_of(source) != "null") throw simdjson::simdjson_error(simdjson::N_ATOM_ERROR);
        }
        target.items.resize(items);
        target.members.resize(members);
        if (members > 1) require_distinct_keys(target);
    }
};

json_reader::json_reader() = default;
json_reader::~json_reader() = default;

const sdk::json_value& json_reader::read(std::string_view text) try {
    constexpr std::size_t renewal_bytes = 1 << 20;
    constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
    if (!state_ || state_->bytes_read > renewal_bytes) state_ = std::make_unique<state>();
    state_->bytes_read += text.size();
    state_->values = 0;
    if (text.starts_with(byte_order_mark)) text.remove_prefix(byte_order_mark.size());

    // On Demand reads a scalar as a value only inside a container.
    std::string& wrapped = state_->wrapped_text;
    wrapped.reserve(text.size() + 2 + simdjson::SIMDJSON_PADDING);
    wrapped.assign(1, '[').append(text).append(1, ']');
    ondemand::document document = state_->parser.iterate(wrapped.data(), wrapped.size(), wrapped.capacity());
    state_->read(document.get_value(), state_->wrapper, 0);
    const bool has_more = document.current_location().error() == simdjson::SUCCESS;
    if (state_->wrapper.items.size() != 1 || has_more) throw simdjson::simdjson_error(simdjson::TAPE_ERROR);
    return state_->wrapper.items.front();
} catch (const simdjson::simdjson_error& error) {
    if (error.error() == simdjson::MEMALLOC) throw std::bad_alloc();
    throw sdk::rejected("the payload is not valid JSON: ",
                        error.error() == simdjson::UTF8_ERROR ? "it is not UTF-8" : "its syntax is wrong");
}

}  // namespace mqb::conversion
