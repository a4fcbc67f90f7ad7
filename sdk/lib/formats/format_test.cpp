#include "format.hpp"

#include <doctest/doctest.h>

#include <mqb/sdk/batch_pool.hpp>
#include <mqb/sdk/format.hpp>
#include <mqb/sdk/testing/host.hpp>

#include "codec/compressor.hpp"
#include "plugin/spool.hpp"

namespace mqb::formats::layer_test {
namespace {

using strings = std::vector<std::string>;

// A plugin whose records end with a semicolon. Some words make it fail.
struct words_config {
    std::string state;
    static constexpr auto options() { return sdk::options(sdk::option("state", &words_config::state)); }
};

struct words {
    static constexpr sdk::format_traits traits{.extensions = ".words .wd", .media_type = "text/x-words"};

    words(const words_config& config, const sdk::format_settings& settings) : state(config.state + settings.compression) {
        settings.warn("created");
    }
    std::string save_state() const { return state; }
    void load_state(std::string_view saved) {
        if (saved == "damaged") throw sdk::rejected("no state");
        state = saved;
    }
    void learn(sdk::byte_source source) { state = source.read_at(0, source.size()); }

    std::string state;
};

struct words_reader {
    words_reader(words&, sdk::byte_source bytes, std::uint64_t position) : source(bytes), offset(position) {}
    void read(sdk::format_batch& batch) {
        while (offset < source.size() && !batch.full()) {
            std::string word;
            while (!word.ends_with(';')) word += source.read_at(offset++, 1);
            word.pop_back();
            if (word == "bad")
                batch.reject(word, offset, "a bad word");
            else
                batch.add(word, word == "backwards" ? 1 : offset);
        }
    }

    sdk::byte_source source;
    std::uint64_t offset;
};

struct words_writer {
    words_writer(words&, sdk::byte_sink bytes, std::uint32_t flags) : sink(bytes), text(flags == MQB_FORMAT_REWRITABLE ? "sole;" : "") {}
    sdk::append_result append(std::string_view word) {
        if (word == "bad") return sdk::append_result::refused("a bad word");
        if (word == "new") return sdk::append_result::needs_new_file();
        if (word == "fatal") throw sdk::rejected("the file is lost");
        text.append(word).push_back(';');
        return {};
    }
    std::uint64_t buffered() const { return text.size(); }
    void finish() const {
        try {
            sink.write(text);
        } catch (const sdk::failure&) {}  // the layer must notice anyway
    }

    sdk::byte_sink sink;
    std::string text;
};

struct storage_error : std::exception {};

// Has no size, and gives three bytes at a time.
struct trickle final : byte_source {
    explicit trickle(std::string all) : bytes(std::move(all)) {}
    std::optional<std::uint64_t> size() override { return known_size; }
    std::size_t read_at(std::uint64_t offset, std::span<char> buffer) override {
        REQUIRE(offset == end);
        if (fails && offset == bytes.size()) throw storage_error();
        end += bytes.copy(buffer.data(), std::min<std::size_t>(buffer.size(), 3), offset);
        return end - offset;
    }

    std::string bytes;
    std::optional<std::uint64_t> known_size;
    std::uint64_t end = 0;
    bool fails = false;
};

std::string gzipped(std::string_view text) {
    struct collector final : codec::sink {
        virtual ~collector() = default;
        int take(std::string_view more) override {
            bytes += more;
            return 0;
        }
        std::string bytes;
    } result;
    const auto compressor = codec::make_compressor(codec::compression::gzip);
    compressor->begin();
    REQUIRE(compressor->add(text, true, result) == 0);
    return result.bytes;
}

struct fixture {
    fixture() { options.format = "words"; }

    std::unique_ptr<format> create(std::uint32_t side = MQB_SIDE_CONSUMER) {
        options.check_format(side);
        return make_format(sdk::host_ref(&host), options, side, &table);
    }

    std::string write(const strings& payloads) {
        string_sink sink;
        const auto chosen = create(MQB_SIDE_PUBLISHER);
        const auto output = chosen->open_writer(sink);
        for (const std::string& payload : payloads) REQUIRE(output->append_payload(payload).outcome == append_outcome::accepted);
        output->finish();
        return sink.bytes;
    }

    // A rejected record appears as its reason.
    void collect(const sdk::batch& batch) {
        CHECK(batch.size() <= limits.max_messages);
        if (batch.size() > 1) CHECK(batch.payload_bytes() <= limits.max_bytes);
        for (std::uint32_t i = 0; i < batch.size(); ++i) {
            const sdk::message_view message(&batch[i]);
            const auto rejection = message.metadata().get(MQB_META_BROKEN_KEY);
            records.emplace_back(rejection ? rejection->as_text().value() : message.text());
            CHECK(batch[i].lane == 7);
        }
        CHECK(positions.size() == records.size());
    }

    strings read(byte_source& source, std::uint64_t position = 0) {
        records.clear();
        positions.clear();
        sdk::batch_pool<> pool;
        const auto chosen = create();
        const auto input = chosen->open_reader(source, {name, position, 7});
        for (bool has_ended = false; !has_ended;) {
            const auto batch = pool.open();
            try {
                has_ended = input->read(*batch, limits, &positions);
            } catch (const std::exception&) {
                collect(*batch);
                throw;
            }
            collect(*batch);
        }
        return records;
    }
    strings read(std::string_view bytes, std::uint64_t position = 0) {
        memory_source source(bytes);
        return read(source, position);
    }

    void check_reading(const std::string& file, strings expected) {
        trickle stream(file);
        CHECK(read(stream) == expected);
        REQUIRE(read(file) == expected);
        const std::vector<std::uint64_t> ends = std::exchange(positions, {});
        for (const std::uint64_t end : ends) {
            expected.erase(expected.begin());
            CHECK(read(file, end) == expected);
        }
    }

    sdk::testing::host host;
    mqb_format table = sdk::detail::format_edge<words_config, words, words_reader, words_writer>::make_table(sdk::text_of("words"));
    format_options options;
    batch_limits limits{3, 20};
    std::string name = "f";
    strings records;
    std::vector<std::uint64_t> positions;
};

TEST_CASE_FIXTURE(fixture, "every format reads what it wrote, from each position, plain or packed") {
    const strings rows{R"({"a":"1"})", R"({"a":"2"})", R"({"a":"3"})", R"({"a":"4"})", R"({"a":"5"})"};
    strings names{"words"};
    for (const built_in_format& entry : built_in_formats) names.emplace_back(entry.info.name);
    for (const std::string& format_name : names) {
        CAPTURE(format_name);
        options = {};
        options.format = format_name;
        if (format_name == "fixed") options.record_bytes = rows.front().size();
        check_reading(write({}), {});
        std::string file = write(rows);
        check_reading(file, rows);

        options.compression = "gzip";
        file = gzipped(file);
        check_reading(file, rows);
        CHECK_THROWS_AS(read(file.substr(0, file.size() - 1)), undecodable);

        options.encryption = sdk::parse_config<encryption_config>(R"({"key":"MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY="})");
        codec::sealer sealer = options.encryption->sealer();
        file.insert(0, sealer.head_size(), '\0').append(codec::tag_size, '\0');
        sealer.seal(file);
        check_reading(file, rows);
        CHECK_THROWS_AS(read(file + 'x'), undecodable);
    }
}

TEST_CASE_FIXTURE(fixture, "an array is complete when its first record was refused") {
    options.format = "json_array";
    const auto chosen = create(MQB_SIDE_PUBLISHER);
    string_sink sink;
    const auto output = chosen->open_writer(sink);
    CHECK(output->append_payload("{").outcome == append_outcome::refused);
    output->append_payload("1");
    output->append_payload("2");
    output->finish();
    CHECK(sink.bytes == "[\n 1\n,2\n]\n");
}

TEST_CASE_FIXTURE(fixture, "a position counts the skipped lines of a CSV file, as the positions of earlier releases do") {
    options.format = "csv";
    const std::string file = "a,b\n1,2\na,b\n,\n\n3,4\n5,6\n,\n";
    const strings all{R"({"a":"1","b":"2"})", R"({"a":"3","b":"4"})", R"({"a":"5","b":"6"})"};
    check_reading(file, all);
    read(file);
    CHECK(positions == std::vector<std::uint64_t>{1, 4, 5});
    for (const std::uint64_t position : {2, 3}) CHECK(read(file, position) == strings{all[1], all[2]});
    CHECK(read(file, 6).empty());
}

TEST_CASE_FIXTURE(fixture, "a malformed record has a position, and resuming does not count it again") {
    options.format = "jsonl";
    options.max_record_bytes = 4;
    CHECK(
        read("1\n123456\n3\n") ==
        strings{"1", "f: line 2, record 2, at byte 2, has 6 bytes, more than max_message_bytes (4); only its first 4 bytes are kept", "3"});
    CHECK(read("1\n123456\n3\n", 2) == strings{"3"});
    CHECK(host.events().size() == 1);
    CHECK_THROWS_WITH_AS(read("1\n", 2), "it has 1 records, but 2 were read from it before", undecodable);
}

TEST_CASE_FIXTURE(fixture, "a JSON document in place of lines fails the file and not the route") {
    options.format = "jsonl";
    CHECK_THROWS_AS(read("[\n1\n]\n"), undecodable);
}

TEST_CASE_FIXTURE(fixture, "a warning is logged once for each name") {
    options.format = "csv";
    const auto chosen = create();
    sdk::batch_pool<> pool;
    for (const char* const source_name : {"x", "x", "y"}) {
        memory_source source("a,a\n1,2\n");
        CHECK(chosen->open_reader(source, {source_name})->read(*pool.open(), {10, 0}));
    }
    CHECK(host.count_lines(MQB_LOG_WARNING, "repeats column names") == 2);
}

TEST_CASE_FIXTURE(fixture, "a plugin's rejections name the file and the record") {
    options.max_record_bytes = 4;
    CHECK(read("a;bad;longer;b;") ==
          strings{"a", "f, record 2: a bad word", "f, record 3: it has 6 bytes, more than max_message_bytes", "b"});
    CHECK(read("a;bad;", 2) == strings{"f, position 6: a bad word"});
}

TEST_CASE_FIXTURE(fixture, "a plugin reads records that cross its buffer") {
    const strings long_words{std::string(65'000, 'a'), std::string(1'000, 'b'), "c"};
    CHECK(read(write(long_words)) == long_words);
}

TEST_CASE_FIXTURE(fixture, "the records before a failure are delivered, and a failure of the source is not taken for damage") {
    trickle source("a;b;c");
    source.known_size = 9;
    SUBCASE("truncated before") { CHECK_THROWS_AS(read("a;b;c"), undecodable); }
    SUBCASE("truncated meanwhile") {
        CHECK_THROWS_WITH_AS(read(source), "it had 9 bytes, and was truncated while it was read", undecodable);
    }
    SUBCASE("unreadable") {
        source.fails = true;
        CHECK_THROWS_AS(read(source), storage_error);
    }
    SUBCASE("a position that would skip records") { CHECK_THROWS_AS(read("a;b;backwards;"), sdk::failure); }
    CHECK(records == strings{"a", "b"});
}

TEST_CASE_FIXTURE(fixture, "a plugin that makes no progress fails") {
    table.read = [](void*, const mqb_format_batch*, mqb_text_sink) -> mqb_status { return MQB_OK; };
    CHECK_THROWS_WITH(read("a;"), "the format plugin `words` returned neither a record nor the end of f");
}

TEST_CASE_FIXTURE(fixture, "a plugin's writer reports each outcome") {
    const auto chosen = create(MQB_SIDE_PUBLISHER);
    string_sink sink;
    const auto output = chosen->open_writer(sink, write_mode::rewritable);
    CHECK(output->append_payload("new").outcome == append_outcome::refused);
    CHECK(output->append_payload("a").outcome == append_outcome::accepted);
    CHECK(output->append_payload("bad").reason == "a bad word");
    CHECK(output->append_payload("new").outcome == append_outcome::needs_new_file);
    CHECK(output->buffered() == 7);
    output->finish();
    CHECK(sink.bytes == "sole;a;");

    sdk::status status = sdk::status::done;
    try {
        chosen->open_writer(sink)->append_payload("fatal");
    } catch (const sdk::failure& error) { status = error.answer; }
    CHECK(status == sdk::status::retry);
}

TEST_CASE_FIXTURE(fixture, "a failure of the sink fails the file even if the plugin ignores it") {
    struct full_disk final : byte_sink {
        void write(std::string_view) override { throw storage_error(); }
    } sink;
    const auto chosen = create(MQB_SIDE_PUBLISHER);
    const auto output = chosen->open_writer(sink);
    output->append_payload("a");
    CHECK_THROWS_AS(output->finish(), storage_error);
}

TEST_CASE_FIXTURE(fixture, "a plugin gets its options, and its state is saved, loaded and learned") {
    options.plugin_options = sdk::parse_json(R"({"state":"a\"b"})");
    options.compression = "auto";
    const auto chosen = create(MQB_SIDE_PUBLISHER);
    CHECK(chosen->info().extension == ".words");
    CHECK(host.count_lines(MQB_LOG_WARNING, "words: created") == 1);
    CHECK_THROWS_AS(chosen->load_state("damaged"), undecodable);
    CHECK(chosen->save_state() == "a\"b");
    chosen->load_state("loaded");
    CHECK(chosen->save_state() == "loaded");
    trickle source(gzipped("learned"));
    chosen->learn(source, "old.words.gz");
    CHECK(chosen->save_state() == "learned");
}

TEST_CASE_FIXTURE(fixture, "a format that compresses itself gets the compression") {
    table.flags = MQB_FORMAT_COMPRESSES | MQB_FORMAT_RANGED_READS;
    name = "f.words.gz";
    for (const char* const compression : {"auto", "gzip"}) {
        options.compression = compression;
        CHECK(read("a;") == strings{"a"});
        CHECK(read(gzipped("a;")) == strings{"a"});
    }
    CHECK(create()->save_state() == "gzip");
    CHECK(create()->packing_of(name).is_plain());
}

TEST_CASE_FIXTURE(fixture, "settings that a format cannot apply are refused") {
    SUBCASE("compression") {
        options.compression = "snappy";
        CHECK_THROWS_WITH(create(), "compression: snappy cannot be combined with `format: words`; use gzip, zstd or lz4");
        options.format = "csv";
        CHECK_THROWS_WITH(create(), "compression: snappy cannot be combined with `format: csv`; use gzip, zstd or lz4");
    }
    SUBCASE("options") {
        options.plugin_options = sdk::parse_json(R"({"x":1})");
        CHECK_THROWS_WITH(create(), "format words: x: unknown key");
        options.format = "csv";
        CHECK_THROWS_WITH(create(), "format_options: needs a format of a plugin, but `csv` is built in");
    }
    SUBCASE("encoding") {
        options.encoding = "utf-16";
        CHECK_THROWS_WITH(create(), "encoding: does not apply to `format: words`; remove it");
    }
    SUBCASE("side") {
        table.begin = nullptr;
        CHECK_THROWS_WITH(create(MQB_SIDE_PUBLISHER), "format: `words` cannot be written");
    }
}

TEST_CASE("a spool continues in a file when its memory is full") {
    spool copy(4);
    copy.append("abc");
    copy.append("defg");
    copy.append("h");
    CHECK(copy.size() == 8U);
    std::string buffer(8, '\0');
    const auto text_at = [&](std::uint64_t offset) { return buffer.substr(0, copy.read_at(offset, buffer)); };
    CHECK(text_at(5) == "fgh");
    CHECK(text_at(1) == "bcd");
    CHECK(text_at(8).empty());
}

}  // namespace
}  // namespace mqb::formats::layer_test
