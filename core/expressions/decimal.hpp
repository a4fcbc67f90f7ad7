// The numbers of expressions are the base library's decimals.
#pragma once

#include <mqb/base/decimals/arithmetic.hpp>
#include <mqb/base/decimals/text.hpp>

namespace mqb::core::expressions {

using base::decimals::compare;
using base::decimals::decimal;
using base::decimals::decimal_text_size;
using base::decimals::difference;
using base::decimals::negated;
using base::decimals::power;
using base::decimals::product;
using base::decimals::quotient;
using base::decimals::read_decimal;
using base::decimals::reading;
using base::decimals::remainder;
using base::decimals::rounded;
using base::decimals::rounding;
using base::decimals::sum;
using base::decimals::u128;
using base::decimals::whole;
using base::decimals::write_decimal;

}  // namespace mqb::core::expressions
