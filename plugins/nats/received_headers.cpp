#include "received_headers.hpp"

#include "message.hpp"

#include <bit>
#include <ranges>
#include <utility>

namespace mqb::nats {

namespace {

using text_list = broker::owned<const char*, std::free>;

// nats.c has no call for the header block. It allocates a received message as one piece, which ends with the subject, the reply subject,
// the block and the payload, each followed by a zero byte. The result is empty if there is no block, or if the layout is another one.
std::string_view header_block(const message& received) {
    const char* const reply = natsMsg_GetReply(received.get());
    const std::string_view previous = reply != nullptr ? reply : natsMsg_GetSubject(received.get());
    const auto start = std::bit_cast<std::uintptr_t>(received.get());
    const auto begin = std::bit_cast<std::uintptr_t>(previous.data()) + previous.size() + 1;
    const auto end = std::bit_cast<std::uintptr_t>(natsMsg_GetData(received.get()));
    if (begin <= start || end <= begin || std::cmp_greater(end - start, size_of(received))) return {};
    const std::string_view block(previous.data() + previous.size() + 1, end - begin);
    return block.starts_with("NATS/1.0") ? block : std::string_view();
}

// The library may have parsed the block already, which replaces each colon and the end of each value with a zero byte.
// The result is empty if a line is not a header of its own.
std::vector<received_header> parse_block(std::string_view block) {
    constexpr std::string_view blanks(" \t\r\0", 4);
    constexpr std::string_view ends_of_name(":\0", 2);
    std::vector<received_header> headers;
    for (const auto characters : block | std::views::split('\n') | std::views::drop(1)) {
        std::string_view line(characters);
        if (line.find_first_not_of(blanks) == std::string_view::npos) continue;
        const std::size_t colon = line.find_first_of(ends_of_name);
        if (colon == std::string_view::npos || blanks.contains(line.front())) return {};
        const std::string_view name = line.substr(0, colon);
        line.remove_prefix(std::min(line.find_first_not_of(blanks, colon + 1), line.size()));
        headers.push_back({name, line.substr(0, line.find_last_not_of(blanks) + 1)});
    }
    return headers;
}

std::vector<received_header> parsed_by_library(const message& from, broker::omissions& left_out) {
    const char** names = nullptr;
    int name_count = 0;
    const natsStatus status = natsMsgHeader_Keys(from.get(), &names, &name_count);
    if (status != NATS_OK && status != NATS_NOT_FOUND) left_out.add("*", reason(status));
    const text_list all_names(names);
    std::vector<received_header> headers;
    for (const char* name : std::span(names, static_cast<std::size_t>(name_count))) {
        const char** values = nullptr;
        int value_count = 0;
        if (natsMsgHeader_Values(from.get(), name, &values, &value_count) != NATS_OK) {
            left_out.add(name, "the client cannot read it");
            continue;
        }
        const text_list all_values(values);
        for (const char* value : std::span(values, static_cast<std::size_t>(value_count))) headers.push_back({name, value});
    }
    return headers;
}

}  // namespace

std::vector<received_header> received_headers(const message& from, broker::omissions& left_out) {
    std::vector<received_header> headers = parse_block(header_block(from));
    // nats.c 3.4 takes the next line for the value of an empty header, and reads no header at all if that one is the last.
    const bool has_empty_value = std::ranges::any_of(headers, [](const received_header& header) { return header.value.empty(); });
    if (!has_empty_value) headers = parsed_by_library(from, left_out);
    std::ranges::stable_sort(headers, {}, &received_header::name);
    return headers;
}

}  // namespace mqb::nats
