#include "content_coding.hpp"

#include "codec/broken.hpp"
#include "net/headers.hpp"

namespace mqb::http {

std::optional<codec::compression> coding_named(std::string_view name) noexcept {
    if (name.empty() || net::equals_ignoring_case(name, "identity")) return codec::compression::none;
    if (net::equals_ignoring_case(name, "x-gzip")) return codec::compression::gzip;
    for (const auto kind : {codec::compression::gzip, codec::compression::zstd, codec::compression::lz4})
        if (net::equals_ignoring_case(name, codec::name_of(kind))) return kind;
    return std::nullopt;
}

codec::compression preferred_coding(std::string_view accepted) noexcept {
    codec::compression best = codec::compression::none;
    while (!accepted.empty()) {
        std::string_view element = net::pop_element(accepted);
        const std::string_view name = net::pop_element(element, ';'), weight = net::trim_spaces(element);
        if (weight.starts_with("q=0") && weight.find_first_not_of("q=0.") == std::string_view::npos) continue;
        const auto kind = coding_named(name == "*" ? "gzip" : name).value_or(codec::compression::none);
        if (best == codec::compression::none || kind == codec::compression::zstd) best = kind;
    }
    return best;
}

std::string body_encoder::compress(codec::compression kind, std::string_view body) {
    struct collector final : codec::sink {  // NOLINT(cppcoreguidelines-virtual-class-destructor): the class is final
        int take(std::string_view piece) override { return bytes += piece, 0; }
        std::string bytes;
    } result;
    std::unique_ptr<codec::compressor>& compressor = compressors_.at(static_cast<std::size_t>(kind));
    if (!compressor) compressor = codec::make_compressor(kind);
    compressor->begin();
    if (compressor->add(body, true, result) != 0) throw std::runtime_error("the body cannot be compressed");
    return std::move(result.bytes);
}

body_decoder::body_decoder(codec::compression kind) : reader_(kind) {
    constexpr int http_window_bits = 23;  // RFC 9659
    reader_.limit_window(http_window_bits);
}

bool body_decoder::read(std::string_view& from, std::string& to, std::size_t most) {
    std::array<char, 16384> piece;
    while (most > 0) {
        const auto [taken, given] = reader_.read(from, {piece.data(), std::min(most, piece.size())});
        if (taken == 0 && given == 0) return false;
        from.remove_prefix(taken);
        to.append(piece.data(), given);
        most -= given;
    }
    return true;
}

void body_decoder::check_end(std::string_view rest) const {
    if (!rest.empty() || !reader_.is_between_members()) throw codec::broken("it is truncated");
    if (reader_.has_garbage()) throw codec::broken("other data follows its end");
}

}  // namespace mqb::http
