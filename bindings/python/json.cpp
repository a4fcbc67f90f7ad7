#include "bindings/python/json.hpp"

#include <mqb/sdk/json.hpp>

#include <simdjson.h>

#include <cmath>
#include <memory>
#include <string>

namespace mqb::bindings::python {

namespace {

namespace dom = simdjson::dom;

constexpr std::size_t max_depth = 64;
constexpr std::size_t max_kept_capacity = 1U << 20;

object to_python(dom::element value) {
    switch (value.type()) {
        case dom::element_type::STRING: return string_of(std::string_view{value});
        case dom::element_type::INT64: return own(PyLong_FromLongLong(std::int64_t{value}));
        case dom::element_type::UINT64: return own(PyLong_FromUnsignedLongLong(std::uint64_t{value}));
        case dom::element_type::DOUBLE: return own(PyFloat_FromDouble(double{value}));
        case dom::element_type::BOOL: return own(PyBool_FromLong(bool{value}));
        case dom::element_type::ARRAY: {
            object items = own(PyList_New(0));
            for (const dom::element item : dom::array(value)) append(items, to_python(item));
            return items;
        }
        case dom::element_type::OBJECT: {
            object members = own(PyDict_New());
            for (const auto [key, item] : dom::object(value))
                require(PyDict_SetItem(members.get(), string_of(key).get(), to_python(item).get()) == 0);
            return members;
        }
        default: return none();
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
    require(text != nullptr);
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

object parse_json(std::string_view text) {
    // The parser is taken out while it is in use: an allocation can run a finalizer that calls this function.
    thread_local std::unique_ptr<dom::parser> spare;
    std::unique_ptr<dom::parser> parser = spare ? std::move(spare) : std::make_unique<dom::parser>();
    dom::element root;
    const bool is_parsed = (parser->capacity() >= text.size() || parser->allocate(text.size(), max_depth) == simdjson::SUCCESS) &&
                           parser->parse(text.data(), text.size()).get(root) == simdjson::SUCCESS;
    object value = is_parsed ? to_python(root) : own(Py_NewRef(Py_Ellipsis));
    if (parser->capacity() <= max_kept_capacity) spare = std::move(parser);
    return value;
}

object format_json(PyObject* value) {
    std::string text;
    text.reserve(512);
    return append_value(text, value, 0) ? bytes_of(text) : none();
}

}  // namespace mqb::bindings::python
