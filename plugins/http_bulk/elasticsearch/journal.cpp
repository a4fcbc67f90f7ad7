#include "journal.hpp"

#include "json/text.hpp"

#include <algorithm>
#include <chrono>

namespace mqb::elasticsearch::journal {

namespace {

std::chrono::seconds unix_time() {
    return std::chrono::duration_cast<std::chrono::seconds>(std::chrono::system_clock::now().time_since_epoch());
}

}  // namespace

std::string read_body(std::span<const document_lookup> lookups) {
    if (std::ranges::none_of(lookups, &document_lookup::is_journaled)) return {};
    std::string json = R"({"ids":[)";
    for (const document_lookup& lookup : lookups) {
        if (!lookup.is_journaled()) continue;
        json::begin_element(json);
        sdk::append_json_text(json, lookup.journal_id);
    }
    return json + "]}";
}

std::vector<const document_lookup*> restore(std::string_view response, std::span<document_lookup> lookups) {
    const auto count = static_cast<std::size_t>(std::ranges::count_if(lookups, &document_lookup::is_journaled));
    const std::vector<std::string> entries = read_documents(response, count);
    json::document_pool json;
    std::vector<const document_lookup*> unsaved;
    auto entry = entries.begin();
    for (document_lookup& lookup : lookups) {
        if (!lookup.is_journaled()) continue;
        const std::string_view saved = json.try_read(*entry)["document"].string();
        ++entry;
        if (!saved.empty())
            lookup.source = saved;
        else if (!lookup.source.empty())
            unsaved.push_back(&lookup);
    }
    return unsaved;
}

// The document is a string, so that its fields cannot conflict with any mapping.
std::string write_body(std::span<const document_lookup* const> lookups) {
    std::string lines;
    for (const document_lookup* lookup : lookups) {
        lines += sdk::join(R"({"create":{"_id":")", lookup->journal_id, "\"}}\n");
        lines += sdk::join(R"({"saved_at":)", unix_time().count(), R"(,"document":)");
        sdk::append_json_text(lines, lookup->source);
        lines += "}\n";
    }
    return lines;
}

std::string expiry_body() {
    constexpr std::chrono::days retention{7};
    return sdk::join(R"({"query":{"range":{"saved_at":{"lt":)", (unix_time() - retention).count(), "}}}}");
}

bool is_refused(int status, std::string_view response) noexcept {
    if (status == 200) return response.find(R"("type":"security_exception")") != std::string_view::npos;
    return status == 400 || status == 403 || status == 404 || status == 405 || status == 413;
}

}  // namespace mqb::elasticsearch::journal
