package io.cairn.consensus;

import io.cairn.common.concurrent.Clock;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Measures how long each {@link StartupPhase} takes. Thread-safe. */
public final class StartupTimer {
    private final Clock clock;
    private final Map<StartupPhase, Duration> completed = new EnumMap<>(StartupPhase.class);

    /** The phase in progress, or null once startup is complete. */
    private @Nullable StartupPhase current = StartupPhase.DIRECTORY;

    private long enteredNanos;

    /**
     * Begins the {@link StartupPhase#DIRECTORY} phase.
     *
     * @param jvm how long the JVM has run so far; null unless it was started for this peer
     */
    public StartupTimer(@Nullable Duration jvm, Clock clock) {
        this.clock = clock;
        this.enteredNanos = clock.nanoTime();
        if (jvm != null) {
            completed.put(StartupPhase.JVM, jvm);
        }
    }

    /** Ends the current phase and begins a later one. Does nothing if that phase has already begun. */
    public synchronized void enter(StartupPhase phase) {
        if (current != null && current.compareTo(phase) < 0) {
            advance(current, phase);
        }
    }

    /** Ends the last phase. */
    public synchronized void finish() {
        if (current != null) {
            advance(current, null);
        }
    }

    private void advance(StartupPhase from, @Nullable StartupPhase to) {
        long now = clock.nanoTime();
        completed.put(from, Duration.ofNanos(now - enteredNanos));
        enteredNanos = now;
        current = to;
    }

    /**
     * Returns the duration of each phase that has begun, in order. The current phase counts with its duration so far.
     */
    public synchronized Map<StartupPhase, Duration> phases() {
        Map<StartupPhase, Duration> phases = new EnumMap<>(completed);
        if (current != null) {
            phases.put(current, Duration.ofNanos(clock.nanoTime() - enteredNanos));
        }
        return phases;
    }

    /**
     * Returns the total and the duration of each phase, for example {@code 1250 ms (jvm 410, directory 35, store 120,
     * ...)}.
     */
    @Override
    public String toString() {
        Map<StartupPhase, Duration> phases = phases();
        Duration total = phases.values().stream().reduce(Duration.ZERO, Duration::plus);
        return phases.entrySet().stream()
                .map(phase -> phase.getKey().label() + " " + phase.getValue().toMillis())
                .collect(Collectors.joining(", ", total.toMillis() + " ms (", ")"));
    }
}
