// Appends Debezium's JSON for a server's dates, times and intervals. `scale` is the number of digits after the seconds.
#pragma once

#include "field_type.hpp"

namespace mqb::sqlx::events::debezium {

fidelity append_date(std::string& to, std::string_view text);
fidelity append_time(std::string& to, std::string_view text, int scale);
fidelity append_timestamp(std::string& to, std::string_view text, int scale);
fidelity append_zoned_time(std::string& to, std::string_view text);
fidelity append_zoned_timestamp(std::string& to, std::string_view text, int scale);
fidelity append_duration(std::string& to, std::string_view text);
fidelity append_interval(std::string& to, std::string_view text);

}  // namespace mqb::sqlx::events::debezium
