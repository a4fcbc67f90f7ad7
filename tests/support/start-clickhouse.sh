#!/bin/bash
# start-clickhouse.sh DIR PORT: ClickHouse with its HTTP interface. The user default has no password; DIR/extra.conf holds more users, in XML.
set -euo pipefail
# shellcheck source=tests/support/common.sh
. "$(dirname "$0")/common.sh"
broker_dir "$@"
library=$MQB_BROKER_CACHE/clickhouse/libchdb.so
[ -f "$library" ] || die "ClickHouse is missing: run ./dev setup"

cat >"$DIR/users.xml" <<XML
<clickhouse>
  <profiles>
    <default/>
    <small_blocks><max_insert_block_size>1</max_insert_block_size><min_insert_block_size_rows>1</min_insert_block_size_rows></small_blocks>
    <reader><readonly>2</readonly></reader>
    <unusual>
      <date_time_output_format>unix_timestamp</date_time_output_format>
      <session_timezone>Asia/Kathmandu</session_timezone>
      <input_format_json_empty_as_default>1</input_format_json_empty_as_default>
      <output_format_decimal_trailing_zeros>1</output_format_decimal_trailing_zeros>
      <output_format_json_array_of_rows>1</output_format_json_array_of_rows>
      <output_format_json_named_tuples_as_objects>0</output_format_json_named_tuples_as_objects>
      <output_format_json_quote_64bit_floats>1</output_format_json_quote_64bit_floats>
      <output_format_json_quote_decimals>1</output_format_json_quote_decimals>
      <output_format_json_skip_null_value_in_named_tuples>1</output_format_json_skip_null_value_in_named_tuples>
      <output_format_tsv_crlf_end_of_line>1</output_format_tsv_crlf_end_of_line>
      <input_format_json_map_as_array_of_tuples>1</input_format_json_map_as_array_of_tuples>
      <output_format_json_map_as_array_of_tuples>1</output_format_json_map_as_array_of_tuples>
      <output_format_trim_fixed_string>1</output_format_trim_fixed_string>
    </unusual>
  </profiles>
  <users>
    <default><password/></default>
    $(cat "$DIR/extra.conf" 2>/dev/null)
  </users>
</clickhouse>
XML
echo "<clickhouse><users_config>$DIR/users.xml</users_config></clickhouse>" >"$DIR/config.xml"

main='
import ctypes, sys
words = [word.encode() for word in sys.argv[1:]]
ctypes.CDLL(sys.argv[1]).chdb_query_cmdline(len(words), (ctypes.c_char_p * len(words))(*words))'
launch env TZ=UTC python3 -c "$main" "$library" "--config-file=$DIR/config.xml" "--path=$DIR/data" --listen_host=127.0.0.1 "--http_port=$PORT" \
  '--query=SYSTEM START LISTEN HTTP; SELECT sleep(1) FROM system.numbers SETTINGS max_block_size=1 FORMAT Null'
wait_ready "$RECOVERY_SECONDS" curl -fsS "http://127.0.0.1:$PORT/ping"
echo "MQB_TEST_CLICKHOUSE=http://127.0.0.1:$PORT" >"$DIR/env"
