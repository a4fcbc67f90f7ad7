// Cases of a format table.
#include "../catalog.hpp"
#include "../format_driver.hpp"
#include "../schema.hpp"
#include "../workplace.hpp"

#include <boost/json/parse.hpp>

#include <algorithm>
#include <fstream>
#include <sstream>

namespace mqb::conformance::cases {
namespace {
using record_list = std::vector<std::string>;

record_list sample_records(const stage& test, int count) {
    record_list records;
    for (int number = 1; number <= count; ++number) {
        std::string record = test.about.prepare ? test.about.prepare->line : R"({"id":${N},"name":"row ${N}"})";
        for (auto at = record.find("${N}"); at != std::string::npos; at = record.find("${N}"))
            record.replace(at, 4, std::to_string(number));
        records.push_back(record);
    }
    return records;
}

memory_file written_file(format_driver& writer, const record_list& records) {
    memory_file file;
    const mqb_status status = writer.write(file, records);
    require(status == MQB_OK, rules::format_finish, "writing failed: " + writer.reason);
    require(writer.accepted == records, rules::format_append, "the sample records were not accepted; set prepare.line. " + writer.reason);
    return file;
}

memory_file sample_file(stage& test) {
    if (test.about.prepare && !test.about.prepare->file.empty()) {
        const std::ifstream stream(as_meant_at_start(test.about.prepare->file), std::ios::binary);
        require(stream.is_open(), rules::format_read, "prepare.file cannot be opened");
        std::ostringstream content;
        content << stream.rdbuf();
        return {content.str()};
    }
    format_driver writer(test, MQB_SIDE_PUBLISHER);
    return written_file(writer, sample_records(test, 20));
}

bool is_same_record(const std::string& left, const std::string& right) {
    if (left == right) return true;
    boost::system::error_code left_error;
    boost::system::error_code right_error;
    const bool is_equal = boost::json::parse(left, left_error) == boost::json::parse(right, right_error);
    return is_equal && !left_error && !right_error;
}

void require_records(const format_driver& reader, const format_reading& reading, const record_list& expected, const rule& broken) {
    require(reading.status == MQB_END, broken, "reading failed: " + reader.reason);
    require(reading.rejections == 0, broken, "a valid record was rejected");
    require(reading.payloads.size() == expected.size(), broken,
            std::to_string(reading.payloads.size()) + " records were read instead of " + std::to_string(expected.size()));
    for (std::size_t i = 0; i < expected.size(); ++i)
        require(is_same_record(reading.payloads[i], expected[i]), broken, expected[i] + " was read as " + reading.payloads[i]);
}

// Whether the reader noticed the damage.
bool reports_damage(format_driver& reader, const std::string& bytes) {
    const format_reading reading = reader.read({bytes});
    if (reading.status == MQB_END) return reading.rejections != 0;
    require(reading.status == MQB_REJECTED, rules::format_damage, "the status is not REJECTED: " + reader.reason);
    require(!reader.reason.empty(), rules::format_damage, "the file was rejected without a reason");
    return true;
}
}  // namespace

void format_table(stage& test) {
    const mqb_format table = checked_format_table(test);
    require(as_string(table.name) == as_string(test.plugin()->name), rules::format_table, "the name is not that of the plugin");
    require(as_string(table.media_type).find('/') != std::string::npos, rules::format_table, "there is no media type");
    std::istringstream extensions(as_string(table.extensions));
    for (std::string extension; extensions >> extension;) {
        const bool is_lower_case = extension.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_-", 1) == std::string::npos;
        require(extension.starts_with('.') && is_lower_case, rules::format_table, "invalid extension " + extension);
    }
    boost::system::error_code error;
    const boost::json::value options = boost::json::parse(as_string(table.schema), error);
    require(!error, rules::schema, "the schema is not JSON");
    const schema_findings findings = inspect_schema(options);
    if (!findings.faults.empty()) fail(rules::schema, findings.faults.front());

    const auto threads = threads_now();
    const format_driver driver(test, test.has_publisher() ? MQB_SIDE_PUBLISHER : MQB_SIDE_CONSUMER);
    require(threads_now() == threads, rules::format_table, "create started a thread");
}

void format_round_trip(stage& test) {
    format_driver writer(test, MQB_SIDE_PUBLISHER);
    format_driver reader(test, MQB_SIDE_CONSUMER);
    for (const int count : {0, 1, 3000}) {
        const record_list records = sample_records(test, count);
        require_records(reader, reader.read(written_file(writer, records)), records, rules::format_finish);
    }
}

void format_limits(stage& test) {
    format_driver reader(test, MQB_SIDE_CONSUMER);
    const memory_file file = sample_file(test);
    const record_list records = reader.read(file).payloads;
    require_records(reader, reader.read(file, 0, 1), records, rules::format_read);
    require_records(reader, reader.read(file, 0, 64, 1), records, rules::format_read);
}

void format_resume(stage& test) {
    const memory_file file = sample_file(test);
    const format_reading whole = format_driver(test, MQB_SIDE_CONSUMER).read(file);
    require(!whole.positions.empty(), rules::format_read, "the sample file gave no record");
    record_list rest = whole.payloads;
    for (const std::uint64_t position : whole.positions) {
        rest.erase(rest.begin());
        format_driver reader(test, MQB_SIDE_CONSUMER);
        require_records(reader, reader.read(file, position), rest, rules::format_position);
    }
}

void format_refusal(stage& test) {
    format_driver writer(test, MQB_SIDE_PUBLISHER);
    record_list records = sample_records(test, 4);
    records.insert(records.begin() + 2, {"", R"({"id":7,"name":)", "[1]", "two\nlines", std::string("\xFF\0", 2)});
    memory_file file;
    const mqb_status status = writer.write(file, records);
    require(status == MQB_OK, rules::format_append, "one record failed the whole file: " + writer.reason);
    require(std::ranges::count(writer.accepted, records.back()) != 0, rules::format_append, "a later valid record was not accepted");
    if (!test.has_consumer()) return;
    format_driver reader(test, MQB_SIDE_CONSUMER);
    require_records(reader, reader.read(file), writer.accepted, rules::format_append);
}

void format_damage(stage& test) {
    format_driver reader(test, MQB_SIDE_CONSUMER);
    const std::string bytes = sample_file(test).bytes;
    bool misses_truncation = false;
    for (std::size_t offset = 0; offset < bytes.size(); offset += 1 + bytes.size() / 500) {
        if (!reports_damage(reader, bytes.substr(0, offset))) misses_truncation = true;
        std::string changed = bytes;
        changed[offset] = static_cast<char>(~changed[offset]);
        reports_damage(reader, changed);
    }
    if (misses_truncation) warn("a truncated file can be read without an error");
}

void format_io_failure(stage& test) {
    if (test.has_publisher()) {
        format_driver writer(test, MQB_SIDE_PUBLISHER);
        memory_file failing{"", true};
        require(writer.write(failing, sample_records(test, 20)) == MQB_DISCONNECTED, rules::format_io,
                "the sink's status was not returned");
        memory_file abandoned;
        require(writer.write(abandoned, sample_records(test, 20), false) == MQB_OK, rules::format_io, "the next file failed too");
    }
    if (!test.has_consumer()) return;
    format_driver reader(test, MQB_SIDE_CONSUMER);
    const memory_file failing{sample_file(test).bytes, true};
    require(reader.read(failing).status == MQB_DISCONNECTED, rules::format_io, "the source's status was not returned");
}

void format_appendable(stage& test) {
    format_driver writer(test, MQB_SIDE_PUBLISHER);
    if ((writer.table.flags & MQB_FORMAT_APPENDABLE) == 0) skip("APPENDABLE is not declared");
    const record_list records = sample_records(test, 2);
    memory_file file = written_file(writer, {records.front()});
    file.bytes += written_file(writer, {records.back()}).bytes;
    format_driver reader(test, MQB_SIDE_CONSUMER);
    require_records(reader, reader.read(file), records, rules::format_appendable);
}

void format_state(stage& test) {
    format_driver first(test, MQB_SIDE_PUBLISHER);
    const mqb_format& table = first.table;
    if (!table.save_state) skip("the format saves no state");
    std::string reason;
    const mqb_text_sink explain = format_driver::sink_into(reason);
    const auto call = [&](const char* name, auto function) {
        const mqb_status status = enter(name, function);
        require(status == MQB_OK, rules::format_state, std::string(name) + " failed: " + reason);
    };
    const auto state_of = [&](const format_driver& driver) {
        std::string state;
        call("format.save_state", [&] { return table.save_state(driver.instance(), format_driver::sink_into(state), explain); });
        return state;
    };
    const record_list records = sample_records(test, 20);
    memory_file file = written_file(first, records);
    const std::string saved = state_of(first);
    if (table.load_state) {
        format_driver restored(test, MQB_SIDE_PUBLISHER);
        call("format.load_state", [&] { return table.load_state(restored.instance(), {saved.data(), saved.size()}, explain); });
        require(state_of(restored) == saved, rules::format_state, "the loaded state differs from the saved one");
        written_file(restored, records);
    }
    if (table.learn) {
        format_driver restored(test, MQB_SIDE_PUBLISHER);
        const mqb_byte_source source = file.source();
        call("format.learn", [&] { return table.learn(restored.instance(), &source, explain); });
        written_file(restored, records);
    }
}

}  // namespace mqb::conformance::cases
