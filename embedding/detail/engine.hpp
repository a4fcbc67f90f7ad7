// engine: what a bridge consists of: threads, types, plugins, state, and whatever runs. Private.
#pragma once

#include "core/result.hpp"
#include "core/route.hpp"
#include "embedding/bridge.hpp"
#include "embedding/detail/function_log.hpp"
#include "embedding/detail/occupant.hpp"
#include "host/config/dialect.hpp"
#include "host/config/finding.hpp"
#include "host/config/known_types.hpp"
#include "host/config/plan.hpp"
#include "host/loading/catalogue.hpp"
#include "host/loading/watchdog.hpp"
#include "host/runtime/thread_pool.hpp"
#include "host/state/sqlite_dead_letters.hpp"
#include "host/state/state_directory.hpp"

#include <condition_variable>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

namespace mqb::embedding {

struct checked_routes {
    std::vector<config::planned_route> routes;
    std::shared_ptr<const config::known_types> types;
};

// Any thread, but for shut_down: none of its own.
class engine final : public std::enable_shared_from_this<engine> {
public:
    [[nodiscard]] static core::result<std::shared_ptr<engine>> open(bridge_options options);
    ~engine();

    template <class Factory>
    [[nodiscard]] core::result<void> add(core::factory_registry<Factory> config::known_types::*to, loading::offer_kind kind,
                                         const std::string& name, std::shared_ptr<Factory> factory);

    // Every check of a route file. `own`: for a route that has a handler of its own; may be null. The failure tells all findings, a line each.
    [[nodiscard]] core::result<checked_routes> check_text(const std::string& file_name, const std::string& text);
    [[nodiscard]] core::result<checked_routes> check_one(const std::string& file_name, const std::string& text, const std::string& name,
                                                         const std::shared_ptr<core::handler_factory>& own);
    [[nodiscard]] core::result<checked_routes> check(const route& what, bool has_lasting_name = true);
    // For a route whose output an application opens as a publisher.
    [[nodiscard]] core::result<checked_routes> check_publisher(const route& what, bool has_lasting_name);
    // Replaces the one route with the replay of its dead letters.
    [[nodiscard]] core::result<checked_routes> replay_of(checked_routes checked);

    // Refuses routes that an earlier release has run, unless they state the edition. After that, they no longer need to.
    [[nodiscard]] core::result<void> check_origins(const checked_routes& starting);
    // Takes all names or none.
    [[nodiscard]] core::result<void> admit(const std::vector<std::shared_ptr<occupant>>& all);
    [[nodiscard]] std::shared_ptr<occupant> find(std::string_view name) const;
    [[nodiscard]] std::vector<std::shared_ptr<occupant>> all() const;
    void forget(const occupant& ended);
    void look_at_limits();
    // shut_down does not begin while the result is held. It owns no lock if shut_down has begun.
    [[nodiscard]] std::unique_lock<std::mutex> delay_shutdown();
    // Stops everything and waits. Where something does not come back from a plugin, its threads and this are kept for ever.
    void shut_down();

    [[nodiscard]] function_log& log() noexcept { return log_; }
    [[nodiscard]] boost::asio::any_io_executor executor() { return pool_->executor(); }
    [[nodiscard]] core::dead_letter_stores* dead_letters(bool skips_repeats) noexcept {
        return letters_ && skips_repeats ? letters_->without_repeats() : letters_.get();
    }
    [[nodiscard]] core::waiting_stores* waiting() noexcept { return letters_.get(); }
    [[nodiscard]] bool has_waiting_messages(const std::string& route) const;
    [[nodiscard]] std::string instance_directory(std::string_view route, std::string_view path);

private:
    enum class origin : std::uint8_t { code, unnamed_code, publisher, unnamed_publisher, text };
    explicit engine(bridge_options options);
    [[nodiscard]] core::result<void> open_state(const std::filesystem::path& path);
    [[nodiscard]] core::result<checked_routes> check_code(origin from, const route& what);
    [[nodiscard]] core::result<checked_routes> check(origin from, const std::string& file_name, const std::string& text,
                                                     const std::shared_ptr<core::handler_factory>& own, const std::string* only = nullptr);
    void keep_limits();
    void end_threads();

    const bool states_edition_;
    const config::dialect dialect_;
    const option_spellings spellings_;
    function_log log_;
    std::optional<state::state_directory> directory_;
    std::unique_ptr<state::sqlite_dead_letters> letters_;

    std::mutex types_mutex_;  // guards what follows
    loading::plugin_catalogue catalogue_;
    std::size_t warnings_told_ = 0;
    config::known_types own_types_;  // built in, and the application's

    std::mutex shutdown_mutex_;  // locked before mutex_; is_closing_ changes under both
    mutable std::mutex mutex_;   // guards what follows
    std::condition_variable limits_changed_;
    std::map<std::string, std::shared_ptr<occupant>, std::less<>> all_;
    bool is_closing_ = false;
    bool is_closed_ = false;

    std::unique_ptr<host::thread_pool> pool_;
    std::optional<loading::watchdog> watchdog_;
    std::thread keeper_;
};

template <class Factory>
core::result<void> engine::add(core::factory_registry<Factory> config::known_types::*to, loading::offer_kind kind, const std::string& name,
                               std::shared_ptr<Factory> factory) {
    const std::string what = "the " + std::string{loading::to_text(kind)} + " \"" + name + "\"";
    const auto refusal = [](std::string text) { return core::failure{core::status::rejected, std::move(text)}; };
    if (name.empty() || name == "middlewares" || name == "custom") return refusal(what + ": the name is empty or reserved");
    if (!factory) return refusal(what + ": has no factory");
    std::lock_guard lock{types_mutex_};
    if (const auto files = catalogue_.files_that_offer(kind, name); !files.empty())
        return refusal(what + " is already provided by the plugin " + files.front().string() + ": use another name");
    if (!(own_types_.*to).add(name, std::move(factory))) return refusal(what + " is already registered: use another name");
    return {};
}

}  // namespace mqb::embedding
