package io.cairn.explorer;

import io.cairn.explorer.Step.Verb;
import java.util.List;

/** What happens among the peers that are present. */
enum Incident {
    /** Ratis purges only segments that are closed, which they are by a new term. */
    PURGE,
    ADD,
    ADD_LEARNER,
    PROMOTE,
    REMOVE,
    REPLACE,
    REMOVE_ABSENT,
    REPLACE_ABSENT,
    /** The leader crashes when only the new member has the joint configuration. */
    JOINT_AT_NEW,
    /** The leader crashes when only the member that leaves has the joint configuration. */
    JOINT_AT_OLD,
    /** The leader is cut off when only the new member has the final configuration. */
    FINAL_AT_NEW,
    /** All crash, and one serves alone before the others start. */
    OUTAGE;

    void happen(Draft draft) {
        draft.requireMajority();
        switch (this) {
            case PURGE -> draft.step(Verb.ELECT).step(Verb.SNAPSHOT);
            case ADD -> draft.addVoter();
            case ADD_LEARNER -> draft.addLearner();
            case PROMOTE -> draft.promote(draft.learner());
            case REMOVE -> draft.remove(draft.presentVoter());
            case REPLACE -> draft.replace(draft.presentVoter(), draft.learner());
            case REMOVE_ABSENT -> draft.remove(draft.absentMember());
            case REPLACE_ABSENT -> draft.replace(draft.absentMember(), draft.learner());
            case JOINT_AT_NEW, JOINT_AT_OLD, FINAL_AT_NEW -> interruptReplacement(draft);
            case OUTAGE -> outage(draft);
        }
    }

    private void interruptReplacement(Draft draft) {
        String old = draft.presentVoter();
        String learner = draft.learner();
        String leader = draft.presentVoterBut(old);
        draft.step(Verb.LEAD, leader)
                .step(
                        this == FINAL_AT_NEW ? Verb.INTERRUPT_FINAL : Verb.INTERRUPT_JOINT,
                        this == JOINT_AT_OLD ? old : learner)
                .replace(old, learner);
        if (this == FINAL_AT_NEW) {
            draft.absent(leader, Verb.HEAL_LATE);
        } else {
            draft.crashWhileCut(leader);
        }
    }

    private static void outage(Draft draft) {
        String first = draft.presentVoter();
        List<String> present = draft.present();
        present.forEach(peer -> draft.step(Verb.CRASH, peer));
        draft.step(Verb.START, first).step(Verb.SERVE, first);
        present.stream().filter(peer -> !peer.equals(first)).forEach(peer -> draft.step(Verb.START, peer));
    }
}
