#include "table/table_reader.hpp"

#include <mqb/base/utf8.hpp>
#include <mqb/sdk/batch_pool.hpp>

#include "json/path.hpp"
#include "json/text.hpp"

namespace mqb::file::table {
namespace {

constexpr std::string_view row_line_key = "line";

std::string column_names_of(const json::node& row) {
    constexpr std::size_t max_characters = 200;
    std::string names;
    for (const json::node& column : row) names.append(names.empty() ? "" : ", ").append(column.name);
    const std::string_view shown = base::first_characters(names, max_characters);
    return sdk::join(shown, shown.size() < names.size() ? "…" : "");
}

// Errors name lines instead of values, which may be personal data.
class table_builder {
public:
    explicit table_builder(const config& settings) : settings_(settings) {}

    void add(sdk::message_view record) {
        if (const auto fault = record.metadata().get(MQB_META_BROKEN_KEY)) throw undecodable(std::string(fault->value()));
        const auto line_entry = record.metadata().get(row_line_key);
        const auto line = static_cast<std::uint64_t>(line_entry ? line_entry->as_int().value_or(0) : 0);
        const json::node row = document_.try_read(record.text());
        if (!row.is_object()) throw undecodable(sdk::join("line ", line, " is not a JSON object"));
        key_.clear();
        for (const auto& [column, wanted] : settings_.find) append_key_part(key_, key_value(row, column, line));
        if (const auto earlier = rows_->add(key_, row.raw, line))
            throw undecodable(
                sdk::join("line ", line, " has the same key as line ", *earlier, "; remove one of the rows, or add a column to `find`"));
        if (rows_->bytes() > settings_.max_table_bytes)
            throw undecodable(
                sdk::join("at line ", line, ", the table exceeds ", settings_.max_table_bytes, " bytes; raise `max_table_bytes`"));
    }

    [[nodiscard]] std::shared_ptr<const row_index> rows() const { return rows_; }

private:
    static std::string key_value(const json::node& row, const std::string& column, std::uint64_t line) {
        const std::string_view value = json::field_at(row, column);
        if (value.empty())
            throw undecodable(
                sdk::join("line ", line, " has no value for \"", column, "\" of `find`; its columns are: ", column_names_of(row)));
        if (value.starts_with('{') || value.starts_with('['))
            throw undecodable(sdk::join("in line ", line, ", \"", column, "\" is an object or an array; name a field inside it in `find`"));
        return json::unquoted(value);
    }

    const config& settings_;
    json::document document_;
    std::string key_;
    std::shared_ptr<row_index> rows_ = std::make_shared<row_index>();
};

}  // namespace

std::shared_ptr<const row_index> table_reader::read(byte_source& source) const {
    std::array<char, codec::longest_magic> magic{};
    const std::size_t magic_size = source.read_at(0, magic);
    if (magic_size == 0) throw undecodable("the file is empty; a table without rows needs its header or a line break");

    const std::unique_ptr<format> file_format = make_format(host_, settings_.reader_options(), MQB_SIDE_CONSUMER);
    read_settings options{.name = settings_.path, .line_key = row_line_key};
    options.detected_compression = file_format->options().detect_compression(settings_.path, {magic.data(), magic_size});
    const std::unique_ptr<reader> records = file_format->open_reader(source, std::move(options));

    const batch_limits limits(4096, 1U << 20U);
    table_builder builder(settings_);
    sdk::batch_pool<> pool;
    for (bool is_at_end = false; !is_at_end;) {
        if (is_stopped_) return nullptr;
        auto batch = pool.open();
        is_at_end = records->read(*batch, limits);
        for (std::uint32_t index = 0; index < batch->size(); ++index) builder.add(sdk::message_view(&(*batch)[index]));
    }
    return builder.rows();
}

}  // namespace mqb::file::table
