// The rules of the SDK's shared options, by option. Every surface whose schema has the option gets them before its own rules.
#pragma once

#include <string_view>

namespace mqb::config {

inline constexpr std::string_view shared_rules = R"json({
  "on_no_response": [
    {"side": "output", "option": "on_no_response", "value": "fail",
     "when": "request_reply == true and route.max_deliveries == 0 and not ('retry' in route.steps or 'retry' in place.steps)"}
  ],
  "request_reply": [
    {"side": "output", "when": "request_reply == true", "fact": "sends_requests"}
  ],
  "csv": [
    {"when": "format in ['csv', 'tsv', 'xml']", "fact": "text_fields"}
  ],
  "record_start": [
    {"when": "record_start != null", "fact": "keeps_lines"}
  ],
  "keep_empty_lines": [
    {"when": "keep_empty_lines == true", "fact": "keeps_lines"}
  ],
  "verbatim": [
    {"side": "output", "option": "verbatim", "value": true, "when": "'keeps_lines' in route.input or 'keeps_lines' in route.output",
     "description": "It is also on if the route sets `record_start` or `keep_empty_lines`."}
  ],
  "plain_headers": [
    {"option": "plain_headers", "value": true,
     "when": "not some(place.within, # in ['dlq.endpoint', 'dead_letters.endpoint'])"}
  ],
  "source_metadata": [
    {"side": "input", "option": "source_metadata", "value": true,
     "when": "route.reads_source or 'reads_source' in route.output",
     "description": "It is on if the route reads such metadata."},
    {"side": "input", "option": "source_metadata", "value": true,
     "when": "('dlq' in route.steps or 'sends_dead_letters' in route.input) and 'reads_all_metadata' not in route.input",
     "description": "It is also on if dead letters go to an endpoint."}
  ]
})json";

}  // namespace mqb::config
