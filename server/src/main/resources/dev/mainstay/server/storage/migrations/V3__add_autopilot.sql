ALTER TABLE runs ADD COLUMN task TEXT NOT NULL DEFAULT ''; -- JSON; only in runs of autopilot

CREATE TABLE autopilot (
  cluster TEXT PRIMARY KEY REFERENCES clusters ON DELETE CASCADE,
  allowed_ranges TEXT NOT NULL DEFAULT '[]', -- JSON
  watcher TEXT NOT NULL DEFAULT '', -- identifies the job that may write the report
  report TEXT NOT NULL DEFAULT '' -- JSON
);

CREATE TABLE autopilot_jobs (
  task_name TEXT NOT NULL, task_instance TEXT NOT NULL, task_data BYTEA, execution_time TIMESTAMPTZ NOT NULL,
  picked BOOLEAN NOT NULL, picked_by TEXT, last_success TIMESTAMPTZ, last_failure TIMESTAMPTZ,
  consecutive_failures INT, last_heartbeat TIMESTAMPTZ, version BIGINT NOT NULL, priority SMALLINT,
  PRIMARY KEY (task_name, task_instance)
);
