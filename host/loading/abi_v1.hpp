// What every plugin of ABI version 1 provides. Checks of a plugin's structs use these constants and never sizeof, which grows when a
// field is appended. A later field must be read through MQB_HAS, or through the element size of its list.
#pragma once

#include <mqb/needs.h>
#include <mqb/plugin.h>

#include <cstddef>
#include <cstdint>

namespace mqb::loading::v1 {

template <class T>
struct size_of;

// The size of a struct in version 1 is the end of the field that was last in that version.
#define MQB_V1_ENDS_WITH(type, field)                                                     \
    template <>                                                                           \
    struct size_of<type> {                                                                \
        static constexpr std::size_t value = offsetof(type, field) + sizeof(type::field); \
    }
// NOLINTBEGIN(bugprone-sizeof-expression): some last fields are pointers
MQB_V1_ENDS_WITH(mqb_owner, release);
MQB_V1_ENDS_WITH(mqb_message, metadata);
MQB_V1_ENDS_WITH(mqb_entry, reason);
MQB_V1_ENDS_WITH(mqb_outcome, number);
MQB_V1_ENDS_WITH(mqb_store_entry, flags);
MQB_V1_ENDS_WITH(mqb_receive, batch);
MQB_V1_ENDS_WITH(mqb_settle, outcomes);
MQB_V1_ENDS_WITH(mqb_send, answer);
MQB_V1_ENDS_WITH(mqb_apply, found);
MQB_V1_ENDS_WITH(mqb_promises, holds_batches);
MQB_V1_ENDS_WITH(mqb_needs, missing);
// NOLINTEND(bugprone-sizeof-expression)
#undef MQB_V1_ENDS_WITH

template <class T>
inline constexpr std::size_t size = size_of<T>::value;

static_assert(MQB_ABI_DRAFT == 1, "any other value rejects every released plugin");
static_assert(sizeof(mqb_message) == size<mqb_message> && sizeof(mqb_entry) == size<mqb_entry> && sizeof(mqb_outcome) == size<mqb_outcome>,
              "core casts these structs to its own types, so they cannot grow; carry new data in metadata");

inline constexpr std::uint32_t flags = 2 * MQB_UNCONFIRMED - 1;
inline constexpr std::uint32_t dispositions = MQB_BIT(MQB_RELEASED + 1) - 1;

}  // namespace mqb::loading::v1
