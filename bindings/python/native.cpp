// The module mqbridge._native. A list of messages is flat: the payload, the metadata block and the id of each.
#include "bindings/common/metadata.hpp"
#include "bindings/common/session.hpp"
#include "bindings/python/json.hpp"

#include <pybind11/pybind11.h>
#include <pybind11/stl.h>

#include <condition_variable>
#include <deque>
#include <span>

namespace {

namespace py = pybind11;
using namespace mqb;

py::bytes bytes_of(std::string_view text) { return {text.empty() ? "" : text.data(), text.size()}; }

std::string_view view_of(py::handle bytes) {
    if (bytes.is_none()) return {};
    char* data = nullptr;
    Py_ssize_t size = 0;
    if (PyBytes_AsStringAndSize(bytes.ptr(), &data, &size) != 0) throw py::error_already_set();
    return {data, static_cast<std::size_t>(size)};
}

// Creates an instance of `type` for each message without calling __init__. In Python, this loop takes a third of a handler thread's time.
py::list make_messages(const py::type& type, const py::list& parts) {
    const py::object payload = type.attr("_payload"), block = type.attr("_block"), id = type.attr("_id"), metadata = type.attr("_metadata");
    const auto set = [](py::handle slot, py::handle message, PyObject* value) {
        if (Py_TYPE(slot.ptr())->tp_descr_set(slot.ptr(), message.ptr(), value) != 0) throw py::error_already_set();
    };
    const std::span<PyObject*> items{PySequence_Fast_ITEMS(parts.ptr()), parts.size()};
    py::list messages;
    for (std::size_t at = 0; at + 2 < items.size(); at += 3) {
        const auto message = py::reinterpret_steal<py::object>(PyType_GenericAlloc(reinterpret_cast<PyTypeObject*>(type.ptr()), 0));
        if (!message) throw py::error_already_set();
        set(payload, message, items[at]);
        set(block, message, items[at + 1]);
        set(id, message, items[at + 2]);
        set(metadata, message, Py_None);
        messages.append(message);
    }
    return messages;
}

class python_session {
public:
    explicit python_session(std::string_view options)
        : session_(std::make_unique<bindings::session>(options, [this](std::string header, std::vector<core::owned_message> messages) {
              const std::lock_guard lock{mutex_};
              queue_.emplace_back(std::move(header), std::move(messages));
              changed_.notify_one();
          })) {}

    py::bytes send(std::string_view header, const py::list& parts) {
        if (!session_) throw std::runtime_error("the application is exiting");
        const std::span<PyObject*> items{PySequence_Fast_ITEMS(parts.ptr()), parts.size()};
        std::size_t bytes = 0;
        for (PyObject* item : items) bytes += view_of(item).size();
        bindings::message_copier copier{bytes};
        std::vector<core::owned_message> messages;
        messages.reserve(items.size() / 3);
        for (std::size_t at = 0; at + 2 < items.size(); at += 3)
            messages.push_back(copier.copy(view_of(items[at]), view_of(items[at + 1]), view_of(items[at + 2])));
        return bytes_of(session_->send(header, std::move(messages)));
    }

    // None after the timeout, or once the session is closed.
    py::object receive(double timeout_seconds) {
        const std::optional<delivery> next = wait(std::chrono::duration<double>(timeout_seconds));
        if (!next) return py::none();
        py::list parts{3 * next->second.size()};
        std::size_t at = 0;
        for (const core::owned_message& one : next->second) {
            const core::message& message = one.get();
            parts[at++] = message.payload.is_null() ? py::object{py::none()} : bytes_of(message.payload.text());
            parts[at++] = bytes_of(message.metadata.text());
            parts[at++] = bytes_of(bindings::id_of(message));
        }
        return py::make_tuple(bytes_of(next->first), parts);
    }

    void close() {
        std::unique_ptr<bindings::session> ending = std::move(session_);
        const py::gil_scoped_release released;
        ending.reset();
        const std::lock_guard lock{mutex_};
        is_closed_ = true;
        changed_.notify_all();
    }

private:
    using delivery = std::pair<std::string, std::vector<core::owned_message>>;

    std::optional<delivery> wait(std::chrono::duration<double> timeout) {
        const py::gil_scoped_release released;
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

}  // namespace

// NOLINTNEXTLINE: the macro expands to code of pybind11
PYBIND11_MODULE(_native, module) {
    py::class_<python_session>(module, "Session")
        .def(py::init<std::string_view>())
        .def("send", &python_session::send)
        .def("receive", &python_session::receive)
        .def("close", &python_session::close);
    module.def("make_messages", make_messages);
    module.def("metadata_entries", [](std::string_view block) {
        py::list out;
        for (const auto& [key, value] : bindings::metadata_entries(block)) out.append(py::make_tuple(bytes_of(key), bytes_of(value)));
        return out;
    });
    module.def("edit_metadata", [](std::string_view block, const std::vector<std::pair<std::string, std::optional<std::string>>>& changes) {
        return bytes_of(bindings::edit_metadata(block, changes));
    });
    module.def("parse_json", [](py::handle bytes) { return bindings::parse_json(view_of(bytes)); });
    module.def("format_json", bindings::format_json);
    module.def("id_bytes", [](std::string_view text) { return bytes_of(bindings::id_bytes(text)); });
}
