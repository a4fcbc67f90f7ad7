// Each format case passes a correct format and notices the defect that it looks for.
#include <mqb/conformance/run.hpp>
#include <mqb/sdk/format.hpp>
#include <mqb/sdk/plugin.hpp>

#include <doctest/doctest.h>

#include <sstream>

namespace faulty_format {

namespace sdk = mqb::sdk;

std::string_view defect;  // the case that must fail

struct line_format {
    static constexpr sdk::format_traits traits{".lines", "text/plain", MQB_FORMAT_APPENDABLE};

    line_format(sdk::no_config, const sdk::format_settings&) {
        if (defect == "format_table") throw sdk::retry_later("not now");
    }
    std::string save_state() const { return state; }
    void load_state(std::string_view saved) {
        if (defect != "format_state") state = saved;
    }

    std::string state;
};

struct line_reader {
    line_reader(line_format&, sdk::byte_source source, std::uint64_t position)
        : text(source.read_at(0, source.size())), offset(defect == "format_resume" ? 0 : position) {}

    void read(sdk::format_batch& batch) {
        while (offset < text.size() && (!batch.full() || defect == "format_limits")) {
            const std::size_t end = text.find('\n', offset);
            if (end == std::string::npos) throw sdk::rejected(defect == "format_damage" ? "" : "the last line has no end");
            batch.add(text.substr(offset, end - offset), end + 1);
            offset = end + 1;
        }
    }

    std::string text;
    std::size_t offset;
};

struct line_writer {
    line_writer(line_format& format, sdk::byte_sink target) : sink(target) { format.state = "written"; }

    sdk::append_result append(std::string_view payload) {
        if (payload.find('\n') != payload.npos && defect != "format_refusal") return sdk::append_result::refused("a line break");
        text += sdk::join(defect == "format_round_trip" ? payload.substr(1) : payload, '\n');
        return sdk::append_result::accepted();
    }
    void finish() {
        if (defect == "format_appendable") text += '#';
        try {
            sink.write(text);
        } catch (const sdk::failure&) {
            if (defect != "format_io_failure") throw;
        }
    }

    sdk::byte_sink sink;
    std::string text;
};

using line_offer = sdk::offer_format<"lines", sdk::no_config, line_format, line_reader, line_writer>;
constexpr mqb_plugin line_plugin = sdk::detail::door<line_offer>::plugin(sdk::text_of("lines"), sdk::text_of("1"), sdk::text_of("MIT"));

TEST_CASE("each format case fails only with its defect") {
    for (const std::string_view name : {"format_table", "format_round_trip", "format_limits", "format_resume", "format_refusal",
                                        "format_damage", "format_io_failure", "format_appendable", "format_state"}) {
        for (const bool is_defective : {false, true}) {
            defect = is_defective ? name : "";
            std::ostringstream report;
            mqb::conformance::options options;
            options.only = name;
            options.in_process = true;
            options.to = &report;
            const int code = mqb::conformance::run_linked(&line_plugin, options);
            CHECK_MESSAGE(code == (is_defective ? 1 : 0), report.str());
        }
    }
}

}  // namespace faulty_format
