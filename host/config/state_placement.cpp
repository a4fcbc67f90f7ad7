#include "host/config/state_placement.hpp"

#include "core/schema/component_description.hpp"
#include "host/config/scalar.hpp"
#include "host/config/shared_positions.hpp"
#include "host/state/server_store.hpp"

#include <algorithm>
#include <filesystem>

namespace mqb::config {

namespace {

// A `position` rule knows more than a `local_state` rule about whether a file is in the state directory.
void add_local_position(const reader_position& reader, std::vector<state_item>& inventory) {
    const std::string inside_reader = reader.path + '.';
    const auto listed = std::ranges::find_if(inventory, [&](const state_item& item) { return item.path.starts_with(inside_reader); });
    if (listed == inventory.end())
        inventory.push_back({state_kind::position, reader.path, reader.at, "the position is saved in the state directory"});
    else if (listed->kind == state_kind::file && listed->local_path.empty())
        listed->kind = state_kind::position;
}

// An input that keeps a position, and does not say where, may have it in its instance directory.
bool has_undeclared_position(const core::endpoint_definition& input, const known_types& types) {
    const auto has_one = [&](const core::nested_definition& part) { return !part.store && has_undeclared_position(part.endpoint, types); };
    if (!input.nested.empty()) return std::ranges::any_of(input.nested, has_one);
    const auto factory = types.endpoints.find(input.type);
    const core::component_description& description = core::description_of(factory);
    if (!factory || (factory->sides() & core::consumer_side) == 0 || description.locates_its_position) return false;
    if (description.traits.uses_state_directory) return true;
    const auto declared = factory->promise(input.config, core::consumer_side);
    return declared.has_value() && declared->has(core::promises::keeps_position);
}

file_sharing file_sharing_of(const planned_route& route, const known_types& types) {
    const bool has_position = std::ranges::count(route.inventory, state_kind::position, &state_item::kind) != 0 ||
                              (route.has.has_value() && has_undeclared_position(route.definition.input, types));
    if (route.definition.requires_exactly_once && (has_position || route.has_verifiable_input)) return file_sharing::write_ahead;
    if (has_position) return file_sharing::required;
    if (route.has_verifiable_input) return file_sharing::synchronous;
    return route.definition.requires_exactly_once ? file_sharing::required : file_sharing::optional;
}

void warn_of_unshared_file(const state_item& item, bool is_exclusive, findings& found) {
    const bool is_checkpoint = item.path.ends_with("checkpoint_store");
    if (!is_checkpoint && !is_exclusive) return;  // such as a queue, for which the route has chosen a disk
    std::string text = item.text + R"(, which "state" does not put on the server; keep it on a permanent disk)";
    if (is_checkpoint) text += R"(, or write "embedded://checkpoints" and set the position again)";
    found.warning(item.at, item.path, std::move(text));
}

}  // namespace

void describe_embedded_store(state_item& item, const core::nested_definition& store, const node& options) {
    const std::filesystem::path folder = std::filesystem::path{item.local_path + '/'}.lexically_normal();
    item.kind = state_kind::store;
    item.store = store;
    item.server_table = "store/" + folder.string();
    if (const entry* const table = options.find("table")) item.server_table += table->value->text;
}

void move_store_to_server(core::nested_definition& store, const state_item& item, const node& options, const known_types& types,
                          findings& found) {
    const auto factory = types.stores.find(state::server_store_type);
    if (!factory) return found.error(item.at, item.path, "this host cannot keep a store on a state server");
    store.store = factory;
    store.endpoint.type = state::server_store_type;
    store.endpoint.config = R"({"table":)" + json_string(item.server_table) + '}';
    for (const entry& option : options.entries) {
        const bool names_table = option.key == "table" || option.value->text == item.local_path;
        if (!names_table) found.warning(option.at, item.path, option.key + " has no effect, because the store is on the state server");
    }
}

void place_state(planned_route& route, const route_shape& written, const settings& given, const known_types& types, findings& found) {
    for (const reader_position& reader : route.positions)
        if (is_local(reader) && !reader.name.empty()) add_local_position(reader, route.inventory);
    if (!given.state.value) return;

    // The files of competing replicas describe what each of them has read.
    if (!written.is_replicated()) route.shared_files = file_sharing_of(route, types);
    if (route.isolated) route.isolated->shared_files = route.shared_files;
    for (state_item& item : route.inventory) {
        if (item.kind == state_kind::store) item.is_local = false;
        if (item.kind == state_kind::position) item.is_local = route.shared_files == file_sharing::none;
        if (item.kind == state_kind::file) warn_of_unshared_file(item, route.is_exclusive, found);
    }
}

}  // namespace mqb::config
