// The inputs of `mqbridge verify`. They are finite, and save nothing.
#pragma once

#include "capture/settings.hpp"
#include "mysql/settings.hpp"
#include "source/source.hpp"

namespace mqb::sqlx::comparing {

// The settings must have `comparison`.
std::unique_ptr<source> make_source(const sdk::context& context, const capture_config& settings);
std::unique_ptr<source> make_source(const sdk::context& context, const mysql::capture_settings& settings);

}  // namespace mqb::sqlx::comparing
