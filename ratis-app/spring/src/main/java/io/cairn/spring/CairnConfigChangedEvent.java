package io.cairn.spring;

import java.util.Set;

/**
 * An event that is published when properties imported with {@code spring.config.import=cairn:PREFIX} change. The
 * {@code Environment} already contains the new values. Listeners may block, in which case further changes to the same
 * import are coalesced into one later event.
 *
 * @param names the properties that were added, changed or removed
 * @param revision the store revision at which the values were read
 */
public record CairnConfigChangedEvent(Set<String> names, long revision) {
    public CairnConfigChangedEvent {
        names = Set.copyOf(names);
    }
}
