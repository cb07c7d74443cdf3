package io.cairn.store.model;

/**
 * One command or timer of the state machine, written {@code INDEX.N}. The same on every peer.
 *
 * @param index the index of the call's Raft log entry
 * @param number the number of the call among the state machine's calls in that entry, from 1
 */
public record CallId(long index, int number) {
    /** @throws IllegalArgumentException if the text is not {@code INDEX.N} */
    public static CallId parse(String text) {
        if (!text.matches("[0-9]{1,18}\\.[0-9]{1,9}")) {
            throw new IllegalArgumentException("'" + text + "' is not INDEX.N, as in the peer's message");
        }
        int dot = text.indexOf('.');
        return new CallId(Long.parseLong(text.substring(0, dot)), Integer.parseInt(text.substring(dot + 1)));
    }

    @Override
    public String toString() {
        return index + "." + number;
    }
}
