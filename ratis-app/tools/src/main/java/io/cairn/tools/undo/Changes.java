package io.cairn.tools.undo;

import io.cairn.tools.PointInTime;
import io.cairn.tools.ToolException;
import java.util.Optional;
import java.util.OptionalLong;

/** The changes that a {@link Revert} undoes. */
public sealed interface Changes {
    /** Returns the command-line arguments that select these changes, in a form that keeps its meaning over time. */
    String arguments();

    /** Returns whether to revert keys that have changed more than once. */
    boolean overwrites();

    /** @param revision the revision to undo; at least 2, which is the first revision with a change */
    record OfRevision(long revision) implements Changes {
        public OfRevision {
            if (revision <= 1) {
                throw ToolException.badArguments("the first revision with a change is 2");
            }
        }

        @Override
        public String arguments() {
            return "revision " + revision;
        }

        @Override
        public boolean overwrites() {
            return true;
        }
    }

    /**
     * All changes after a point in time.
     *
     * @param to the point in time to revert to; empty for the state of the backup
     * @param until the last change to undo; empty for the present
     * @param backup the source of the old state if the cluster has compacted it: one backup, a snapshot file, or a
     *     location of backups
     * @param cluster the ID of the cluster that the backup must belong to, or 0 for any snapshot file; empty for this
     *     cluster or a known ancestor
     */
    record Since(
            Optional<PointInTime> to,
            Optional<PointInTime> until,
            Optional<String> backup,
            OptionalLong cluster,
            boolean overwrites)
            implements Changes {
        public Since {
            if (to.isEmpty() && backup.isEmpty()) {
                throw ToolException.badArguments("--to or --from is required");
            }
            if (cluster.isPresent() && backup.isEmpty()) {
                throw ToolException.badArguments("--from-cluster requires --from");
            }
        }

        @Override
        public String arguments() {
            Optional<String> id = cluster.stream().mapToObj(Long::toHexString).findFirst();
            return (flag("to", to) + flag("until", until) + flag("from", backup) + flag("from-cluster", id)).strip();
        }

        private static String flag(String name, Optional<?> value) {
            return value.map(given -> " --" + name + "=" + given).orElse("");
        }
    }
}
