#include "embedding/detail/engine.hpp"

#include "embedding/detail/earlier_release.hpp"
#include "embedding/route.hpp"
#include "host/runtime/process_limits.hpp"
#include "host/runtime/type_lookup.hpp"
#include "host/state/replay_plan.hpp"
#include "host/state/route_origins.hpp"
#include "host/state/waiting_archive.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace mqb::embedding {

namespace {

using core::failure;
using core::result;
using core::status;

loading::search_options search_of(const bridge_options& options) {
    loading::search_options out;
    if (options.search == plugin_search::as_the_program) out = loading::search_options::from_environment();
    out.plugin_files = options.plugin_files;
    out.plugin_dirs = options.plugin_dirs;
    if (!options.prefix.empty()) out.prefix = options.prefix;
    if (options.prefix.empty() && options.search == plugin_search::as_the_program) out.package_prefix = options.package_prefix;
    return out;
}

loading::describer describer_of(const bridge_options& options) {
    if (options.program.empty()) return loading::describer{};
    return loading::describer{{options.program.string(), loading::describe_argument}};
}

// An error about the state directory can end with the ways in which the program chooses another one.
failure with_own_spelling(failure why, const std::string& spelling) {
    if (const std::size_t flag = why.text.rfind("--state-dir"); flag != std::string::npos)
        why.text.replace(flag, std::string::npos, spelling);
    return why;
}

}  // namespace

engine::engine(bridge_options options)
    : states_edition_(options.edition == 2), dialect_(config::dialect_named(options.dialect).value()), spellings_(options.spellings),
      log_(std::move(options.log), options.lowest),
      catalogue_(search_of(options), std::make_shared<loading::plugin_services>(), describer_of(options)),
      pool_(std::make_unique<host::thread_pool>(options.threads != 0 ? options.threads : host::own_process_limits().pool_threads())) {
    host::add_built_in(own_types_);
}

engine::~engine() { end_threads(); }

result<std::shared_ptr<engine>> engine::open(bridge_options options) {
    if (options.edition != 0 && options.edition != 2)
        return core::failure{core::status::bad_config, edition_refusal(options.edition, options.spellings.edition)};
    if (!config::dialect_named(options.dialect)) return core::failure{core::status::bad_config, R"(dialect: must be "mq-bridge" or empty)"};
    const auto state_dir = options.state_dir;
    std::shared_ptr<engine> out{new engine{std::move(options)}};
    if (state_dir)
        if (const auto opened = out->open_state(*state_dir); !opened) return opened.error();
    engine& self = *out;
    self.watchdog_.emplace(loading::watchdog_hooks{[&self] { self.pool_->add_thread(); }, [&self] { self.pool_->retire_thread(); },
                                                   [&self](std::string_view name, std::string_view cause) {
                                                       if (const auto blocked = self.find(name)) blocked->set_blocked(std::string{cause});
                                                   },
                                                   [&self](std::string_view name, std::string_view endpoint, std::string_view text) {
                                                       self.log_.write(core::log_level::warning, name, endpoint, text);
                                                   }});
    self.keeper_ = std::thread{[&self] { self.keep_limits(); }};
    return out;
}

result<void> engine::open_state(const std::filesystem::path& path) {
    auto opened = state::state_directory::open(path);
    if (!opened) return with_own_spelling(opened.error(), spellings_.state_dir);
    directory_.emplace(std::move(*opened));
    state::letter_limits limits;
    limits.clean = [this](std::string_view text) { return log_.without_secrets(text); };
    limits.needs_handler = [this](std::string_view route) {
        const std::lock_guard lock{mutex_};
        const auto at = all_.find(route);
        return at != all_.end() && at->second->has_own_handler();
    };
    auto letters = state::sqlite_dead_letters::open(directory_->letters_file(), std::move(limits));
    if (!letters) return failure{letters.error().what, "dead letters: " + letters.error().text};
    letters_ = std::move(*letters);
    return {};
}

bool engine::has_waiting_messages(const std::string& route) const {
    return directory_ && state::routes_with_waiting({directory_->letters_file()}).contains(route);
}

result<checked_routes> engine::replay_of(checked_routes checked) {
    if (!directory_)
        return failure{core::status::bad_config, "there are no dead letters without a state directory; set " + spellings_.state_dir};
    config::planned_route& planned = checked.routes.front();
    const std::string name = planned.definition.name;
    const std::shared_ptr<occupant> original = find(name);
    const bool is_running = original && (!original->has_ended() || original->is_given_up());
    state::letter_filter of_route;
    of_route.route = name;
    const state::letter_filter which = state::first_replay_pass({directory_->letters_file()}, of_route);
    const auto screen =
        std::make_shared<state::replay_screen>(planned.definition, checked.types->endpoints, checked.types->middlewares, is_running, which);
    const auto admits = [this, screen, name, logged = std::set<std::string_view>{}](const state::letter& record) mutable {
        const std::string_view reason = screen->why_skipped(record);
        if (!reason.empty() && logged.insert(reason).second)
            log_.write(core::log_level::warning, name, "",
                       "skipped dead letter " + std::to_string(record.id) + " and any like it: " + std::string{reason});
        return reason.empty();
    };
    const auto clean = [this](std::string_view text) { return log_.without_secrets(text); };
    auto source = std::make_shared<state::dead_letter_source_factory>(directory_->letters_file(), clean, admits);
    const auto types = std::make_shared<config::known_types>(*checked.types);
    planned.definition = state::replay_of(planned.definition, which, std::move(source), types->middlewares, types->endpoints);
    planned.has.reset();
    checked.types = types;
    return checked;
}

std::string engine::instance_directory(std::string_view route, std::string_view path) {
    if (!directory_) return {};
    const auto made = directory_->instance_directory(route, path);
    if (made) return made->string();
    log_.write(core::log_level::warning, route, path, made.error().text);
    return {};
}

result<void> engine::check_origins(const checked_routes& starting) {
    if (!directory_) return {};
    const auto adopted = routes_to_adopt(starting.routes, *directory_, spellings_.edition);
    if (!adopted) return adopted.error();
    if (const auto marked = state::route_origins{*directory_}.mark(*adopted, state::route_origin::this_release); !marked)
        log_.write(core::log_level::warning, "", "", marked.error().text);
    return {};
}

result<void> engine::admit(const std::vector<std::shared_ptr<occupant>>& all) {
    std::lock_guard lock{mutex_};
    if (is_closing_) return failure{status::rejected, "the bridge is closing"};
    for (const auto& one : all) {
        const auto at = all_.find(one->name());
        if (at == all_.end() || (at->second->has_ended() && !at->second->is_given_up())) continue;
        return failure{status::rejected, '"' + one->name() + "\" " +
                                             (at->second->has_ended() ? "was abandoned, and one of its calls into a plugin has not returned"
                                                                      : "is already running: use another name, or stop it first")};
    }
    for (const auto& one : all) all_.insert_or_assign(one->name(), one);
    return {};
}

std::shared_ptr<occupant> engine::find(std::string_view name) const {
    std::lock_guard lock{mutex_};
    const auto at = all_.find(name);
    return at == all_.end() ? nullptr : at->second;
}

std::vector<std::shared_ptr<occupant>> engine::all() const {
    std::lock_guard lock{mutex_};
    std::vector<std::shared_ptr<occupant>> out;
    for (const auto& [name, one] : all_) out.push_back(one);
    return out;
}

// What has ended stays to be asked about for as long as somebody holds it.
void engine::forget(const occupant& ended) {
    std::shared_ptr<occupant> gone;  // destroyed without the lock
    std::lock_guard lock{mutex_};
    const auto at = all_.find(ended.name());
    if (at == all_.end() || at->second.get() != &ended || !ended.has_ended() || ended.is_held() || ended.is_given_up()) return;
    gone = std::move(at->second);
    all_.erase(at);
}

void engine::look_at_limits() {
    std::lock_guard lock{mutex_};
    limits_changed_.notify_one();
}

void engine::keep_limits() {
    std::unique_lock lock{mutex_};
    while (!is_closed_) {
        auto next = occupant::clock::time_point::max();
        std::vector<std::shared_ptr<occupant>> late;
        for (const auto& [name, one] : all_) {
            const auto limit = one->limit();
            if (limit <= occupant::clock::now()) late.push_back(one);
            next = std::min(next, limit);
        }
        if (!late.empty()) {
            lock.unlock();
            for (const auto& one : late) one->give_up();
            late.clear();
            lock.lock();
        } else if (next == occupant::clock::time_point::max()) {
            limits_changed_.wait(lock);
        } else {
            limits_changed_.wait_until(lock, next);
        }
    }
}

void engine::end_threads() {
    watchdog_.reset();
    {
        std::lock_guard lock{mutex_};
        is_closed_ = true;
        limits_changed_.notify_one();
    }
    if (keeper_.joinable()) keeper_.join();
}

std::unique_lock<std::mutex> engine::delay_shutdown() {
    std::unique_lock lock{shutdown_mutex_};
    if (is_closing_) lock.unlock();
    return lock;
}

void engine::shut_down() {
    {
        const std::lock_guard no_opening{shutdown_mutex_};
        std::lock_guard lock{mutex_};
        is_closing_ = true;
    }
    const auto living = all();
    for (const auto& one : living) one->stop();
    for (const auto& one : living) one->join();
    end_threads();
    log_.close();
    if (std::ranges::any_of(living, [](const auto& one) { return one->is_given_up(); })) {
        // A thread of the pool may never leave its plugin, and what that plugin was lent must stay.
        static auto& kept = *new std::vector<std::shared_ptr<engine>>;
        static std::mutex guard;
        std::lock_guard lock{guard};
        kept.push_back(shared_from_this());
        return;
    }
    pool_.reset();
}

}  // namespace mqb::embedding
