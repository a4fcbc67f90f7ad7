// Decodes any bytes as a sequence of replication messages, each with a length byte. A row always has the columns of its table.
#include "capture/pgoutput.hpp"

#include <mqb/sdk/status.hpp>

#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    mqb::sqlx::pgoutput_decoder decoder;
    std::string scratch;
    for (std::string_view rest(reinterpret_cast<const char*>(data), size); !rest.empty();) {
        const std::string message(rest.substr(1, static_cast<unsigned char>(rest.front())));
        rest.remove_prefix(1 + message.size());
        try {
            const mqb::sqlx::replication_event& event = decoder.decode(message);
            for (const auto* row : {&event.old_row, &event.new_row}) {
                if (!row->empty() && row->size() != event.tables.at(0)->columns.size()) std::abort();
                for (std::size_t i = 0; i < row->size(); ++i)
                    mqb::sqlx::postgres_value(event.tables[0]->columns[i].kind, (*row)[i].text, scratch);
            }
        } catch (const mqb::sdk::failure&) { continue; }
    }
    return 0;
}
