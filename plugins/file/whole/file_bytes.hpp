// Connects the readers and writers of the format layer to local files.
#pragma once

#include <functional>

#include "codec/compressor.hpp"
#include "format_layer.hpp"
#include "formats/format.hpp"

namespace mqb::file::whole {

// Throws sdk::failure unless `error` is 0. The failure is retryable if the error may pass, as that of a full disk does.
void check_write(int error, std::string_view path);
// `.NAME` with the suffix, in the same directory. Patterns and query engines skip such names.
std::string hidden_beside(const std::string& path, std::string_view suffix);
// Creates the missing directories of a file's path. Returns 0 or errno.
int create_parents(const std::string& path, bool syncs);
// Creates a private directory under TMPDIR.
std::string create_temporary_directory();

// Borrows the descriptor.
class file_source final : public byte_source {
public:
    file_source(int descriptor, std::uint64_t size) noexcept : descriptor_(descriptor), size_(size) {}

    std::optional<std::uint64_t> size() override { return size_; }
    std::size_t read_at(std::uint64_t offset, std::span<char> buffer) override;

private:
    int descriptor_;
    std::uint64_t size_;
};

// The writer of one file, with a buffer and the file's outer compression.
class file_encoder final : byte_sink, codec::sink {
public:
    // Returns 0 or errno.
    using write_function = std::function<int(std::string_view)>;

    file_encoder(format& file_format, std::string path, write_function output, write_mode mode = write_mode::one_of_many);

    append_result append(const sdk::message_view& message) { return writer_->append(message); }
    append_result append(std::string_view payload, std::string_view notation) { return writer_->append_typed(payload, notation); }
    void finish();

private:
    void write(std::string_view bytes) override;
    int take(std::string_view bytes) override { return output_(bytes); }
    void pass_on(std::string_view bytes, bool is_last);

    std::string path_;
    write_function output_;
    std::unique_ptr<codec::compressor> compressor_;
    std::string buffer_;
    std::unique_ptr<writer> writer_;
};

file_encoder::write_function write_to(int descriptor);

}  // namespace mqb::file::whole
