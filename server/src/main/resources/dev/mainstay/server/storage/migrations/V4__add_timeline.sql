ALTER TABLE checks ADD COLUMN reason TEXT NOT NULL DEFAULT ''; -- why the cluster is not healthy

CREATE INDEX runs_by_start ON runs (cluster, started_at);

-- The timeline, except for the server's own runs.
CREATE TABLE events (
  cluster TEXT NOT NULL REFERENCES clusters ON DELETE CASCADE,
  id TEXT NOT NULL,
  happened_at BIGINT NOT NULL,
  kind TEXT NOT NULL,
  document TEXT NOT NULL, -- JSON
  PRIMARY KEY (cluster, id)
);
CREATE INDEX events_by_time ON events (cluster, happened_at);

CREATE TABLE event_cursors (
  cluster TEXT NOT NULL REFERENCES clusters ON DELETE CASCADE,
  node TEXT NOT NULL,
  read_until BIGINT NOT NULL, -- by the node's clock
  PRIMARY KEY (cluster, node)
);
