// The names of the code page library that this plugin uses.
#pragma once

#include "code_page/code_page.hpp"

namespace mqb::ibmmq {

using code_pages::ccsid_of_charset;
using code_pages::charset_of;
using code_pages::conversion;
using code_pages::converter;
using code_pages::ebcdic_newline;
using code_pages::is_ebcdic_ccsid;
using code_pages::is_known_ccsid;

}  // namespace mqb::ibmmq
