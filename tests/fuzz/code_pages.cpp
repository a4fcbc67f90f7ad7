// Converts any bytes from and to the code page that the first two select. Whatever is written must be readable.
#include "code_page/code_page.hpp"
#include "code_page/code_page_tables.hpp"

#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using mqb::code_pages::code_page_tables::pages;
    if (size < 2) return 0;
    static mqb::code_pages::converter converter;
    const int ccsid = pages[(data[0] * 256U + data[1]) % std::size(pages)].ccsid;
    const std::string_view input(reinterpret_cast<const char*>(data) + 2, size - 2);
    mqb::code_pages::ccsid_of_charset(input.substr(0, 32));
    for (const int source : {ccsid, 1208, 1200}) {
        const auto written = converter.convert(input, source, ccsid);
        if (written.has_value() != converter.error().empty()) std::abort();
        if (!written || written->starts_with("\xFE\xFF") || written->starts_with("\xFF\xFE")) continue;  // would be read as a mark
        if (!converter.convert(std::string(*written), ccsid, 1208)) std::abort();
    }
    return 0;
}
