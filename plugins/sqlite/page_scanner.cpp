#include "page_scanner.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>

namespace mqb::sqlite {

namespace {

constexpr std::uint64_t log_header_size = 32;
constexpr std::uint64_t frame_header_size = 24;
constexpr std::size_t leaf_header_size = 8;
constexpr std::size_t page_link_size = 4;
constexpr std::size_t overflow_capacity = queue_page_size - page_link_size;

std::uint64_t size_of_file(int file) {
    struct stat about {};
    return ::fstat(file, &about) == 0 ? static_cast<std::uint64_t>(about.st_size) : 0;
}

template <std::size_t Size>
bool read_exactly(int file, std::uint64_t offset, std::array<char, Size>& into) {
    return ::pread(file, into.data(), Size, static_cast<off_t>(offset)) == static_cast<ssize_t>(Size);
}

std::uint64_t frame_offset(std::uint64_t frame) { return log_header_size + frame * (frame_header_size + queue_page_size); }

// Reads from the front of some bytes. Beyond their end it gives zeros, and is no longer valid.
class byte_cursor {
public:
    explicit byte_cursor(std::string_view bytes) : rest_(bytes) {}
    template <std::size_t Size>
    explicit byte_cursor(const std::array<char, Size>& bytes) : rest_(bytes.data(), Size) {}

    std::string_view bytes(std::uint64_t size) {
        if (size > rest_.size()) is_valid_ = false;
        const std::string_view front = rest_.substr(0, size);
        rest_.remove_prefix(front.size());
        return front;
    }
    std::uint64_t big_endian(std::uint64_t size) {
        std::uint64_t value = 0;
        for (const char byte : bytes(size)) value = value << 8U | static_cast<std::uint8_t>(byte);
        return value;
    }
    std::uint32_t word() { return static_cast<std::uint32_t>(big_endian(4)); }
    std::uint64_t varint() {
        std::uint64_t value = 0;
        for (int index = 0; index < 8; ++index) {
            const std::uint64_t byte = big_endian(1);
            value = value << 7U | (byte & 0x7fU);
            if (byte < 0x80) return value;
        }
        return value << 8U | big_endian(1);
    }
    [[nodiscard]] std::size_t left() const { return rest_.size(); }
    [[nodiscard]] bool is_valid() const { return is_valid_; }

private:
    std::string_view rest_;
    bool is_valid_ = true;
};

struct frame_header {
    std::uint32_t page_number = 0;
    bool is_commit = false;
    std::uint64_t salt = 0;  // the same for all frames since the log was last reset
};

frame_header read_frame_header(int log, std::uint64_t frame) {
    std::array<char, frame_header_size> bytes{};
    if (!read_exactly(log, frame_offset(frame), bytes)) return {};
    byte_cursor cursor(bytes);
    frame_header header;
    header.page_number = cursor.word();
    header.is_commit = cursor.word() != 0;
    header.salt = cursor.big_endian(8);
    return header;
}

// The log starts with the current frames, and older ones can follow. Any header can be damaged, so two neighbours must agree.
std::optional<std::uint64_t> current_salt(int log, std::uint64_t frames) {
    std::array<char, 8> in_log_header{};
    std::uint64_t previous = read_exactly(log, 16, in_log_header) ? byte_cursor(in_log_header).big_endian(8) : 0;
    for (std::uint64_t frame = 0; frame < frames; ++frame) {
        const std::uint64_t salt = read_frame_header(log, frame).salt;
        const bool is_blank = salt == 0 || salt == UINT64_MAX;
        if (salt == previous && !is_blank) return salt;
        previous = salt;
    }
    return std::nullopt;
}

// The part of a record that is in its leaf page.
std::uint64_t local_size_of(std::uint64_t record_size) {
    constexpr std::uint64_t max_local = queue_page_size - 35;
    constexpr std::uint64_t min_local = (queue_page_size - 12) * 32 / 255 - 23;
    if (record_size <= max_local) return record_size;
    const std::uint64_t remainder = min_local + (record_size - min_local) % overflow_capacity;
    return remainder <= max_local ? remainder : min_local;
}

// The serial types of a record's columns.
struct record_layout {
    enum column : std::uint8_t { number, tree, id, metadata, is_null, payload, checksum, count };
    static constexpr std::uint64_t null_type = 0;
    static constexpr std::uint64_t one_type = 9;

    std::uint64_t header_size = 0;
    std::array<std::uint64_t, count> types{};

    [[nodiscard]] std::uint64_t size_of(std::size_t index) const {
        constexpr std::array<std::uint64_t, 12> fixed_sizes{0, 1, 2, 3, 4, 6, 8, 8, 0, 0, 0, 0};
        const std::uint64_t type = types.at(index);
        return type < fixed_sizes.size() ? fixed_sizes.at(type) : (type - fixed_sizes.size()) / 2;
    }
};

// Empty unless the header is that of a message with this size.
std::optional<record_layout> read_layout(std::string_view start, std::uint64_t record_size) {
    record_layout layout;
    byte_cursor cursor(start);
    layout.header_size = cursor.varint();
    std::uint64_t total = layout.header_size;
    std::size_t columns = 0;
    for (; columns < record_layout::count && start.size() - cursor.left() < layout.header_size; ++columns) {
        layout.types.at(columns) = cursor.varint();
        if (layout.size_of(columns) > record_size) return std::nullopt;
        total += layout.size_of(columns);
    }
    const bool is_whole = cursor.is_valid() && start.size() - cursor.left() == layout.header_size && total == record_size;
    if (!is_whole || columns <= record_layout::payload) return std::nullopt;
    if (layout.types[record_layout::number] != record_layout::null_type) return std::nullopt;
    return layout;
}

stored_message decode_message(std::uint64_t number, const record_layout& layout, std::string_view record) {
    byte_cursor cursor(record.substr(layout.header_size));
    const auto integer = [&](record_layout::column index) -> std::uint64_t {
        return layout.types.at(index) == record_layout::one_type ? 1 : cursor.big_endian(layout.size_of(index));
    };
    stored_message message;
    message.number = number;
    message.tree = cursor.bytes(layout.size_of(record_layout::tree));
    message.id = cursor.bytes(layout.size_of(record_layout::id));
    message.metadata = cursor.bytes(layout.size_of(record_layout::metadata));
    message.is_null = integer(record_layout::is_null) != 0;
    message.payload = cursor.bytes(layout.size_of(record_layout::payload));
    if (layout.types[record_layout::checksum] != record_layout::null_type) message.stored_checksum = integer(record_layout::checksum);
    return message;
}

}  // namespace

page_scanner::page_scanner(int database, int log)
    : database_(database), log_(log), page_count_(static_cast<std::uint32_t>(size_of_file(database) / queue_page_size)) {
    index_log();
}

void page_scanner::index_log() {
    const std::uint64_t frames = (std::max(size_of_file(log_), log_header_size) - log_header_size) / (frame_header_size + queue_page_size);
    const std::optional<std::uint64_t> salt = current_salt(log_, frames);
    for (auto end = static_cast<std::uint32_t>(frames); end > 0; --end) {
        const frame_header header = read_frame_header(log_, end - 1);
        if (header.salt != salt) continue;
        if (frame_count_ == 0 && header.is_commit) frame_count_ = end;
        if (frame_count_ != 0) newest_images_.try_emplace(header.page_number, frame_count_ - end);
    }
}

bool page_scanner::read_image(std::uint32_t image, page& into) const {
    if (image < frame_count_) return read_exactly(log_, frame_offset(frame_count_ - 1 - image) + frame_header_size, into);
    return read_exactly(database_, std::uint64_t{image - frame_count_} * queue_page_size, into);
}

// Loads the image into leaf_. It has no cells unless it is a leaf of a table.
std::uint32_t page_scanner::cell_count(std::uint32_t image) {
    constexpr std::uint64_t table_leaf_type = 13;
    constexpr std::uint64_t max_cells = (queue_page_size - leaf_header_size) / 2;
    if (leaf_image_ != image && !read_image(image, leaf_)) leaf_.fill(0);
    leaf_image_ = image;
    byte_cursor header(leaf_);
    if (header.big_endian(1) != table_leaf_type) return 0;
    header.bytes(2);  // the first free block
    return static_cast<std::uint32_t>(std::min(header.big_endian(2), max_cells));
}

bool page_scanner::append_overflow(std::uint32_t page_number, std::uint64_t record_size) {
    page overflow{};
    while (record_.size() < record_size) {
        if (page_number == 0) return false;
        const auto in_log = newest_images_.find(page_number);
        const bool is_in_log = in_log != newest_images_.end();
        if (!is_in_log && page_number > page_count_) return false;
        last_images_.push_back(is_in_log ? in_log->second : frame_count_ + page_number - 1);
        if (!read_image(last_images_.back(), overflow)) return false;
        byte_cursor cursor(overflow);
        page_number = cursor.word();
        record_.append(cursor.bytes(std::min<std::uint64_t>(overflow_capacity, record_size - record_.size())));
    }
    return true;
}

std::optional<stored_message> page_scanner::read(place where) {
    constexpr std::uint64_t max_number = std::uint64_t{1} << 62U;
    if (where.cell >= cell_count(where.image)) return std::nullopt;
    last_images_.assign(1, where.image);
    byte_cursor pointers(leaf_);
    pointers.bytes(leaf_header_size + 2 * std::uint64_t{where.cell});
    byte_cursor cell(leaf_);
    cell.bytes(pointers.big_endian(2));

    const std::uint64_t record_size = cell.varint();
    const std::uint64_t number = cell.varint();
    const std::uint64_t size_of_files = (std::uint64_t{frame_count_} + page_count_) * queue_page_size;
    if (number == 0 || number > max_number || record_size > size_of_files) return std::nullopt;
    record_ = cell.bytes(local_size_of(record_size));
    const std::uint32_t first_overflow = record_.size() < record_size ? cell.word() : 0;
    const std::optional<record_layout> layout = read_layout(record_, record_size);
    if (!cell.is_valid() || !layout || !append_overflow(first_overflow, record_size)) return std::nullopt;

    const stored_message message = decode_message(number, *layout, record_);
    return message.is_intact() ? std::optional(message) : std::nullopt;
}

void page_scanner::scan(const std::function<void(const stored_message&, place)>& visit) {
    for (std::uint32_t image = 0; image < image_count(); ++image) {
        const std::uint32_t cells = cell_count(image);
        for (std::uint32_t cell = 0; cell < cells; ++cell) {
            if (const std::optional<stored_message> message = read({image, cell}))
                visit(*message, {image, cell});
            else
                doubtful_leaves_.insert(image);
        }
    }
}

std::optional<std::uint64_t> page_scanner::offset_in_database(std::uint32_t image) const {
    if (image < frame_count_) return std::nullopt;
    return std::uint64_t{image - frame_count_} * queue_page_size;
}

bool page_scanner::is_index_leaf(std::uint32_t image) const {
    constexpr char index_leaf_type = 10;
    page content{};
    return read_image(image, content) && content.front() == index_leaf_type;
}

}  // namespace mqb::sqlite
