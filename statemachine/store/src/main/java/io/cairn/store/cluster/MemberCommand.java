package io.cairn.store.cluster;

import io.cairn.store.command.Command;
import io.cairn.store.command.Scope;
import io.cairn.store.model.Member;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Outcome.Reason;
import org.jspecify.annotations.Nullable;

/**
 * Changes the invitations, addresses or spares of the members. An invitation is the record that {@code member add}
 * creates, which allows a new peer to join. An operator is authorized before the command is proposed. If the command
 * races with a takeover, which is the replacement of a voter by a spare, the first in the Raft log wins.
 */
public sealed interface MemberCommand extends Command
        permits AddMember, ClaimMember, UpdateMember, RemoveMember, SetSpare, SetMaintenance, SetVacancy {
    /** Returns why the command is rejected, or null if it succeeds. */
    @Nullable
    Reason rejection(ClusterMetadata before);

    /** Returns the metadata after a command that is not rejected. */
    ClusterMetadata change(ClusterMetadata before);

    /** Returns whether the command would give one of this member's peer URLs to another member. */
    default boolean takesUrlOf(Member member) {
        return false;
    }

    @Override
    default Outcome apply(Scope scope) {
        Reason reason = rejection(scope.get(ClusterOverlay.class).metadata());
        return reason == null
                ? ClusterOverlay.change(scope, this::change)
                : new Outcome.Rejected(scope.revision(), reason);
    }
}
