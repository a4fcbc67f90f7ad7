#include "core/middlewares/id.hpp"

#include "core/middlewares/template_stage.hpp"
#include "core/table_marker.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/value.hpp>

#include <utility>

namespace mqb::core {

namespace {

constexpr std::string_view id_key = "mqb.id";
constexpr std::size_t most_kept = 1u << 20;

class id_stage final : public template_stage {
public:
    explicit id_stage(templates::text_template from) : from_(std::move(from)) { declare(from_); }

    // An identity that is not all there would be one for many messages, and whoever goes by it would take them for one: then there is none,
    // not even that of before.
    staged apply(message& m, std::vector<counted_block>& made, std::string& why) override {
        if (is_table_marker(m)) return staged::passes;
        if (text_.capacity() > most_kept) std::string{}.swap(text_);
        text_.clear();
        const templates::rendering rendered = renderer_.append(text_, from_, m);
        if (rendered.is_whole() && !text_.empty()) {
            const text_edit edit[] = {{id_key, text_}};
            counted_block block = edited(m.metadata, edit);
            if (!block.get().is_null()) {
                m.metadata = made.emplace_back(std::move(block)).get();
                return staged::changed;
            }
            warn(why, "the metadata would exceed the size limit");
        } else {
            warn(why, rendered.is_whole() ? std::string{"the id would be empty"} : templates::why_not(from_, rendered));
        }
        if (!has_key(m.metadata, id_key)) return staged::passes;
        const text_edit removal[] = {{id_key}};
        counted_block block = edited(m.metadata, removal);
        if (block.get().is_null()) return staged::passes;  // a block that no message should have
        m.metadata = made.emplace_back(std::move(block)).get();
        return staged::changed;
    }

private:
    void warn(std::string& why, const std::string& reason) {
        if (!claim_warning()) return;
        why = "mqb.id is not set for a message: " + reason + "; further cases are not logged";
    }

    const templates::text_template from_;
    std::string text_;
};

}  // namespace

std::string_view id_factory::schema() const noexcept {
    return R"({
  "type": ["string", "object"],
  "x-mqb-traits": {"keeps_payload": true, "writes_metadata": true, "in_comparison": "apply"},
  "x-mqb-template": true,
  "x-mqb-surface": {
    "summary": "Sets the identity of a message from its content.",
    "common": ["template"],
    "examples": [{"options": {"template": "${payload:order_id}"}}],
    "shorthand": "template"
  },
  "description": "Sets the metadata `mqb.id`, which deduplication and other programs use to identify a message. A plain string is taken as the template.",
  "properties": {
    "template": {"type": "string", "x-mqb-template": true, "description": "The template for `mqb.id`. It must contain at least one token. See docs/components/templates.md."}
  },
  "required": ["template"],
  "additionalProperties": false
})";
}

result<std::unique_ptr<message_stage>> id_factory::make(std::string_view config, side) const {
    boost::system::error_code failed;
    const boost::json::value value = boost::json::parse({config.data(), config.size()}, failed);
    if (failed) return failure{status::bad_config, failed.message()};
    const boost::json::object* const all = value.if_object();
    const boost::json::value* const source = all ? all->if_contains("template") : &value;
    if (!source || !source->is_string()) return failure{status::bad_config, "needs a template"};
    const std::string_view text{source->get_string().data(), source->get_string().size()};
    auto made = templates::compile(text);
    if (!made) return failure{status::bad_config, made.error().text, expressions::excerpt(text, made.error())};
    if (!made->reads_message() && !made->generates())
        return failure{status::bad_config, "would be the same for all messages: add a token such as ${payload:order.id}"};
    return std::unique_ptr<message_stage>{std::make_unique<id_stage>(std::move(*made))};
}

}  // namespace mqb::core
