#include "built_in.hpp"

#include "formats/record_writer.hpp"
#include "intake_reader.hpp"

namespace mqb::formats {
namespace {

class built_in_writer final : public writer {
public:
    built_in_writer(sdk::host_ref host, const format_options& options, recent_warnings& warnings, byte_sink& sink)
        : host_(host), warnings_(warnings), sink_(sink), records_(options), is_array_(options.format == record_format::json_array) {}

    append_result append(const sdk::message_view& message) override {
        constexpr std::size_t kept_capacity = 16 << 10;  // an endpoint can have hundreds of writers open
        const std::string_view refusal = records_.append(message, is_empty_, record_);
        if (!refusal.empty()) return {append_outcome::refused, refusal};
        is_empty_ = false;
        sink_.write(record_.text());
        record_.clear(kept_capacity);
        report();
        return {};
    }
    std::uint64_t buffered() const override { return 0; }
    void finish() override {
        if (is_array_) sink_.write(is_empty_ ? "[\n]\n" : "]\n");
    }

private:
    void report() {
        for (const std::string& warning : records_.take_warnings())
            if (warnings_.is_new(warning)) host_.warn(warning);
        if (const std::int64_t rows = records_.take_lossy_rows(); rows > 0) host_.count(lossy_rows_counter, rows);
        const escaped_formulas formulas = records_.take_escaped_formulas();
        if (formulas.count > 0) host_.count(escaped_formulas::counter, formulas.count);
        if (!formulas.notice.empty() && warnings_.is_new(std::string{escaped_formulas::counter})) host_.info(formulas.notice);
    }

    sdk::host_ref host_;
    recent_warnings& warnings_;
    byte_sink& sink_;
    record_writer records_;
    text_buffer record_;
    const bool is_array_;
    bool is_empty_ = true;
};

class built_in final : public format {
public:
    built_in(sdk::host_ref host, const format_options& chosen) : format(find_built_in(chosen.format.name())->info, chosen), host_(host) {}

    std::unique_ptr<reader> open_reader(byte_source& source, read_settings settings) override {
        return std::make_unique<intake_reader>(host_, *this, read_warnings_, source, std::move(settings));
    }
    std::unique_ptr<writer> open_writer(byte_sink& sink, write_mode) override {
        return std::make_unique<built_in_writer>(host_, options(), write_warnings_, sink);
    }

private:
    sdk::host_ref host_;
    recent_warnings read_warnings_{recent_warnings::overflow::forget_oldest};  // they name their file, and each file is reported
    recent_warnings write_warnings_{recent_warnings::overflow::suppress};
};

}  // namespace

std::unique_ptr<format> make_built_in(sdk::host_ref host, const format_options& options) {
    return std::make_unique<built_in>(host, options);
}

}  // namespace mqb::formats
