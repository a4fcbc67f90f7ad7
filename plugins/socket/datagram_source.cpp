// Reads a UDP or Unix datagram socket. No record spans two datagrams.
#include "formats/framing/counted_splitter.hpp"
#include "source.hpp"

#include <linux/sock_diag.h>

namespace mqb::sockets {
namespace {

class datagram_source final : public source {
public:
    datagram_source(sdk::host_ref host, const config& settings)
        : source(host, settings), socket_(open_socket(settings)), reader_(host, settings.framing()), buffer_(256 << 10) {}

    int descriptor() const noexcept override { return socket_.get(); }
    bool has_backlog() const noexcept override { return has_datagram_; }
    void report_unread() override {
        constexpr std::uint64_t max_datagrams = 1 << 20;  // the senders may go on
        std::uint64_t count = 0;
        while (count < max_datagrams && ::recv(socket_.get(), nullptr, 0, MSG_TRUNC) >= 0) ++count;
        if (count == 0) return;
        host_.warning("the input stops with ", count, " unread datagrams, which are lost; stop the senders first");
        count_lost(static_cast<std::int64_t>(count));
    }
    void finish() override {
        report_drops();
        source::finish();
    }

    void take(sdk::batch& batch, const formats::batch_limits& limits) override {
        constexpr int max_datagrams = 1024;
        report_drops();
        for (int count = 0; count < max_datagrams; ++count) {
            if (!has_datagram_ && !receive()) return;
            const std::uint32_t first = batch.size();
            const bool is_taken =
                is_one_message() ? take_whole(batch, limits) : reader_.take(batch, limits, formats::stream_state::ended, sender_);
            name_sender(batch, first, sender_);
            has_datagram_ = !is_taken;
            if (has_datagram_) return;
        }
    }

private:
    void count_lost(std::int64_t datagrams) const {
        host_.count("datagrams_dropped", datagrams);
        host_.count("messages_lost", datagrams);
    }

    bool is_one_message() const { return config_.fills_datagram() || size_ > buffer_.size(); }

    bool receive() {
        if (is_finished()) return false;
        sockaddr_storage address{};
        socklen_t address_size = sizeof address;
        const ssize_t size =
            ::recvfrom(socket_.get(), buffer_.data(), buffer_.size(), MSG_TRUNC, reinterpret_cast<sockaddr*>(&address), &address_size);
        if (size < 0) return false;
        size_ = static_cast<std::size_t>(size);
        sender_ = peer_name(address, address_size);
        last_activity_ = clock::now();
        if (!is_one_message()) reader_.append({buffer_.data(), size_});
        return true;
    }

    bool take_whole(sdk::batch& batch, const formats::batch_limits& limits) {
        const std::size_t max_size = std::min<std::size_t>(buffer_.size(), config_.max_record_bytes);
        std::string_view payload(buffer_.data(), std::min(size_, max_size));
        if (!limits.admits(batch, payload.size())) return false;
        if (size_ > max_size) {
            batch.add_broken(payload,
                             sdk::join("a datagram from ", sender_, " has ", size_, " bytes; only the limit of ", max_size, " is kept"));
            host_.count(formats::refused_records_counter, 1);
            return true;
        }
        if (config_.format_name == "syslog") payload = formats::without_syslog_trailer(payload);
        batch.add(payload);
        return true;
    }

    void report_drops() {
        std::array<std::uint32_t, SK_MEMINFO_VARS> counters{};
        socklen_t size = sizeof counters;
        if (::getsockopt(socket_.get(), SOL_SOCKET, SO_MEMINFO, counters.data(), &size) != 0) return;
        const std::uint32_t drops = counters[SK_MEMINFO_DROPS];
        if (drops == drops_) return;
        if (drops_ == 0)
            host_.warning("the kernel has dropped datagrams, which datagrams_dropped counts; raise net.core.rmem_max, or use TCP");
        count_lost(drops - drops_);
        drops_ = drops;
    }

    sdk::unique_fd socket_;
    formats::stream_reader reader_;
    std::vector<char> buffer_;
    std::size_t size_ = 0;  // of the datagram, which may exceed the buffer
    std::string sender_;
    bool has_datagram_ = false;
    std::uint32_t drops_ = 0;
};

}  // namespace

std::unique_ptr<source> open_datagram_source(sdk::host_ref host, const config& settings) {
    return std::make_unique<datagram_source>(host, settings);
}

}  // namespace mqb::sockets
