// dlq_text: dead letters for people.
#pragma once

#include "host/state/letter.hpp"
#include "host/state/letter_json.hpp"
#include "host/tools/common/terminal.hpp"

#include <cstdint>
#include <ostream>
#include <string>
#include <string_view>
#include <vector>

namespace mqb::host {

// A table in parts, each a page of letters; the columns get their widths from the first page.
class letter_table {
public:
    letter_table(std::ostream& to, text_style style, state::text_filter clean, std::uint64_t now_ns)
        : to_(to), style_(style), clean_(std::move(clean)), now_(now_ns) {}
    void add(const std::vector<state::letter>& page);

private:
    using row = std::vector<std::string>;
    [[nodiscard]] row cells(const state::letter& l) const;
    void put(const row& cells, std::string_view colour);

    std::ostream& to_;
    text_style style_;
    state::text_filter clean_;
    std::uint64_t now_;
    std::vector<std::size_t> widths_;
};

void print_letter(std::ostream& to, const state::letter& l, const state::letter_content& content, const state::text_filter& clean,
                  std::uint64_t now_ns);
// The rest of print_letter from the source on. It begins by ending the current line.
void print_content(std::ostream& to, const state::letter& l, const state::letter_content& content, const state::text_filter& clean);

}  // namespace mqb::host
