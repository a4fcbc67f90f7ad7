// A file of lines as a queue: the near end of a route whose other end is measured.
#include "queues.hpp"

#include <array>
#include <filesystem>
#include <fstream>
#include <iomanip>
#include <stdexcept>
#include <utility>

namespace mqb::bench {

namespace {

class file final : public queue {
public:
    file(std::string path, bool has_rows) : path_(std::move(path)), has_rows_(has_rows), output_(path_, std::ios::app), input_(path_) {}

    void create() override {}
    void remove() override { std::filesystem::remove(path_); }
    std::int64_t size() override {
        static std::array<char, 1 << 16> buffer;
        while (const std::streamsize length = input_.rdbuf()->sgetn(buffer.data(), buffer.size())) {
            const std::string_view text(buffer.data(), static_cast<std::size_t>(length));
            for (std::size_t at = text.find('\n'); at != std::string_view::npos; at = text.find('\n', at + 1)) ++lines_;
        }
        return lines_;
    }
    void send(const std::string& payload, const envelope&) override {
        if (has_rows_)
            output_ << R"({"id":)" << std::setw(10) << ++lines_ << R"(,"body":)" << std::quoted(payload) << "}\n";
        else
            output_ << payload << '\n';
    }
    void flush() override {
        if (!output_.flush()) throw std::runtime_error("cannot write " + path_);
    }
    void subscribe() override {}
    void receive(const receiver& take) override {
        if (!std::getline(input_, line_)) throw std::runtime_error(path_ + " has too few distinct, intact messages");
        take(has_rows_ ? body() : line_);
    }

private:
    // Only the quotes of a payload need escaping, and it ends with its note.
    std::string_view body() {
        constexpr std::string_view key = R"("body":")";
        std::erase(line_, '\\');
        const std::size_t start = line_.find(key);
        if (start == std::string::npos) return {};
        const std::string_view rest = std::string_view(line_).substr(start + key.size());
        return rest.substr(0, rest.find('}', rest.find(R"("note":)")) + 1);
    }

    const std::string path_;
    const bool has_rows_;
    std::ofstream output_;
    std::ifstream input_;
    std::string line_;
    std::int64_t lines_ = 0;
};

}  // namespace

std::unique_ptr<queue> line_file(const std::string& path, bool has_rows) { return std::make_unique<file>(path, has_rows); }

}  // namespace mqb::bench
