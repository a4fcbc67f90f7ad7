// properties: message handles, and the MQRFH2 in which programs without one put and get properties. Folders have one level here.
#include "session.hpp"

#include <charconv>

namespace mqb::test_mqi {

namespace {

struct property_type {
    MQLONG type;
    std::string_view attribute;
    int size;  // -1: any
};
constexpr property_type types[] = {{MQTYPE_STRING, "", -1},
                                   {MQTYPE_NULL, " xsi:nil='true'", 0},
                                   {MQTYPE_BOOLEAN, " dt='boolean'", 4},
                                   {MQTYPE_BYTE_STRING, " dt='bin.hex'", -1},
                                   {MQTYPE_INT8, " dt='i1'", 1},
                                   {MQTYPE_INT16, " dt='i2'", 2},
                                   {MQTYPE_INT32, " dt='i4'", 4},
                                   {MQTYPE_INT64, " dt='i8'", 8},
                                   {MQTYPE_FLOAT32, " dt='r4'", 4},
                                   {MQTYPE_FLOAT64, " dt='r8'", 8}};

// visit(a number of that type)
std::string with_number(MQLONG type, const auto& visit) {
    switch (type) {
        case MQTYPE_INT8: return visit(std::int8_t{});
        case MQTYPE_INT16: return visit(std::int16_t{});
        case MQTYPE_INT64: return visit(std::int64_t{});
        case MQTYPE_FLOAT32: return visit(float{});
        case MQTYPE_FLOAT64: return visit(double{});
        default: return visit(MQLONG{});
    }
}

std::string written(const property& one) {
    std::string text;
    if (one.type == MQTYPE_STRING || one.type == MQTYPE_NULL) {
        for (const char c : one.value) c == '<' ? text += "&lt;" : c == '&' ? text += "&amp;" : text += c;
        return text;
    }
    if (one.type == MQTYPE_BYTE_STRING) {
        for (const char c : one.value) (text += "0123456789ABCDEF"[c >> 4 & 15]) += "0123456789ABCDEF"[c & 15];
        return text;
    }
    return with_number(one.type, [&](auto number) {
        char digits[32];
        std::memcpy(&number, one.value.data(), sizeof number);
        return std::string(digits, std::to_chars(digits, std::end(digits), number).ptr);
    });
}

std::string value_in(std::string_view text, MQLONG type) {
    std::string value;
    if (type == MQTYPE_STRING || type == MQTYPE_NULL) {
        for (; !text.empty(); text.remove_prefix(text.starts_with("&lt;") ? 4 : text.starts_with("&amp;") ? 5 : 1))
            value += text.starts_with("&lt;") ? '<' : text[0];
        return value;
    }
    if (type == MQTYPE_BYTE_STRING) {
        for (unsigned byte = 0; text.size() >= 2; text.remove_prefix(2))
            std::from_chars(text.data(), text.data() + 2, byte, 16), value += static_cast<char>(byte);
        return value;
    }
    return with_number(type, [&](auto number) {
        demand(std::from_chars(text.data(), text.data() + text.size(), number).ec == std::errc{}, MQRC_RFH_ERROR);
        return std::string(text_at(&number, sizeof number));
    });
}

// Takes it off the front, with the end.
std::string_view up_to(std::string_view& text, char end) {
    const std::size_t at = text.find(end);
    demand(at != text.npos, MQRC_RFH_ERROR);
    return std::exchange(text, text.substr(at + 1)).substr(0, at);
}

bool is_property_name(const std::string& name) {
    for (const char* word : {"NULL", "TRUE", "FALSE", "NOT", "AND", "OR", "BETWEEN", "LIKE", "IN", "IS", "ESCAPE"})
        if (::strcasecmp(name.c_str(), word) == 0) return false;
    for (const char* header : {"JMSCorrelationID", "JMSReplyTo", "JMSType", "JMSXGroupID", "JMSXGroupSeq"})
        if (name == header) return true;
    unsigned char last = '.';
    const auto fits = [&](unsigned char c) {
        return (std::exchange(last, c) != '.' && (c == '.' || std::isdigit(c))) || std::isalpha(c) || c == '_' || c == '$' || c > 127;
    };
    return std::ranges::all_of(name, fits) && last != '.' && !name.starts_with("JMS") && !name.starts_with("Root.") &&
           !name.starts_with("Body.");
}

}  // namespace

std::string folders_of(const std::vector<property>& all) {
    std::map<std::string, std::string> by_folder;
    for (const property& one : all) {
        const std::size_t dot = one.name.find('.');
        const std::string name = one.name.substr(dot + 1), attribute(std::ranges::find(types, one.type, &property_type::type)->attribute);
        by_folder[dot == name.npos ? "usr" : one.name.substr(0, dot)] += '<' + name + attribute + '>' + written(one) + "</" + name + '>';
    }
    std::string folders;
    for (const auto& [name, inside] : by_folder) {
        std::string text = '<' + name + '>' + inside + "</" + name + '>';
        text.resize((text.size() + 3) / 4 * 4, ' ');
        const auto size = static_cast<MQLONG>(text.size());
        folders.append(text_at(&size, sizeof size)).append(text);
    }
    return folders;
}

std::vector<property> properties_in(std::string_view folders) {
    std::vector<property> all;
    for (std::uint32_t size = 0; !folders.empty(); folders.remove_prefix(4 + size)) {
        demand(folders.copy(reinterpret_cast<char*>(&size), 4) == 4 && size % 4 == 0 && size <= folders.size() - 4, MQRC_RFH_ERROR);
        std::string_view text = folders.substr(4, size);
        const auto next_tag = [&] { return up_to(text, '<'), up_to(text, '>'); };
        const std::string folder(next_tag());
        for (std::string_view tag; !(tag = next_tag()).starts_with('/'); up_to(text, '>')) {
            const std::string name(tag.substr(0, tag.find(' ')));
            const auto* const kind = std::ranges::find(types, tag.substr(name.size()), &property_type::attribute);
            demand(kind != std::end(types), MQRC_RFH_ERROR);
            all.push_back({folder == "usr" ? name : folder + '.' + name, kind->type, value_in(up_to(text, '<'), kind->type)});
        }
    }
    return all;
}

void take_rfh2(message& of) {
    while (text_in(of.descriptor.Format) == "MQHRF2") {
        MQRFH2 head;
        demand(of.data.copy(reinterpret_cast<char*>(&head), sizeof head) == sizeof head, MQRC_RFH_ERROR);
        check_head(head, "RFH ", 2, MQRC_RFH_ERROR);
        const auto size = static_cast<std::size_t>(head.StrucLength);
        demand(size >= sizeof head && size <= of.data.size() && head.NameValueCCSID == ccsid_utf8, MQRC_RFH_ERROR);
        of.folders += folders_of(properties_in(of.data.substr(sizeof head, size - sizeof head)));
        of.data.erase(0, size);
        fill(of.descriptor.Format, text_in(head.Format));
        of.descriptor.Encoding = head.Encoding;
        if (head.CodedCharSetId != MQCCSI_INHERIT) of.descriptor.CodedCharSetId = head.CodedCharSetId;
    }
}

void make_rfh2(message& of) {
    if (of.folders.empty()) return;
    MQRFH2 head{.StrucLength = static_cast<MQLONG>(sizeof head + of.folders.size()),
                .Encoding = std::exchange(of.descriptor.Encoding, MQENC_NATIVE),
                .CodedCharSetId = std::exchange(of.descriptor.CodedCharSetId, ccsid_utf8)};
    fill(head.Format, text_in(of.descriptor.Format));
    fill(of.descriptor.Format, "MQHRF2");
    of.data.insert(0, std::string(text_at(&head, sizeof head)) + of.folders);
}

void property_set::set(property one) {
    const auto* const kind = std::ranges::find(types, one.type, &property_type::type);
    demand(!one.name.empty() && one.name.size() <= MQ_MAX_PROPERTY_NAME_LENGTH, MQRC_PROPERTY_NAME_LENGTH_ERR);
    demand(is_property_name(one.name), MQRC_PROPERTY_NAME_ERROR);
    demand(kind != std::end(types), MQRC_PROPERTY_TYPE_ERROR);
    demand(kind->size < 0 || kind->size == std::ssize(one.value), MQRC_BUFFER_LENGTH_ERROR);
    const auto same = std::ranges::find(all, one.name, &property::name);
    (same == all.end() ? all.emplace_back() : *same) = std::move(one);
}

MQLONG property_set::inquire(MQIMPO& options, std::string_view name, MQLONG& type, std::span<char> room, MQLONG& size) {
    check_head(options, "IMPO", 1, MQRC_IMPO_ERROR);
    at_most_one(options.Options, MQIMPO_INQ_NEXT | MQIMPO_INQ_PROP_UNDER_CURSOR);
    cursor = options.Options & MQIMPO_INQ_NEXT ? cursor + 1 : options.Options & MQIMPO_INQ_PROP_UNDER_CURSOR ? cursor : 0;
    while (cursor < all.size() && name != "%" && all[cursor].name != name) ++cursor;
    if (cursor >= all.size()) return MQRC_PROPERTY_NOT_AVAILABLE;
    const property& one = all[cursor];
    MQCHARV& returned = options.ReturnedName;
    returned.VSLength = static_cast<MQLONG>(one.name.size());
    if (returned.VSPtr && one.name.copy(static_cast<char*>(returned.VSPtr), static_cast<std::size_t>(returned.VSBufSize)) < one.name.size())
        return MQRC_PROPERTY_NAME_TOO_BIG;
    type = one.type;
    size = static_cast<MQLONG>(one.value.size());
    return one.value.copy(room.data(), room.size()) < one.value.size() ? MQRC_PROPERTY_VALUE_TOO_BIG : 0;
}

}  // namespace mqb::test_mqi
