#include "record_decoder.hpp"

#include "types/message_types.hpp"

namespace mqb::splitting {

record_decoder::record_decoder(const sdk::context& context, const config& settings)
    : max_bytes_(settings.decoded_limit()), format_(formats::make_format(context, settings.for_layer(), MQB_SIDE_CONSUMER)) {}

std::string record_decoder::read(std::string_view file, payload::byte_block& storage, std::vector<std::string_view>& records) {
    payload::byte_block decoded;
    std::vector<std::size_t> sizes;
    try {
        std::string error = decode(file, decoded, sizes);
        if (!error.empty()) return error;
    } catch (const formats::undecodable& error) {
        return sdk::join("the payload cannot be read as ", format_->info().name, ": ", error.what());
    } catch (const sdk::failure& error) {
        if (error.answer != sdk::status::bad_config) throw;
        return error.what();
    }
    storage = std::move(decoded);
    records.clear();
    records.reserve(sizes.size());
    std::string_view rest = storage.text();
    for (const std::size_t size : sizes) {
        records.push_back(rest.substr(0, size));
        rest.remove_prefix(size);
    }
    return {};
}

std::string record_decoder::decode(std::string_view file, payload::byte_block& storage, std::vector<std::size_t>& sizes) {
    constexpr std::size_t record_overhead = sizeof(std::size_t) + sizeof(std::string_view);
    const formats::batch_limits limits(1024, 1 << 20);
    formats::memory_source source(file);
    const std::unique_ptr<formats::reader> reader = format_->open_reader(source, {"the payload"});
    types_.clear();
    std::size_t type_bytes = 0;
    for (bool has_ended = false; !has_ended;) {
        const auto batch = batches_.open();
        has_ended = reader->read(*batch, limits);
        for (std::uint32_t i = 0; i < batch->size(); ++i) {
            const sdk::message_view record(&(*batch)[i]);
            if (const auto rejection = record.metadata().get(MQB_META_BROKEN_KEY)) return std::string(rejection->as_text().value());
            const std::string_view notation = types::notation_in(record.metadata());
            if (types_.empty() || types_.rbegin()->second != notation) {
                types_.emplace(sizes.size(), notation);
                type_bytes += notation.size();
            }
            sizes.push_back(record.text().size());
            if (storage.size() + type_bytes + sizes.back() + sizes.size() * record_overhead > max_bytes_)
                return sdk::join("the records of the payload take more than ", max_bytes_, " bytes; raise max_decoded_bytes");
            storage.append(record.text());
        }
    }
    return {};
}

}  // namespace mqb::splitting
