// What an input reads: connections or datagrams.
#pragma once

#include "formats/framing/stream_reader.hpp"
#include "opening.hpp"

namespace mqb::sockets {

using clock = sdk::broker::clock;

// It reads only inside take(), so a slow route leaves the data in the kernel. The configuration outlives it. Threads: one.
class source {
public:
    source(sdk::host_ref host, const config& settings) : host_(host), config_(settings) {}
    virtual ~source() = default;

    virtual int descriptor() const noexcept = 0;
    // Does not wait, and throws only while the batch is empty.
    virtual void take(sdk::batch& batch, const formats::batch_limits& limits) = 0;
    // Whether take() has work that the descriptor does not show.
    virtual bool has_backlog() const noexcept = 0;
    // At a stop: reports the data that is still in the kernel as lost.
    virtual void report_unread() = 0;
    // Reads nothing more. What has been read becomes the backlog.
    virtual void finish() { is_finished_ = true; }

    bool is_finished() const noexcept { return is_finished_; }
    clock::duration idle_time() const noexcept { return clock::now() - last_activity_; }

protected:
    void name_sender(sdk::batch& batch, std::uint32_t first, std::string_view sender) const {
        if (!config_.source_metadata) return;
        for (std::uint32_t index = first; index < batch.size(); ++index)
            sdk::added_message(batch, index).text("mqb.src.socket_peer", sender);
    }

    sdk::host_ref host_;
    const config& config_;
    clock::time_point last_activity_ = clock::now();

private:
    bool is_finished_ = false;
};

std::unique_ptr<source> open_stream_source(sdk::host_ref host, const config& settings);
std::unique_ptr<source> open_datagram_source(sdk::host_ref host, const config& settings);

}  // namespace mqb::sockets
