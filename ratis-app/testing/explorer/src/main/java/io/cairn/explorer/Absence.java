package io.cairn.explorer;

import io.cairn.explorer.Step.Verb;

/** The ways in which a peer goes away while other things happen. */
enum Absence {
    STOP,
    CRASH,
    /** Its messages are lost. */
    CUT,
    /** Its messages arrive when it returns. */
    CUT_LATE,
    WIPE,
    DAMAGE,
    OLD_DISK,
    /** It leads, and is cut off with entries that nobody else has. */
    ISOLATE,
    /** The same, and then it crashes, so that it never proposes those writes again. */
    ISOLATE_CRASH;

    void begin(Draft draft, String peer) {
        switch (this) {
            case STOP -> draft.leave(peer, Verb.STOP, Verb.START);
            case CRASH -> draft.leave(peer, Verb.CRASH, Verb.START);
            case CUT -> draft.leave(peer, Verb.CUT, Verb.HEAL);
            case CUT_LATE -> draft.leave(peer, Verb.CUT, Verb.HEAL_LATE);
            case WIPE -> {
                draft.leave(peer, Verb.WIPE, Verb.START);
                draft.requireMajority();
            }
            case DAMAGE -> {
                // Only a log that was purged makes the repair fetch from another peer.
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

    /** A leader has several entries in flight only if its followers were distant from the beginning of its term. */
    private static void isolate(Draft draft, String peer) {
        draft.requireMajority();
        draft.require(draft.isVoter(peer));
        draft.step(Verb.DELAY, peer).step(Verb.LEAD, peer).leave(peer, Verb.ISOLATE, Verb.HEAL_LATE);
    }
}
