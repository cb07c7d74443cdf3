package io.cairn.spring;

import java.util.Set;

/**
 * Published when imported properties change; the {@code Environment} already has the new values. Listeners may block:
 * further changes to the same import are then coalesced into one later event.
 *
 * @param names the properties that were added, changed or removed
 * @param revision the store revision at which the values were read
 */
public record CairnConfigChangedEvent(Set<String> names, long revision) {
    public CairnConfigChangedEvent {
        names = Set.copyOf(names);
    }
}
