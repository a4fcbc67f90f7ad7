#include "partial_success.hpp"

#include <protozero/pbf_reader.hpp>

#include <algorithm>

namespace mqb::otel {

partial_success read_partial_success(std::string_view body) try {
    using wire = protozero::pbf_wire_type;
    enum : protozero::pbf_tag_type { partial_success_field = 1, rejected_spans = 1, error_message = 2 };
    constexpr std::size_t max_message_bytes = 300;

    partial_success result;
    protozero::pbf_reader response(body.data(), body.size());
    if (!response.next(partial_success_field, wire::length_delimited)) return result;
    protozero::pbf_reader fields = response.get_message();
    while (fields.next()) {
        if (fields.tag() == rejected_spans && fields.wire_type() == wire::varint)
            result.rejected_spans = std::max<std::int64_t>(fields.get_int64(), 0);
        else if (fields.tag() == error_message && fields.wire_type() == wire::length_delimited)
            result.message = fields.get_string().substr(0, max_message_bytes);
        else
            fields.skip();
    }
    const auto is_unprintable = [](unsigned char byte) { return byte < ' ' || byte > '~'; };
    std::ranges::replace_if(result.message, is_unprintable, ' ');
    return result;
} catch (const protozero::exception&) { return {}; }

}  // namespace mqb::otel
