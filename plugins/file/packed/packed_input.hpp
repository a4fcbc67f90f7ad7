// Packed input: the text of a file that is compressed, sealed, or both, and that may still grow.
#pragma once

#include "formats/unpacked_stream.hpp"
#include "input/input_file.hpp"
#include "sealed_blocks.hpp"

namespace mqb::file {

// Reads the file from its first byte. Damage is thrown as undecodable, and other failures as sdk::failure. One thread at a time.
class packed_input final : byte_source {
public:
    packed_input(input_file& file, const config& settings, codec::compression compression);

    // More of the text. 0: nothing now. No value: it advanced without producing text, for example over padding.
    std::optional<std::size_t> read(std::span<char> buffer);
    // Instead of read().
    std::string first_text(std::size_t max_bytes);
    // How much of the text was read.
    std::uint64_t position() const noexcept { return position_; }
    // Nothing will follow: throws where a member or block is cut.
    void end() const;
    // Describes the bytes after the last member, once. Empty if there are none.
    std::string take_garbage_report();

private:
    std::optional<std::uint64_t> size() override { return std::nullopt; }
    std::size_t read_at(std::uint64_t offset, std::span<char> buffer) override;
    bool has_garbage() const noexcept { return stream_.members() != nullptr && stream_.members()->has_garbage(); }
    void wait_inside_member();
    std::uint64_t member_checksum() const;
    [[noreturn]] void start_again(std::string_view reason);

    input_file& file_;
    const std::optional<encryption_config> no_envelope_;
    const std::unique_ptr<sealed_blocks> blocks_;
    unpacked_stream stream_;
    std::uint64_t position_ = 0;
    // The part of a member that was there when reading had to wait. Until more comes, its writer may truncate and rewrite it.
    std::uint64_t wait_begin_ = 0, wait_end_ = 0, wait_checksum_ = 0;
    bool is_abandoned_ = false;
    bool has_reported_garbage_ = false;
    bool has_passed_garbage_ = false;  // all of it that was there
};

}  // namespace mqb::file
