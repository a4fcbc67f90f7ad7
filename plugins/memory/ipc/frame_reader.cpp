#include "frame_reader.hpp"

#include "frame.hpp"
#include "strict_visitor.hpp"

#include <mqb/sdk/message_id.hpp>
#include <mqb/sdk/utf8.hpp>
#include <mqb/sdk/uuid.hpp>

namespace mqb::memory {

// Follows the grammar in frame.hpp. A value that does not fit stops the parser, and the state then names what was expected.
class frame_reader::decoder : public strict_visitor {
public:
    decoder(frame_reader& reader, block& in, std::string_view body) : reader_(reader), in_(in), body_(body) {}

    // Null if the frame is empty or malformed; the latter sets the reader's error.
    counted_parcel decode() {
        std::size_t end = 0;
        msgpack::parse(body_.data(), body_.size(), end, *this);
        std::string& error = reader_.error_;
        if (expected_ == part::end && end != body_.size()) error = "there is something behind its messages";
        if (expected_ != part::end && error.empty()) error = complaint();
        if (expected_ != part::end && made_) error = sdk::join("message ", index_ + 1, " of ", made_->count(), " ", error);
        if (!error.empty() || !made_) return nullptr;
        made_->set_payload_bytes(payload_bytes_);
        return std::move(made_);
    }

    bool start_array(std::uint32_t count) {
        if (expected_ == part::frame) return start_frame(count);
        if (expected_ != part::message || count < 2 || count > 3) return false;
        has_metadata_ = count == 3;
        message_ = &made_->message(index_);
        *message_ = mqb_message{};
        message_->delivery_count = 1;
        return expect(part::id);
    }
    bool visit_positive_integer(std::uint64_t number) {
        if (expected_ != part::id) return false;
        for (int i = 0; i < 8; ++i) message_->id[8 + i] = static_cast<std::uint8_t>(number >> (56 - 8 * i));
        return end_id();
    }
    bool visit_str(const char* text, std::uint32_t size) {
        if (expected_ == part::key) return key_ = {text, size}, expect(part::value);
        if (expected_ != part::id) return visit_bin(text, size);
        if (size != sdk::uuid_text_size || !sdk::get_uuid(text, message_->id))
            std::memcpy(message_->id, sdk::id_from_text({text, size}).data(), sizeof message_->id);
        return end_id();
    }
    bool visit_bin(const char* bytes, std::uint32_t size) {
        if (expected_ == part::value) {
            if (!key_.starts_with("mqb.src.")) reader_.put_entry(key_, {bytes, size});  // the position at the source of the hop before
            return expect(part::key);
        }
        if (expected_ != part::payload) return false;
        // Null data would mean a tombstone, and the library does not promise an address for an empty value.
        message_->payload = {reinterpret_cast<const std::uint8_t*>(size != 0 ? bytes : body_.data()), size, in_.owner()};
        payload_bytes_ += size;
        return has_metadata_ ? expect(part::metadata) : end_message();
    }
    bool start_map(std::uint32_t entries) {
        if (expected_ != part::metadata) return false;
        if (entries > most_entries) return fail("has ", entries, " metadata entries; at most ", most_entries);
        metadata_begin_ = reader_.metadata_.size();
        return expect(part::key);
    }
    bool end_map() {
        const std::size_t size = reader_.metadata_.size() - metadata_begin_;
        if (size > MQB_META_MAX_SIZE) return fail("has ", size, " bytes of metadata; at most ", MQB_META_MAX_SIZE);
        if (size != 0) message_->metadata = {reinterpret_cast<const std::uint8_t*>(metadata_begin_), size, nullptr};
        return end_message();
    }

private:
    enum class part { frame, message, id, payload, metadata, key, value, end };

    const char* complaint() const noexcept {
        switch (expected_) {
            case part::frame: return "it is no array of messages";
            case part::message: return "is no array of id, payload and metadata";
            case part::id: return "has no id";
            case part::payload: return "has no payload";
            case part::metadata: return "has no map of metadata";
            default: return "has metadata that are not texts";
        }
    }
    bool expect(part next) noexcept { return expected_ = next, true; }
    bool fail(const auto&... words) { return reader_.error_ = sdk::join(words...), false; }

    bool start_frame(std::uint32_t count) {
        if (count > most_messages) return fail("it has ", count, " messages; at most ", most_messages);
        // A message has at least three bytes, so the claim is believed only as far as the frame could hold it.
        if (count > (body_.size() - 1) / 3) return fail("it ends before its messages do");
        if (count == 0) return expect(part::end);
        in_.retain();
        made_.reset(parcel::over(in_.owner(), count));
        return expect(part::message);
    }
    bool end_id() {
        if (!sdk::message_view(message_).has_id()) sdk::make_uuid(message_->id);
        return expect(part::payload);
    }
    bool end_message() noexcept { return expect(++index_ == made_->count() ? part::end : part::message); }

    frame_reader& reader_;
    block& in_;
    std::string_view body_, key_;
    counted_parcel made_;
    mqb_message* message_ = nullptr;
    part expected_ = part::frame;
    std::uint32_t index_ = 0;
    bool has_metadata_ = false;
    std::size_t metadata_begin_ = 0;
    std::uint64_t payload_bytes_ = 0;
};

parcel* frame_reader::read(block& in, const std::uint8_t* body, std::size_t size) {
    error_.clear();
    metadata_.clear();
    counted_parcel made = decoder(*this, in, {reinterpret_cast<const char*>(body), size}).decode();
    if (!made || metadata_.empty()) return made.release();
    block* const kept = block::make(metadata_.size());
    std::memcpy(kept->bytes(), metadata_.data(), metadata_.size());
    made->own(kept->owner());
    for (std::uint32_t i = 0; i < made->count(); ++i) {
        mqb_buffer& its = made->message(i).metadata;
        if (its.size) its.data = kept->bytes() + reinterpret_cast<std::uintptr_t>(its.data), its.owner = kept->owner();
    }
    if (metadata_.capacity() > (1u << 20)) metadata_ = std::vector<std::uint8_t>{};
    return made.release();
}

void frame_reader::put_entry(std::string_view key, std::string_view value) {
    if (key.empty() || key.size() > UINT16_MAX || value.size() > MQB_META_MAX_SIZE || !sdk::is_utf8(key)) return void(++left_out_);
    const std::size_t at = metadata_.size();
    metadata_.resize(at + 8 + key.size() + value.size());
    sdk::detail::write_entry(metadata_.data() + at, sdk::is_utf8(value) ? MQB_META_TEXT : MQB_META_BYTES, key, value);
}

}  // namespace mqb::memory
