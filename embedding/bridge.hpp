// bridge: mqbridge inside an application: threads, plugins, types of the application's own, and the routes that run.
#pragma once

#include "core/handlers/handler_factory.hpp"
#include "core/logger.hpp"
#include "core/registry.hpp"
#include "core/result.hpp"
#include "embedding/consumer.hpp"
#include "embedding/deployment.hpp"
#include "embedding/publisher.hpp"
#include "embedding/route.hpp"

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

// The prefix of the installed package, which its CMake target defines for an application.
#ifndef MQB_PACKAGE_PREFIX
#define MQB_PACKAGE_PREFIX ""
#endif

namespace mqb::embedding {

class engine;

enum class plugin_search : std::uint8_t {
    as_the_program,      // where `mqbridge` looks: MQB_PLUGIN_PATH, beside the application's binary, its prefix, the user's data folder
    only_what_is_named,  // plugin_files and plugin_dirs
};

// What an error tells its reader to set. A binding replaces these with the calls of its own language.
struct option_spellings {
    std::string plugin_dirs = "bridge_options::plugin_dirs";
    std::string state_dir = "bridge_options::state_dir";
    std::string log = "bridge_options::log";
    std::string edition = "bridge_options::edition = 2";
    std::string dialect = R"(bridge_options::dialect = "mq-bridge")";
};

struct bridge_options {
    // Hears the log, one line at a time, on any thread of the bridge. Secrets are taken out. None: silent.
    std::function<void(core::log_level level, std::string_view route, std::string_view endpoint, std::string_view text)> log = {};
    core::log_level lowest = core::log_level::info;

    plugin_search search = plugin_search::as_the_program;
    std::vector<std::filesystem::path> plugin_files = {};  // trusted as they are, before everything else
    std::vector<std::filesystem::path> plugin_dirs = {};   // nearest first
    std::filesystem::path prefix = {};  // of an installation of mqbridge, for its plugins; empty: that of the application
    // The program `mqbridge`: asks libraries without an index what they are, in a process of its own. Empty: a fork of the application does.
    std::filesystem::path program = {};

    // Where dead letters, and what endpoints keep between runs, are stored; locked for as long as the bridge lives. None: nothing is kept, and a
    // message that can never be delivered stops its route.
    std::optional<std::filesystem::path> state_dir = {};
    unsigned threads = 0;  // for routes and endpoints; 0: twice the processors, at least 4
    int edition = 0;       // 2 lets routes and endpoints start that an earlier release has run with this state directory

    // The installation whose plugins are searched last, unless `search` or `prefix` is set. Empty: none.
    std::filesystem::path package_prefix = MQB_PACKAGE_PREFIX;

    // "mq-bridge" reads every route file in that program's dialect. Empty: only those with routes at the top level or the key `middlewares`.
    std::string dialect = {};
    option_spellings spellings = {};
};

// How an endpoint is used without a route.
struct open_options {
    std::string name = {};  // as that of a route, in the log and in folders of the state directory; empty: the type and a number
    std::chrono::milliseconds timeout{30000};            // of a send or a commit that waits
    std::chrono::milliseconds shutdown_timeout{10000};   // to finish what is in flight
    std::chrono::milliseconds reconnect_interval{5000};  // the longest pause between two tries to connect
    // Of a consumer:
    std::size_t most_uncommitted = 10000;  // messages that the application has and has not committed
    std::uint64_t most_uncommitted_bytes = 64u << 20;
    bool until_empty = false;         // ends when its source is empty
    bool has_temporary_name = false;  // `name` can differ in the next run, so no position on a server is named after it

    std::optional<int> edition = {};  // as in bridge_options, for this endpoint alone
};

// Every function: any thread; those that wait, and the destructor: none of the bridge's own. Texts of failures are for people, several
// findings one a line. A process needs one bridge.
class bridge {
public:
    // Fails where the state directory cannot be had. Plugins are opened when something needs them.
    [[nodiscard]] static core::result<bridge> open(bridge_options options = {});
    bridge(bridge&&) noexcept;
    bridge& operator=(bridge&&) noexcept;
    // Stops everything in order and waits: no longer than the longest shutdown_timeout and a second. What does not come back from a plugin
    // until then is given up, told to the log, and kept in memory with its threads.
    ~bridge();

    // Types of the application's own. A name that is built in, was added before, or is offered by a plugin is refused, except that
    // it hides a plugin of package_prefix. What is deployed later can use them.
    [[nodiscard]] core::result<void> add_endpoint(const std::string& name, std::shared_ptr<core::endpoint_factory> factory);
    [[nodiscard]] core::result<void> add_middleware(const std::string& name, std::shared_ptr<core::middleware_factory> factory);
    [[nodiscard]] core::result<void> add_handler(const std::string& name, std::shared_ptr<core::handler_factory> factory);

    // Every check of a route file; starts nothing.
    [[nodiscard]] core::result<void> check(const route& what);
    // Starts the route in the background. Fails with all that is wrong with it, or where one of this name runs already.
    [[nodiscard]] core::result<deployment> deploy(const route& what);
    // The routes of a route file; all of them or none. JSON where the name ends in .json, else YAML.
    [[nodiscard]] core::result<std::vector<deployment>> deploy_text(const std::string& text, const std::string& file_name = "routes.yaml");
    // One route of a route file, with this handler unless that is null. The name may be empty if the file has one route. A route that
    // has no name in the file gets this one.
    [[nodiscard]] core::result<deployment> deploy_one(const std::string& text, const std::string& file_name, const std::string& name,
                                                      const std::shared_ptr<core::handler_factory>& handler = {});
    // Starts the route "NAME (replay)", which sends all dead letters of that route through it once and then ends.
    [[nodiscard]] core::result<deployment> replay(const route& what);
    [[nodiscard]] core::result<deployment> replay_one(const std::string& text, const std::string& file_name, const std::string& name,
                                                      const std::shared_ptr<core::handler_factory>& handler = {});
    // Deploys and waits for the end.
    [[nodiscard]] core::result<core::route_snapshot> run(const route& what);

    // Endpoints without routes, checked as those of a route. They connect in the background. Fails as deploy.
    [[nodiscard]] core::result<publisher> open_publisher(const endpoint& to, const open_options& options = {});
    [[nodiscard]] core::result<consumer> open_consumer(const endpoint& from, const open_options& options = {});

    // Of all routes that run, and of those that have ended and are held.
    [[nodiscard]] std::vector<std::string> names() const;
    [[nodiscard]] std::optional<core::route_snapshot> snapshot(std::string_view name) const;
    // Asks for the end and does not wait. False: there is no such route.
    bool stop(std::string_view name);
    bool pause(std::string_view name);
    bool resume(std::string_view name);

private:
    explicit bridge(std::shared_ptr<engine> made) noexcept;
    void close() noexcept;

    std::shared_ptr<engine> engine_;
};

}  // namespace mqb::embedding
