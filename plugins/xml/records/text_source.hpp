// Reads a file in blocks whose markup is ASCII. UTF-16 and EBCDIC are converted at once. Other encodings are converted for each record,
// so that an invalid byte rejects only that record.
#pragma once

#include "../encoding.hpp"

#include <mqb/sdk/format.hpp>

namespace mqb::xml {

// The functions throw sdk::rejected.
class text_source {
public:
    text_source(sdk::byte_source file, const std::optional<std::string>& charset);

    // Returns false at the end of the file.
    bool append_block(std::string& text);
    // Takes a part of that text. The result is valid until the next call.
    std::string_view to_utf8(std::string_view text);

private:
    bool read_more();
    std::size_t size_of_whole_characters() const;

    const sdk::byte_source file_;
    transcoder transcoder_;
    std::uint64_t offset_ = 0;
    std::string pending_;  // the bytes before offset_ that no block has taken
    int ccsid_ = ccsid::utf8;
    bool converts_blocks_ = false;
    bool may_be_mislabelled_;  // until some text is not UTF-8
};

}  // namespace mqb::xml
