package io.cairn.tools.restore;

import io.cairn.tools.PointInTime;
import java.util.Optional;

/**
 * How to restore. Start with {@link #DEFAULTS}.
 *
 * @param at the point in time to restore. If it is empty, a location of backups is restored to its latest state, and a
 *     single backup is restored without replaying the archive
 * @param checkHash false to accept a snapshot file without its SHA-256, or a replay whose result differs from the
 *     revision or checksum that the archive recorded
 */
public record RestoreOptions(Optional<PointInTime> at, ReplayMachine machine, boolean checkHash) {
    public static final RestoreOptions DEFAULTS = new RestoreOptions(Optional.empty(), ReplayMachine.NONE, true);

    public RestoreOptions at(PointInTime point) {
        return new RestoreOptions(Optional.of(point), machine, checkHash);
    }

    public RestoreOptions machine(ReplayMachine other) {
        return new RestoreOptions(at, other, checkHash);
    }

    public RestoreOptions checkHash(boolean check) {
        return new RestoreOptions(at, machine, check);
    }
}
