#include "host/server/admin/credential_mask.hpp"

#include "core/masked_metadata.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

namespace mqb::host {

std::string masked_metadata(std::string_view block) { return core::masked_metadata(block); }

state::letter masked_letter(state::letter record) {
    boost::system::error_code malformed;
    boost::json::value source = boost::json::parse(record.source, malformed);
    if (!source.is_object()) return record;
    for (auto& field : source.get_object()) {
        boost::json::string* const text = field.value().if_string();
        if (text == nullptr) continue;
        const std::string masked = core::masked_value({field.key().data(), field.key().size()}, {text->data(), text->size()});
        text->assign(masked.data(), masked.size());
    }
    record.source = boost::json::serialize(source);
    return record;
}

}  // namespace mqb::host
