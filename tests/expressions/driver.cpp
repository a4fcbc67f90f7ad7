// Evaluates many transforms in one process, for oracle.py.
//
// The input alternates expressions and payloads. Each result is JSON, or "invalid: " or "error: " and a message. A zero byte ends each item.
// With --fork, it prints a random UUID, and then one from each side of a fork.
#include "core/expressions/evaluator.hpp"
#include "core/random_id.hpp"

#include <sys/wait.h>
#include <unistd.h>

#include <iostream>

namespace {

void print_random_uuid() {
    const auto text = mqb::core::random_uuid_v4();
    std::cout << std::string_view{text.data(), text.size()} << std::endl;
}

}  // namespace

int main(int count, char** arguments) {
    if (count == 2 && std::string_view{arguments[1]} == "--fork") {
        print_random_uuid();
        if (::fork() != 0) ::wait(nullptr);
        print_random_uuid();
        return 0;
    }
    using namespace mqb::core::expressions;
    std::ios::sync_with_stdio(false);
    std::cin.tie(nullptr);
    evaluator engine;
    auto compiled = compile("null", purpose::transform);
    std::string source;
    std::string text;
    while (std::getline(std::cin, source, '\0') && std::getline(std::cin, text, '\0')) {
        if (!compiled || compiled->source() != source) compiled = compile(source, purpose::transform);
        mqb::core::buffer payload;
        payload.data = reinterpret_cast<const std::uint8_t*>(text.data());
        payload.size = text.size();
        std::string reply;
        if (!compiled) {
            reply = "invalid: " + with_caret(source, compiled.error());
        } else if (const auto result = engine.json(*compiled, payload, {})) {
            reply = *result;
        } else {
            reply = "error: " + result.error().text;
        }
        std::erase(reply, '\0');
        std::cout << reply << '\0';
    }
}
