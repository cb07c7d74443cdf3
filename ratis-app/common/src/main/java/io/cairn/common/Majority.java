package io.cairn.common;

/** The quorum arithmetic of Raft. A majority is more than half of the voters, so any two majorities share a voter. */
public final class Majority {
    private Majority() {}

    /** Returns the size of the smallest majority, for example 2 of 3 voters and 3 of 4. */
    public static int of(int voters) {
        return voters / 2 + 1;
    }

    /** Returns whether {@code count} of the voters are a majority. */
    public static boolean isReached(long count, int voters) {
        return count >= of(voters);
    }

    /**
     * Returns how many of the {@code available} voters can fail without losing the majority, or 0 if it is already
     * lost.
     */
    public static int toleratedFailures(int available, int voters) {
        return Math.max(0, available - of(voters));
    }
}
