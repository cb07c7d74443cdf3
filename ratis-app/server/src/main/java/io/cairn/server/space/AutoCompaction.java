package io.cairn.server.space;

import java.time.Duration;

/**
 * The policy for automatic history compaction.
 *
 * @param period how long history is retained, in mode PERIODIC
 * @param revisions how many revisions are retained, in mode REVISION
 */
public record AutoCompaction(Mode mode, Duration period, long revisions) {
    /** How retention is measured. */
    public enum Mode {
        OFF,
        PERIODIC,
        REVISION
    }
}
