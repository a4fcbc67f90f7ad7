#include "embedding/route.hpp"

#include "embedding/detail/earlier_release.hpp"
#include "embedding/detail/json_text.hpp"

namespace mqb::embedding {

route& route::edition(int number) {
    edition_ = number;
    return *this;
}

route& route::handler(std::string name, std::string config) {
    handler_name_ = std::move(name);
    handler_config_ = std::move(config);
    own_handler_ = nullptr;
    functions_ = {};
    return *this;
}

route& route::handler(std::shared_ptr<core::handler_factory> made_by, std::string config) {
    handler_name_ = own_handler_name;
    handler_config_ = std::move(config);
    own_handler_ = std::move(made_by);
    functions_ = {};
    return *this;
}

route& route::use_functions() {
    handler_name_ = own_handler_name;
    handler_config_.clear();
    own_handler_ = functions_.handler();
    return *this;
}

route& route::set(std::string key, const char* text) { return put(std::move(key), in_quotes(text)); }
route& route::set(std::string key, const std::string& text) { return put(std::move(key), in_quotes(text)); }
route& route::put(std::string key, std::string json) { return keys_.emplace_back(std::move(key), std::move(json)), *this; }

std::string route::json() const {
    std::string out = "{";
    if (input_) append_item(out, "\"input\": " + input_->json());
    if (output_) append_item(out, "\"output\": " + output_->json());
    if (handler_name_)
        append_item(out, "\"handler\": {\"name\": " + in_quotes(*handler_name_) +
                             ", \"config\": " + (handler_config_.empty() ? "null" : handler_config_) + '}');
    for (const auto& [key, value] : keys_) append_item(out, in_quotes(key) + ": " + value);
    const std::string start = edition_ ? "{\"edition\": " + std::to_string(*edition_) + ", " : "{";
    return start + "\"routes\": {" + in_quotes(name_) + ": " + out + "}}}";
}

std::vector<std::string> route::faults() const {
    std::vector<std::string> out;
    if (edition_ && *edition_ != 2) return {name_ + ": " + edition_refusal(*edition_, "edition(2)")};
    if (input_) input_->add_faults(name_ + ".input", out);
    if (output_) output_->add_faults(name_ + ".output", out);
    if (const std::string why = fault_in_json(handler_config_); !why.empty()) out.push_back(name_ + ".handler.config: is not JSON: " + why);
    for (const auto& [key, value] : keys_)
        if (const std::string why = value.empty() ? "it is empty" : fault_in_json(value); !why.empty())
            out.push_back(name_ + '.' + key + ": is not JSON: " + why);
    return out;
}

}  // namespace mqb::embedding
