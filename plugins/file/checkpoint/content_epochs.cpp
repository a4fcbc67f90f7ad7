#include "content_epochs.hpp"

#include "file_look.hpp"
#include "whole/file_bytes.hpp"

#include <algorithm>
#include <filesystem>
#include <sstream>

namespace mqb::file {

std::optional<std::pair<std::string, known_content>> known_content::parse(std::string_view text) {
    const std::size_t colon = text.find(':');
    std::istringstream numbers{std::string(text.substr(0, colon))};
    known_content content;
    numbers >> content.epoch >> content.size >> content.checksum;
    if (!numbers || colon == std::string_view::npos) return std::nullopt;
    for (open_record record; numbers >> record.number >> record.checksum >> record.epoch;) content.open_records.push_back(record);
    return std::pair(std::string(text.substr(colon + 1)), content);
}

std::string known_content::text(const std::string& path) const {
    std::string numbers = sdk::join(epoch, ' ', size, ' ', checksum);
    for (const open_record& record : open_records) numbers += sdk::join(' ', record.number, ' ', record.checksum, ' ', record.epoch);
    return sdk::join(numbers, " :", path);
}

content_epochs::content_epochs(const sdk::context& context, std::string_view trailer)
    : host_(context.host()), journal_path_(sdk::join(context.directory(), "/contents")), trailer_(trailer) {}

// A damaged journal matches no file, which can repeat records but loses none.
void content_epochs::load() {
    whole::check_write(whole::create_parents(journal_path_, true), journal_path_);
    whole::check_write(journal_.emplace(journal_path_).open(), journal_path_);
    bool is_intact = false;
    try {
        journal_->repair();
        is_intact = journal_->replay([this](std::string_view record, std::string_view /*notation*/) {
            const auto entry = known_content::parse(record);
            if (entry) contents_[entry->first] = entry->second;
            ++records_;
            return entry.has_value();
        });
    } catch (const sdk::failure& error) {
        if (error.answer != sdk::status::bad_config) throw;
    }
    if (!is_intact) {
        host_.warning("'", journal_path_, "' is damaged, so each file counts as a new source");
        contents_ = {{"", {}}};
        compact();
    }
    is_loaded_ = true;
}

std::uint64_t content_epochs::begin_file(const input_file& input, bool is_replaced, std::uint64_t unused_epoch) {
    if (!is_loaded_) load();
    path_ = std::filesystem::absolute(input.path()).lexically_normal();
    known_content& content = contents_[path_];
    const bool is_first = !is_replaced && content.size == 0 && content.epoch == no_epoch && !contents_.contains("");
    read_ = {};
    if (!is_replaced) read_up_to(input, content.size);
    const bool is_same = content.size > 0 && read_.size() == content.size && read_.value() == content.checksum;
    if (!is_same) {
        content = {is_first ? no_epoch : std::max(unused_epoch, content.epoch + 1), 0, 0, {}};
        read_ = {};
    }
    current_ = &content;
    return content.epoch;
}

void content_epochs::read_up_to(const input_file& input, std::uint64_t end) {
    constexpr std::uint64_t piece_bytes = 256U << 10U;
    while (read_.size() < end) {
        const std::string piece = bytes_at(input.descriptor(), read_.size(), std::min(piece_bytes, end - read_.size()));
        if (piece.empty()) return;
        read_.add(piece);
    }
}

void content_epochs::note_read(const input_file& input, std::string_view bytes) {
    const std::uint64_t begin = input.position() - bytes.size();
    const std::string_view lasting = bytes.substr(0, bytes.find_last_not_of(trailer_) + 1);
    if (current_ == nullptr || begin + lasting.size() <= read_.size() || (lasting.empty() && !bytes.empty())) return;
    read_up_to(input, begin);
    if (read_.size() >= begin) read_.add(lasting.substr(read_.size() - begin));
    const bool is_new = current_->size == 0;
    current_->size = read_.size();
    current_->checksum = read_.value();
    save(is_new);
}

void content_epochs::note_open_record(std::uint64_t number, std::string_view payload) {
    constexpr std::size_t max_open_records = 8;  // an older one has been read again, in each of the runs that added the others
    if (current_ == nullptr) return;
    std::vector<known_content::open_record>& records = current_->open_records;
    if (std::ranges::count(records, number, &known_content::open_record::number) > 0) return;
    if (records.size() == max_open_records) records.erase(records.begin());
    records.push_back({number, checksum(payload), current_->epoch});
    save(false);
}

std::uint64_t content_epochs::epoch_of(std::uint64_t number, std::string_view payload, std::uint64_t file_epoch) {
    if (current_ == nullptr) return file_epoch;
    const auto record = std::ranges::find(current_->open_records, number, &known_content::open_record::number);
    if (record == current_->open_records.end()) return file_epoch;
    if (record->checksum == checksum(payload)) return record->epoch;
    host_.warning("file source '", path_, "': record ", number + 1, " was incomplete when an earlier run delivered it, ",
                  "and is now delivered again in full");
    const std::uint64_t epoch = std::max(host_.wall() / 1'000'000, record->epoch + 1);
    *record = {number, checksum(payload), epoch};
    save(true);
    return epoch;
}

// An entry that is out of date after a power failure still identifies the file.
void content_epochs::save(bool syncs) try {
    constexpr std::uint64_t spare_records = 1000;
    if (!journal_ || records_ > 2 * compacted_records_ + spare_records) return compact();
    journal_->add(current_->text(path_));
    journal_->commit(syncs);
    ++records_;
} catch (const sdk::failure& error) {
    current_ = nullptr;
    host_.warning("file source '", path_, "': a later file at this path may be taken for this one: ", error.what());
}

void content_epochs::compact() {
    constexpr std::size_t spare_entries = 500;
    const auto is_deleted = [this](const auto& entry) { return entry.first != path_ && !look_at_path(entry.first); };
    if (contents_.size() > spare_entries && std::erase_if(contents_, is_deleted) > 0) contents_[""] = {};
    std::vector<std::string> records;
    records.reserve(contents_.size());
    for (const auto& [path, content] : contents_) records.push_back(content.text(path));
    whole::replace_journal(journal_, journal_path_, records);
    records_ = records.size();
    compacted_records_ = records_;
}

}  // namespace mqb::file
