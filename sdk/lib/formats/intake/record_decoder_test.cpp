#include "record_decoder.hpp"

#include <doctest/doctest.h>

#include <mqb/sdk/batch_pool.hpp>
#include <mqb/sdk/testing/host.hpp>

#include "formats/format.hpp"

namespace mqb::formats::record_decoder_test {
namespace {

using strings = std::vector<std::string>;

// It requires ASCII.
std::string utf16(std::string_view text) {
    std::string bytes;
    for (const char letter : text) bytes += {letter, '\0'};
    return bytes;
}

struct decoder_fixture {
    // A rejected record has its bytes among the payloads.
    void collect(const sdk::batch& batch) {
        for (std::uint32_t i = 0; i < batch.size(); ++i) {
            const sdk::message_view message(&batch[i]);
            payloads.emplace_back(message.text());
            if (const auto error = message.metadata().get(MQB_META_BROKEN_KEY)) errors.emplace_back(error->as_text().value());
        }
    }

    // One message in each batch, so that a long record also meets a full one.
    void decode(std::string_view bytes, const intake_source& source = {}) {
        payloads.clear();
        errors.clear();
        ends.clear();
        max_buffered = 0;
        record_decoder decoder(sdk::host_ref(&host), options, [](const std::string&, bool) {});
        decoder.start("f", source);
        for (bool is_at_end = false; !is_at_end;) {
            const std::span<char> room = decoder.room();
            const std::size_t size = bytes.copy(room.data(), room.size());
            bytes.remove_prefix(size);
            decoder.filled(size);
            is_at_end = size == 0;
            max_buffered = std::max(max_buffered, decoder.unread().size());
            for (bool has_more = true; has_more;) {
                const auto batch = pool.open();
                decoder.begin_batch(0, &ends);
                const bool has_room = !decoder.has_malformed() || decoder.add_malformed(*batch, {1, 0});
                has_more = !has_room || !decoder.take(*batch, {1, 0}, {is_at_end, is_at_end}) || decoder.has_malformed();
                collect(*batch);
            }
        }
    }

    // By a count of records, as an inbox and an object store resume.
    void read_after(std::string_view bytes, std::uint64_t position) {
        payloads.clear();
        memory_source source(bytes);
        const auto chosen = make_format(sdk::host_ref(&host), options, MQB_SIDE_CONSUMER);
        const auto input = chosen->open_reader(source, {"f", position});
        for (bool has_ended = false; !has_ended;) {
            const auto batch = pool.open();
            has_ended = input->read(*batch, {1, 0});
            collect(*batch);
        }
    }

    sdk::testing::host host;
    sdk::batch_pool<> pool;
    format_options options;
    strings payloads, errors;
    std::vector<std::uint64_t> ends;
    std::size_t max_buffered = 0;
};

struct text_format {
    std::string name, head, before, after, separator;

    std::string record(std::string_view word) const { return sdk::join(before, word, after); }
};

std::vector<text_format> text_formats() {
    return {{"lines", "\n", "", "", "\n"},
            {"csv", "a\r\n", "\"", "\"", "\r\n"},
            {"jsonl", "\n", "\"", "\"", "\n"},
            {"json_array", "[\n", "\"", "\"", ",\n"},
            {"envelope", "\n", R"({"message_id":1,"payload":")", "\"}", "\n"}};
}

std::string file_of(const text_format& form, std::string_view middle) {
    const std::string_view end = form.name == "json_array" ? "]" : "";
    return sdk::join(form.head, form.record("x"), form.separator, form.record(middle), form.separator, form.record("z"), end);
}

TEST_CASE_FIXTURE(decoder_fixture, "invalid text rejects its record with the original bytes, and names the line and the option") {
    for (const text_format& form : text_formats()) {
        options.format = form.name;
        for (const std::string encoding : {"utf-8", "windows-1251", "shift_jis", "marked"}) {
            INFO(form.name, " in ", encoding);
            options.encoding = encoding == "marked" ? "latin1" : encoding;
            if (encoding == "marked") {
                const auto with_half_pair = [](std::string bytes) { return bytes.replace(bytes.find('?'), 2, "\x3d\xd8"); };
                decode("\xff\xfe" + with_half_pair(utf16(file_of(form, "?"))));
                CHECK(payloads.at(1) == with_half_pair(utf16(form.record("?"))));
            } else {
                decode(file_of(form, "\xe0\xe0\x98 "));
                CHECK(payloads.at(1) == form.record("\xe0\xe0\x98 "));
            }
            CHECK(payloads.size() == 3);
            REQUIRE(errors.size() == 1);
            CHECK(errors[0].starts_with("f: line 3, record 2, at byte "));
            CHECK(errors[0].contains("`encoding`"));
        }
    }
}

TEST_CASE_FIXTURE(decoder_fixture, "without an encoding, lines pass any bytes, JSON rejects them, and CSV stops before them") {
    for (const text_format& form : text_formats()) {
        CAPTURE(form.name);
        options.format = form.name;
        if (form.name == "csv") {
            CHECK_THROWS_WITH_AS(decode(file_of(form, "\xfc")),
                                 doctest::Contains("line 3, record 2, at byte 8: the text is not valid UTF-8"), undecodable);
            CHECK(payloads == strings{R"({"a":"x"})"});
            continue;
        }
        decode(file_of(form, "\xfc"));
        CHECK(payloads.at(1) == form.record("\xfc"));
        CHECK(errors.size() == (form.name == "lines" ? 0 : 1));
    }
}

TEST_CASE_FIXTURE(decoder_fixture, "a header that is not valid text stops its file, even without rows") {
    options.format = "csv";
    CHECK_THROWS_WITH_AS(decode("\na,\xfc\n"), doctest::Contains("line 2, the header: the text is not valid UTF-8"), undecodable);
    options.encoding = "windows-1251";
    CHECK_THROWS_WITH_AS(decode("a,\x98\n1,2\n"), doctest::Contains("line 1, the header"), undecodable);
    CHECK(payloads.empty());
}

TEST_CASE_FIXTURE(decoder_fixture, "a position passes over rows that an earlier release has read by a guess") {
    options.format = "csv";
    read_after("a\n\xfc\n\xe4\nx\n", 2);
    CHECK(payloads == strings{R"({"a":"x"})"});
    CHECK_THROWS_WITH_AS(read_after("a\n\xfc\n\xe4\nx\n", 1), doctest::Contains("line 3,"), undecodable);
    read_after("\xfc\nx\ny\n", 2);
    CHECK(payloads.empty());
    CHECK_THROWS_WITH_AS(read_after("\xfc\nx\ny\n", 1), doctest::Contains("the header"), undecodable);
}

TEST_CASE_FIXTURE(decoder_fixture, "a character that the end of the data cuts rejects the last record") {
    options.format = "lines";
    decode("\xff\xfe" + utf16("a\nb") + "c");
    CHECK(payloads == strings{"a", utf16("b") + "c"});
    CHECK(errors.size() == 1);
    CHECK(ends == std::vector<std::uint64_t>{6, 9});
}

TEST_CASE_FIXTURE(decoder_fixture, "a long record within the limit arrives whole, with its position") {
    const std::string word((11 << 20) + 1, 'y');
    for (const text_format& form : text_formats()) {
        options.format = form.name;
        decode(file_of(form, "y"));
        strings expected = payloads;
        expected.at(1).replace(expected[1].find('y'), 1, word);
        const std::vector<std::uint64_t> expected_ends{ends.at(0), ends.at(1) + word.size() - 1, ends.at(2) + word.size() - 1};
        for (const bool may_be_copied : {true, false}) {
            INFO(form.name, ", in a file: ", may_be_copied);
            decode(file_of(form, word), {.may_be_copied = may_be_copied});
            CHECK((payloads == expected));
            CHECK(ends == expected_ends);
        }
    }
}

TEST_CASE_FIXTURE(decoder_fixture, "the line numbers and positions of converted text continue after a long record") {
    options.format = "jsonl";
    const std::string value = '"' + std::string(11 << 20, 'y') + '"';
    decode("\xff\xfe" + utf16("1\n" + value + "\nbad\n"));
    CHECK((payloads == strings{"1", value, "bad"}));
    CHECK(ends == std::vector<std::uint64_t>{6, 2 * value.size() + 8, 2 * value.size() + 16});
    CHECK(errors.at(0).starts_with("f: line 3, record 3,"));
}

TEST_CASE_FIXTURE(decoder_fixture, "an oversized record is not buffered, and only its first MiB is kept") {
    options.max_record_bytes = 14 << 20;
    const std::string word(15 << 20, 'y');
    for (const text_format& form : text_formats()) {
        CAPTURE(form.name);
        options.format = form.name;
        decode(file_of(form, word));
        CHECK(max_buffered < 13 << 20);
        REQUIRE(payloads.size() == 3);
        CHECK((payloads[1] == form.record(word).substr(0, 1 << 20)));
        CHECK(errors.at(0).ends_with("more than max_message_bytes (14680064); only its first 1048576 bytes are kept"));
    }
}

TEST_CASE_FIXTURE(decoder_fixture, "a long record whose quote is never closed is kept whole only if the source deletes it") {
    options.format = "csv";
    const std::string record = '"' + std::string(11 << 20, 'y');
    decode("a\nx\n" + record);
    CHECK((payloads.at(1) == record.substr(0, 1 << 20)));
    CHECK(errors.at(0).ends_with("the quote is stray, or the file is truncated; only its first 1048576 bytes are kept"));
    decode("a\nx\n" + record, {.deletes_records = true});
    CHECK((payloads.at(1) == record));
}

TEST_CASE_FIXTURE(decoder_fixture, "the error for an oversized record names a quote or a bracket that is not closed") {
    options.max_record_bytes = 100;
    std::string rows;
    for (int row = 0; row < 200; ++row) rows += "1,2\n";
    options.format = "csv";
    decode("a,b\n1,\"2\n" + rows);
    CHECK(errors.at(0).starts_with(
        "f: line 2, record 1, at byte 4, has 805 bytes, more than max_message_bytes (100), because a quote in it"));
    decode("a,b\n1,\"2\n" + rows + "3,4\"\n5,6\n");
    CHECK(errors.at(0).contains("quotes join the following lines to it, up to line 203"));
    options.format = "json_array";
    decode("[{" + rows);
    CHECK(errors.at(0).contains("a bracket or a quote in it is never closed"));
}

}  // namespace
}  // namespace mqb::formats::record_decoder_test
