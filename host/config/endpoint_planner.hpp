// endpoint_planner: makes the definitions of endpoints out of their shapes: references, types, configurations, what is nested in them.
#pragma once

#include "core/route.hpp"
#include "host/config/cycles.hpp"
#include "host/config/exclusive.hpp"
#include "host/config/forwarding.hpp"
#include "host/config/guarantee.hpp"
#include "host/config/known_types.hpp"
#include "host/config/option_warnings.hpp"
#include "host/config/route_file.hpp"
#include "host/config/surface/resolver.hpp"
#include "host/config/text_fields.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace mqb::config {

inline constexpr std::size_t deepest_endpoints = 16;   // nested in each other
inline constexpr std::size_t most_endpoints = 10'000;  // of one route, each reference counted as a copy

// Where an endpoint stands that does nothing but answer.
struct response_place {
    position at;
    std::string path;
};

// The ends of one route.
struct planned_ends {
    core::endpoint_definition input;
    core::endpoint_definition output;
    std::optional<core::endpoint_definition> dead_letters;
    // Empty where something is wrong or broken.
    chain_promises input_chain;
    chain_promises output_chain;
    std::vector<response_place> responses;  // what they answer goes to the input
    std::string broken;                     // a plugin that is needed cannot be used, and why
    std::uint32_t send_window = 0;          // what an output asks for; 0: nothing
    bool has_one_stack = false;             // as in the definition of a route
    bool lacks_output = false;              // it is missing or empty, so messages are discarded
    bool is_complete = true;                // everything that the chains of promises need is there
    std::vector<std::string> limits = {};   // as in planned_route
    std::map<std::string, std::string> listeners = {};
    route_facts facts = {};
    std::vector<reader_position> positions = {};
    std::vector<std::string> crash_notes = {};  // as in planned_route
    std::vector<state_item> inventory = {};
    std::vector<forwarded_output> forwarded = {};
    std::map<std::string, typed_config> components = {};  // the resolved endpoints and steps, by the path of their definitions
    std::string nested_loss = {};  // how a nested endpoint can lose messages although the chains do not show it; empty if none can
};

class endpoint_planner {
public:
    endpoint_planner(const known_types& types, const references& names, findings& to, std::vector<std::string>& secrets);
    endpoint_planner(const endpoint_planner&) = delete;

    // Asks no factory for promises; types that nothing is known about are added to these.
    void only_collect(type_names& into) {
        wanted_ = &into;
        resolver_.collect_formats_in(into);
    }
    void use_state_server() { has_state_server_ = true; }
    [[nodiscard]] planned_ends plan_ends(const route_shape& route);
    // The named endpoints that nothing has referred to until now: their mistakes are mistakes too.
    void plan_unused();
    // An input step that belongs to no route. Empty after an error.
    [[nodiscard]] std::optional<core::middleware_definition> plan_shared_step(typed_config step);
    // Of all routes so far.
    [[nodiscard]] const std::vector<exclusive_use>& exclusive_uses() const noexcept { return uses_; }
    [[nodiscard]] const std::vector<endpoint_address>& addresses() const noexcept { return addresses_; }
    [[nodiscard]] const std::vector<process_resource>& process_resources() const noexcept { return resources_; }

private:
    struct answered {
        core::endpoint_definition definition;
        chain_promises chain;
        std::vector<response_place> responses;  // in it, for its caller
        std::vector<typed_config> steps;        // its middlewares, in the order in which a message passes them
        text_fields text;                       // of the messages that leave an input
        bool is_omitted = false;
        bool middlewares_write_alone = false;  // some of them, to what only one may
        bool one_for_all_workers = false;      // some of its own middlewares wants that
    };
    answered plan(endpoint_shape shape, core::side which, std::vector<std::string> open, std::size_t depth);
    void plan_middlewares(const endpoint_shape& shape, core::side which, const std::vector<std::string>& open, std::size_t depth,
                          answered& into);
    // The outermost of the output.
    void plan_handler(typed_config what, answered& output);
    // What stands inside one configuration, and what each of it promises.
    struct inside final : core::nested_promises {
        std::vector<std::string> all() const override;
        core::result<core::promises> promise(std::string_view where, core::side which) const override;
        std::string type(std::string_view where) const override;
        std::vector<core::nested_definition> definitions;
        std::vector<core::promises> has;        // of each
        std::vector<response_place> responses;  // of all
        text_fields text;                       // of the first input that has only text
    };
    // Whose configuration it is, and what a middleware does with the endpoints in it.
    enum class owner { endpoint, puts_aside, asks };
    inside plan_nested(const typed_config& parent, core::side around, const std::vector<std::string>& open, std::size_t depth,
                       owner of = owner::endpoint);
    core::nested_definition plan_store(const nested_value& given);
    // A dead letter, or what else a middleware puts aside, would be gone without a word.
    void refuse_empty(const endpoint_shape& shape);
    // The same of an answer that nobody waits for.
    void refuse_responses(const std::vector<response_place>& all);
    template <class Factory>
    std::shared_ptr<Factory> find(const core::factory_registry<Factory>& in, const typed_config& what, const type_problems& broken,
                                  const type_problems& missing, const char* kind, std::set<std::string> type_names::*wanted);
    std::string config(const typed_config& what, const std::string& referrer, std::string_view schema_text, std::uint32_t sides,
                       core::side which);
    void note_loss_cause(const typed_config& what, std::string_view schema_text, core::side which, chain_promises& chain);
    void note_options(const typed_config& what, std::string_view schema_text, core::side which, const std::string& path);
    void note_unconfirmed(const inside& nested);
    void note_uses(const typed_config& what, core::side which);
    void note_address(const typed_config& what, std::string_view schema_text, const answered& endpoint, core::side which);
    void refuse_shared_keys(const typed_config& what, const core::middleware_definition& made);
    [[nodiscard]] bool may_ask(const typed_config& what, std::size_t errors) const;
    void add_link(const typed_config& what, std::string name, const core::result<core::promises>& answer, chain_promises& chain);
    // What is wrong with a configuration that is valid against its schema.
    void tell(const typed_config& what, const core::failure& why);
    void tell_all(const typed_config& what, const std::vector<core::failure>& mistakes, bool fits_schema);
    void break_route(const std::string& why);
    // "output.middlewares[0]" of "routes.orders.output.middlewares[0]"
    [[nodiscard]] std::string inside_route(const std::string& path) const;

    const known_types& types_;
    const references& names_;
    findings& to_;
    validation checks_;
    type_names* wanted_ = nullptr;
    bool has_state_server_ = false;
    resolver resolver_;
    std::vector<exclusive_use> uses_;
    std::vector<endpoint_address> addresses_;
    std::vector<process_resource> resources_;

    // Of the route that is planned.
    std::string route_;
    std::string route_path_;
    bool is_enabled_ = true;
    bool allows_faults_ = true;
    bool is_exclusive_ = false;
    std::uint32_t ordered_sides_ = 0;  // whose endpoints are asked to keep order
    std::optional<input_options> input_;
    std::map<std::string, std::string> deduplications_;  // by store and key template: the path of the entry
    std::map<std::string, std::string> step_names_;      // with the path of each step
    std::size_t count_ = 0;
    nesting nesting_;                    // of the endpoint that is planned
    std::map<std::string, int> stores_;  // how many there are for each purpose
    text_fields text_;                   // of the messages that enter the output that is planned
    planned_ends out_;
};

}  // namespace mqb::config
