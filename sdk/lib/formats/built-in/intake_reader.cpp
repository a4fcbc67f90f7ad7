#include "intake_reader.hpp"

#include <mqb/sdk/batch_pool.hpp>
#include <mqb/sdk/utf8.hpp>

#include "formats/intake/file_start.hpp"

namespace mqb::formats {

intake_reader::intake_reader(sdk::host_ref host, const format& owner, recent_warnings& warnings, byte_source& source,
                             read_settings settings)
    : host_(host), warnings_(warnings), options_(owner.options()), settings_(std::move(settings)),
      plain_source_(owner.packing_of(settings_.name).is_plain() ? &source : nullptr),
      stream_(source, owner.packing_of(settings_.name).compression, options_.encryption), intake_(make_intake(options_, {})) {}

bool intake_reader::read(sdk::batch& batch, const batch_limits& limits, std::vector<std::uint64_t>* positions) {
    time_slice slice(host_);
    if (is_skipping()) skip(slice);
    if (is_skipping()) return false;
    // The source is complete, so the result must not depend on whether the route drains.
    return fill(batch, {limits.max_messages, limits.max_bytes}, slice, positions);
}

void intake_reader::skip(time_slice& slice) {
    constexpr std::uint64_t max_messages = 4096;
    sdk::batch_pool<> pool;
    while (is_skipping() && !slice.has_expired()) {
        const auto count = static_cast<std::uint32_t>(std::min(settings_.position - records_, max_messages));
        const bool has_ended = fill(*pool.open(), {count, block::usual}, slice, nullptr);
        if (has_ended && is_skipping())
            throw undecodable(sdk::join("it has ", records_, " records, but ", settings_.position, " were read from it before"));
    }
}

bool intake_reader::fill(sdk::batch& batch, const batch_limits& limits, time_slice& slice, std::vector<std::uint64_t>* positions) {
    intake_->begin(batch, settings_.lane, nullptr);
    for (;;) {
        if (!rejection_.empty()) {
            if (!limits.admits(batch, malformed_.size())) return false;
            batch.add_broken(std::exchange(malformed_, {}), std::exchange(rejection_, {})).lane(settings_.lane);
            if (!is_skipping()) host_.count(refused_records_counter, 1);
            count_records(1, positions);
        }
        const std::uint32_t size_before = batch.size();
        look result;
        if (knows_start()) result = intake_->take(text_.unread(), is_at_end_, batch, limits);
        report_notices();
        count_records(batch.size() - size_before, positions);
        if (result.what == found::too_much || is_broken(result.what)) keep_malformed(result);
        decoder_.drop(result.taken);
        text_.drop(result.taken);
        if (!rejection_.empty()) continue;
        if (result.what == found::record) return false;
        if (is_at_end_) return true;
        if (!slice.allows_read()) return false;
        read_text();
    }
}

void intake_reader::count_records(std::uint32_t count, std::vector<std::uint64_t>* positions) {
    if (positions) {
        for (std::uint32_t i = 0; i < count; ++i) positions->push_back(records_ + i + 1);
    }
    records_ += count;
}

void intake_reader::read_text() {
    constexpr std::size_t max_piece = 1 << 20;
    const std::span<char> room = text_.room();
    const std::optional<std::size_t> size = stream_.read(room.first(std::min(room.size(), max_piece)));
    if (!size) return;
    is_at_end_ = *size == 0;
    if (is_at_end_ && decoder_.held_back() > 0) warn("it ends inside a character, so it looks truncated");
    if (!decoder_.converts()) {
        text_.filled(*size);
        return;
    }
    std::string decoded;
    decoder_.append({room.data(), *size}, decoded);
    text_.append(decoded);
}

bool intake_reader::knows_start() {
    if (is_start_known_) return true;
    const file_start start = look_at_start(text_.unread(), is_at_end_, options_.format, options_.encoding_kind());
    if (!start.problem.empty()) throw undecodable("it " + start.problem);
    if (!start.known) return false;
    check_size();
    text_.drop(start.skip);
    decoder_ = options_.decoder(start.encoding);
    if (decoder_.converts()) {
        std::string decoded;
        decoder_.append(text_.unread(), decoded);
        text_.clear();
        text_.append(decoded);
    }
    is_start_known_ = true;
    return true;
}

void intake_reader::check_size() {
    if (!options_.record_bytes || plain_source_ == nullptr) return;
    const std::string problem = options_.frame()->size_problem(plain_source_->size().value_or(0));
    if (problem.empty()) return;
    if (options_.refuses_wrong_size()) throw undecodable(problem + ", or set `on_wrong_size: warn`");
    warn(problem);
}

std::string intake_reader::problem_of(const look& record) const {
    if (record.what == found::open_quote) return "the data ends inside it, so it looks truncated";
    if (record.what == found::wrong_type) return intake_->why_wrong();
    return sdk::join("it has ", record.size, " bytes, more than max_record_bytes");
}

void intake_reader::keep_malformed(const look& record) {
    const std::size_t room = options_.max_record_bytes - malformed_.size();
    malformed_.append(text_.unread().substr(record.begin, std::min(room, record.size - record.earlier)));
    if (!is_broken(record.what)) return;
    const std::string problem = problem_of(record);
    if (intake_->has_lost_boundaries()) throw undecodable(sdk::join("record ", records_ + 1, ": ", problem));
    if (!intake_->knows_columns()) throw undecodable("its header cannot be read: " + problem);
    if (record.what == found::wrong_type && !is_binary(options_.format)) malformed_.erase(malformed_.find_last_not_of("\r\n") + 1);
    sdk::append_as_utf8(sdk::join(settings_.name, ", record ", records_ + 1, ": ", problem), rejection_);
}

void intake_reader::report_notices() {
    if (decoder_.take_first_invalid()) warn(invalid_bytes_warning);
    for (const intake::notice& notice : intake_->take_notices()) {
        if (notice.is_warning)
            warn(notice.text);
        else
            host_.debug(settings_.name, ": ", notice.text);
    }
    const std::int64_t rows = intake_->take_lossy_rows();
    if (rows > 0 && !is_skipping()) host_.count(lossy_rows_counter, rows);
}

void intake_reader::warn(std::string_view text) {
    const std::string line = sdk::join(settings_.name, ": ", text);
    if (warnings_.is_new(line)) host_.warning(line);
}

}  // namespace mqb::formats
