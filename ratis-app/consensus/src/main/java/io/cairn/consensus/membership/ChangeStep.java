package io.cairn.consensus.membership;

import io.cairn.store.cluster.MemberCommand;
import io.cairn.store.model.Configuration.Participant;

/** One action of the leader in a membership change. */
sealed interface ChangeStep {
    /** Changes the member table. The state machine may reject the command. */
    record Propose(MemberCommand command) implements ChangeStep {}

    /** Makes another voter the leader. The request is then sent again, and the successor plans the remaining steps. */
    record TransferLeadership(long successor) implements ChangeStep {}

    /** Completes the request. The remaining steps follow when the new member's peer has started and caught up. */
    record AwaitJoin() implements ChangeStep {}

    /** Commits the vacancy, after which the marks of the voter and the spare can no longer change. */
    record BeginTakeover(Takeover.Replace takeover) implements ChangeStep {}

    record Promote(long id) implements ChangeStep {}

    record Remove(Participant leaving) implements ChangeStep {}

    record Move(long id, String address) implements ChangeStep {}
}
