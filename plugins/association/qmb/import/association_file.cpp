#include "association_file.hpp"

#include <mqb/base/text_decoding.hpp>
#include <mqb/sdk/broker/destination.hpp>

#include <algorithm>
#include <map>

namespace mqb::association::qmb {

namespace {

using sdk::broker::quoted;

std::vector<std::string_view> columns_of(std::string_view line) {
    constexpr std::string_view blanks = " \t\f\x1a";  // DOS editors end a file with Ctrl-Z
    line = line.substr(0, line.find('!'));
    std::vector<std::string_view> columns;
    for (std::size_t at = line.find_first_not_of(blanks); at != std::string_view::npos; at = line.find_first_not_of(blanks, at))
        at += columns.emplace_back(line.substr(at, line.find_first_of(blanks, at) - at)).size();
    return columns;
}

bool is_letter(std::string_view column, char upper) {
    return column.size() == 1 && (column[0] == upper || column[0] == upper + ('a' - 'A'));
}

void check_queue(std::string_view column, std::string_view name, bool is_in_messageq, std::string_view reply_name) {
    if (const std::string_view fault = fault_of_name(name, is_in_messageq); !fault.empty())
        throw sdk::rejected("the ", column, ' ', quoted(name), ' ', fault);
    if (name == sdk::join(is_in_messageq ? "DMQ_" : "MQS_", reply_name))
        throw sdk::rejected("the ", column, ' ', name, " is the bridge's reply queue; choose another with --reply-name");
}

queue_association association_in(const std::vector<std::string_view>& columns, std::size_t line, std::string_view reply_name) {
    if (columns.size() != 4)
        throw sdk::rejected("expected 4 columns (LSQ name, owner, RSQ name, association), but found ", columns.size(),
                            "; a comment starts with !");
    if (!is_letter(columns[1], 'D') && !is_letter(columns[1], 'M'))
        throw sdk::rejected("the owner is ", quoted(columns[1]), "; use D for MessageQ or M for IBM MQ");
    if (!is_letter(columns[3], 'S') && !is_letter(columns[3], 'D'))
        throw sdk::rejected("the association is ", quoted(columns[3]), "; use S for static or D for dynamic");
    queue_association out{line, std::string(columns[0]), std::string(columns[2]), is_letter(columns[1], 'D'), is_letter(columns[3], 'D')};
    check_queue("LSQ", out.local, out.is_local_in_messageq, reply_name);
    if (out.is_dynamic && (out.remote == "?" || out.remote == "*" || out.remote == "-"))
        out.remote.clear();
    else
        check_queue("RSQ", out.remote, !out.is_local_in_messageq, reply_name);
    return out;
}

}  // namespace

std::string_view fault_of_name(std::string_view name, bool is_in_messageq) {
    const std::string_view signs = is_in_messageq ? "._$-" : "._/%";
    const auto is_legal = [&](char c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || signs.find(c) != std::string_view::npos;
    };
    if (!name.empty() && name.size() <= (is_in_messageq ? 255 : 48) && std::ranges::all_of(name, is_legal)) return {};
    return is_in_messageq ? "is not a MessageQ name: 1 to 255 of A-Z a-z 0-9 . _ $ -"
                          : "is not an IBM MQ name: 1 to 48 of A-Z a-z 0-9 . _ / %";
}

association_file parse_association_file(std::string_view bytes, std::string_view reply_name) {
    const auto text = base::decode_text(bytes);
    if (!text) return {.associations = {}, .errors = {{text.error().line, text.error().problem}}};
    association_file out;
    std::map<std::string, std::size_t> lines_by_name;
    std::string_view rest = *text;
    for (std::size_t line = 1; !rest.empty(); ++line) {
        const std::size_t end = std::min(rest.find_first_of("\r\n"), rest.size());
        const std::vector<std::string_view> columns = columns_of(rest.substr(0, end));
        rest.remove_prefix(std::min(rest.size(), end + (rest.substr(end).starts_with("\r\n") ? 2 : 1)));
        if (columns.empty()) continue;
        try {
            queue_association one = association_in(columns, line, reply_name);
            // A registration names the LSQ without its owner.
            for (const std::string& key :
                 {sdk::join(one.is_local_in_messageq ? "D " : "M ", one.local), sdk::join("dynamic ", one.local)}) {
                if (key.starts_with("dynamic") && !one.is_dynamic) continue;
                if (const auto [first, is_new] = lines_by_name.emplace(key, line); !is_new)
                    throw sdk::rejected("the LSQ ", one.local, " is already defined in line ", first->second);
            }
            out.associations.push_back(std::move(one));
        } catch (const sdk::failure& why) { out.errors.push_back({line, why.what()}); }
    }
    return out;
}

}  // namespace mqb::association::qmb
