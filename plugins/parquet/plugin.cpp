// The entry point of the Parquet format.
#include "config.hpp"
#include "reading/file_reader.hpp"
#include "writing/writer.hpp"

#include <mqb/sdk/format.hpp>
#include <mqb/sdk/plugin.hpp>
#include <mqb/sdk/version.hpp>

namespace mqb::parquet_format {
namespace {

struct format : table {
    static constexpr sdk::format_traits traits{
        .extensions = ".parquet", .media_type = "application/vnd.apache.parquet", .flags = MQB_FORMAT_COMPRESSES | MQB_FORMAT_RANGED_READS};

    format(const config& options, const sdk::format_settings& settings)
        : table(options, settings), max_row_group_bytes(options.max_row_group_bytes) {}

    std::uint64_t max_row_group_bytes;
};

struct format_reader : reading::file_reader {
    format_reader(const format& owner, sdk::byte_source source, std::uint64_t position)
        : file_reader(source, position, owner.max_row_group_bytes) {}
};

using offer = sdk::offer_format<"parquet", config, format, format_reader, writer>;

}  // namespace
}  // namespace mqb::parquet_format

MQB_PLUGIN("parquet", MQB_SDK_VERSION, "Apache-2.0", mqb::parquet_format::offer);
