#include "field.hpp"

#include <mqb/base/base64.hpp>
#include <mqb/base/utf8.hpp>
#include <mqb/sdk/json.hpp>

namespace mqb::amqp {

namespace {

constexpr int deepest = 32;  // of what becomes JSON; below it null

// Bytes that are not UTF-8 become base64, as in the text form of metadata.
void append_string(std::string& to, std::string_view bytes) {
    if (base::is_utf8(bytes)) return sdk::append_json_text(to, bytes);
    to += '"';
    base::append_base64(to, bytes);
    to += '"';
}

void append_json(std::string& to, const amqp_field_value_t& field, int depth) {
    const auto& value = field.value;
    switch (depth > deepest ? std::uint8_t{AMQP_FIELD_KIND_VOID} : field.kind) {
        case AMQP_FIELD_KIND_VOID: to += "null"; return;
        case AMQP_FIELD_KIND_DECIMAL: to += sdk::join(value.decimal.value, "e-", int{value.decimal.decimals}); return;
        case AMQP_FIELD_KIND_U64: to += std::to_string(value.u64); return;
        case AMQP_FIELD_KIND_ARRAY:
            to += '[';
            for (int i = 0; i < value.array.num_entries; ++i) append_json(to += i ? "," : "", value.array.entries[i], depth + 1);
            to += ']';
            return;
        case AMQP_FIELD_KIND_TABLE:
            to += '{';
            for (const auto& entry : entries_of(value.table)) {
                append_string(to += &entry != value.table.entries ? "," : "", view_of(entry.key));
                append_json(to += ':', entry.value, depth + 1);
            }
            to += '}';
            return;
        default:
            sdk::broker::arrival one;
            put_field(one, "scalar", field);
            const sdk::metadata_entry entry = one.metadata().get("scalar").value_or(sdk::metadata_entry{});
            const bool is_bare = entry.as_bool() || entry.as_int() || (entry.as_double() && std::isfinite(*entry.as_double()));
            is_bare ? sdk::append_text_form(to, entry) : append_string(to, sdk::text_form(entry));
    }
}

}  // namespace

bool put_field(sdk::broker::arrival& to, std::string_view key, const amqp_field_value_t& field) {
    const auto& value = field.value;
    switch (field.kind) {
        case AMQP_FIELD_KIND_BOOLEAN: return to.flag(key, value.boolean != 0), true;
        case AMQP_FIELD_KIND_I8: return to.number(key, value.i8), false;
        case AMQP_FIELD_KIND_U8: return to.number(key, value.u8), false;
        case AMQP_FIELD_KIND_I16: return to.number(key, value.i16), false;
        case AMQP_FIELD_KIND_U16: return to.number(key, value.u16), false;
        case AMQP_FIELD_KIND_I32: return to.number(key, value.i32), false;
        case AMQP_FIELD_KIND_U32: return to.number(key, value.u32), false;
        case AMQP_FIELD_KIND_I64: return to.number(key, value.i64), true;
        case AMQP_FIELD_KIND_F32: return to.real(key, value.f32), false;
        case AMQP_FIELD_KIND_F64: return to.real(key, value.f64), true;
        case AMQP_FIELD_KIND_TIMESTAMP: return to.time(key, {static_cast<std::int64_t>(value.u64), 0}), value.u64 <= INT64_MAX;
        case AMQP_FIELD_KIND_UTF8: return to.any(key, view_of(value.bytes)), sdk::is_utf8(view_of(value.bytes));
        case AMQP_FIELD_KIND_BYTES: return to.raw_bytes(key, view_of(value.bytes)), true;
        case AMQP_FIELD_KIND_U64:
        case AMQP_FIELD_KIND_DECIMAL:
        case AMQP_FIELD_KIND_ARRAY:
        case AMQP_FIELD_KIND_TABLE: {
            std::string json;
            append_json(json, field, 0);
            return to.json(key, json), false;
        }
        default: return to.null(key), true;
    }
}

amqp_field_value_t field_of(const sdk::metadata_entry& entry, std::string& scratch) {
    if (entry.is_null()) return {AMQP_FIELD_KIND_VOID, {}};
    if (const auto flag = entry.as_bool()) return {AMQP_FIELD_KIND_BOOLEAN, {.boolean = *flag}};
    if (const auto number = entry.as_int()) return {AMQP_FIELD_KIND_I64, {.i64 = *number}};
    if (const auto real = entry.as_double(); real && std::isfinite(*real)) return {AMQP_FIELD_KIND_F64, {.f64 = *real}};
    if (const auto time = entry.as_time(); time && time->seconds >= 0 && time->nanoseconds == 0)
        return {AMQP_FIELD_KIND_TIMESTAMP, {.u64 = static_cast<std::uint64_t>(time->seconds)}};
    if (entry.as_bytes()) return {AMQP_FIELD_KIND_BYTES, {.bytes = bytes_of(entry.value())}};
    return {AMQP_FIELD_KIND_UTF8, {.bytes = bytes_of(sdk::broker::bytes_form(entry, scratch))}};
}

}  // namespace mqb::amqp
