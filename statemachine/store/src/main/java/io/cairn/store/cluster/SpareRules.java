package io.cairn.store.cluster;

import io.cairn.store.command.ClusterCommand.SetMaintenance;
import io.cairn.store.command.ClusterCommand.SetSpare;
import io.cairn.store.command.ClusterCommand.SetVacancy;
import io.cairn.store.command.ClusterCommand.SpareCommand;
import io.cairn.store.command.Outcome.Reason;
import io.cairn.store.model.Member;
import io.cairn.store.model.SpareTable;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Applies the commands that manage spares. A takeover is the replacement of a voter by a spare. If an operator's
 * command races with a takeover, the command that comes first in the Raft log wins.
 */
final class SpareRules {
    private SpareRules() {}

    static @Nullable Reason rejection(ClusterMetadata before, SpareCommand command) {
        SpareTable table = before.spareTable();
        if (command instanceof SetSpare spare) {
            return spare.afterMillis() > 0
                    ? check(before, spare.id(), Member::voter, Reason.MEMBER_VOTES)
                    : check(
                            before,
                            spare.id(),
                            member -> isTakeoverCandidate(table, member.id()),
                            Reason.TAKEOVER_CONFLICT);
        }
        if (command instanceof SetMaintenance mark) {
            return check(
                    before,
                    mark.id(),
                    member -> mark.active()
                            && (member.id() == table.vacancy() || isTakeoverCandidate(table, member.id())),
                    Reason.TAKEOVER_CONFLICT);
        }
        long voter = ((SetVacancy) command).voter();
        boolean conflicts = table.maintenance().contains(voter) || (table.vacancy() != 0 && table.vacancy() != voter);
        return voter == 0 ? null : check(before, voter, member -> conflicts, Reason.TAKEOVER_CONFLICT);
    }

    /** Returns whether the takeover in progress may promote this member. */
    private static boolean isTakeoverCandidate(SpareTable table, long id) {
        return table.vacancy() != 0
                && table.spare(id).isPresent()
                && !table.maintenance().contains(id);
    }

    private static @Nullable Reason check(
            ClusterMetadata before, long id, Predicate<Member> isRejected, Reason reason) {
        Optional<Member> member =
                before.allMembers().stream().filter(m -> m.id() == id).findFirst();
        if (member.isEmpty()) {
            return Reason.MEMBER_NOT_FOUND;
        }
        return isRejected.test(member.get()) ? reason : null;
    }

    static SpareTable change(ClusterMetadata metadata, SpareCommand command) {
        SpareTable before = metadata.spareTable();
        if (command instanceof SetSpare spare) {
            return before.withSpare(spare.id(), spare.afterMillis());
        }
        return command instanceof SetMaintenance mark
                ? before.withMaintenance(mark.id(), mark.active())
                : before.withVacancy(((SetVacancy) command).voter(), metadata.configuration());
    }
}
