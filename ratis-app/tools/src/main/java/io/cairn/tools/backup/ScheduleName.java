package io.cairn.tools.backup;

import io.cairn.client.admin.Backups;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The name under which a schedule reports. The default is its location, which another host may also have. The host is added
 * only then, because that of a container changes with each start. Thread-safe.
 */
final class ScheduleName {
    private final Backups backups;
    private final String given;
    private final boolean isDefault;
    private @Nullable String current;

    ScheduleName(Backups backups, String given, boolean isDefault) {
        this.backups = backups;
        this.given = given;
        this.isDefault = isDefault;
    }

    /** The first call asks the cluster whether an earlier run has added the host. */
    synchronized String get() {
        if (current == null) {
            current = isDefault && find(withHost()).isPresent() ? withHost() : given;
        }
        return current;
    }

    /** See {@link BackupLoop.Cluster#lastUnderDefaultName}. */
    Optional<Instant> lastUnderDefault() {
        return isDefault && get().equals(given) ? find(given).flatMap(Backups.Schedule::backupTime) : Optional.empty();
    }

    synchronized String addHost() {
        current = withHost();
        return current;
    }

    private Optional<Backups.Schedule> find(String name) {
        return backups.schedules().stream()
                .filter(schedule -> schedule.isNamed(name))
                .findFirst();
    }

    private String withHost() {
        try {
            return given + " on " + InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException unresolved) {
            // The message begins with the name.
            return given + " on " + String.valueOf(unresolved.getMessage()).replaceFirst(":.*", "");
        }
    }
}
