// Reads the input as a document, as a key and as each kind of response. An accepted document is one object on one line.
#include "tests/fuzz/check.hpp"

#include "elasticsearch/document_id.hpp"
#include "elasticsearch/document_scanner.hpp"
#include "elasticsearch/responses.hpp"

#include <mqb/sdk/status.hpp>

namespace {

void fails_only_with(mqb::sdk::status expected, const std::function<void()>& step) try { step(); } catch (const mqb::sdk::failure& error) {
    check(error.answer == expected);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace mqb::elasticsearch;
    using mqb::sdk::status;
    const std::string text(reinterpret_cast<const char*>(data), size);
    mqb::json::document_pool json;
    document_scanner scanner("a.b", "v", [](std::string_view) {});
    fails_only_with(status::rejected, [&] {
        const std::string_view line = scanner.scan(text).line;
        check(line.find('\n') == std::string_view::npos && json.try_read(line).is_object());
    });
    fails_only_with(status::rejected, [&] { id_of_key(json, text); });
    fails_only_with(status::rejected, [&] { id_at_path(json, text, "a.b"); });

    const std::vector actions{action::index, action::remove};
    fails_only_with(status::retry, [&] { check(read_items(text, actions).size() == actions.size()); });
    fails_only_with(status::retry, [&] { check(read_documents(text, 2).size() == 2); });
    fails_only_with(status::retry, [&] { read_integer_fields(text); });
    fails_only_with(status::retry, [&] { require_refreshed(text); });
    fails_only_with(status::retry, [&] { require_all_deleted(text); });
    return 0;
}
