package io.cairn.explorer;

import io.cairn.explorer.Step.Verb;
import java.util.List;

/** An event in a scenario that involves the peers that are present. */
enum Incident {
    /**
     * An election, then a snapshot and a purge. Ratis purges only closed segments, and a new term closes the open
     * segment.
     */
    PURGE,
    ADD,
    ADD_LEARNER,
    PROMOTE,
    REMOVE,
    REPLACE,
    REMOVE_ABSENT,
    REPLACE_ABSENT,
    /** A spare replaces an absent voter. */
    TAKEOVER,
    /**
     * The leader crashes after removing the absent voter, but before promoting the spare. Only one other voter knows of
     * the removal.
     */
    TAKEOVER_INTERRUPTED,
    /**
     * Replaying the Raft log becomes more expensive than installing a snapshot, so an absent peer is sent a snapshot
     * although nothing was purged.
     */
    LONG_REPLAY,
    /** The leader crashes when only the new member has the joint configuration. */
    JOINT_AT_NEW,
    /** The leader crashes when only the member that leaves has the joint configuration. */
    JOINT_AT_OLD,
    /** The leader is cut off when only the new member has the final configuration. */
    FINAL_AT_NEW,
    /** The new member is elected in the joint configuration, and is then cut off together with the previous leader. */
    JOINT_SPLIT,
    /**
     * The leader crashes when one remaining voter has the joint configuration. That voter may then be elected while
     * that configuration is in force.
     */
    JOINT_AT_OTHER,
    /**
     * The peers activate new state machine code. Their jar is then replaced with yet another build, which is never
     * activated.
     */
    CHANGE_CODE,
    /** All peers crash, and one peer serves alone before the others start. */
    OUTAGE,
    /** All peers lose power during the fsync of the same write, and their disks keep only some of its sectors. */
    POWER_LOSS;

    void happen(ScenarioBuilder draft) {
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
            case JOINT_AT_NEW, JOINT_AT_OLD, JOINT_AT_OTHER, JOINT_SPLIT, FINAL_AT_NEW -> interruptReplacement(draft);
            case TAKEOVER -> draft.takeOver(draft.absentMember(), draft.learner());
            case TAKEOVER_INTERRUPTED -> interruptTakeover(draft);
            case LONG_REPLAY -> draft.step(Verb.WRITE_SLOWLY).absentMember();
            case CHANGE_CODE -> draft.step(Verb.CHANGE_CODE);
            case OUTAGE -> outage(draft);
            case POWER_LOSS -> {
                draft.step(Verb.TEAR_ALL);
                draft.present().forEach(peer -> draft.step(Verb.START, peer));
            }
        }
    }

    private void interruptReplacement(ScenarioBuilder draft) {
        String old = draft.presentVoter();
        String learner = draft.learner();
        String leader = draft.presentVoterBut(old);
        String receiver = switch (this) {
            case JOINT_AT_OLD -> old;
            case JOINT_AT_OTHER -> draft.presentVoterBut(old, leader);
            default -> learner;
        };
        if (this == JOINT_AT_OLD) {
            // A replacement consists of two configuration changes, and only the first would be interrupted. Promote the
            // learner in advance, so that the interruption hits the removal of the old member.
            draft.promote(learner);
        }
        draft.step(Verb.LEAD, leader)
                .step(this == FINAL_AT_NEW ? Verb.INTERRUPT_FINAL : Verb.INTERRUPT_JOINT, receiver);
        if (this == JOINT_SPLIT) {
            draft.step(Verb.SPLIT_WHEN_ELECTED, learner, leader);
        }
        if (this == JOINT_AT_OLD) {
            draft.remove(old);
        } else {
            draft.replace(old, learner);
        }
        switch (this) {
            case FINAL_AT_NEW -> draft.absent(leader, Verb.HEAL_LATE);
            case JOINT_SPLIT -> draft.step(Verb.WAIT).step(Verb.HEAL, learner).absent(leader, Verb.HEAL);
            default -> draft.crashWhileCut(leader);
        }
    }

    private static void interruptTakeover(ScenarioBuilder draft) {
        String spare = draft.learner();
        String leader = draft.presentVoter();
        draft.step(Verb.LEAD, leader).step(Verb.INTERRUPT_FINAL, draft.presentVoterBut(leader));
        draft.takeOver(draft.absentMember(), spare);
        draft.crashWhileCut(leader);
    }

    private static void outage(ScenarioBuilder draft) {
        String first = draft.presentVoter();
        List<String> present = draft.present();
        present.forEach(peer -> draft.step(Verb.CRASH, peer));
        draft.step(Verb.START, first).step(Verb.SERVE, first);
        present.stream().filter(peer -> !peer.equals(first)).forEach(peer -> draft.step(Verb.START, peer));
    }
}
