// References to Python objects. The module uses only the stable ABI, so that one binary serves Python 3.15 and every later version.
#pragma once

#include <pyconfig.h>
#ifndef Py_GIL_DISABLED  // free-threaded interpreters do not have this ABI
#define Py_LIMITED_API 0x030F0000
#endif
#include <Python.h>

#include <iterator>
#include <memory>
#include <string_view>

namespace mqb::bindings::python {

// Thrown when the interpreter's error indicator is set.
struct pending_error {};

struct release_reference {
    void operator()(PyObject* value) const { Py_DECREF(value); }
};
using object = std::unique_ptr<PyObject, release_reference>;

inline void require(bool succeeded) {
    if (!succeeded) throw pending_error{};
}

// Takes the result of a function that returns a new reference, or null after an error.
inline object own(PyObject* value) {
    require(value != nullptr);
    return object{value};
}

inline object none() { return own(Py_NewRef(Py_None)); }
inline object bytes_of(std::string_view text) { return own(PyBytes_FromStringAndSize(text.data(), std::ssize(text))); }
inline object string_of(std::string_view text) { return own(PyUnicode_FromStringAndSize(text.data(), std::ssize(text))); }
inline object pair_of(const object& first, const object& second) { return own(PyTuple_Pack(2, first.get(), second.get())); }
inline void append(const object& list, const object& item) { require(PyList_Append(list.get(), item.get()) == 0); }

// For None, the view's data is null.
inline std::string_view view_of(PyObject* bytes) {
    if (bytes == Py_None) return {};
    char* data = nullptr;
    Py_ssize_t size = 0;
    require(PyBytes_AsStringAndSize(bytes, &data, &size) == 0);
    return {data, static_cast<std::size_t>(size)};
}

// Lets other Python threads run while it exists.
class released_gil {
public:
    released_gil() = default;
    released_gil(const released_gil&) = delete;
    ~released_gil() { PyEval_RestoreThread(state_); }

private:
    PyThreadState* state_ = PyEval_SaveThread();
};

}  // namespace mqb::bindings::python
