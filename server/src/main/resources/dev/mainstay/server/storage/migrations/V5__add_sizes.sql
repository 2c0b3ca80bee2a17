-- The number of nodes and their price, after each change and at least once a day.
CREATE TABLE sizes (
  cluster TEXT NOT NULL REFERENCES clusters ON DELETE CASCADE,
  seen_at BIGINT NOT NULL,
  nodes BIGINT NOT NULL,
  monthly TEXT NOT NULL, -- a decimal number, or empty if it is unknown
  currency TEXT NOT NULL,
  PRIMARY KEY (cluster, seen_at)
);
