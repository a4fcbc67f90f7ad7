#include "frame_writer.hpp"

#include "frame.hpp"

#include <mqb/sdk/message_id.hpp>
#include <mqb/sdk/metadata_text.hpp>
#include <mqb/sdk/uuid.hpp>

#include <msgpack/pack.hpp>

#include <algorithm>
#include <cstring>

namespace mqb::memory {

void byte_store::grow(std::size_t more) {
    const std::size_t larger = std::max(capacity_ * 2, size_ + more);
    std::unique_ptr<std::uint8_t[]> moved(new std::uint8_t[larger]);
    if (size_) std::memcpy(moved.get(), bytes_.get(), size_);
    bytes_ = std::move(moved);
    capacity_ = larger;
}

std::size_t framed_send::gather(std::size_t offset, std::span<iovec> pieces) const noexcept {
    auto next = std::ranges::upper_bound(borrowed, offset, {}, &borrowed_payload::end);
    std::size_t count = 0;
    for (; count < pieces.size() && offset < size(); ++count) {
        sdk::byte_view piece;
        if (next == borrowed.end()) {
            piece = sdk::byte_view(bytes.data(), bytes.size()).last(size() - offset);
        } else if (offset < next->offset) {
            piece = sdk::byte_view(bytes.data(), next->copied_before).last(next->offset - offset);
        } else {
            piece = next->bytes.subspan(offset - next->offset);
            ++next;
        }
        pieces[count] = {const_cast<std::uint8_t*>(piece.data()), piece.size()};
        offset += piece.size();
    }
    return count;
}

namespace {

// A stream for msgpack::packer over memory that is known to be large enough.
struct prepared_bytes {
    std::uint8_t* at;
    void write(const char* from, std::size_t size) noexcept {
        if (size != 0) std::memcpy(at, from, size);
        at += size;
    }
};

void pack_text(msgpack::packer<prepared_bytes>& to, std::string_view text) {
    const auto size = static_cast<std::uint32_t>(text.size());
    to.pack_str(size).pack_str_body(text.data(), size);
}

constexpr std::size_t longest_head = 5;
constexpr std::size_t min_borrowed_size = 2 << 10;  // a smaller payload is cheaper to copy than to write as a piece of its own
constexpr std::string_view tombstone = "mqb.kafka.tombstone";

// The values as text. A repeated key is written each time, and a reader of maps keeps the last. Private types and positions stay here.
struct text_entries {
    std::vector<std::pair<std::string_view, std::string>> all;

    void read(const sdk::message_view& message) {
        all.clear();
        for (const sdk::metadata_entry& entry : message.metadata()) {
            if (entry.key().starts_with("mqb.src.") || entry.type() >= 128) continue;
            all.emplace_back(entry.key(), sdk::text_form(entry));
        }
        if (message.is_null()) {
            std::erase_if(all, [](const auto& one) { return one.first == tombstone; });
            all.emplace_back(tombstone, "true");
        }
    }
    std::size_t size() const {
        std::size_t total = 0;
        for (const auto& [key, value] : all) total += 2 * longest_head + key.size() + value.size();
        return total;
    }
};

class writer {
public:
    writer(const sdk::send_call& call, framed_send& to) : call_(call), to_(to), ids_(call.size()) {}

    void run() {
        for (std::uint32_t i = 0; i < call_.size(); ++i) add(i);
        end_frame(call_.size());
    }

private:
    void add(std::uint32_t index) {
        const sdk::message_view message = call_[index];
        const bool has_entries = !message.metadata().empty() || message.is_null();
        std::size_t most = 1 + 2 + sdk::uuid_text_size + longest_head + message.payload().size() + longest_head;
        if (has_entries) {
            entries_.read(message);
            most += entries_.size();
        }
        if (most > longest_frame - 2 * longest_head)
            return refuse(index, sdk::join("a message of ", most, " bytes exceeds the frame limit of ", longest_frame));
        if (has_entries && entries_.all.size() > most_entries)
            return refuse(index, sdk::join(entries_.all.size(), " metadata entries exceed the limit of ", most_entries));
        if (is_open_ && (to_.size() - frame_offset_ + most > longest_frame || count_ == most_messages)) end_frame(index);
        if (!is_open_) begin_frame(index);
        const bool is_borrowed = message.payload().size() >= min_borrowed_size;
        std::uint8_t* const from = to_.bytes.prepare(is_borrowed ? most - message.payload().size() : most);
        prepared_bytes out{from};
        msgpack::packer<prepared_bytes> packer(out);
        const bool has_map = has_entries && !entries_.all.empty();
        std::uint8_t made[16];
        if (!message.has_id()) ids_.make(made);
        packer.pack_array(has_map ? 3 : 2).pack_str(sdk::uuid_text_size);
        sdk::put_uuid(reinterpret_cast<char*>(out.at), message.has_id() ? message.id().data() : made);
        out.at += sdk::uuid_text_size;
        const auto payload_size = static_cast<std::uint32_t>(message.text().size());
        packer.pack_bin(payload_size);
        if (is_borrowed) {
            const auto header_size = static_cast<std::size_t>(out.at - from);
            to_.borrowed.push_back({to_.size() + header_size, to_.bytes.size() + header_size, message.payload()});
        } else {
            packer.pack_bin_body(message.text().data(), payload_size);
        }
        if (has_map) {
            packer.pack_map(static_cast<std::uint32_t>(entries_.all.size()));
            for (const auto& [key, value] : entries_.all) pack_text(packer, key), pack_text(packer, value);
        }
        to_.bytes.keep(static_cast<std::size_t>(out.at - from));
        ++count_;
    }
    void refuse(std::uint32_t index, const std::string& why) {
        call_.refused(index, why);
        to_.refused.push_back(index);
    }
    // The number of messages is written when it is known, into the room that the most of them would need.
    void begin_frame(std::uint32_t index) {
        begin_ = to_.bytes.size();
        frame_offset_ = to_.size();
        first_ = index;
        count_ = 0;
        is_open_ = true;
        head_ = call_.size() - index < 16 ? 1 : call_.size() - index <= UINT16_MAX ? 3 : 5;
        to_.bytes.prepare(length_size + head_);
        to_.bytes.keep(length_size + head_);
    }
    void end_frame(std::uint32_t behind) {
        if (!is_open_) return;
        is_open_ = false;
        std::uint8_t* const begin = to_.bytes.data() + begin_;
        put_array_header(begin + length_size, head_, count_);
        put_length(begin, static_cast<std::uint32_t>(to_.size() - frame_offset_ - length_size));
        to_.parts.push_back({to_.size(), first_, behind});
    }

    const sdk::send_call& call_;
    framed_send& to_;
    sdk::uuid_range ids_;
    text_entries entries_;
    std::size_t begin_ = 0, head_ = 0;
    std::size_t frame_offset_ = 0;  // like begin_, but counting the borrowed payloads
    std::uint32_t first_ = 0, count_ = 0;
    bool is_open_ = false;
};

}  // namespace

void write_frames(const sdk::send_call& call, framed_send& to) {
    to.clear();
    writer(call, to).run();
}

}  // namespace mqb::memory
