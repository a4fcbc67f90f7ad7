#include "host/tools/state/endpoint_checkpoints.hpp"

#include "core/structural/phase_cursor.hpp"
#include "host/server/exit_code.hpp"
#include "host/state/phase_mark_files.hpp"

#include <fmt/format.h>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include <algorithm>
#include <charconv>

namespace mqb::host {

namespace {

std::optional<std::string> string_member(const boost::json::value& object, const char* key) {
    const boost::json::value* const member = object.is_object() ? object.get_object().if_contains(key) : nullptr;
    if (member == nullptr || !member->is_string()) return {};
    return std::string{member->get_string().data(), member->get_string().size()};
}

checkpoint_reports parse_checkpoint_response(std::string response) {
    boost::system::error_code error;
    boost::json::value fields = boost::json::parse(response, error);
    if (error) {
        // The bytes of a damaged position need not be UTF-8.
        std::ranges::replace_if(
            response, [](char byte) { return static_cast<unsigned char>(byte) >= 0x80; }, '?');
        fields = boost::json::parse(response, error);
    }
    const boost::json::value* const list = fields.is_object() ? fields.get_object().if_contains("checkpoints") : nullptr;
    if (list == nullptr || !list->is_array()) throw checkpoint_error("the plugin's response has no list of checkpoints");
    checkpoint_reports reports;
    for (const boost::json::value& entry : list->get_array())
        reports.push_back({string_member(entry, "name").value_or(""), string_member(entry, "location").value_or(""),
                           string_member(entry, "position"), string_member(entry, "source"), string_member(entry, "problem")});
    return reports;
}

// The checkpoint of the built-in `sequence`. Its position is the index of the endpoint to continue with.
class sequence_checkpoint {
public:
    sequence_checkpoint(idle_route& route, const core::endpoint_definition& sequence) : route_(route) {
        const boost::json::value config = boost::json::parse(sequence.config);
        cursor_.id = string_member(config, "group").value_or("");
        cursor_.store = string_member(config, "checkpoint_store").value_or("the store of checkpoint_store");
        for (const core::nested_definition& nested : sequence.nested) {
            if (nested.store) {
                store_ = &nested;
                continue;
            }
            if (endpoints_ != 0) cursor_.types += ',';
            cursor_.types += nested.endpoint.type;
            ++endpoints_;
        }
    }

    checkpoint_reports perform(const checkpoint_request& request) {
        if (cursor_.id.empty()) return {};
        if (request.action == "set") save(parse_index(request.position));
        if (request.action == "reset") save(0);
        checkpoint_report report{cursor_.key(), cursor_.store, {}, {}, {}};
        const std::optional<std::string> mark = load();
        if (!mark) return {report};
        if (const auto index = cursor_.phase_of(*mark, endpoints_))
            report.position = std::to_string(*index);
        else
            report.problem = index.error().text;
        return {report};
    }

private:
    [[nodiscard]] std::size_t parse_index(const std::string& text) const {
        std::size_t index = 0;
        const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), index);
        if (error == std::errc{} && end == text.data() + text.size() && index < endpoints_) return index;
        throw checkpoint_error(fmt::format("the position of this sequence is the index of an endpoint, from 0 to {}", endpoints_ - 1),
                               exit_bad_input);
    }

    std::optional<std::string> load() {
        if (store_ != nullptr) return apply(core::store_verb::get, {});
        const auto mark = files_.load(cursor_.store, cursor_.key());
        if (!mark) throw checkpoint_error(mark.error().text);
        return *mark;
    }

    void save(std::size_t index) {
        const std::string mark = cursor_.mark_of(index);
        if (store_ != nullptr)
            apply(core::store_verb::put, mark);
        else if (const auto saved = files_.save(cursor_.store, cursor_.key(), mark); !saved)
            throw checkpoint_error(saved.error().text);
    }

    std::optional<std::string> apply(core::store_verb verb, std::string_view value) {
        const std::string key = cursor_.key();
        core::store_entry entry;
        entry.verb = verb;
        entry.key = {key.data(), key.size()};
        entry.value = {reinterpret_cast<const std::uint8_t*>(value.data()), value.size()};
        return route_.apply(*store_, entry);
    }

    idle_route& route_;
    core::phase_cursor cursor_;
    std::size_t endpoints_ = 0;
    const core::nested_definition* store_ = nullptr;  // null: the checkpoint is in a file
    state::phase_mark_files files_;
};

}  // namespace

checkpoint_reports perform_checkpoint_request(idle_route& route, const core::CustomEndpointFactory& types,
                                              const core::endpoint_definition& input, const checkpoint_request& request) {
    if (input.type == "sequence") return sequence_checkpoint(route, input).perform(request);
    const auto factory = types.find(input.type);
    if (!factory) throw checkpoint_error(fmt::format("{}: no plugin offers the endpoint \"{}\"", input.path, input.type));
    const bool nests_endpoints = std::ranges::any_of(input.nested, [](const core::nested_definition& nested) { return !nested.store; });
    if (nests_endpoints || !factory->promise(input.config, core::consumer_side)) return {};
    const boost::json::object fields{{"action", request.action}, {"position", request.position}, {"name", request.name}};
    const std::optional<std::string> response = route.control(*factory, input, "checkpoint", boost::json::serialize(fields));
    return response ? parse_checkpoint_response(*response) : checkpoint_reports{};
}

}  // namespace mqb::host
