// An input and an output for the background jobs of a Gearman server.
#include <libgearman/gearman.h>
#include <mqb/simple.hpp>

namespace sdk = mqb::sdk;

struct config {
    std::string url, function;
    std::chrono::milliseconds timeout{};

    static constexpr auto about = sdk::about("Reads and writes Gearman jobs.").reads_queue().payload_only();
    static constexpr auto options() {
        return sdk::options(sdk::option("url", &config::url).required().uri_authority().example("localhost:4730").doc("The server."),
                            sdk::option("function", &config::function).by_default_route_name().uri_path().doc("The job queue."),
                            sdk::option("timeout", &config::timeout).by_default("5s").doc("How long to wait for the server."));
    }
};

static void check(gearman_return_t result) {
    if (gearman_failed(result)) throw sdk::disconnected("Gearman: ", gearman_strerror(result));
}

struct input : sdk::simple_input<config, std::shared_ptr<gearman_job_st>> {
    using simple_input::simple_input;

    void connect() override {
        worker.reset(gearman_worker_create(nullptr), gearman_worker_free);
        gearman_worker_set_timeout(worker.get(), static_cast<int>(settings().timeout.count()));
        gearman_worker_add_options(worker.get(), GEARMAN_WORKER_TIMEOUT_RETURN);
        check(gearman_worker_add_servers(worker.get(), settings().url.c_str()));
        check(gearman_worker_echo(worker.get(), "?", 1));
        check(gearman_worker_register(worker.get(), settings().function.c_str(), 0));
        has_had_job = false;
    }

    std::optional<delivery> next(std::chrono::milliseconds /*wait*/) override {
        gearman_return_t result{};
        gearman_job_st* job = gearman_worker_grab_job(worker.get(), nullptr, &result);
        // libgearman 1.1.20 crashes if this worker is asked again. So open another, and let the jobs keep theirs.
        if (result == GEARMAN_NO_JOBS && has_had_job) input::connect();
        if (result == GEARMAN_NO_JOBS) return std::nullopt;
        check(result);
        has_had_job = true;
        return delivery{.payload = {static_cast<const char*>(gearman_job_workload(job)), gearman_job_workload_size(job)},
                        .receipt = {job, [owner = worker](gearman_job_st* done) { gearman_job_free(done); }}};
    }

    void ack(std::shared_ptr<gearman_job_st>& job) override { check(gearman_job_send_complete(job.get(), nullptr, 0)); }

    std::shared_ptr<gearman_worker_st> worker;
    bool has_had_job = false;
};

struct output : sdk::simple_output<config> {
    using simple_output::simple_output;

    void connect() override {
        client.reset(gearman_client_create(nullptr), gearman_client_free);
        gearman_client_set_timeout(client.get(), static_cast<int>(settings().timeout.count()));
        check(gearman_client_add_servers(client.get(), settings().url.c_str()));
        check(gearman_client_echo(client.get(), "?", 1));
    }

    void publish(sdk::message_view message) override {
        const std::string_view payload = message.text();
        if (payload.empty()) throw sdk::rejected("libgearman takes no empty payload");
        gearman_job_handle_t job;
        check(gearman_client_do_background(client.get(), settings().function.c_str(), nullptr, payload.data(), payload.size(), job));
    }

    std::shared_ptr<gearman_client_st> client;
};

MQB_PLUGIN("gearman", "0.1.0", "Apache-2.0", sdk::offer_endpoint<"gearman", config, input, output>, sdk::offer_reloadable);
