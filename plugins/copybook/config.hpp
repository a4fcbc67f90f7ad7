// The options of the copybook middleware.
#pragma once

#include "settings.hpp"

#include "conversion/middleware.hpp"

namespace mqb::copybook {

struct config : conversion::common_config, record_settings {
    static constexpr std::string_view name = "copybook";
    static constexpr std::string_view content_type = "application/octet-stream";

    std::optional<std::string> layout_text;
    std::optional<std::string> layout_file;

    static constexpr auto options() {
        using sdk::option;
        const auto own_options = sdk::options(
            option("layout", &config::layout_text).doc("The text of the copybook, in fixed or free form."),
            option("layout_file", &config::layout_file).doc("The path of the copybook. It cannot be combined with `layout`."),
            option("record", &config::record).doc("The level-01 record to use, if the copybook has several."),
            option("variants", &config::variants)
                .by_default_json("[]")
                .doc("Rules that choose which REDEFINES item or level-01 record describes a record. The first rule that matches applies."),
            option("dialect", &config::dialect)
                .by_default("ibm")
                .value("ibm", compiler::ibm)
                .value("gnucobol", compiler::gnucobol)
                .doc(
                    "The COBOL compiler of the program that uses the records. It determines field sizes, alignment, byte order and signs."),
            option("encoding", &config::encoding)
                .doc("The code page of the records, such as `ibm1047`, `cp500`, `latin1` or `utf-8`. The default is `ibm037` (EBCDIC), or "
                     "`utf-8` for the dialect `gnucobol`."),
            option("floats", &config::floats)
                .value("hex", float_format::hex)
                .value("ieee", float_format::ieee)
                .doc("The format of COMP-1 and COMP-2 fields. The default is `hex`, or `ieee` for the dialect `gnucobol`."),
            option("variable_tables", &config::variable_tables)
                .value("compact", table_storage::compact)
                .value("padded", table_storage::padded)
                .doc("Whether an OCCURS DEPENDING ON table ends after its last element, or always has its maximum size. If unset, it is "
                     "`compact`, and a record that looks padded is reported."),
            option("decimal_comma", &config::decimal_comma)
                .by_default(false)
                .doc("Whether the program declares DECIMAL-POINT IS COMMA, which affects edited pictures."),
            option("record_bytes", &config::record_bytes)
                .size()
                .at_least(1)
                .at_most(max_record_size)
                .doc("The length in bytes to which records are padded. The padding is written as spaces, and ignored when it is read."),
            option("blank_as_null", &config::blank_as_null)
                .by_default(false)
                .doc("Reads a zoned or packed number that has only spaces, low-values or high-values as null, and writes null as spaces. "
                     "Otherwise both are errors."),
            option("padded_numbers", &config::padded_numbers)
                .by_default(false)
                .doc("With `to: json`, also reads a zoned or edited number that is padded with spaces or low-values instead of zeros."),
            option("source_types", &config::source_types)
                .by_default(false)
                .doc("With `to: json`, gives each message the types of its fields, in the metadata `mqb.types`."),
            option("trim", &config::trim).by_default(true).doc("With `to: json`, removes the spaces and low-values that pad a text field."),
            option("pad_short_records", &config::pad_short_records)
                .by_default(false)
                .doc("With `to: json`, fills a short record with spaces instead of rejecting it. Line sequential files omit trailing "
                     "spaces."),
            option("on_unknown_field", &config::on_unknown_field)
                .by_default("reject")
                .value("reject", unknown_field_policy::reject)
                .value("ignore", unknown_field_policy::ignore)
                .doc("With `to: copybook`, whether a key that is not in the copybook rejects the message or is left out."));
        return direction_option(name) + own_options + limit_options();
    }

    // Both throw sdk::bad_config.
    void check(std::uint32_t side) const;
    void read_files();
    std::unique_ptr<conversion::converter> make_converter() const;

    std::optional<std::string> file_content;  // set by read_files
};

}  // namespace mqb::copybook
