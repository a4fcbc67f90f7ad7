#include "core/middlewares/types/types_step.hpp"

#include "core/middlewares/absent_fields/absent_field_watch.hpp"
#include "core/middlewares/types/declaration.hpp"
#include "core/middlewares/types/type_rewriter.hpp"
#include "core/table_marker.hpp"

namespace mqb::core {

namespace {

void watch_declared(const shapes::shape& declared, const expressions::path& path, std::vector<watched_field>& fields) {
    if (!declared.is(types::type_kind::object)) {
        if (fields.size() < max_watched_fields) fields.push_back({path});
        return;
    }
    for (const shapes::shape& member : declared.children) {
        expressions::path below = path;
        below.steps.emplace_back(member.name);
        watch_declared(member, below, fields);
    }
}

// A tombstone gets the types too, because they also describe its key.
class types_stage final : public message_stage {
public:
    explicit types_stage(shapes::shape declared) : declared_(std::move(declared)) {}

    staged apply(message& subject, std::vector<counted_block>& blocks, std::string& why) override try {
        if (is_table_marker(subject)) return mark_as_reshaped(subject, blocks) ? staged::changed : staged::passes;
        if (watch_) watch_->observe(subject);
        rewriter_.rewrite(subject, types_in(subject.metadata), blocks);
        return staged::changed;
    } catch (const types::type_error& error) {
        why = error.what();
        return staged::refused;
    }
    bool is_stateless() const noexcept override { return true; }
    std::string take_warning() override { return watch_ ? watch_->take_warning() : std::string{}; }
    std::shared_ptr<absent_field_watch> make_field_watch() const override {
        std::vector<watched_field> fields;
        watch_declared(declared_, {}, fields);
        return std::make_shared<absent_field_watch>(std::move(fields));
    }
    void use_field_watch(const std::shared_ptr<absent_field_watch>& shared) override { watch_ = shared; }

private:
    const shapes::shape declared_;
    type_rewriter rewriter_{[this](shapes::shape incoming) { return shapes::with_declaration(std::move(incoming), declared_); }};
    std::shared_ptr<absent_field_watch> watch_;
};

}  // namespace

std::string_view types_factory::schema() const noexcept {
    return R"json({
  "type": "object",
  "x-mqb-traits": {"keeps_payload": true, "in_comparison": "apply"},
  "x-mqb-surface": {
    "summary": "Declares the types of payload fields for typed outputs.",
    "examples": [{"options": {"total": "decimal(18,2)", "paid_at": "timestamp(ms) as ms"}}]
  },
  "description": "Declares the types of payload fields. Each key is a field or a dotted path, and each value a type as in docs/details/types.md. Other fields keep their types, and the payload does not change.",
  "additionalProperties": {}
})json";
}

std::vector<failure> types_factory::mistakes(std::string_view config) const {
    std::vector<failure> errors;
    (void)shapes::read_declaration(config, errors);
    return errors;
}

result<std::unique_ptr<message_stage>> types_factory::make(std::string_view config, side) const {
    std::vector<failure> errors;
    shapes::shape declared = shapes::read_declaration(config, errors);
    if (!errors.empty()) return errors.front();
    return std::unique_ptr<message_stage>{std::make_unique<types_stage>(std::move(declared))};
}

bool is_types_step(std::string_view name, const CustomMiddlewareFactory& steps) {
    return dynamic_cast<const types_factory*>(steps.find(name).get()) != nullptr;
}

}  // namespace mqb::core
