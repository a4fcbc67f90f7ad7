// The template of 811e4341, with options that surfaced.json renames and fills in. Do not adapt either file to later headers.
#include <mqb/sdk.hpp>
#include <mqb/sdk/surface.hpp>

#include <cctype>
#include <fstream>

namespace sdk = mqb::sdk;

struct config {
    std::string path, cursor_id, tag_list, prefix, suffix;
    std::uint64_t request_timeout_ms = 0, linger_secs = 0, workers = 0;
    bool shouts = false;

    static constexpr auto options() {
        return sdk::options(sdk::option("path", &config::path).required().not_empty().uri_path().doc("The file to read or append to."),
                            sdk::option("cursor_id", &config::cursor_id)
                                .consumer_only()
                                .warns(R"([{"local_state":true,"text":"the position is saved in the state directory"}])")
                                .doc("Names the position."),
                            sdk::option("request_timeout_ms", &config::request_timeout_ms).by_default(1000).doc("Is only logged."),
                            sdk::option("linger_secs", &config::linger_secs).by_default(0).doc("Is only logged."),
                            sdk::option("tag_list", &config::tag_list).doc("Is only logged."),
                            sdk::option("workers", &config::workers).by_default(0).without_effect().doc("Accepted, and has no effect."),
                            sdk::option("shouts", &config::shouts).by_default(false).doc("Writes capitals."),
                            sdk::option("prefix", &config::prefix).publisher_only().doc("Begins each line."),
                            sdk::option("suffix", &config::suffix).publisher_only().doc("Ends each line."));
    }
};

struct consumer : sdk::consumer {
    consumer(const sdk::context& context, const config& c)
        : sdk::consumer(context), path(c.path), position_path(c.path + '.' + c.cursor_id) {}

    static sdk::promises promise(const config&) {
        return sdk::promises().acknowledges(sdk::settles::batch).keeps_position().unsettled(0, 1).needs_polling();
    }

    void connect() {
        in = std::ifstream(path);
        if (!in) throw sdk::retry_later("cannot open ", path);
        std::ifstream{position_path} >> settled;
        next = settled;
    }

    sdk::status receive(sdk::receive_call& call) {
        auto batch = batches.open();
        in.clear();
        in.seekg(next);
        for (std::string line; std::getline(in, line) && !in.eof() && batch->takes(call, line.size()); next = in.tellg()) batch->add(line);
        if (batch->size() == 0 && call.drains()) return sdk::status::end;
        return batch.give(call);  // after an empty batch, the host polls again
    }

    // Stores the offset. If that fails, no outcome is set and the host retries.
    void settle(sdk::settle_call& call) {
        std::ofstream position(position_path);
        if (!(position << next << std::flush)) return;
        settled = next;
        call.all_ok();
    }

    // Rewinds, so that unsettled lines are redelivered.
    void free_batch(void* batch) {
        next = settled;
        batches.recycle(batch);
    }

    std::string path, position_path;
    std::ifstream in;
    std::streamoff next = 0, settled = 0;
    sdk::batch_pool<> batches;
};

struct publisher : sdk::publisher {
    publisher(const sdk::context& context, const config& c) : sdk::publisher(context), path(c.path), settings(c) {}

    static sdk::promises promise(const config&) { return sdk::promises().ordered(); }

    void connect() {
        host().info("received ", settings.request_timeout_ms, " ms, ", settings.linger_secs, " s and the tags ", settings.tag_list);
        out = std::ofstream(path, std::ios::app);
        if (!out) throw sdk::retry_later("cannot open ", path);
    }

    sdk::status send(sdk::send_call& call) {
        for (const auto message : call) {
            if (message.text().find('\n') != std::string_view::npos) {
                call.refused(message.index(), "the payload contains a line feed");
            } else if (out << line_of(message.text()) << '\n' << std::flush) {
                call.done(message.index());
            } else {
                call.uncertain(message.index());
                return call.fail(sdk::status::disconnected, "cannot write to " + path);
            }
        }
        return sdk::status::done;
    }

    std::string line_of(std::string_view text) const {
        std::string line = settings.prefix + std::string{text} + settings.suffix;
        if (settings.shouts)
            for (char& letter : line) letter = static_cast<char>(std::toupper(static_cast<unsigned char>(letter)));
        return line;
    }

    std::string path;
    config settings;
    std::ofstream out;
};

MQB_PLUGIN("surfaced", "0.1.0", "MIT", sdk::offer_endpoint<"surfaced", config, consumer, publisher>, sdk::offer_surface,
           sdk::offer_reloadable);
