// @NAME@: an input whose queue is a directory, with one message in each *.job file. Replace the file I/O with your client library.
#include <mqb/simple.hpp>

#include <filesystem>
#include <fstream>
#include <set>

namespace fs = std::filesystem;
namespace sdk = mqb::sdk;

struct config {
    std::string path;

    static constexpr auto about = sdk::about("Reads the jobs in a directory.").reads_queue();
    static constexpr auto options() {
        return sdk::options(sdk::option("path", &config::path).required().uri_path().example("jobs").doc("The directory to read."));
    }
};

// At least once, with a file's path as its receipt. If the source takes no acknowledgements, remove that type, ack and give_back.
struct input : sdk::simple_input<config, fs::path> {
    using simple_input::simple_input;

    // The host calls this again after each lost connection.
    void connect() override {
        if (!fs::is_directory(settings().path)) throw sdk::bad_config("path: ", settings().path, " is not a directory");
        waiting.clear();
        taken.clear();
    }

    std::optional<delivery> next(std::chrono::milliseconds /*wait*/) override {
        if (waiting.empty())
            for (const fs::path& path : fs::directory_iterator(settings().path))
                if (path.extension() == ".job" && !taken.contains(path)) waiting.insert(path);
        if (waiting.empty()) return std::nullopt;

        const fs::path& path = *taken.insert(waiting.extract(waiting.begin())).position;
        std::string payload(fs::file_size(path), '\0');
        if (!std::ifstream(path).read(payload.data(), std::ssize(payload))) throw sdk::disconnected("cannot read ", path.string());
        return delivery{.payload = std::move(payload), .receipt = path};
    }

    void ack(fs::path& receipt) override {
        fs::remove(receipt);
        taken.erase(receipt);
    }

    void give_back(fs::path& receipt) override { waiting.insert(taken.extract(receipt)); }

    std::set<fs::path> waiting, taken;
};

// Remove offer_reloadable if the plugin gets global data that must outlive its routes.
MQB_PLUGIN("@NAME@", "0.1.0", "MIT", sdk::offer_endpoint<"@NAME@", config, input, sdk::none>, sdk::offer_reloadable);
