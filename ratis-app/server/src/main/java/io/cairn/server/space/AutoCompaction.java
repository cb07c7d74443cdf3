package io.cairn.server.space;

import java.time.Duration;

/**
 * The policy for automatic history compaction.
 *
 * @param period how long history is retained, in mode PERIODIC
 * @param revisions how many revisions are retained, in mode REVISION
 * @param isDefault whether the operator has set no retention
 */
public record AutoCompaction(Mode mode, Duration period, long revisions, boolean isDefault) {
    /** How retention is measured. */
    public enum Mode {
        OFF,
        PERIODIC,
        REVISION
    }
}
