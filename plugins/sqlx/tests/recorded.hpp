// The bytes that real servers produced for the statements in recorded/.
#pragma once

#include <doctest/doctest.h>

#include <fstream>
#include <sstream>

inline std::string recorded_bytes(const std::string& name) {
    const std::ifstream file(MQB_SQLX_RECORDED "/" + name, std::ios::binary);
    REQUIRE(file.is_open());
    std::ostringstream bytes;
    bytes << file.rdbuf();
    return bytes.str();
}
