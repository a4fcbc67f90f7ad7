#include "bindings/python/json.hpp"

#include <mqb/sdk/json.hpp>

#include <simdjson.h>

#include <cmath>
#include <memory>
#include <string>

namespace mqb::bindings {

namespace {

namespace py = pybind11;
namespace dom = simdjson::dom;

constexpr std::size_t max_depth = 64;
constexpr std::size_t max_kept_capacity = 1U << 20;

py::object to_python(dom::element value) {
    switch (value.type()) {
        case dom::element_type::STRING: return py::str(std::string_view{value});
        case dom::element_type::INT64: return py::int_(std::int64_t{value});
        case dom::element_type::UINT64: return py::int_(std::uint64_t{value});
        case dom::element_type::DOUBLE: return py::float_(double{value});
        case dom::element_type::BOOL: return py::bool_(bool{value});
        case dom::element_type::ARRAY: {
            py::list items;
            for (const dom::element item : dom::array(value)) items.append(to_python(item));
            return items;
        }
        case dom::element_type::OBJECT: {
            py::dict members;
            for (const auto [key, item] : dom::object(value)) members[py::str(key)] = to_python(item);
            return members;
        }
        default: return py::none();
    }
}

// These return false for a value that they leave to Python's module.

bool append_string(std::string& to, PyObject* value) {
    Py_ssize_t size = 0;
    const char* const data = PyUnicode_CheckExact(value) ? PyUnicode_AsUTF8AndSize(value, &size) : nullptr;
    if (data == nullptr) return PyErr_Clear(), false;
    const std::string_view text{data, static_cast<std::size_t>(size)};
    bool needs_escapes = false;
    for (const char c : text) needs_escapes |= static_cast<unsigned char>(c) < 0x20 || c == '"' || c == '\\';
    if (needs_escapes && text.find_first_of("\b\f") != std::string_view::npos) return false;  // Python has shorter escapes for these
    needs_escapes ? sdk::append_json_text(to, text) : void(to.append(1, '"').append(text).push_back('"'));
    return true;
}

bool append_float(std::string& to, double value) {
    if (!std::isfinite(value)) return false;
    const std::unique_ptr<char, void (*)(void*)> text{PyOS_double_to_string(value, 'r', 0, Py_DTSF_ADD_DOT_0, nullptr), PyMem_Free};
    if (!text) throw py::error_already_set();
    to += text.get();
    return true;
}

bool append_value(std::string& to, PyObject* value, std::size_t depth) {
    if (value == Py_None || PyBool_Check(value)) {
        to += value == Py_None ? "null" : value == Py_True ? "true" : "false";
    } else if (PyLong_CheckExact(value)) {
        int overflow = 0;
        to += std::to_string(PyLong_AsLongLongAndOverflow(value, &overflow));
        return overflow == 0;
    } else if (PyFloat_CheckExact(value)) {
        return append_float(to, PyFloat_AsDouble(value));
    } else if (PyList_CheckExact(value) && depth < max_depth) {
        to += '[';
        for (Py_ssize_t at = 0; at < PyList_Size(value); ++at)
            if (!append_value(to += at == 0 ? "" : ",", PyList_GetItem(value, at), depth + 1)) return false;
        to += ']';
    } else if (PyDict_CheckExact(value) && depth < max_depth) {
        to += '{';
        PyObject *key = nullptr, *item = nullptr;
        const char* separator = "";
        for (Py_ssize_t at = 0; PyDict_Next(value, &at, &key, &item) != 0; separator = ",")
            if (!append_string(to += separator, key) || !append_value(to += ':', item, depth + 1)) return false;
        to += '}';
    } else {
        return append_string(to, value);
    }
    return true;
}

}  // namespace

py::object parse_json(std::string_view text) {
    // The parser is taken out while it is in use: an allocation can run a finalizer that calls this function.
    thread_local std::unique_ptr<dom::parser> spare;
    std::unique_ptr<dom::parser> parser = spare ? std::move(spare) : std::make_unique<dom::parser>();
    dom::element root;
    const bool is_parsed = (parser->capacity() >= text.size() || parser->allocate(text.size(), max_depth) == simdjson::SUCCESS) &&
                           parser->parse(text.data(), text.size()).get(root) == simdjson::SUCCESS;
    py::object value = is_parsed ? to_python(root) : py::ellipsis();
    if (parser->capacity() <= max_kept_capacity) spare = std::move(parser);
    return value;
}

py::object format_json(py::handle value) {
    std::string text;
    text.reserve(512);
    return append_value(text, value.ptr(), 0) ? py::object{py::bytes(text)} : py::none();
}

}  // namespace mqb::bindings
