#include "plugin_reader.hpp"

#include "formats/intake/time_slice.hpp"
#include "types/type.hpp"

namespace mqb::formats {

plugin_reader::plugin_reader(const plugin_format& owner, byte_source& stored, read_settings settings)
    : owner_(owner), stored_(stored), settings_(std::move(settings)), position_(settings_.position),
      handle_(nullptr, owner.table().free_reader) {}

bool plugin_reader::read(sdk::batch& batch, const batch_limits& limits, std::vector<std::uint64_t>* positions) {
    if (!is_open_ && !open()) return false;
    destination target{*this, batch, limits, positions};
    for (time_slice slice(owner_.host());;) {
        if (!deliver_overflow(target)) return false;
        call_.check_read(status_ == MQB_END ? mqb_status{MQB_OK} : status_);
        if (status_ == MQB_END) return true;
        if (!limits.admits(batch, 1) || !slice.allows_read()) return false;
        read_from_plugin(target);
    }
}

// Returns false if a time slice expired first.
bool plugin_reader::open() {
    if (!source_) source_.emplace(owner_, stored_, settings_, call_);
    for (time_slice slice(owner_.host()); !source_->prepare();)
        if (!slice.allows_read()) return false;
    void* created = nullptr;
    const mqb_status status = owner_.table().open(owner_.instance(), source_->table(), position_, call_.start(), &created);
    if (status == MQB_OK) handle_.reset(created);
    call_.check_read(status);
    is_open_ = true;
    return true;
}

bool plugin_reader::deliver_overflow(destination& target) {
    for (; !overflow_.empty(); overflow_.pop_front()) {
        const waiting_record& record = overflow_.front();
        if (!target.limits.admits(target.batch, record.payload.size())) return false;
        deliver(target, record.payload, record.rejection, record.position, record.notation);
    }
    return true;
}

void plugin_reader::read_from_plugin(destination& target) {
    const std::uint32_t max_records = target.limits.max_messages - target.batch.size();
    const std::uint64_t max_bytes = target.limits.max_bytes == 0 ? 0 : target.limits.max_bytes - target.batch.payload_bytes();
    const auto note_pause = [](void* self) { static_cast<destination*>(self)->is_paused = true; };
    mqb_format_batch request{sizeof(mqb_format_batch), max_records, max_bytes, &target, put_for_plugin, nullptr, note_pause};
    if (owner_.options().source_types) request.set_types = set_types_for_plugin;
    types_.reset();
    target.is_paused = false;
    const std::uint64_t records_before = records_;
    status_ = owner_.table().read(handle_.get(), &request, call_.start());
    if (status_ != MQB_OK || records_ != records_before || target.is_paused) return;
    call_.check(status_);
    throw sdk::bad_config("the format plugin `", owner_.info().name, "` returned neither a record nor the end of ", settings_.name);
}

mqb_status plugin_reader::put_for_plugin(void* self, const mqb_format_record* record) noexcept {
    auto& target = *static_cast<destination*>(self);
    return target.self.call_.guard([&] { target.self.accept(target, *record); });
}

mqb_status plugin_reader::set_types_for_plugin(void* self, mqb_text notation) noexcept {
    plugin_reader& target = static_cast<destination*>(self)->self;
    return target.call_.guard([&] { target.set_types(sdk::view(notation)); });
}

void plugin_reader::set_types(std::string_view notation) {
    constexpr std::size_t max_notation_bytes = 4 << 20;
    if (types_ && *types_ == notation) return;
    if (notation.size() > max_notation_bytes) throw undecodable("its types take more than 4 MiB; set `source_types: false`");
    if (!sdk::is_utf8(notation)) throw undecodable("its types are not UTF-8; set `source_types: false`");
    types_ = notation.empty() ? nullptr : std::make_shared<const std::string>(notation);
}

void plugin_reader::accept(destination& target, const mqb_format_record& record) {
    // A checkpoint at a position that two records share would skip the second.
    if (record.position <= position_)
        throw sdk::bad_config("the format plugin `", owner_.info().name, "` returned positions that do not increase for ", settings_.name);
    position_ = record.position;
    ++records_;
    const std::string rejection = rejection_of(record);
    std::string_view payload = sdk::view(record.payload);
    if (payload.size() > owner_.options().max_record_bytes) payload = payload.substr(0, owner_.options().kept_bytes());
    if (overflow_.empty() && target.limits.admits(target.batch, payload.size()))
        deliver(target, payload, rejection, position_, types_);
    else
        overflow_.push_back({std::string(payload), rejection, position_, types_});
}

std::string plugin_reader::rejection_of(const mqb_format_record& record) const {
    if (record.rejection.size == 0 && record.payload.size <= owner_.options().max_record_bytes) return {};
    std::string problem(sdk::view(record.rejection));
    if (problem.empty()) problem = sdk::join("it has ", record.payload.size, " bytes, more than max_message_bytes");
    const std::string place = settings_.position == 0 ? sdk::join("record ", records_) : sdk::join("position ", record.position);
    std::string rejection;
    sdk::append_as_utf8(sdk::join(settings_.name, ", ", place, ": ", problem), rejection);
    return rejection;
}

void plugin_reader::deliver(destination& target, std::string_view payload, std::string_view rejection, std::uint64_t position,
                            const shared_notation& notation) const {
    if (rejection.empty()) {
        const sdk::added_message message = target.batch.add(payload).lane(settings_.lane);
        if (notation) attach_types(target, message, notation);
    } else {
        target.batch.add_broken(payload, rejection).lane(settings_.lane);
        owner_.host().count(refused_records_counter, 1);
    }
    if (target.positions) target.positions->push_back(position);
}

// Messages share one block of metadata. An entry that is added to one of them later does not show in the others.
void plugin_reader::attach_types(destination& target, sdk::added_message message, const shared_notation& notation) {
    if (notation == target.last_types) {
        message.raw().metadata = target.batch[target.typed_index].metadata;
        return;
    }
    message.text(types::metadata_key, *notation);
    target.last_types = notation;
    target.typed_index = message.index();
}

}  // namespace mqb::formats
