package io.cairn.store.cluster;

import io.cairn.store.command.ClusterCommand;
import io.cairn.store.command.ClusterCommand.AddMember;
import io.cairn.store.command.ClusterCommand.BeginCheck;
import io.cairn.store.command.ClusterCommand.ClaimMember;
import io.cairn.store.command.ClusterCommand.RecordBackup;
import io.cairn.store.command.ClusterCommand.RemoveMember;
import io.cairn.store.command.ClusterCommand.ReportCheck;
import io.cairn.store.command.ClusterCommand.SetAlarm;
import io.cairn.store.command.ClusterCommand.SpareCommand;
import io.cairn.store.command.ClusterCommand.UpdateMember;
import io.cairn.store.command.Outcome;
import io.cairn.store.command.Outcome.Reason;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.CheckStatus;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.Invitation;
import io.cairn.store.model.Member;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies cluster commands.
 *
 * @param clusterMetadata the cluster metadata after the command; unchanged if the command was rejected
 */
public record ClusterRules(ClusterMetadata clusterMetadata, Outcome outcome) {
    /**
     * Applies a command, and returns the resulting metadata and outcome.
     *
     * @param index the index of the command's entry
     * @param timeMillis the time of the command's entry
     */
    public static ClusterRules run(
            ClusterMetadata before, ClusterCommand command, long revision, long index, long timeMillis) {
        if (command instanceof BeginCheck) {
            return new ClusterRules(
                    before.with(before.checks().begin(index, timeMillis)), new Outcome.Published(revision));
        }
        if (command instanceof ReportCheck check) {
            return new ClusterRules(report(before, check), new Outcome.Published(revision));
        }
        if (command instanceof SetAlarm set) {
            return set(before, set, revision);
        }
        if (command instanceof RecordBackup backup) {
            return new ClusterRules(before.with(backup.status()), new Outcome.Published(revision));
        }
        Reason reason = rejection(before, command);
        return reason != null
                ? new ClusterRules(before, new Outcome.Rejected(revision, reason))
                : new ClusterRules(change(before, command), new Outcome.Published(revision));
    }

    /**
     * Adds a member's report to the current check. If all members have now reported the same hash, this method also
     * clears {@link CheckStatus#DISPUTE}. An earlier check raises that alarm if no majority agrees on a hash.
     */
    private static ClusterMetadata report(ClusterMetadata before, ReportCheck command) {
        CheckStatus checks = before.checks();
        long member = command.report().member();
        if (command.index() != checks.index() || checks.report(member).isPresent()) {
            return before;
        }
        ClusterMetadata after =
                before.with(checks.with(command.report(), before.configuration().memberIds()));
        List<Alarm> alarms = new ArrayList<>(after.alarms());
        if (after.checks().isComplete() && !checks.isComplete()) {
            alarms.remove(CheckStatus.DISPUTE);
        }
        return after.withAlarms(alarms);
    }

    /** See {@link ClusterState#rejection}. */
    public static @Nullable Reason rejection(ClusterMetadata before, ClusterCommand command) {
        if (command instanceof SpareCommand spare) {
            return SpareRules.rejection(before, spare);
        }
        if (command instanceof AddMember add) {
            return rejection(before, add);
        }
        if (command instanceof ClaimMember claim) {
            Invitation invitation = before.invitation(claim.id());
            if (invitation == null) {
                return Reason.MEMBER_NOT_FOUND;
            }
            boolean taken = before.configuration().includes(claim.id()) && invitation.claim() != claim.claim();
            return taken ? Reason.MEMBER_JOINED : null;
        }
        if (command instanceof RemoveMember remove) {
            if (before.configuration().includes(remove.id())) {
                return Reason.MEMBER_JOINED;
            }
            return before.invitation(remove.id()) == null ? Reason.MEMBER_NOT_FOUND : null;
        }
        UpdateMember update = (UpdateMember) command;
        if (before.allMembers().stream().noneMatch(m -> m.id() == update.id())) {
            return Reason.MEMBER_NOT_FOUND;
        }
        return isUsed(before, update.peerUrls(), update.id()) ? Reason.PEER_URL_EXISTS : null;
    }

    private static @Nullable Reason rejection(ClusterMetadata before, AddMember add) {
        if (before.allMembers().stream().anyMatch(m -> m.id() == add.id())) {
            return Reason.MEMBER_ID_EXISTS;
        }
        if (isUsed(before, add.peerUrls(), add.id())) {
            return Reason.PEER_URL_EXISTS;
        }
        return add.learner() && learners(before) >= add.learnersMax() ? Reason.TOO_MANY_LEARNERS : null;
    }

    private static boolean isUsed(ClusterMetadata clusterMetadata, List<String> urls, long except) {
        return clusterMetadata.allMembers().stream()
                .anyMatch(m -> m.id() != except && !Collections.disjoint(m.peerUrls(), urls));
    }

    /**
     * Counts the members that were added as learners and are not promoted yet. Voters that are joining or rejoining do
     * not count.
     */
    private static long learners(ClusterMetadata clusterMetadata) {
        return clusterMetadata.invitations().stream()
                .filter(Invitation::learner)
                .filter(i -> {
                    Member row = clusterMetadata.member(i.id());
                    return row == null || !row.voter();
                })
                .count();
    }

    private static ClusterMetadata change(ClusterMetadata before, ClusterCommand command) {
        if (command instanceof SpareCommand spare) {
            return before.with(SpareRules.change(before, spare));
        }
        List<Invitation> invitations = new ArrayList<>(before.invitations());
        if (command instanceof AddMember add) {
            invitations.add(new Invitation(add.id(), add.name(), add.peerUrls(), add.learner(), 0));
        } else if (command instanceof ClaimMember claim) {
            invitations.replaceAll(i -> i.id() == claim.id() ? i.claimedBy(claim.claim()) : i);
        } else if (command instanceof RemoveMember remove) {
            invitations.removeIf(i -> i.id() == remove.id());
        } else if (command instanceof UpdateMember update) {
            invitations.replaceAll(i -> i.id() == update.id() ? i.at(update.peerUrls()) : i);
            return before.withInvitations(invitations).withMembers(moved(before.members(), update));
        } else {
            throw new FaultException("unsupported command or operation: " + command.getClass());
        }
        return before.withInvitations(invitations).with(before.spareTable());
    }

    private static List<Member> moved(List<Member> members, UpdateMember update) {
        return members.stream()
                .map(m -> m.id() == update.id()
                        ? new Member(m.id(), m.name(), update.peerUrls(), m.clientUrls(), m.voter())
                        : m)
                .toList();
    }

    private static ClusterRules set(ClusterMetadata before, SetAlarm command, long revision) {
        Alarm alarm = command.alarm();
        List<Alarm> alarms = new ArrayList<>(before.alarms());
        Alarm old = alarms.stream()
                .filter(a -> a.is(alarm.member(), alarm.type()))
                .findFirst()
                .orElse(null);
        List<Alarm> named;
        if (command.active()) {
            named = List.of(old == null ? alarm : old);
            if (old == null) {
                alarms.add(alarm);
            }
        } else {
            boolean clears = old != null && (old.automatic() || !alarm.automatic());
            named = clears ? List.of(old) : List.of();
            alarms.removeAll(named);
        }
        return new ClusterRules(before.withAlarms(alarms), new Outcome.Alarms(revision, named));
    }
}
