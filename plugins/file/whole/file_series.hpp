// Collects messages for a series of files, and confirms them when their file is complete.
#pragma once

#include <map>

#include "destination.hpp"

namespace mqb::file::whole {

// The messages wait in their sends and are encoded only when their file is due. One encoder therefore exists at a time, however
// many files are waiting.
class file_series : public destination {
public:
    void add(const sdk::send_call& call) final;
    void finish() final;
    steady_time deadline() const final;
    void discard() noexcept override { groups_.clear(); }

protected:
    struct record {
        sdk::send_call call;
        std::uint32_t index;

        sdk::message_view message() const noexcept { return call[index]; }
        void confirm() const noexcept {
            if (call.outcome(index).result == MQB_UNSENT) call.done(index);
        }
    };

    explicit file_series(output_context& context) : context_(context) {}

    // Sets the key that the messages of one file share. Returns false after refusing the message.
    virtual bool find_key(const record& entry, std::string& key) = 0;
    // Writes at most one file with leading records. Returns how many have an outcome now, which is at least one.
    virtual std::size_t write_file(const std::string& key, std::span<const record> records) = 0;
    // Continues with the schema of this file. Returns false if it is missing or unreadable.
    bool learn_from(const std::string& path) const;

    output_context& context_;

private:
    struct group {
        std::vector<record> records;
        std::uint64_t payload_bytes = 0;
    };

    std::chrono::milliseconds time_until_due() const;
    bool waits_for_period() const { return context_.settings.rolling.every && !context_.has_end; }
    void assess_silence();
    void write_group(const std::string& key, group& waiting);

    std::map<std::string, group> groups_;
    steady_time due_;
    steady_time last_added_;
    // Not a round number, so that an input that polls is not mistaken for a blocked one.
    std::chrono::milliseconds max_silence_{3300};
    std::optional<steady_time> finished_in_silence_;
    bool has_warned_of_blocking_ = false;
};

}  // namespace mqb::file::whole
