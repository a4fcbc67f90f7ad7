#include "host/server/routes/shared_files.hpp"

#include "host/loading/disposable_thread.hpp"
#include "host/server/routes/file_uploader.hpp"
#include "host/server/routes/passing_factory.hpp"

#include <boost/asio/use_awaitable.hpp>

namespace mqb::host {

namespace {

struct files_of_run {
    std::shared_ptr<state::state_server> server;
    state::route_file_copy copy;
    config::file_sharing sharing;
    std::string input_path;
    core::result<bool> downloaded = false;
    bool is_ready = false;
};

boost::asio::awaitable<core::result<void>> download_files(std::shared_ptr<files_of_run> files, core::logger* log, std::string route) {
    // The client ends its calls much sooner. The route must not start beside a download.
    constexpr std::chrono::minutes limit{10};
    const auto work = loading::limited_work::make();
    std::function<void()> download = [files] { files->downloaded = files->copy.download(); };
    auto waiting = work->async_run(std::move(download), limit, boost::asio::use_awaitable);
    const loading::work_end end = co_await std::move(waiting);
    core::failure error{core::status::retry, "cannot load the route's state: "};
    if (end != loading::work_end::in_time) {
        if (end == loading::work_end::late) error.what = core::status::bad_config;
        error.text += loading::to_text(end, limit);
        co_return error;
    }
    if (files->downloaded.has_error()) {
        error.what = files->downloaded.error().what;
        error.text += files->downloaded.error().text;
        if (files->sharing != config::file_sharing::optional) co_return error;
        files->copy.start_without_download();
        log->write(core::log_level::warning, route, "", error.text + "; it starts anyway, and may not notice a gap since its last run");
    }
    files->is_ready = true;
    co_return core::result<void>{};
}

// Stands in for the factories of a route's input and output. A route creates its output before everything else.
class file_sharing_factory final : public passing_factory {
public:
    file_sharing_factory(std::shared_ptr<core::endpoint_factory> inner, std::shared_ptr<files_of_run> files)
        : passing_factory(std::move(inner)), files_(std::move(files)) {}

    [[nodiscard]] bool only_responds() const noexcept override { return inner_->only_responds(); }
    [[nodiscard]] core::result<core::promises> promise_over(std::string_view options, core::side which,
                                                            const core::nested_promises& nested) const override {
        return inner_->promise_over(options, which, nested);
    }

    boost::asio::awaitable<core::result<std::unique_ptr<core::publisher>>> make_publisher(core::instance_context context,
                                                                                          std::string options) override {
        if (!files_->is_ready) {
            auto downloading = download_files(files_, &context.log, context.route);
            const core::result<void> downloaded = co_await std::move(downloading);
            if (!downloaded) co_return downloaded.error();
        }
        auto making = inner_->make_publisher(std::move(context), std::move(options));
        auto made = co_await std::move(making);
        co_return made;
    }

    boost::asio::awaitable<core::result<std::unique_ptr<core::consumer>>> make_consumer(core::instance_context context,
                                                                                        std::string options) override {
        core::mailbox& box = context.box;
        const bool is_input = context.path == files_->input_path;
        auto making = inner_->make_consumer(std::move(context), std::move(options));
        auto made = co_await std::move(making);
        const std::shared_ptr<state::route_file_copy> uploaded{files_, &files_->copy};
        if (made && is_input) *made = with_file_uploads(std::move(*made), box, uploaded, files_->sharing);
        co_return made;
    }

private:
    const std::shared_ptr<files_of_run> files_;
};

}  // namespace

core::route_environment with_shared_files(const core::route_environment& environment, const core::route_definition& route,
                                          config::file_sharing sharing, const host_state* kept) {
    const bool is_ordinary_run = !route.connect_only && route.replayed_route.empty();
    if (kept == nullptr || !kept->server || sharing == config::file_sharing::none || !is_ordinary_run) return environment;

    const std::filesystem::path folder = kept->directory.instance_path(route.name, "input").parent_path();
    const state::route_file_copy file_copy{*kept->server, folder, route.name, kept->server->fence_of(route.name)};
    const auto files = std::make_shared<files_of_run>(files_of_run{kept->server, file_copy, sharing, route.input.path});
    const auto endpoints = std::make_shared<core::CustomEndpointFactory>();
    for (const std::string& name : environment.endpoints.names()) {
        std::shared_ptr<core::endpoint_factory> factory = environment.endpoints.find(name);
        if (name == route.input.type || name == route.output.type) factory = std::make_shared<file_sharing_factory>(factory, files);
        endpoints->add(name, std::move(factory));
    }

    core::route_environment shared{*endpoints, environment.middlewares, environment.log, environment.executor, environment.dead_letters};
    // An environment only refers to its registry, so this function owns it.
    shared.directory_of = [endpoints, inner = environment.directory_of](std::string_view owner, std::string_view path) {
        return inner(owner, path);
    };
    shared.clocks = environment.clocks;
    shared.unconnected_routes = environment.unconnected_routes;
    shared.observer = environment.observer;
    shared.waiting = environment.waiting;
    return shared;
}

}  // namespace mqb::host
