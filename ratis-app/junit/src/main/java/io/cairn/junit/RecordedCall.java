package io.cairn.junit;

import io.cairn.common.Bytes;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A call of a state machine, with all the data that is needed to repeat the call in another JVM. Byte strings are
 * stored as strings with one character per byte, because such strings are serializable and sort in the same order as
 * the bytes.
 *
 * @param method apply, onTimer or query
 * @param own the state machine's keys that the call read, with their values before the call, or null for a key that did
 *     not exist
 * @param shared the shared keys that the call read, in the same form
 * @param positions the position of the first record that the call appended to each log
 * @param conditions whether each condition that the call checked has held, in order
 * @param delayed the IDs of the appends that the call delayed, in order
 * @param roles whether the user had each role that the call tested
 */
record RecordedCall(
        String method,
        String argument,
        Instant time,
        String user,
        int version,
        long memoryLimit,
        TreeMap<String, @Nullable String> own,
        TreeMap<String, @Nullable String> shared,
        TreeMap<String, Long> positions,
        ArrayList<Boolean> conditions,
        ArrayList<Long> delayed,
        TreeMap<String, Boolean> roles)
        implements Serializable {
    static final String APPLY = "apply";
    static final String ON_TIMER = "onTimer";
    static final String QUERY = "query";

    /** Returns a call that has read nothing yet. */
    static RecordedCall of(String method, Bytes argument, Instant time, String user, int version, long memoryLimit) {
        return new RecordedCall(
                method,
                text(argument),
                time,
                user,
                version,
                memoryLimit,
                new TreeMap<>(),
                new TreeMap<>(),
                new TreeMap<>(),
                new ArrayList<>(),
                new ArrayList<>(),
                new TreeMap<>());
    }

    static String text(Bytes bytes) {
        return new String(bytes.unsafeArray(), StandardCharsets.ISO_8859_1);
    }

    static Bytes bytes(String text) {
        return Bytes.unsafeWrap(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    Bytes invoke(StateMachine machine, Transaction transaction) {
        return switch (method) {
            case APPLY -> Objects.requireNonNull(machine.apply(bytes(argument), transaction), "apply returned null");
            case QUERY -> Objects.requireNonNull(machine.query(bytes(argument), transaction), "query returned null");
            default -> {
                machine.onTimer(bytes(argument), transaction);
                yield Bytes.EMPTY;
            }
        };
    }

    @Override
    public String toString() {
        return method + "(" + bytes(argument) + ")";
    }
}
