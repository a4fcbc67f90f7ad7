// Declares the options of each command to the parser, which reads them into `into`. That must outlive the parsing.
#pragma once

#include "host/cli/commands.hpp"
#include "host/tools/authoring/commands.hpp"
#include "host/tools/completion/completion.hpp"
#include "host/tools/control/commands.hpp"
#include "host/tools/copy/copy.hpp"
#include "host/tools/describe/commands.hpp"
#include "host/tools/dlq/dlq_edit.hpp"
#include "host/tools/dlq/dlq_waiting.hpp"
#include "host/tools/eval/eval.hpp"
#include "host/tools/explain/commands.hpp"
#include "host/tools/import/import.hpp"
#include "host/tools/install/install.hpp"
#include "host/tools/new-plugin/new_plugin.hpp"
#include "host/tools/peek/command.hpp"
#include "host/tools/state/checkpoint.hpp"
#include "host/tools/state/command.hpp"
#include "host/tools/test/commands.hpp"
#include "host/tools/try/command.hpp"
#include "host/tools/verify/commands.hpp"
#include "host/tools/watch/commands.hpp"

namespace mqb::host {

// With MQB__ROUTES__ variables, run and check need no route file.
[[nodiscard]] bool has_route_variables();

// operator_options.cpp
void add_run_options(CLI::App& command, run_options& into);
void add_check_options(CLI::App& command, check_options& into);
void add_status_options(CLI::App& command, status_options& into);
void add_pause_options(CLI::App& command, pause_options& into);
void add_skip_options(CLI::App& command, skip_options& into);
void add_reload_options(CLI::App& command, reload_options& into);
void add_snapshot_options(CLI::App& command, snapshot_options& into);
void add_top_options(CLI::App& command, top_options& into);
void add_tap_options(CLI::App& command, tap_options& into);
void add_trace_options(CLI::App& command, trace_options& into);
void add_dlq_list_options(CLI::App& command, dlq_command<dlq_list_options>& into);
void add_dlq_show_options(CLI::App& command, dlq_command<dlq_show_options>& into);
void add_dlq_edit_options(CLI::App& command, dlq_command<dlq_edit_options>& into);
void add_dlq_replay_options(CLI::App& command, dlq_command<dlq_replay_options>& into);
void add_dlq_purge_options(CLI::App& command, dlq_command<dlq_purge_options>& into);
void add_dlq_waiting_options(CLI::App& command, dlq_command<dlq_waiting_options>& into);
void add_dlq_waiting_change_options(CLI::App& command, dlq_command<dlq_waiting_options>& into);
void add_checkpoint_show_options(CLI::App& command, checkpoint_options& into);
void add_checkpoint_set_options(CLI::App& command, checkpoint_options& into);
void add_checkpoint_reset_options(CLI::App& command, checkpoint_options& into);

// tool_options.cpp
void add_plugins_options(CLI::App& command, plugins_options& into);
void add_install_options(CLI::App& command, install_options& into);
void add_describe_options(CLI::App& command, describe_options& into);
void add_new_plugin_options(CLI::App& command, new_plugin_options& into);
void add_state_list_options(CLI::App& command, state_tool_options& into);
void add_state_backup_options(CLI::App& command, state_tool_options& into);
void add_state_restore_options(CLI::App& command, state_tool_options& into);
void add_state_move_options(CLI::App& command, state_tool_options& into);
void add_verify_options(CLI::App& command, verify_options& into);
void add_transfer_options(CLI::App& command, copy_options& into);
void add_copy_options(CLI::App& command, copy_options& into);
void add_import_options(CLI::App& command, import_options& into);
void add_peek_options(CLI::App& command, peek_options& into);
void add_test_options(CLI::App& command, test_options& into);
void add_try_options(CLI::App& command, try_options& into);
void add_explain_options(CLI::App& command, outline_options& into);
void add_graph_options(CLI::App& command, outline_options& into);
void add_new_route_options(CLI::App& command, new_route_options& into);
void add_eval_options(CLI::App& command, eval_options& into);
void add_schema_options(CLI::App& command, schema_options& into);
void add_completion_options(CLI::App& command, completion_options& into);
void add_manual_options(CLI::App& command, manual_options& into);

}  // namespace mqb::host
