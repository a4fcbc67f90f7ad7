#include "host/config/endpoint_planner.hpp"

#include "core/call.hpp"
#include "core/handlers/handler_stage.hpp"
#include "core/route/chain/route_chain.hpp"
#include "core/schema/component_description.hpp"
#include "core/schema/component_traits.hpp"
#include "host/config/content_warnings.hpp"
#include "host/config/equivalents.hpp"
#include "host/config/field_warnings.hpp"
#include "host/config/foreign_syntax.hpp"
#include "host/config/format_planner.hpp"
#include "host/config/near_match.hpp"
#include "host/config/option_warnings.hpp"
#include "host/config/state_placement.hpp"
#include "host/config/step_keys.hpp"
#include "host/config/steps.hpp"
#include "host/config/store_shape.hpp"
#include "host/config/text_expressions.hpp"
#include "host/config/text_place.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

namespace mqb::config {

namespace {

bool holds_secret(const node& n) {
    return n.is_secret || std::ranges::any_of(n.items, [](const node_ptr& item) { return holds_secret(*item); }) ||
           std::ranges::any_of(n.entries, [](const entry& e) { return holds_secret(*e.value); });
}

struct config_place {
    position at;
    std::string path;
    node_ptr value;
};

// One step of a JSON pointer as the key that it stands for.
std::string key_of(std::string_view step) {
    std::string out;
    for (std::size_t i = 0; i < step.size(); ++i) {
        const bool is_escape = step[i] == '~' && i + 1 < step.size();
        out += is_escape ? (step[++i] == '1' ? '/' : '~') : step[i];
    }
    return out;
}

// Where a JSON pointer leads to in a configuration, as far as it can be followed.
config_place place_of(const typed_config& what, std::string_view pointer) {
    config_place out{what.at, what.path, what.config};
    while (!pointer.empty() && out.value) {
        const std::size_t end = std::min(pointer.find('/', 1), pointer.size());
        const std::string key = key_of(pointer.substr(1, end - 1));
        pointer.remove_prefix(end);
        if (const entry* found = out.value->find(key)) {
            out = {found->at, joined(out.path, found->name()), found->value};
            continue;
        }
        std::size_t i = 0;
        const auto read = std::from_chars(key.data(), key.data() + key.size(), i);
        if (out.value->what == shape::map && pointer.empty()) out = {out.at, joined(out.path, key), nullptr};  // it is missing
        if (!out.value || read.ec != std::errc{} || i >= out.value->items.size()) break;
        out = {out.value->items[i]->at, out.path + '[' + key + ']', out.value->items[i]};
    }
    return out;
}

nesting nesting_of(const nested_value& endpoint, const typed_config& parent, const nesting& outer) {
    const std::size_t slash = endpoint.where.rfind('/');
    nesting inner{outer.within, {}};
    inner.within.push_back(parent.type + '.' + endpoint.where.substr(slash + 1));
    if (const node_ptr map = place_of(parent, endpoint.where.substr(0, slash)).value)
        for (const entry& sibling : map->entries) inner.siblings.push_back(sibling.key);
    return inner;
}

// A response confirms its request.
bool may_lose(const core::promises& output) { return output.has(core::promises::unconfirmed) && !output.has(core::promises::responds); }

// A worker has its own copy of a step, and of the endpoints inside it with their steps.
bool needs_single_instance(const core::middleware_definition& step, const core::CustomMiddlewareFactory& types) {
    const auto has_such_step = [&](this const auto& self, const core::nested_definition& part) -> bool {
        const auto is_single = [&](const core::middleware_definition& inner) { return needs_single_instance(inner, types); };
        return std::ranges::any_of(part.endpoint.middlewares, is_single) || std::ranges::any_of(part.endpoint.nested, self);
    };
    return core::step_traits(step, types).single_instance || std::ranges::any_of(step.nested, has_such_step);
}

core::promises everything() {
    core::promises out;
    out.flags = core::promises::all_flags &
                ~std::uint32_t{core::promises::unconfirmed | core::promises::redelivers_late | core::promises::orders_on_request};
    out.dispositions = core::bit(core::disposition::ack) | core::bit(core::disposition::nack) | core::bit(core::disposition::reject);
    return out;
}

}  // namespace

endpoint_planner::endpoint_planner(const known_types& types, const references& names, findings& to, std::vector<std::string>& secrets)
    : types_(types), names_(names), to_(to), checks_(to, secrets), resolver_(types, names, to) {
    checks_.resolve_formats_with([this](const node& map, const property& options, const place& where) {
        const planned_format format = format_planner{types_, checks_, to_, wanted_, is_enabled_}.plan(map, options, where);
        if (!format.broken.empty()) break_route(format.broken);
        if (!format.options.empty() && where.side == core::publisher_side)
            out_.send_window = std::max(out_.send_window, options.what.formats->send_window);
        return format.options;
    });
}

planned_ends endpoint_planner::plan_ends(const route_shape& route) {
    route_ = route.definition.name;
    route_path_ = route.path;
    is_enabled_ = route.options.enabled;
    allows_faults_ = route.definition.allows_faults;
    count_ = 0;
    stores_.clear();
    deduplications_.clear();
    step_names_.clear();
    resolver_.start_route(&route);
    is_exclusive_ = route.options.exclusive.has_value();
    core::route_definition definition = route.definition;
    definition.keep_order = resolver_.facts().is_ordered;
    ordered_sides_ = 0;
    for (const core::side which : {core::consumer_side, core::publisher_side})
        if (definition.asks_for_order(which)) ordered_sides_ |= which;
    out_ = {};
    endpoint_shape input_shape = route.input;
    endpoint_shape output_shape = route.output;
    assign_route_steps(route.options.steps, types_.middlewares, input_shape, output_shape, static_cast<bool>(route.options.handler), to_);
    answered input = plan(std::move(input_shape), core::consumer_side, {}, 0);
    if (!route.options.handler) text_ = input.text;
    answered output = plan(std::move(output_shape), core::publisher_side, {}, 0);
    text_ = {};
    if (route.options.handler) plan_handler(*route.options.handler, output);
    out_.lacks_output = output.is_omitted && !route.options.handler;
    if (route.options.handler) input.steps.push_back({"handler", {}, nullptr, {}});
    input.steps.insert(input.steps.end(), output.steps.begin(), output.steps.end());
    if (!wanted_) warn_of_missing_fields(input.steps, types_.middlewares, to_);
    out_.input = std::move(input.definition);
    out_.output = std::move(output.definition);
    out_.has_one_stack = output.middlewares_write_alone || output.one_for_all_workers;
    if (route.dead_letters) {
        endpoint_shape shape = *route.dead_letters;
        shape.has_to_be_said = true;
        nesting_.within = {"dead_letters.endpoint"};
        answered one = plan(std::move(shape), core::publisher_side, {}, 0);
        nesting_ = {};
        refuse_responses(one.responses);
        if (!one.chain.empty() && may_lose(one.chain.back().has)) out_.nested_loss = one.chain.front().name + " does not confirm delivery";
        out_.dead_letters = std::move(one.definition);
    }
    if (out_.is_complete) {
        out_.input_chain = std::move(input.chain);
        out_.output_chain = std::move(output.chain);
        out_.responses = std::move(output.responses);
    }
    out_.facts = resolver_.facts();
    out_.positions = resolver_.take_positions();
    input_.reset();
    return std::move(out_);
}

void endpoint_planner::plan_unused() {
    for (const auto& [name, named] : names_.all()) {
        if (named.is_used) continue;
        to_.warning(named.at, named.path, "no route refers to it", finding_code::unused_endpoint);
        route_.clear();
        route_path_.clear();
        step_names_.clear();
        is_enabled_ = allows_faults_ = true;
        is_exclusive_ = false;
        count_ = 0;
        out_ = {};
        resolver_.start_route(nullptr);
        endpoint_shape shape = read_endpoint(*named.value, named.at, named.path, to_);
        const auto factory = shape.what.type.empty() ? nullptr : types_.endpoints.find(shape.what.type);
        const auto is_for_outputs = [this](const typed_config& m) {
            const auto found = types_.middlewares.find(m.type);
            return found && (found->sides() & core::consumer_side) == 0;
        };
        typed_config probe = shape.what;
        const bool is_input = factory && (factory->sides() & core::consumer_side) != 0 &&
                              std::ranges::none_of(shape.middlewares, is_for_outputs) && !take_forwarding(probe, factory->schema(), to_);
        const core::side which = is_input ? core::consumer_side : core::publisher_side;
        std::vector<std::string> open{name};
        shape = names_.resolve(std::move(shape), which, severity::error, open, to_);
        // Errors at the type are about what it lacks, which its uses may add. A route may share that position, but not the name's.
        const bool is_known = !shape.what.type.empty() && types_.endpoints.find(shape.what.type) != nullptr;
        if (is_known) shape.what.at = named.at;
        (void)plan(std::move(shape), which, std::move(open), 0);
        if (is_known) to_.drop_errors_at(named.at);
    }
}

std::optional<core::middleware_definition> endpoint_planner::plan_shared_step(typed_config step) {
    route_.clear();
    route_path_.clear();
    is_enabled_ = true;
    out_ = {};
    resolver_.start_route(nullptr);
    endpoint_shape shape;
    shape.middlewares.push_back(step);
    resolver_.resolve(shape, core::consumer_side, {});
    answered planned;
    plan_middlewares(shape, core::consumer_side, {}, 0, planned);
    if (!out_.broken.empty()) to_.error(step.at, step.path, out_.broken);
    if (!out_.is_complete) return std::nullopt;
    return std::move(planned.definition.middlewares.front());
}

endpoint_planner::answered endpoint_planner::plan(endpoint_shape shape, core::side which, std::vector<std::string> open,
                                                  std::size_t depth) {
    answered out;
    const std::string path = inside_route(shape.path);
    out.definition.path = path;
    if (depth > deepest_endpoints || ++count_ > most_endpoints) {
        out_.is_complete = false;
        if (depth > deepest_endpoints)
            to_.error(shape.what.at, shape.path, "endpoints are nested more than " + std::to_string(deepest_endpoints) + " levels deep");
        else if (count_ == most_endpoints + 1)
            to_.error(shape.what.at, shape.path,
                      "more than " + std::to_string(most_endpoints) + " endpoints in one route, references counted as copies");
        return out;
    }
    shape = names_.resolve(std::move(shape), which, is_enabled_ ? severity::error : severity::warning, open, to_);
    if (shape.is_empty && shape.has_to_be_said && which == core::publisher_side) refuse_empty(shape);
    if (const auto type = types_.endpoints.find(shape.what.type); type && which == core::publisher_side)
        if (auto forwarded = take_forwarding(shape.what, type->schema(), to_)) out_.forwarded.push_back(std::move(*forwarded));
    resolver_.resolve(shape, which, nesting_);
    const typed_config& what = shape.what;
    const text_fields entering = std::exchange(text_, {});
    if (which == core::publisher_side && !wanted_) {
        const text_fields sent = adapt_steps_to_text(shape, entering, types_, to_);
        adapt_to_text(shape.what, sent, to_);
        if (what.type == "switch" || what.type == "fanout") text_ = sent;  // other nested outputs may get a response instead
    }
    out_.components.insert_or_assign(path, what);
    out.definition.type = what.type;
    out.is_omitted = shape.is_omitted;
    out.steps.assign(shape.middlewares.rbegin(), shape.middlewares.rend());
    if (which == core::publisher_side) warn_of_dlq_below_retry(out.steps, types_.middlewares, to_);
    const auto factory =
        find(types_.endpoints, what, types_.broken_endpoints, types_.missing_endpoints, "endpoint", &type_names::endpoints);
    if (factory) {
        const std::size_t before = to_.error_count();
        out.definition.config = config(what, shape.referrer, factory->schema(), factory->sides(), which);
        note_uses(what, which);
        if (!wanted_) tell_all(what, factory->mistakes(out.definition.config, which), may_ask(what, before));
        inside nested = plan_nested(what, which, open, depth);
        if (which == core::consumer_side && !wanted_)
            out.text = adapt_steps_to_text(shape, nested.text.is_behind_text() ? nested.text : text_fields{what}, types_, to_);
        if (may_ask(what, before))
            add_link(what, path + '.' + what.type, factory->promise_over(out.definition.config, which, nested), out.chain);
        if (!out.chain.empty() && (ordered_sides_ & which) != 0)
            out.chain.front().has = core::with_order_requested(out.chain.front().has, which);
        note_options(what, factory->schema(), which, path);
        note_loss_cause(what, factory->schema(), which, out.chain);
        note_unconfirmed(nested);
        if (factory->only_responds() && !nested.definitions.empty())
            out_.nested_loss = path + '.' + what.type + " acknowledges what it reads before the requester has it";
        out.definition.nested = std::move(nested.definitions);
        note_address(what, factory->schema(), out, which);
        // Who promises no answers keeps those of its endpoints to itself.
        if (factory->only_responds())
            out.responses.push_back({what.at, what.path});
        else if (!out.chain.empty() && out.chain.back().has.has(core::promises::responds))
            out.responses = std::move(nested.responses);
    }
    const auto uses = static_cast<std::ptrdiff_t>(uses_.size());
    text_ = {};
    plan_middlewares(shape, which, open, depth, out);
    text_ = entering;
    out.middlewares_write_alone =
        std::any_of(uses_.begin() + uses, uses_.end(), [](const exclusive_use& use) { return use.which == core::publisher_side; });
    return out;
}

// Promises are asked for from the transport outward, so that each is told what it stands on.
void endpoint_planner::plan_middlewares(const endpoint_shape& shape, core::side which, const std::vector<std::string>& open,
                                        std::size_t depth, answered& into) {
    const std::size_t count = shape.middlewares.size();
    into.definition.middlewares.resize(count);
    for (std::size_t step = 0; step < count; ++step) {
        const std::size_t i = which == core::consumer_side ? count - 1 - step : step;
        const typed_config& what = shape.middlewares[i];
        core::middleware_definition& made = into.definition.middlewares[i];
        made.type = what.type;
        made.path = inside_route(what.place);
        out_.components.insert_or_assign(made.path, what);
        plan_step_keys(what, made, step_names_, to_);
        const auto factory =
            find(types_.middlewares, what, types_.broken_middlewares, types_.missing_middlewares, "middleware", &type_names::middlewares);
        if (!factory) continue;
        const std::size_t before = to_.error_count();
        if (depth > 0 && which == core::consumer_side && factory->needs_ledger()) {
            to_.error(what.at, what.path, '"' + what.type + "\" cannot be used on a nested input; move it to the input of the route");
            out_.is_complete = false;
        }
        if (step > 0 && which == core::consumer_side && factory->stands_next_to_source()) {
            to_.error(what.at, what.path, "must be the first step of the input");
            out_.is_complete = false;
        }
        if (const std::string warning = core::step_traits(what.type, types_.middlewares).warning; !warning.empty() && !what.is_refused)
            to_.warning(what.at, what.path, warning);
        into.one_for_all_workers |= which == core::publisher_side && factory->serves_all_workers();
        made.config = config(what, "", factory->schema(), factory->sides(), which);
        if (!allows_faults_ && to_.error_count() == before && factory->injects_faults(made.config))
            to_.error(what.at, what.path, "injects faults, which needs \"allow_fault_injection: true\" in the route");
        note_uses(what, which);
        if (!wanted_) tell_all(what, factory->mistakes(made.config), may_ask(what, before));
        inside nested = plan_nested(what, which, open, depth, factory->asks() ? owner::asks : owner::puts_aside);
        if (core::step_traits(what.type, types_.middlewares).takes_failures) note_unconfirmed(nested);
        made.nested = std::move(nested.definitions);
        into.one_for_all_workers |= which == core::publisher_side && needs_single_instance(made, types_.middlewares);
        note_options(what, factory->schema(), which, made.path);
        if (may_ask(what, before)) refuse_shared_keys(what, made);
        // Where nobody can say what it stands on, it stands on everything that there is: its own mistakes are told all the same.
        const core::promises inner = into.chain.empty() ? everything() : into.chain.back().has;
        if (may_ask(what, before)) refuse_step_keys(what, made, types_.middlewares, which, inner, depth > 0, to_);
        if (may_ask(what, before)) add_link(what, made.path + '.' + what.type, factory->promise(made.config, which, inner), into.chain);
    }
}

void endpoint_planner::plan_handler(typed_config what, answered& output) {
    const typed_config named{what.type, what.at, nullptr, joined(route_path_, "handler")};
    const auto factory = find(types_.handlers, named, types_.broken_handlers, types_.missing_handlers, "handler", &type_names::handlers);
    if (!factory) return;
    const std::size_t before = to_.error_count();
    resolver_.resolve(what, factory->schema(), core::publisher_side);
    const auto uses = uses_.size();
    core::middleware_definition made = core::handler_entry(factory, what.type);
    made.config = config(what, "", factory->schema(), core::publisher_side, core::publisher_side);
    note_uses(what, core::publisher_side);
    output.middlewares_write_alone |= uses_.size() != uses;
    made.nested = plan_nested(what, core::publisher_side, {}, 0, owner::puts_aside).definitions;
    const core::promises inner = output.chain.empty() ? everything() : output.chain.back().has;
    if (may_ask(what, before))
        add_link(what, "handler." + what.type, made.made_by->promise(made.config, core::publisher_side, inner), output.chain);
    output.definition.middlewares.push_back(std::move(made));
}

endpoint_planner::inside endpoint_planner::plan_nested(const typed_config& parent, core::side around, const std::vector<std::string>& open,
                                                       std::size_t depth, owner of) {
    inside out;
    for (const nested_value& n : checks_.take_nested()) {
        if (!n.store.empty()) {
            if (auto made = plan_store(n); made.store) out.definitions.push_back(std::move(made)), out.has.emplace_back();
            continue;
        }
        endpoint_shape shape = read_endpoint(*n.value, n.at, n.path, to_);
        shape.has_to_be_said = of != owner::endpoint;
        if (shape.what.type.empty()) out_.is_complete = false;
        const core::side which = n.side == 0 ? around : static_cast<core::side>(n.side);
        const nesting outer = std::exchange(nesting_, nesting_of(n, parent, nesting_));
        answered one = plan(std::move(shape), which, open, depth + 1);
        nesting_ = outer;
        if (!out.text.is_behind_text()) out.text = one.text;
        if (!wanted_) warn_of_missing_fields(one.steps, types_.middlewares, to_);
        out.definitions.push_back({n.where, std::move(one.definition)});
        if (of == owner::asks && !one.chain.empty() && !one.chain.back().has.has(core::promises::responds))
            to_.error(n.at, n.path, "returns no responses; use an endpoint that does");
        if (of == owner::puts_aside)
            refuse_responses(one.responses);
        else
            out.responses.insert(out.responses.end(), one.responses.begin(), one.responses.end());
        out.has.push_back(one.chain.empty() ? everything() : one.chain.back().has);
    }
    return out;
}

core::nested_definition endpoint_planner::plan_store(const nested_value& given) {
    const std::size_t before = to_.error_count();
    typed_config what = read_store(given, to_);
    const auto factory = find(types_.stores, what, types_.broken_stores, types_.missing_stores, "store", &type_names::stores);
    if (!factory) return {};
    const bool needs_durable_store = !given.why_durable.empty();
    if (needs_durable_store && core::store_traits({what.type, "{}", {}, {}, {}}, *factory).in_memory)
        to_.error(given.at, given.path, given.why_durable);
    std::string table = given.default_table;
    if (table.empty()) {
        const int number = ++stores_[given.store];
        table = "mqb_" + given.store + (number == 1 ? "" : std::to_string(number)) + '_' + route_;
    }
    if (const auto schema = read_schema(factory->schema())) what.config = fields_of_store(what, **schema, table, to_);
    const node_ptr written = what.config;
    const std::size_t listed = out_.inventory.size();
    resolver_.resolve(what, factory->schema(), core::consumer_side);
    core::nested_definition out{given.where, {what.type, "{}", inside_route(given.path), {}, {}}, factory};
    if (to_.error_count() == before) out.endpoint.config = config(what, "", factory->schema(), core::consumer_side, core::consumer_side);
    note_uses({}, core::consumer_side);
    out.endpoint.nested = plan_nested(what, core::publisher_side, {}, deepest_endpoints, owner::puts_aside).definitions;
    if (may_ask(what, before))
        if (const auto checked = factory->check(out.endpoint.config); !checked) tell(what, checked.error());
    if (!may_ask(what, before)) return out;
    if (out_.inventory.size() > listed) {
        describe_embedded_store(out_.inventory[listed], out, *written);
        out_.inventory[listed].path = given.path;
        if (has_state_server_) move_store_to_server(out, out_.inventory[listed], *written, types_, to_);
    } else if (!core::store_traits(out.endpoint, *factory).in_memory) {
        out_.inventory.push_back({state_kind::external_store, given.path, given.at, "the store is on a server", false, {}, {}, out});
    }
    return out;
}

std::vector<std::string> endpoint_planner::inside::all() const { return core::places_of_endpoints(definitions); }

core::result<core::promises> endpoint_planner::inside::promise(std::string_view where, core::side) const {
    for (std::size_t i = 0; i < definitions.size(); ++i)
        if (definitions[i].where == where) return has[i];
    return core::failure{core::status::bad_config, "has no endpoint at " + std::string{where}};
}

std::string endpoint_planner::inside::type(std::string_view where) const {
    const auto found = std::ranges::find(definitions, where, &core::nested_definition::where);
    return found == definitions.end() ? std::string{} : found->endpoint.type;
}

void endpoint_planner::refuse_empty(const endpoint_shape& shape) {
    std::string text = "is empty, so messages sent there would be discarded; name an endpoint, or write \"null: {}\" to discard them";
    if (!shape.referrer.empty()) text += " (" + shape.referrer + " refers to it)";
    to_.error(shape.what.at, shape.path, std::move(text));
    out_.is_complete = false;
}

void endpoint_planner::refuse_responses(const std::vector<response_place>& all) {
    for (const response_place& one : all)
        to_.error(one.at, one.path, "no caller receives a response here, so messages sent there would be discarded");
    if (!all.empty()) out_.is_complete = false;
}

template <class Factory>
std::shared_ptr<Factory> endpoint_planner::find(const core::factory_registry<Factory>& in, const typed_config& what,
                                                const type_problems& broken, const type_problems& missing, const char* kind,
                                                std::set<std::string> type_names::*wanted) {
    std::shared_ptr<Factory> found = what.type.empty() ? nullptr : in.find(what.type);
    if (found) return found;
    out_.is_complete = false;
    if (what.type.empty()) return nullptr;
    if (const auto why = broken.find(what.type); why != broken.end()) {
        break_route(why->second.text);
        return nullptr;
    }
    const auto where = missing.find(what.type);
    if (wanted_ && where == missing.end()) (wanted_->*wanted).insert(what.type);
    std::string text = where != missing.end() ? where->second.text : std::string{"no plugin offers the "} + kind + " \"" + what.type + '"';
    if (where == missing.end() || !where->second.suggests_name) text += did_you_mean(what.type, in.names());  // those of the host itself
    text = unknown_type_text(kind, what.type, std::move(text));
    if (is_enabled_) {
        to_.error(what.at, what.path, std::move(text), finding_code::wrong_shape);
    } else {
        to_.warning(what.at, what.path, std::move(text));
    }
    return nullptr;
}

// The JSON of one configuration.
std::string endpoint_planner::config(const typed_config& what, const std::string& referrer, std::string_view schema_text,
                                     std::uint32_t sides, core::side which) {
    if ((sides & which) == 0) {
        std::string text = '"' + what.type + "\" cannot be used on an ";
        text += which == core::consumer_side ? "input: it is for outputs" : "output: it is for inputs";
        if (!referrer.empty()) text += " (" + referrer + " refers to it)";
        to_.error(what.at, what.path, std::move(text));
        out_.is_complete = false;
        return "{}";
    }
    const auto schema = read_schema(schema_text);
    if (!schema) {
        break_route('"' + what.type + "\": " + schema.error().text);
        return "{}";
    }
    const std::size_t before = to_.error_count();
    const place where{.at = what.at, .path = what.path, .side = which};
    std::string out = what.config ? checks_.check(*what.config, **schema, where) : checks_.defaults(**schema, where);
    const std::string secret_files = checks_.take_secret_files();
    refuse_foreign_wildcards(what, **schema, to_);
    if (to_.error_count() != before || what.is_refused) {
        out_.is_complete = false;
        return out;
    }
    if (wanted_) return out;
    if (!what.rule_fault.empty()) break_route('"' + what.type + "\": a rule of its schema failed: " + what.rule_fault);
    for (const finding& warning : what.rule_warnings) to_.warning(warning.at, warning.path, warning.text);
    warn_of_content(what, out, to_);
    if (input_) warn_of_foreign_metadata(what, core::description_of(types_.endpoints.find(input_->type)), to_);
    if (what.config && input_ && core::step_traits(what.type, types_.middlewares).filters)
        warn_of_filter(*what.config, where, *input_, to_);
    // With a state server, place_state warns of what stays local.
    const route_traits traits{is_exclusive_ && !has_state_server_, input_ ? &*input_ : nullptr};
    warn_of_options(what.config ? *what.config : node{}, **schema, where, traits, to_);
    add_local_state(what.config ? *what.config : node{}, **schema, where, out_.inventory);
    if (what.config && is_enabled_ && !route_.empty()) add_process_resources(*what.config, **schema, where, route_, resources_);
    if (what.config && where.side == core::publisher_side)
        for (const entry& one : what.config->entries)
            if (const property* option = (*schema)->find(one.key);
                option && (option->what.is_template ? one.value->text.find("${") != std::string::npos : one.value->text != "false"))
                out_.send_window = std::max(out_.send_window, option->what.send_window);
    if ((*schema)->rereads_secrets && !secret_files.empty()) out.insert(1, R"("x-mqb-secret-files":{)" + secret_files + "},");
    return out;
}

void endpoint_planner::note_loss_cause(const typed_config& what, std::string_view schema_text, core::side which, chain_promises& chain) {
    const auto schema = read_schema(schema_text);
    if (!schema || chain.empty()) return;
    chain.front().loss_cause = loss_cause(what.config ? *what.config : node{}, **schema, which);
}

void endpoint_planner::note_options(const typed_config& what, std::string_view schema_text, core::side which, const std::string& path) {
    const auto schema = read_schema(schema_text);
    if (!schema || wanted_) return;
    const node options = what.config ? *what.config : node{};
    const input_options* const input = input_ ? &*input_ : nullptr;
    for (const std::string& note : limit_notes(options, **schema, which, input))
        out_.limits.push_back(path + '.' + what.type + ": " + note);
    for (const std::string& note : crash_notes(options, **schema, which)) out_.crash_notes.push_back(path + '.' + what.type + ": " + note);
    if (auto address = listening_address(options, **schema, which)) out_.listeners[path] = std::move(*address);
    if (path == "input") input_ = input_options{what.type, options, *schema};
}

void endpoint_planner::note_unconfirmed(const inside& nested) {
    for (std::size_t i = 0; i < nested.definitions.size(); ++i) {
        const core::endpoint_definition& output = nested.definitions[i].endpoint;
        if (may_lose(nested.has[i])) out_.nested_loss = output.path + '.' + output.type + " does not confirm delivery";
    }
}

void endpoint_planner::note_uses(const typed_config& what, core::side which) {
    for (exclusive_value& value : checks_.take_exclusive())
        if (is_enabled_ && !route_.empty()) uses_.push_back({std::move(value), what.type, which, route_});
}

// An output that responds is left out: a lookup in the collection that the route reads is no cycle.
void endpoint_planner::note_address(const typed_config& what, std::string_view schema_text, const answered& endpoint, core::side which) {
    if (wanted_ || !is_enabled_ || route_.empty() || endpoint.chain.empty()) return;
    if (which == core::publisher_side && endpoint.chain.back().has.has(core::promises::responds)) return;
    const auto schema = read_schema(schema_text);
    auto address = schema ? address_of(**schema, endpoint.definition.config, route_) : std::nullopt;
    if (!address) return;
    address->which = which;
    address->path = what.path;
    address->at = what.at;
    address->awaits_reader = std::ranges::contains(what.facts, "awaits_reader");
    addresses_.push_back(std::move(*address));
}

// The second entry would wait for the lease that the first one holds on the same key.
void endpoint_planner::refuse_shared_keys(const typed_config& what, const core::middleware_definition& made) {
    const std::string option = core::step_traits(made, types_.middlewares).lease_option;
    if (option.empty() || made.nested.empty()) return;
    const entry* const key = what.config ? what.config->find(option) : nullptr;
    const core::endpoint_definition& store = made.nested.front().endpoint;
    const auto [first, is_new] = deduplications_.try_emplace(store.type + store.config + (key ? key->value->text : ""), what.path);
    if (!is_new) to_.error(what.at, what.path, "has the same store, table and key as " + first->second + ": give each entry its own table");
}

// Whether a plugin may be asked about a configuration: nothing was wrong with it since there were `errors`.
bool endpoint_planner::may_ask(const typed_config& what, std::size_t errors) const {
    return !wanted_ && !what.is_refused && to_.error_count() == errors;
}

// Only bad_config speaks of the file; anything else says that the plugin is not able to answer.
void endpoint_planner::add_link(const typed_config& what, std::string name, const core::result<core::promises>& answer,
                                chain_promises& chain) {
    if (answer) return chain.push_back({std::move(name), *answer});
    if (answer.error().what != core::status::bad_config) return break_route('"' + what.type + "\": " + answer.error().text);
    tell(what, answer.error());
}

void endpoint_planner::tell(const typed_config& what, const core::failure& why) {
    // A plugin has only its text to say where: "FIELD: …".
    const std::string field = why.text.substr(0, why.text.find(": "));
    if (why.where.empty() && field != why.text && what.config && what.config->find(field))
        return tell(what, {why.what, why.text.substr(field.size() + 2), why.excerpt, '/' + field, why.offset});
    const config_place place = place_of(what, why.where);
    const bool has_secret = place.value && holds_secret(*place.value);
    const entry* const expression = place.value ? place.value->find("expression") : nullptr;  // a filter names no option
    const node_ptr& source = expression ? expression->value : place.value;
    const position at = source ? position_in(*source, why.offset, place.at) : place.at;
    to_.error(at, place.path, why.text, has_secret ? std::string{} : why.excerpt);
    out_.is_complete = false;
}

// Where the schema has refused a part, other mistakes may only follow from that. One inside a text that the schema took does not.
void endpoint_planner::tell_all(const typed_config& what, const std::vector<core::failure>& mistakes, bool fits_schema) {
    for (const core::failure& one : mistakes) {
        const config_place place = place_of(what, one.where);
        const bool is_in_text = !one.excerpt.empty() && place.value && place.value->what == shape::scalar;
        if (fits_schema || (is_in_text && !to_.repeat_error(place.value->at, place.path))) tell(what, one);
    }
}

void endpoint_planner::break_route(const std::string& why) {
    if (out_.broken.find(why) == std::string::npos) out_.broken += (out_.broken.empty() ? "" : "; ") + why;
    out_.is_complete = false;
}

std::string endpoint_planner::inside_route(const std::string& path) const {
    const bool is_inside = path.starts_with(route_path_) && path.size() > route_path_.size() && path[route_path_.size()] == '.';
    return !route_path_.empty() && is_inside ? path.substr(route_path_.size() + 1) : path;
}

}  // namespace mqb::config
