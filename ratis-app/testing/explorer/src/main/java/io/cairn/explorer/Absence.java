package io.cairn.explorer;

import io.cairn.explorer.Step.Verb;

/** The ways in which a peer can be absent while a scenario continues. */
enum Absence {
    STOP,
    CRASH,
    /** The peer is partitioned, and its messages are lost. */
    CUT,
    /** The peer is partitioned, and its messages arrive when the partition heals. */
    CUT_LATE,
    /** The peer loses power during an fsync, and its disk keeps only some sectors of the write. */
    TEAR,
    WIPE,
    DAMAGE,
    OLD_DISK,
    /** The peer becomes the leader, and is partitioned with entries that no other peer has. */
    ISOLATE,
    /** Like {@link #ISOLATE}, but the peer then crashes, so that it never proposes those writes again. */
    ISOLATE_CRASH;

    void begin(ScenarioBuilder draft, String peer) {
        switch (this) {
            case STOP -> draft.leave(peer, Verb.STOP, Verb.START);
            case CRASH -> draft.leave(peer, Verb.CRASH, Verb.START);
            case CUT -> draft.leave(peer, Verb.CUT, Verb.HEAL);
            case CUT_LATE -> draft.leave(peer, Verb.CUT, Verb.HEAL_LATE);
            case TEAR -> draft.leave(peer, Verb.TEAR, Verb.START);
            case WIPE -> {
                draft.leave(peer, Verb.WIPE, Verb.START);
                draft.requireMajority();
            }
            case DAMAGE -> {
                // The repair fetches from another peer only if the Raft log was purged. Ratis purges only closed
                // segments, so start a new term, which closes the open segment.
                draft.step(Verb.ELECT).leave(peer, Verb.DAMAGE, Verb.START);
            }
            case OLD_DISK -> {
                draft.step(Verb.SAVE_DISK, peer).step(Verb.ELECT).leave(peer, Verb.OLD_DISK, Verb.START);
                draft.requireMajority();
            }
            case ISOLATE -> isolate(draft, peer);
            case ISOLATE_CRASH -> {
                isolate(draft, peer);
                draft.crashWhileCut(peer);
            }
        }
    }

    /**
     * Makes the peer the leader and isolates it. The isolated leader should have several entries in flight. That
     * requires slow links from the beginning of its term, so this method delays the links first.
     */
    private static void isolate(ScenarioBuilder draft, String peer) {
        draft.requireMajority();
        draft.require(draft.isVoter(peer));
        draft.step(Verb.DELAY, peer).step(Verb.LEAD, peer).leave(peer, Verb.ISOLATE, Verb.HEAL_LATE);
    }
}
