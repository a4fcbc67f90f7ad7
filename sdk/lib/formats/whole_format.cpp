#include "whole_format.hpp"

#include <mqb/sdk/utf8.hpp>

namespace mqb::formats {
namespace {

constexpr format_info whole_info{whole_format_name, ".bin", "application/octet-stream", "", false};

class whole_reader final : public reader {
public:
    whole_reader(byte_source& source, read_settings settings, std::uint64_t max_bytes)
        : source_(source), settings_(std::move(settings)), max_bytes_(max_bytes) {}

    bool read(sdk::batch& batch, const batch_limits& limits, std::vector<std::uint64_t>* positions) override {
        if (settings_.position > 0) return true;
        const std::uint64_t size = source_.size().value();
        if (size > max_bytes_) throw undecodable(sdk::join("it has ", size, " bytes, more than max_message_bytes (", max_bytes_, ")"));
        if (!limits.admits(batch, size)) return false;
        const std::span<char> payload(reinterpret_cast<char*>(batch.prepare(size)), size);
        for (std::size_t offset = 0; offset < size;) {
            const std::size_t count = source_.read_at(offset, payload.subspan(offset));
            if (count == 0) throw undecodable("it was truncated while it was read");
            offset += count;
        }
        const std::size_t start = batch.keep(size);
        batch.add_part(start, size).lane(settings_.lane);
        settings_.position = 1;
        if (positions != nullptr) positions->push_back(settings_.position);
        return true;
    }

private:
    byte_source& source_;
    read_settings settings_;
    const std::uint64_t max_bytes_;
};

class whole_format final : public format {
public:
    explicit whole_format(const format_options& settings) : format(whole_info, settings) {}

    std::unique_ptr<reader> open_reader(byte_source& source, read_settings settings) override {
        return std::make_unique<whole_reader>(source, std::move(settings), options().max_record_bytes);
    }
    std::unique_ptr<writer> open_writer(byte_sink& /*sink*/, write_mode /*mode*/) override {
        throw sdk::bad_config("format: `whole` cannot hold several records");
    }
};

}  // namespace

std::unique_ptr<format> make_whole_format(const format_options& settings) { return std::make_unique<whole_format>(settings); }

void check_whole_format(const format_options& settings) {
    const std::string& compression = settings.compression;
    refuse_with_whole(!compression.empty() && compression != "none" && compression != "auto", "compression");
    refuse_with_whole(settings.encryption.has_value(), "encryption");
}

void refuse_with_whole(bool is_set, std::string_view option) {
    if (is_set) throw sdk::bad_config(option, ": does not apply to `format: whole`, where each file is one unchanged payload; remove it");
}

void add_file_name(sdk::added_message message, std::string_view name) {
    if (sdk::is_utf8(name))
        message.text(file_name_key, name);
    else
        message.raw_bytes(file_name_key, name);
}

}  // namespace mqb::formats
