// Numbers in edited pictures such as $$,$$9.99CR, as ASCII text of the picture's length with a decimal point.
#pragma once

#include "decimal.hpp"
#include "picture.hpp"

namespace mqb::copybook {

// Adds to `number`, which is zero. False: the text does not match the picture.
bool read_edited(const picture& format, std::string_view text, decimal& number);
// The number must fit.
void write_edited(const picture& format, const decimal& number, std::string& text);

}  // namespace mqb::copybook
