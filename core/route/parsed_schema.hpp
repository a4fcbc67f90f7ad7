// The JSON of a component's schema, parsed once for the process, because each route asks for it many times. Any thread.
#pragma once

#include <boost/json/parse.hpp>

#include <map>
#include <mutex>
#include <string>
#include <string_view>

namespace mqb::core {

// Null if the text is not JSON.
inline const boost::json::value& parsed_schema(std::string_view text) {
    static std::mutex mutex;
    static auto& schemas = *new std::map<std::string, boost::json::value, std::less<>>;  // never destroyed: a thread may outlive main
    const std::scoped_lock lock{mutex};
    if (const auto known = schemas.find(text); known != schemas.end()) return known->second;
    boost::system::error_code invalid;
    return schemas.emplace(text, boost::json::parse(text, invalid)).first->second;
}

}  // namespace mqb::core
