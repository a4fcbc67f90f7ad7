// Reads any bytes as the records that identify a file and a WAL. What is accepted must survive saving.
#include "checkpoint/content_epochs.hpp"
#include "checkpoint/incarnation.hpp"
#include "small_file.hpp"
#include "sqlx/capture/wal_history.hpp"
#include "tests/fuzz/check.hpp"
#include "whole/file_bytes.hpp"

namespace {

void check_file_entry(const std::string& text) {
    using mqb::file::incarnation;
    const std::filesystem::path directory = mqb::file::whole::create_temporary_directory();
    check(mqb::file::replace_small_file(directory / "1", text, false) == 0);
    std::optional<incarnation> entry;
    try {
        entry = incarnation::load(directory / "1");
    } catch (const mqb::sdk::failure& error) { check(error.answer == mqb::sdk::status::bad_config); }
    if (entry) {
        entry->name = "2";
        entry->save(directory);
        const incarnation saved = incarnation::load(directory / "2");
        check(saved.path == entry->path && saved.end == entry->end && saved.content_checksum == entry->content_checksum);
    }
    std::filesystem::remove_all(directory);
}

void check_known_content(const std::string& text) {
    using mqb::file::known_content;
    const auto entry = known_content::parse(text);
    if (!entry) return;
    const std::string saved = entry->second.text(entry->first);
    const auto again = known_content::parse(saved);
    check(again && again->first == entry->first && again->second.text(again->first) == saved);
}

void check_wal_history(const std::string& text) {
    using mqb::sqlx::wal_history;
    wal_history history;
    try {
        history = wal_history::parse(text);
    } catch (const std::runtime_error&) { return; }
    check(wal_history::parse(history.text()) == history);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string text(data, data + size);
    check_file_entry(text);
    check_known_content(text);
    check_wal_history(text);
    return 0;
}
