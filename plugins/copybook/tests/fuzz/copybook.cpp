// The input is an option byte, a copybook, `~` and a payload. A record must give valid JSON, and whatever is written must be readable.
#include "tests/fuzz/check.hpp"

#include "copybook/decoder.hpp"
#include "copybook/encoder.hpp"

namespace {

using namespace mqb::copybook;

std::optional<std::string> converted(mqb::conversion::converter& converter, std::string_view payload) try {
    std::string result;
    converter.convert(payload, result);
    return result;
} catch (const mqb::sdk::failure&) { return std::nullopt; }

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    if (size == 0) return 0;
    const std::string_view input(reinterpret_cast<const char*>(data) + 1, size - 1);
    const std::string_view source = input.substr(0, input.find('~'));
    const std::string_view payload = input.substr(std::min(input.size(), source.size() + 1));
    record_settings settings;
    settings.dialect = (data[0] & 1) != 0 ? compiler::gnucobol : compiler::ibm;
    settings.blank_as_null = (data[0] & 2) != 0;
    settings.pad_short_records = settings.blank_as_null;
    settings.padded_numbers = settings.blank_as_null;
    settings.source_types = true;
    settings.decimal_comma = (data[0] & 8) != 0;
    if ((data[0] & 4) != 0) settings.variants = {{"B", "IS-B", {}}, {"A", {}, {}}};
    try {
        if (layout(source, settings).root().size > 1024) return 0;
        decoder reader(source, settings);
        encoder writer(source, settings);
        const std::string record = converted(writer, payload).value_or(std::string(payload));
        const std::optional<std::string> json = converted(reader, record);
        if (!json) return 0;
        check(mqb::sdk::parse_json(*json, {.values = SIZE_MAX, .depth = 200}).is(mqb::sdk::json_kind::object));
        // A rule or a counter can depend on filler, which the JSON does not have.
        const std::optional<std::string> rewritten = converted(writer, *json);
        if (rewritten && settings.variants.empty()) check(converted(reader, *rewritten).has_value());
    } catch (const source_error&) {
    } catch (const mqb::sdk::failure&) {}
    return 0;
}
