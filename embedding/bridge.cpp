#include "embedding/bridge.hpp"

#include "embedding/detail/endpoint_slot.hpp"
#include "embedding/detail/engine.hpp"
#include "embedding/detail/open_consumer.hpp"
#include "embedding/detail/open_publisher.hpp"
#include "embedding/detail/running_route.hpp"
#include "host/config/shared_positions.hpp"

#include <atomic>
#include <utility>

namespace mqb::embedding {

namespace {

core::result<std::vector<deployment>> start(const std::shared_ptr<engine>& in, checked_routes checked) {
    if (const auto allowed = in->check_origins(checked); !allowed) return allowed.error();
    std::vector<std::shared_ptr<running_route>> made;
    std::vector<std::shared_ptr<occupant>> all;
    std::vector<std::string> guarantees;
    for (config::planned_route& r : checked.routes) {
        const core::route_definition& d = r.definition;
        guarantees.push_back(r.has ? d.input.type + " to " + d.output.type + ": " + r.has->text() : std::string{});
        made.push_back(std::make_shared<running_route>(std::move(r.definition), checked.types, in));
        all.push_back(made.back());
    }
    if (const auto admitted = in->admit(all); !admitted) return admitted.error();
    std::vector<deployment> out;
    for (std::size_t i = 0; i < made.size(); ++i) {
        if (!guarantees[i].empty()) in->log().write(core::log_level::info, made[i]->name(), "", guarantees[i]);
        made[i]->start();
        out.emplace_back(made[i]);
    }
    return out;
}

core::result<deployment> start_one(const std::shared_ptr<engine>& in, core::result<checked_routes> checked, bool is_replay) {
    if (checked && checked->routes.empty()) return core::failure{core::status::rejected, "the route is not enabled"};
    if (checked && is_replay) checked = in->replay_of(std::move(*checked));
    if (!checked) return checked.error();
    auto started = start(in, std::move(*checked));
    if (!started) return started.error();
    return std::move(started->front());
}

// Nothing on a server may be named after a generated name.
bool has_lasting_name(const open_options& options) { return !options.name.empty() && !options.has_temporary_name; }

// The route that an endpoint stands in for its checks.
route around(const endpoint& what, const open_options& options) {
    static std::atomic<std::uint64_t> opened{0};
    route out{options.name.empty() ? what.type() + ' ' + std::to_string(++opened) : options.name};
    if (options.edition) out.edition(*options.edition);
    return out.set("shutdown_timeout", std::to_string(options.shutdown_timeout.count()) + "ms")
        .set("reconnect_interval", std::to_string(options.reconnect_interval.count()) + "ms")
        .set("max_in_flight_bytes", static_cast<std::int64_t>(options.most_uncommitted_bytes))
        .set("exit_on_empty", options.until_empty);
}

// A consumer whose name changes between runs finds its position in the state directory by its group. Empty if it has no such position.
std::string state_name_of_group(const config::planned_route& planned) {
    for (const config::reader_position& reader : planned.positions)
        if (config::is_local(reader) && !reader.name.empty()) return "consumer group " + reader.name;
    return {};
}

std::shared_ptr<running_route> route_of(const engine& in, std::string_view name) {
    return std::dynamic_pointer_cast<running_route>(in.find(name));
}

}  // namespace

bridge::bridge(std::shared_ptr<engine> made) noexcept : engine_(std::move(made)) {}
bridge::bridge(bridge&&) noexcept = default;

bridge& bridge::operator=(bridge&& other) noexcept {
    if (this != &other) {
        close();
        engine_ = std::move(other.engine_);
    }
    return *this;
}

bridge::~bridge() { close(); }

void bridge::close() noexcept {
    if (const auto ending = std::exchange(engine_, nullptr)) ending->shut_down();
}

core::result<bridge> bridge::open(bridge_options options) {
    auto made = engine::open(std::move(options));
    if (!made) return made.error();
    return bridge{std::move(*made)};
}

core::result<void> bridge::add_endpoint(const std::string& name, std::shared_ptr<core::endpoint_factory> factory) {
    return engine_->add(&config::known_types::endpoints, loading::offer_kind::endpoint, name, std::move(factory));
}

core::result<void> bridge::add_middleware(const std::string& name, std::shared_ptr<core::middleware_factory> factory) {
    return engine_->add(&config::known_types::middlewares, loading::offer_kind::middleware, name, std::move(factory));
}

core::result<void> bridge::add_handler(const std::string& name, std::shared_ptr<core::handler_factory> factory) {
    return engine_->add(&config::known_types::handlers, loading::offer_kind::handler, name, std::move(factory));
}

core::result<void> bridge::check(const route& what) {
    const auto checked = engine_->check(what);
    if (!checked) return checked.error();
    return {};
}

core::result<deployment> bridge::deploy(const route& what) {
    auto checked = engine_->check(what);
    if (!checked) return checked.error();
    if (checked->routes.empty()) return core::failure{core::status::rejected, what.name() + ": is not enabled"};
    auto started = start(engine_, std::move(*checked));
    if (!started) return started.error();
    return std::move(started->front());
}

core::result<std::vector<deployment>> bridge::deploy_text(const std::string& text, const std::string& file_name) {
    auto checked = engine_->check_text(file_name, text);
    if (!checked) return checked.error();
    return start(engine_, std::move(*checked));
}

core::result<deployment> bridge::deploy_one(const std::string& text, const std::string& file_name, const std::string& name,
                                            const std::shared_ptr<core::handler_factory>& handler) {
    return start_one(engine_, engine_->check_one(file_name, text, name, handler), false);
}

core::result<deployment> bridge::replay(const route& what) { return start_one(engine_, engine_->check(what), true); }

core::result<deployment> bridge::replay_one(const std::string& text, const std::string& file_name, const std::string& name,
                                            const std::shared_ptr<core::handler_factory>& handler) {
    return start_one(engine_, engine_->check_one(file_name, text, name, handler), true);
}

core::result<core::route_snapshot> bridge::run(const route& what) {
    auto deployed = deploy(what);
    if (!deployed) return deployed.error();
    return deployed->join();
}

core::result<publisher> bridge::open_publisher(const endpoint& to, const open_options& options) {
    auto checked = engine_->check_publisher(around(to, options).input(endpoint{"static", "\"\""}).output(to), has_lasting_name(options));
    if (!checked) return checked.error();
    if (const auto allowed = engine_->check_origins(*checked); !allowed) return allowed.error();
    const bool has_own_ack = sets_ack(to.json());
    const auto slot = endpoint_slot::open(engine_, [plan = std::move(*checked), has_own_ack](const std::shared_ptr<engine>& owner) {
        return std::make_shared<embedding::open_publisher>(plan.routes.front().definition, plan.types, owner, has_own_ack);
    });
    if (!slot) return slot.error();
    return publisher{*slot, options.timeout};
}

core::result<consumer> bridge::open_consumer(const endpoint& from, const open_options& options) {
    if (options.most_uncommitted == 0) return core::failure{core::status::bad_config, "most_uncommitted: must be at least 1"};
    auto checked = engine_->check(around(from, options).input(from).output(endpoint{"null"}), has_lasting_name(options));
    if (!checked) return checked.error();
    if (const auto allowed = engine_->check_origins(*checked); !allowed) return allowed.error();
    const std::string state_name = has_lasting_name(options) ? "" : state_name_of_group(checked->routes.front());
    const auto slot = endpoint_slot::open(engine_, [plan = std::move(*checked), options, state_name](const std::shared_ptr<engine>& owner) {
        const config::planned_route& planned = plan.routes.front();
        return std::make_shared<embedding::open_consumer>(planned.definition, plan.types, owner, options.most_uncommitted, options.timeout,
                                                          planned.input_resumes, state_name);
    });
    if (!slot) return slot.error();
    return consumer{*slot, options.timeout};
}

std::vector<std::string> bridge::names() const {
    std::vector<std::string> out;
    for (const auto& one : engine_->all())
        if (std::dynamic_pointer_cast<running_route>(one)) out.push_back(one->name());
    return out;
}

std::optional<core::route_snapshot> bridge::snapshot(std::string_view name) const {
    const auto found = route_of(*engine_, name);
    if (!found) return std::nullopt;
    return found->snapshot();
}

bool bridge::stop(std::string_view name) {
    const auto found = route_of(*engine_, name);
    if (found) found->stop();
    return found != nullptr;
}

bool bridge::pause(std::string_view name) {
    const auto found = route_of(*engine_, name);
    if (found) found->pause();
    return found != nullptr;
}

bool bridge::resume(std::string_view name) {
    const auto found = route_of(*engine_, name);
    if (found) found->resume();
    return found != nullptr;
}

}  // namespace mqb::embedding
