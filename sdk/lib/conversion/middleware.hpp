// The input and output middlewares that apply a converter to each payload. A null payload stays null.
#pragma once

#include "conversion/converter.hpp"
#include "payload/expanding_consumer.hpp"
#include "payload/stateless_middleware.hpp"

#include <mqb/sdk/metadata_writer.hpp>

namespace mqb::conversion {

enum class direction { to_json, from_json };

// The options of every format. A plugin's configuration derives from it, and adds:
//   static constexpr std::string_view name, content_type;   of the format
//   std::unique_ptr<converter> make_converter() const;      called by several threads at once
struct common_config {
    direction to = direction::to_json;
    std::uint64_t max_bytes = 0;
    payload::on_error policy = payload::on_error::fail;

    static constexpr auto direction_option(std::string_view format) {
        return sdk::options(sdk::option("to", &common_config::to)
                                .required()
                                .value("json", direction::to_json)
                                .value(format, direction::from_json)
                                .doc("The format that each payload is converted to."));
    }
    static constexpr auto limit_options() {
        return sdk::options(
            sdk::option("max_bytes", &common_config::max_bytes)
                .by_default(16 << 20)
                .size()
                .at_least(1)
                .doc("The maximum size of a payload before conversion. A larger one is handled by `on_error`."),
            sdk::option("on_error", &common_config::policy)
                .by_default("fail")
                .value("fail", payload::on_error::fail)
                .value("drop", payload::on_error::drop)
                .doc("What happens to a message that cannot be converted. `fail` applies the route's error policy. `drop` discards and "
                     "counts it."));
    }

    // A configuration hides this to return true if its converter writes one line for each record, without a final line feed. An input then
    // passes on each line as a message. An output cannot, so it rejects a payload that has other than one record.
    bool splits() const noexcept { return false; }
    // A configuration that names files hides this to keep their content, so that later converters equal the first.
    void read_files() {}
};

// A converter with the limit and the metadata handling that both sides need.
class message_converter final : public payload::stateless_step {
public:
    // `needs_one_record`: a payload with another number of records is an error.
    template <class Config>
    message_converter(const payload::step_context& context, const Config& config, bool needs_one_record)
        : converter_(config.make_converter()), content_type_(config.to == direction::to_json ? "application/json" : Config::content_type),
          max_bytes_(config.max_bytes), needs_one_record_(needs_one_record) {
        converter_->warn = [warn = context.warn](const std::string& text) { warn(sdk::join(Config::name, ": ", text, " (logged once)")); };
    }

    template <class Config>
    static payload::step_factory factory(Config config, bool needs_one_record) {
        config.read_files();
        return [options = std::move(config), needs_one_record](const payload::step_context& context) {
            return std::make_unique<message_converter>(context, options, needs_one_record);
        };
    }

    void apply(const mqb_message& message, payload::step_result& result) override;

private:
    // Returns the reason for a failure, or nothing.
    std::optional<std::string> convert(const mqb_message& message);
    // Sets the types of the result, and corrects the content type if the message has one. Adding a content type would make some outputs
    // add headers or an envelope.
    void update_metadata(const mqb_message& message, payload::step_result& result);

    std::unique_ptr<converter> converter_;
    std::string_view content_type_;
    std::uint64_t max_bytes_;
    bool needs_one_record_;
    std::string result_;
    sdk::metadata_block metadata_;
};

class consumer final : public payload::expanding_consumer {
public:
    template <class Config>
    consumer(const sdk::context& context, const Config& config)
        : expanding_consumer(context, Config::name, config.policy), runner_(context, message_converter::factory(config, false)),
          splits_(config.splits()) {}

    template <class Config>
    static void promise(const Config& config, sdk::promises& inner) noexcept {
        if (config.splits()) drop_replies(inner);
    }
    sdk::status settle(sdk::settle_call& call);

private:
    struct converted_batch;
    std::unique_ptr<payload::source_batch> open(void* batch, const mqb_list& messages) override;
    void fill(const sdk::receive_call& call, payload::source_batch& source, payload::part& part,
              std::vector<payload::left_out>& omitted) override;
    std::optional<payload::left_out> convert_next(converted_batch& batch, const mqb_message& message);
    static void take_record(converted_batch& batch, mqb_message& message, payload::part& part);

    payload::step_runner runner_;
    const bool splits_;
};

class publisher final : public payload::stateless_publisher {
public:
    template <class Config>
    publisher(const sdk::context& context, const Config& config)
        : stateless_publisher(context, Config::name, config.policy, message_converter::factory(config, config.splits())) {}

    // Only a part of a batch may reach the output.
    static void promise(const common_config&, sdk::promises& inner) noexcept { inner.clear(MQB_TRANSACTIONAL); }
};

}  // namespace mqb::conversion
