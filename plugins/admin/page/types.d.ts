// The host's responses as far as the page reads them, and the page's own state.

interface Point {
  path: string;
  name: string;
  type: string;
  received: number;
  passed: number;
  skipped: number;
  dropped: number;
  failed: number;
}

interface Stall {
  waits_for: string;
  since: string;
  error: string | null;
  message_id: string | null;
  message_size: number | null;
  remedy: string;
  can_skip: boolean;
}

interface Waiting {
  count: number;
  behind: number;
  in_memory: number;
  next_attempt: string | null;
  attempts: number;
  error: string | null;
}

interface Health {
  value: string;
  needs_attention: boolean;
  reason: string;
  error: string | null;
}

interface Table {
  schema?: string;
  table: string;
  state: string;
  reason?: string;
  rows_read?: number;
  rows_expected?: number;
}

interface Counters {
  received: number;
  delivered: number;
  replied: number;
  filtered: number;
  duplicate: number;
  discarded: number;
  dead_lettered: number;
  postponed?: number;
  rejected: number;
  nacked: number;
  returned: number;
  in_flight: number;
}

interface Run extends Counters {
  state: string;
  since: string;
  cause: string | null;
  health: Health;
  stall: Stall | null;
}

interface Replay extends Run {
  replay_of: string;
}

interface Route extends Run {
  next_try: string | null;
  in_flight_bytes: number;
  pause_requested?: true;
  guarantee?: string;
  waiting?: Waiting;
  tables?: Table[];
  warnings?: string[];
  warning_times?: string[];
  counts?: Record<string, number | undefined>;
  idle?: boolean;
  lag?: { messages?: number; bytes?: number } | null;
  points?: Point[];
  limited_by?: { path: string; type: string; percent: number }[];
  details: {
    input: string;
    output: string;
    exclusive: boolean;
    retries: number;
    reconnects: number;
    latency: { buckets: number[] };
    dead_letters?: { count: number; bytes: number };
    delivered_per_second?: number;
  };
}

interface Status {
  host: {
    version: string;
    since: string;
    now: string;
    details: { clock_seconds: number; bucket_bounds: number[]; reloads: Record<string, number>; last_reload_applied: boolean };
  };
  routes: Record<string, Route | Replay>;
}

interface ReplayResult extends Counters {
  ended: boolean;
  seconds: number;
  skipped?: number;
  cause?: string | null;
  passed: Record<string, number | undefined>;
}

interface Stage {
  kind: "endpoint" | "step" | "store";
  type: string;
  path: string;
  detail: string;
  notes?: string[];
  branches: Branch[];
}

interface Branch {
  label: string;
  flow: "away" | "toward" | "both" | "failure";
  stages: Stage[];
}

interface Topology {
  routes: Record<string, Stage[]>;
  feeds?: Record<string, string[]>;
  has_token: boolean;
}

type Series = "received" | "delivered" | "lag" | "p50" | "p99";
type Reading = { time: number } & Record<Series, number | null>;

interface Preview {
  id: string;
  size: number;
  truncated: boolean;
  payload?: string | null;
  payload_base64?: string;
  metadata: { key: string; value: string }[];
}

interface Sample extends Preview {
  event: "entered" | "passed" | "dropped" | "failed" | "delivered";
  reason?: string;
  before?: Preview;
}

interface Letter {
  id: number;
  route: string;
  endpoint: string;
  class: string;
  error: string;
  attempts: number;
  last_at: string;
  source: { edited_at?: string; unreadable?: boolean };
  preview?: Preview;
}

interface LetterPage {
  letters: Letter[];
  more: boolean;
  next: number;
}

interface LetterView extends Preview {
  record: Letter;
  editable: boolean;
  version: string;
  original?: Preview;
}

interface Groups {
  groups: Record<string, number>;
  latest: Record<string, { id: number; error: string } | undefined>;
  more: boolean;
}

interface TraceEntry {
  route: string;
  replay: boolean;
  part: boolean;
  time: string;
  id: string;
  sender_id: string | null;
  correlation_id: string | null;
  key: string | null;
  source: string;
  position: Record<string, string>;
  attempts: number;
  outcome: string;
  step: { path: string; name: string | null; type: string } | null;
  passed_failures: { path: string; name: string | null; type: string }[];
  destinations: { path: string; type: string; address: string; delivered: number; failed: number }[];
  dead_letter: { id: number; error: string } | null;
  waiting?: { id: string; error: string | null; behind: boolean; next_attempt: string | null };
}

interface Trace {
  enabled: boolean;
  since: string | null;
  more: boolean;
  gaps: { from: string | null; until: string | null; reason: string }[];
  entries: TraceEntry[];
}

type Query = Record<string, string | number | boolean | number[]>;

interface Draft {
  route: string;
  text: string;
  version: string;
}

interface OwnReplay {
  results: ReplayResult[];
  selected: number | undefined;
}

interface PageState {
  token: string;
  status: Status | null;
  topology: Topology | null;
  topologyKey: string;
  selected: string | null;
  letterChanges: number;
}
