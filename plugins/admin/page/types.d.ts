// The host's responses, as far as the checked parts of the page read them.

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

interface Route {
  waiting?: Waiting;
  received: number;
  delivered: number;
  replied: number;
  idle?: boolean;
  lag?: { messages?: number; bytes?: number } | null;
  points?: Point[];
  limited_by?: { path: string; type: string; percent: number }[];
  details: { latency: { buckets: number[] }; dead_letters?: { count: number }; delivered_per_second?: number };
}

interface Status {
  host: { since: string; details: { clock_seconds: number; bucket_bounds: number[] } };
  routes: Record<string, Route>;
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
  error: string;
  last_at: string;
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

interface PageState {
  token: string;
  status: Status | null;
  topology: Topology | null;
  topologyKey: string;
  rows: Map<string, HTMLElement>;
  selected: string | null;
}
