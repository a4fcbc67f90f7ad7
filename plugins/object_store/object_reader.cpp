#include "object_reader.hpp"

#include "codec/broken.hpp"
#include "formats/intake/file_start.hpp"
#include "formats/intake/time_slice.hpp"

namespace mqb::object_store {

object_reader::object_reader(sdk::host_ref host, const formats::format_options& formats, std::string url,
                             std::function<std::string()> next_chunk)
    : host_(host), formats_(formats), url_(std::move(url)), next_chunk_(std::move(next_chunk)),
      intake_(formats::make_intake(formats, {"object"})) {
    const codec::compression kind = formats.compression == "auto" ? codec::compression_of_name(url_) : formats.packing_of({}).compression;
    if (kind != codec::compression::none) members_.emplace(kind);
}

// An encrypted object is one envelope, which can be authenticated only as a whole.
bool object_reader::next_stored_bytes() {
    std::string bytes = next_chunk_();
    if (bytes.empty()) return false;
    if (formats_.encryption) {
        for (std::string more; !(more = next_chunk_()).empty();) bytes += more;
        std::string opened(bytes.size(), '\0');
        opened.resize(formats_.encryption->opener().open(bytes, opened.data()));
        bytes = std::move(opened);
    }
    stored_ = consumed_ == stored_.size() ? std::move(bytes) : stored_.substr(consumed_) + bytes;
    consumed_ = 0;
    return true;
}

// 0 at the end of the object. No value if stored bytes were consumed without producing text, as padding is.
std::optional<std::size_t> object_reader::decompress(std::span<char> to) {
    for (;;) {
        const std::string_view rest = std::string_view(stored_).substr(consumed_);
        codec::member_reader::progress made;
        if (members_)
            made = members_->read(rest, to);
        else
            made.taken = made.given = rest.copy(to.data(), to.size());
        consumed_ += made.taken;
        if (made.given > 0) return made.given;
        if (members_ && members_->has_garbage()) throw undecodable("it has data after its last compressed member");
        if (made.taken > 0) return std::nullopt;
        if (next_stored_bytes()) continue;
        if (members_ && (!members_->is_between_members() || !rest.empty()))
            throw undecodable("it ends inside a compressed member, so it looks truncated");
        return 0;
    }
}

void object_reader::read_text() {
    constexpr std::size_t max_piece = 1 << 20;
    const std::span<char> room = text_.room();
    std::optional<std::size_t> size;
    try {
        size = decompress(room.first(std::min(room.size(), max_piece)));
    } catch (const codec::broken& error) { throw undecodable(error.what()); }
    if (!size) return;
    is_at_end_ = *size == 0;
    if (is_at_end_ && decoder_.held_back() > 0) host_.warning(url_, ": it ends inside a character, so it looks truncated");
    if (!decoder_.converts()) return text_.filled(*size);
    std::string decoded;
    decoder_.append({room.data(), *size}, decoded);
    text_.append(decoded);
}

bool object_reader::knows_start() {
    if (is_start_known_) return true;
    const formats::file_start start = formats::look_at_start(text_.unread(), is_at_end_, formats_.format, formats_.encoding_kind());
    if (!start.problem.empty()) throw undecodable("it " + start.problem);
    if (!start.known) return false;
    text_.drop(start.skip);
    decoder_ = formats_.decoder(start.encoding);
    if (decoder_.converts()) {
        std::string decoded;
        decoder_.append(text_.unread(), decoded);
        text_.clear();
        text_.append(decoded);
    }
    return is_start_known_ = true;
}

void object_reader::keep_broken(const formats::look& record) {
    broken_.append(text_.unread().substr(record.begin,
                                         std::min<std::size_t>(formats_.max_record_bytes - broken_.size(), record.size - record.earlier)));
    if (!formats::is_broken(record.what)) return;
    const std::string problem = record.what == formats::found::open_quote ? "the object ends inside it, so it looks truncated"
                                : record.what == formats::found::wrong_type
                                    ? intake_->why_wrong()
                                    : sdk::join("it has ", record.size, " bytes, more than max_record_bytes");
    if (intake_->has_lost_boundaries()) throw undecodable(sdk::join("record ", records_ + 1, ": ", problem));
    if (!intake_->knows_columns()) throw undecodable("its header cannot be read: " + problem);
    if (record.what == formats::found::wrong_type && !formats::is_binary(formats_.format))
        broken_.erase(broken_.find_last_not_of("\r\n") + 1);
    sdk::append_as_utf8(sdk::join(url_, ", record ", ++records_, ": ", problem), broken_reason_);
    host_.count("records_refused", 1);
}

void object_reader::report_notices() {
    if (decoder_.take_first_invalid()) host_.warning(url_, ": ", formats::invalid_bytes_warning);
    for (const formats::intake::notice& one : intake_->take_notices())
        one.is_warning ? host_.warning(url_, ": ", one.text) : host_.debug(url_, ": ", one.text);
    if (const std::int64_t rows = intake_->take_lossy_rows(); rows > 0) host_.count(formats::lossy_rows_counter, rows);
}

bool object_reader::read(sdk::batch& to, const sdk::receive_call& call) {
    intake_->begin(to, 0, nullptr);
    for (formats::time_slice slice(host_);;) {
        if (!broken_reason_.empty()) {
            if (!to.takes(call, broken_.size())) return false;
            to.add_broken(std::exchange(broken_, {}), std::exchange(broken_reason_, {}));
        }
        const std::uint32_t before = to.size();
        const formats::look seen = knows_start() ? intake_->take(text_.unread(), is_at_end_, to, call) : formats::look{};
        records_ += to.size() - before;
        report_notices();
        if (seen.what == formats::found::too_much || formats::is_broken(seen.what)) keep_broken(seen);
        decoder_.drop(seen.taken);
        text_.drop(seen.taken);
        if (!broken_reason_.empty()) continue;
        if (seen.what == formats::found::record || is_at_end_) return seen.what != formats::found::record;
        if (!slice.allows_read()) return false;
        read_text();
    }
}

}  // namespace mqb::object_store
