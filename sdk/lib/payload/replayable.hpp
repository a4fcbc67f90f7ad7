// The support table of a middleware that neither remembers a settled message nor repeats a send.
#pragma once

#include <mqb/plugin.h>
#include <mqb/stamp.h>
#include <mqb/support.h>

namespace mqb::payload {

inline constexpr mqb_support replayable{sizeof(mqb_support), MQB_EXACTLY_ONCE, 0, 0};
// It also passes each message's stamp on, and calls stamp_part() if it makes several messages of one.
inline constexpr mqb_support keeps_stamps{sizeof(mqb_support), replayable.flags | MQB_GIVES_STAMPS | MQB_COMMITS_STAMPS, 0, 0};

}  // namespace mqb::payload
