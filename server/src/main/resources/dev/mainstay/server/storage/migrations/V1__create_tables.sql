-- The same statements run on SQLite and PostgreSQL. A released migration is never edited.
-- Times are milliseconds since 1970. The values 0 and '' mean "none". "Sealed" columns are encrypted.
CREATE TABLE settings (name TEXT PRIMARY KEY, value TEXT NOT NULL);

CREATE TABLE users (
  name TEXT PRIMARY KEY,
  password TEXT NOT NULL, -- an Argon2id hash
  oidc_identity TEXT NOT NULL,
  oidc_groups TEXT NOT NULL, -- JSON
  oidc_signed_in_at BIGINT NOT NULL,
  created_at BIGINT NOT NULL
);
CREATE UNIQUE INDEX users_by_oidc_identity ON users (oidc_identity) WHERE oidc_identity <> '';

CREATE TABLE grants (
  subject TEXT NOT NULL, -- a user, or group:NAME
  cluster TEXT NOT NULL, -- or * for all
  role TEXT NOT NULL,
  PRIMARY KEY (subject, cluster)
);

CREATE TABLE credentials (
  id TEXT PRIMARY KEY,
  digest TEXT NOT NULL UNIQUE,
  kind TEXT NOT NULL,
  user_name TEXT NOT NULL REFERENCES users ON DELETE CASCADE,
  name TEXT NOT NULL,
  cluster TEXT NOT NULL,
  role TEXT NOT NULL,
  created_at BIGINT NOT NULL,
  expires_at BIGINT NOT NULL
);

CREATE TABLE sign_in_attempts (user_name TEXT NOT NULL, address TEXT NOT NULL, attempted_at BIGINT NOT NULL);

CREATE TABLE audit (
  recorded_at BIGINT NOT NULL,
  actor TEXT NOT NULL,
  address TEXT NOT NULL,
  cluster TEXT NOT NULL,
  action TEXT NOT NULL,
  detail TEXT NOT NULL
);
CREATE INDEX audit_by_time ON audit (recorded_at);
CREATE INDEX audit_by_cluster ON audit (cluster, recorded_at);

CREATE TABLE clusters (
  name TEXT PRIMARY KEY,
  revision BIGINT NOT NULL,
  needs_second_person BIGINT NOT NULL,
  created_at BIGINT NOT NULL
);

CREATE TABLE revisions (
  cluster TEXT NOT NULL REFERENCES clusters ON DELETE CASCADE,
  number BIGINT NOT NULL,
  author TEXT NOT NULL,
  message TEXT NOT NULL,
  created_at BIGINT NOT NULL,
  digest TEXT NOT NULL,
  files TEXT NOT NULL, -- sealed
  PRIMARY KEY (cluster, number)
);

CREATE TABLE secrets (
  cluster TEXT NOT NULL REFERENCES clusters ON DELETE CASCADE,
  name TEXT NOT NULL,
  value TEXT NOT NULL, -- sealed
  updated_by TEXT NOT NULL,
  updated_at BIGINT NOT NULL,
  PRIMARY KEY (cluster, name)
);

CREATE TABLE state_files (
  cluster TEXT NOT NULL REFERENCES clusters ON DELETE CASCADE,
  name TEXT NOT NULL,
  content TEXT NOT NULL,
  PRIMARY KEY (cluster, name)
);

CREATE TABLE checks (
  cluster TEXT PRIMARY KEY REFERENCES clusters ON DELETE CASCADE,
  health TEXT NOT NULL,
  version TEXT NOT NULL,
  upgrade TEXT NOT NULL,
  certificates_expire_at BIGINT NOT NULL,
  checked_at BIGINT NOT NULL,
  seen_at BIGINT NOT NULL,
  is_reported BIGINT NOT NULL, -- whether webhooks were told that the cluster is not healthy
  certificates_reported_at BIGINT NOT NULL,
  document TEXT NOT NULL -- JSON
);

CREATE TABLE inspections (
  cluster TEXT PRIMARY KEY REFERENCES clusters ON DELETE CASCADE,
  inspected_at BIGINT NOT NULL,
  drift BIGINT NOT NULL, -- -1 if unknown
  backup_at BIGINT NOT NULL,
  document TEXT NOT NULL -- JSON
);

CREATE TABLE runs (
  cluster TEXT NOT NULL REFERENCES clusters ON DELETE CASCADE,
  number BIGINT NOT NULL,
  state TEXT NOT NULL,
  revision BIGINT NOT NULL,
  base_revision BIGINT NOT NULL,
  requested_by TEXT NOT NULL,
  requested_at BIGINT NOT NULL,
  approved_by TEXT NOT NULL DEFAULT '',
  approved_at BIGINT NOT NULL DEFAULT 0,
  started_at BIGINT NOT NULL DEFAULT 0,
  finished_at BIGINT NOT NULL DEFAULT 0,
  attempt BIGINT NOT NULL DEFAULT 0,
  is_stopping BIGINT NOT NULL DEFAULT 0,
  message TEXT NOT NULL DEFAULT '',
  request TEXT NOT NULL, -- JSON
  review TEXT NOT NULL DEFAULT '', -- JSON
  report TEXT NOT NULL DEFAULT '', -- JSON
  PRIMARY KEY (cluster, number)
);
CREATE INDEX runs_by_state ON runs (state);
CREATE UNIQUE INDEX one_running_run ON runs (cluster) WHERE state = 'running';

CREATE TABLE run_steps (
  cluster TEXT NOT NULL,
  run BIGINT NOT NULL,
  position BIGINT NOT NULL,
  document TEXT NOT NULL, -- JSON
  PRIMARY KEY (cluster, run, position),
  FOREIGN KEY (cluster, run) REFERENCES runs ON DELETE CASCADE
);

CREATE TABLE run_log (
  cluster TEXT NOT NULL,
  run BIGINT NOT NULL,
  position BIGINT NOT NULL,
  logged_at BIGINT NOT NULL,
  line TEXT NOT NULL,
  PRIMARY KEY (cluster, run, position),
  FOREIGN KEY (cluster, run) REFERENCES runs ON DELETE CASCADE
);

CREATE TABLE schedules (
  id TEXT PRIMARY KEY,
  cluster TEXT NOT NULL REFERENCES clusters ON DELETE CASCADE,
  task TEXT NOT NULL,
  cron TEXT NOT NULL,
  time_zone TEXT NOT NULL,
  request TEXT NOT NULL, -- JSON
  created_by TEXT NOT NULL,
  next_at BIGINT NOT NULL
);

CREATE TABLE webhooks (
  id TEXT PRIMARY KEY,
  url TEXT NOT NULL, -- sealed
  host TEXT NOT NULL,
  cluster TEXT NOT NULL, -- or * for all
  events TEXT NOT NULL,
  last_result TEXT NOT NULL
);

CREATE TABLE deliveries (
  id TEXT PRIMARY KEY,
  webhook TEXT NOT NULL REFERENCES webhooks ON DELETE CASCADE,
  payload TEXT NOT NULL,
  attempts BIGINT NOT NULL
);

-- The tables of db-scheduler, one for each lane. Their rows are derived from the tables above.
CREATE TABLE run_jobs (
  task_name TEXT NOT NULL, task_instance TEXT NOT NULL, task_data BYTEA, execution_time TIMESTAMPTZ NOT NULL,
  picked BOOLEAN NOT NULL, picked_by TEXT, last_success TIMESTAMPTZ, last_failure TIMESTAMPTZ,
  consecutive_failures INT, last_heartbeat TIMESTAMPTZ, version BIGINT NOT NULL, priority SMALLINT,
  PRIMARY KEY (task_name, task_instance)
);
CREATE TABLE status_jobs (
  task_name TEXT NOT NULL, task_instance TEXT NOT NULL, task_data BYTEA, execution_time TIMESTAMPTZ NOT NULL,
  picked BOOLEAN NOT NULL, picked_by TEXT, last_success TIMESTAMPTZ, last_failure TIMESTAMPTZ,
  consecutive_failures INT, last_heartbeat TIMESTAMPTZ, version BIGINT NOT NULL, priority SMALLINT,
  PRIMARY KEY (task_name, task_instance)
);
CREATE TABLE drift_jobs (
  task_name TEXT NOT NULL, task_instance TEXT NOT NULL, task_data BYTEA, execution_time TIMESTAMPTZ NOT NULL,
  picked BOOLEAN NOT NULL, picked_by TEXT, last_success TIMESTAMPTZ, last_failure TIMESTAMPTZ,
  consecutive_failures INT, last_heartbeat TIMESTAMPTZ, version BIGINT NOT NULL, priority SMALLINT,
  PRIMARY KEY (task_name, task_instance)
);
