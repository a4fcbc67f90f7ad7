// The module mqbridge._native. A list of messages is flat: the payload, the metadata block and the id of each.
#include "bindings/common/metadata.hpp"
#include "bindings/common/session.hpp"
#include "bindings/python/json.hpp"

#include <array>
#include <condition_variable>
#include <deque>
#include <stdexcept>

namespace mqb::bindings::python {

namespace {

class python_session {
public:
    explicit python_session(std::string_view options)
        : session_(std::make_unique<bindings::session>(options, [this](std::string header, std::vector<core::owned_message> messages) {
              const std::lock_guard lock{mutex_};
              queue_.emplace_back(std::move(header), std::move(messages));
              changed_.notify_one();
          })) {}

    object send(std::string_view header, PyObject* parts) {
        if (!session_) throw std::runtime_error("the application is exiting");
        std::vector<std::string_view> views(static_cast<std::size_t>(PyList_Size(parts)));
        std::size_t bytes = 0;
        for (std::size_t at = 0; at < views.size(); ++at) {
            views[at] = view_of(PyList_GetItem(parts, static_cast<Py_ssize_t>(at)));
            bytes += views[at].size();
        }
        bindings::message_copier copier{bytes};
        std::vector<core::owned_message> messages;
        messages.reserve(views.size() / 3);
        for (std::size_t at = 0; at + 2 < views.size(); at += 3) messages.push_back(copier.copy(views[at], views[at + 1], views[at + 2]));
        return bytes_of(session_->send(header, std::move(messages)));
    }

    // None after the timeout, or once the session is closed.
    object receive(double timeout_seconds) {
        const std::optional<delivery> next = wait(std::chrono::duration<double>(timeout_seconds));
        if (!next) return none();
        const object parts = own(PyList_New(0));
        for (const core::owned_message& owned : next->second) {
            const core::message& message = owned.get();
            append(parts, message.payload.is_null() ? none() : bytes_of(message.payload.text()));
            append(parts, bytes_of(message.metadata.text()));
            append(parts, bytes_of(bindings::id_of(message)));
        }
        return pair_of(bytes_of(next->first), parts);
    }

    void close() {
        std::unique_ptr<bindings::session> ending = std::move(session_);
        const released_gil released;
        ending.reset();
        const std::lock_guard lock{mutex_};
        is_closed_ = true;
        changed_.notify_all();
    }

private:
    using delivery = std::pair<std::string, std::vector<core::owned_message>>;

    std::optional<delivery> wait(std::chrono::duration<double> timeout) {
        const released_gil released;
        std::unique_lock lock{mutex_};
        changed_.wait_for(lock, timeout, [this] { return is_closed_ || !queue_.empty(); });
        if (queue_.empty()) return std::nullopt;
        delivery next = std::move(queue_.front());
        queue_.pop_front();
        return next;
    }

    std::mutex mutex_;
    std::condition_variable changed_;
    std::deque<delivery> queue_;
    bool is_closed_ = false;
    std::unique_ptr<bindings::session> session_;
};

constexpr const char* capsule_name = "mqbridge._native.Session";

python_session& session_in(PyObject* capsule) {
    void* const pointer = PyCapsule_GetPointer(capsule, capsule_name);
    require(pointer != nullptr);
    return *static_cast<python_session*>(pointer);
}

// The functions of the module. _native.pyi has their signatures.

object open_session(PyObject* options) {
    const auto destroy = [](PyObject* capsule) { delete &session_in(capsule); };
    return own(PyCapsule_New(new python_session{view_of(options)}, capsule_name, destroy));
}

object send_packet(PyObject* arguments) {
    PyObject* capsule = nullptr;
    const char* header = nullptr;
    PyObject* parts = nullptr;
    require(PyArg_ParseTuple(arguments, "OsO!", &capsule, &header, &PyList_Type, &parts) != 0);
    return session_in(capsule).send(header, parts);
}

object receive_packet(PyObject* arguments) {
    PyObject* capsule = nullptr;
    double timeout_seconds = 0;
    require(PyArg_ParseTuple(arguments, "Od", &capsule, &timeout_seconds) != 0);
    return session_in(capsule).receive(timeout_seconds);
}

object close_session(PyObject* capsule) {
    session_in(capsule).close();
    return none();
}

// Creates an instance of `type` for each message without calling __init__. In Python, this loop takes a third of a handler thread's time.
object make_messages(PyObject* arguments) {
    PyObject* type = nullptr;
    PyObject* parts = nullptr;
    require(PyArg_ParseTuple(arguments, "O!O!", &PyType_Type, &type, &PyList_Type, &parts) != 0);
    const object payload = own(PyObject_GetAttrString(type, "_payload"));
    const object block = own(PyObject_GetAttrString(type, "_block"));
    const object id = own(PyObject_GetAttrString(type, "_id"));
    const object metadata = own(PyObject_GetAttrString(type, "_metadata"));
    const auto set_slot = reinterpret_cast<descrsetfunc>(PyType_GetSlot(Py_TYPE(payload.get()), Py_tp_descr_set));
    object messages = own(PyList_New(0));
    for (Py_ssize_t at = 0; at + 2 < PyList_Size(parts); at += 3) {
        const object message = own(PyType_GenericAlloc(reinterpret_cast<PyTypeObject*>(type), 0));
        require(set_slot(payload.get(), message.get(), PyList_GetItem(parts, at)) == 0);
        require(set_slot(block.get(), message.get(), PyList_GetItem(parts, at + 1)) == 0);
        require(set_slot(id.get(), message.get(), PyList_GetItem(parts, at + 2)) == 0);
        require(set_slot(metadata.get(), message.get(), Py_None) == 0);
        append(messages, message);
    }
    return messages;
}

object list_metadata(PyObject* block) {
    object entries = own(PyList_New(0));
    for (const auto& [key, value] : metadata_entries(view_of(block))) append(entries, pair_of(bytes_of(key), bytes_of(value)));
    return entries;
}

object change_metadata(PyObject* arguments) {
    PyObject* block = nullptr;
    PyObject* pairs = nullptr;
    require(PyArg_ParseTuple(arguments, "SO!", &block, &PyList_Type, &pairs) != 0);
    std::vector<std::pair<std::string, std::optional<std::string>>> changes;
    for (Py_ssize_t at = 0; at < PyList_Size(pairs); ++at) {
        PyObject* key = nullptr;
        PyObject* value = nullptr;
        require(PyArg_ParseTuple(PyList_GetItem(pairs, at), "SO", &key, &value) != 0);
        changes.emplace_back(view_of(key), std::nullopt);
        if (value != Py_None) changes.back().second = view_of(value);
    }
    return bytes_of(edit_metadata(view_of(block), changes));
}

object parse_payload(PyObject* payload) { return parse_json(view_of(payload)); }

object parse_id(PyObject* id) {
    if (!PyUnicode_Check(id) && !PyBytes_Check(id) && !PyByteArray_Check(id)) {
        PyErr_SetString(PyExc_TypeError, "a message id must be str");
        throw pending_error{};
    }
    const object text = own(PyUnicode_Check(id) ? PyUnicode_AsUTF8String(id) : PyBytes_FromObject(id));
    return bytes_of(id_bytes(view_of(text.get())));
}

// Turns C++ exceptions into Python's.
template <object (*Function)(PyObject*)>
PyObject* entry_point(PyObject* /*module*/, PyObject* arguments) {
    try {
        return Function(arguments).release();
    } catch (const pending_error&) { return nullptr; } catch (const std::bad_alloc&) {
        return PyErr_NoMemory();
    } catch (const std::invalid_argument& error) {
        return PyErr_Format(PyExc_ValueError, "%s", error.what());
    } catch (const std::exception& error) { return PyErr_Format(PyExc_RuntimeError, "%s", error.what()); }
}

}  // namespace

PyMODINIT_FUNC PyInit__native() {  // NOLINT(bugprone-reserved-identifier): Python derives the name from that of the module
    static auto functions = std::to_array<PyMethodDef>({
        {"open", entry_point<open_session>, METH_O, nullptr},
        {"send", entry_point<send_packet>, METH_VARARGS, nullptr},
        {"receive", entry_point<receive_packet>, METH_VARARGS, nullptr},
        {"close", entry_point<close_session>, METH_O, nullptr},
        {"make_messages", entry_point<make_messages>, METH_VARARGS, nullptr},
        {"metadata_entries", entry_point<list_metadata>, METH_O, nullptr},
        {"edit_metadata", entry_point<change_metadata>, METH_VARARGS, nullptr},
        {"id_bytes", entry_point<parse_id>, METH_O, nullptr},
        {"parse_json", entry_point<parse_payload>, METH_O, nullptr},
        {"format_json", entry_point<format_json>, METH_O, nullptr},
        {nullptr, nullptr, 0, nullptr},
    });
    static PyModuleDef definition{PyModuleDef_HEAD_INIT, "_native", nullptr, -1, functions.data(), nullptr, nullptr, nullptr, nullptr};
    return PyModule_Create(&definition);
}

}  // namespace mqb::bindings::python
