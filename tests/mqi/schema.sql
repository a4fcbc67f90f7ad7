-- The state of a queue manager. Tests administer it by SQL, while programs are connected.
PRAGMA journal_mode = WAL;

CREATE TABLE manager (
  name DEFAULT 'QM1',
  ccsid DEFAULT 819,                    -- for MQINQ; a client's MQCCSI_Q_MGR is its locale's, always 819
  state DEFAULT 0,                      -- or the reason of every call; 2161 only of those that fail if it is quiescing
  address DEFAULT '127.0.0.1(1414)',
  channel DEFAULT 'APP.SVRCONN',
  ccdt DEFAULT '',                      -- the URL of a table that has this channel
  login DEFAULT '',                     -- user:password
  token DEFAULT '',                     -- accepted instead of the login
  cipher DEFAULT '',
  keys DEFAULT '',                      -- repository:password:label:peer
  max_uncommitted DEFAULT 10000,
  logs DEFAULT 0);                      -- every call goes to `calls`, not only those that fail
INSERT INTO manager DEFAULT VALUES;

CREATE TABLE queues (
  name TEXT PRIMARY KEY,
  base,                                 -- it is an alias of this one
  is_model DEFAULT 0,
  is_transmission DEFAULT 0,            -- USAGE(XMITQ): takes the messages for the queue manager of its name
  owner DEFAULT 0,                      -- the connection with which a temporary one ends
  max_depth DEFAULT 0,                  -- 0: any
  max_length DEFAULT 4194304,
  backout_threshold DEFAULT 0,
  backout_queue DEFAULT '',
  inhibit_get DEFAULT 0,
  inhibit_put DEFAULT 0,
  forces_rfh2 DEFAULT 0,                -- PROPCTL(FORCE): an MQRFH2 stays in the body, unchecked
  selector DEFAULT '',                  -- of the subscription that this managed queue serves
  denied DEFAULT 0);                    -- MQOO_… that are not authorized
INSERT INTO queues (name, is_model) VALUES ('SYSTEM.DEFAULT.MODEL.QUEUE', 1);

CREATE TABLE messages (
  id INTEGER PRIMARY KEY AUTOINCREMENT,
  queue TEXT,
  unit INTEGER,                         -- 0: committed; else the connection that has put it, or, negative, got it
  rank INTEGER,                         -- 9 - priority
  is_persistent, backouts DEFAULT 0, expires, descriptor, properties, data);
CREATE INDEX in_order ON messages (unit, queue, rank, id);

CREATE TABLE subscriptions (name, topic, queue, holder, user);  -- name '': not durable
CREATE TABLE readers (connection, queue, is_exclusive, UNIQUE (connection, queue));
CREATE TABLE connections (id INTEGER PRIMARY KEY AUTOINCREMENT, is_broken DEFAULT 0, application);
CREATE TABLE conversion_exits (format);  -- MQGMO_CONVERT converts these formats as text

-- After `skip` calls of that verb, `times` of them end with this reason: in the place of their work, or behind it.
CREATE TABLE faults (verb, reason, code DEFAULT 2, skip DEFAULT 0, times DEFAULT 1, is_behind DEFAULT 0);
CREATE TABLE calls (connection, thread, verb, options, reason);
