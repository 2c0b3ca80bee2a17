ALTER TABLE audit ADD COLUMN token TEXT NOT NULL DEFAULT '';

-- The files of a purged revision are ''.
ALTER TABLE revisions ADD COLUMN authors TEXT NOT NULL DEFAULT '[]'; -- JSON
UPDATE revisions SET authors = '["' || REPLACE(REPLACE(author, '\', '\\'), '"', '\"') || '"]';

ALTER TABLE runs ADD COLUMN authors TEXT NOT NULL DEFAULT '[]'; -- JSON
ALTER TABLE runs ADD COLUMN reason TEXT NOT NULL DEFAULT '';
ALTER TABLE runs ADD COLUMN reviewed_steps TEXT NOT NULL DEFAULT ''; -- JSON
UPDATE runs SET authors = revisions.authors, reason = revisions.message FROM revisions
  WHERE revisions.cluster = runs.cluster AND revisions.number = runs.revision AND runs.revision <> runs.base_revision;

-- What an admin has deleted, so that no import brings it back. A row outlives its cluster.
CREATE TABLE revocations (
  cluster TEXT NOT NULL,
  kind TEXT NOT NULL,
  name TEXT NOT NULL,
  PRIMARY KEY (cluster, kind, name)
);
INSERT INTO revocations SELECT DISTINCT cluster, 'secret', detail FROM audit WHERE action = 'secret.delete';
INSERT INTO revocations SELECT DISTINCT cluster, 'host-key', detail FROM audit WHERE action = 'host-key.forget';
INSERT INTO revocations SELECT DISTINCT cluster, 'cluster', cluster FROM audit WHERE action = 'cluster.remove';
