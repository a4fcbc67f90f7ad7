// A send that the output makes to one of its own parts, with messages that it has regrouped.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include <mqb/sdk/send_call.hpp>

namespace mqb::file {

struct own_send : mqb_send {
    own_send(std::vector<mqb_message>& sent, std::vector<mqb_outcome>& results,
             std::vector<std::pair<std::uint32_t, std::string>>& explained)
        : mqb_send{}, texts(explained) {
        call.struct_size = sizeof(mqb_send);
        call.explain = [](mqb_call* self, std::uint32_t index, mqb_text text) {
            own_send& mine = *reinterpret_cast<own_send*>(self);
            if (index == MQB_WHOLE_CALL)
                mine.why = sdk::view(text);
            else
                mine.texts.emplace_back(index, sdk::view(text));
        };
        messages = mqb_list_of(sent.data(), static_cast<std::uint32_t>(sent.size()), sizeof(mqb_message));
        outcomes = mqb_list_of(results.data(), static_cast<std::uint32_t>(results.size()), sizeof(mqb_outcome));
    }

    std::vector<std::pair<std::uint32_t, std::string>>& texts;
    std::string why;  // of the whole call
};

}  // namespace mqb::file
