package io.cairn.store.cluster;

import io.cairn.store.model.Alarm;
import io.cairn.store.model.BackupStatus;
import io.cairn.store.model.CheckStatus;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.Invitation;
import io.cairn.store.model.Member;
import io.cairn.store.model.Outcome.Reason;
import io.cairn.store.model.SpareTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Cluster metadata: members, invitations, active alarms, spares, and the status of backups and checks. Immutable.
 *
 * @param members one row per peer in the Raft configuration, sorted by unsigned ID. During a configuration change, the
 *     rows of departing members are kept too
 * @param invitations the invitations of members that were announced before they joined, in the order of announcement
 * @param alarms the alarms in the order they were raised
 */
public record ClusterMetadata(
        Configuration configuration,
        List<Member> members,
        List<Invitation> invitations,
        List<Alarm> alarms,
        List<BackupStatus> backups,
        CheckStatus checks,
        SpareTable spareTable) {
    public static final ClusterMetadata NONE = new ClusterMetadata(
            Configuration.EMPTY, List.of(), List.of(), List.of(), List.of(), CheckStatus.NONE, SpareTable.NONE);

    private static final Comparator<Member> BY_ID = (a, b) -> Long.compareUnsigned(a.id(), b.id());

    public ClusterMetadata {
        members = List.copyOf(members);
        invitations = List.copyOf(invitations);
        alarms = List.copyOf(alarms);
        backups = List.copyOf(backups);
    }

    /**
     * Returns the metadata with a row for every participant of the old and the new configuration. Existing rows keep
     * their published data. Rows are not removed during Raft's joint consensus, because that configuration change can
     * still be rolled back. Once a member has left, its row is removed together with its invitation and its alarms,
     * which nothing else would clear.
     */
    public ClusterMetadata with(Configuration next) {
        Map<Long, Participant> participants = new LinkedHashMap<>();
        next.current().forEach(p -> participants.put(p.id(), p));
        next.previous().forEach(p -> participants.putIfAbsent(p.id(), p));
        List<Member> rows = new ArrayList<>();
        participants.values().forEach(p -> rows.add(row(p)));
        if (!next.isStable()) {
            members.stream().filter(m -> !participants.containsKey(m.id())).forEach(rows::add);
        }
        rows.sort(BY_ID);
        Predicate<Long> left = id -> next.isStable() && member(id) != null && !next.includes(id);
        ClusterMetadata changed = new ClusterMetadata(
                next,
                rows,
                invitations.stream().filter(i -> !left.test(i.id())).toList(),
                alarms.stream().filter(a -> !left.test(a.member())).toList(),
                backups,
                checks,
                spareTable);
        return changed.with(spareTable.after(configuration, next));
    }

    private Member row(Participant participant) {
        Member old = member(participant.id());
        if (old != null) {
            return new Member(old.id(), old.name(), old.peerUrls(), old.clientUrls(), participant.voter());
        }
        Invitation invitation = invitation(participant.id());
        List<String> urls = invitation == null ? List.of("http://" + participant.address()) : invitation.peerUrls();
        return new Member(participant.id(), "", urls, List.of(), participant.voter());
    }

    ClusterMetadata editMember(long id, UnaryOperator<Member> edit) {
        List<Member> rows =
                members.stream().map(m -> m.id() == id ? edit.apply(m) : m).toList();
        return new ClusterMetadata(configuration, rows, invitations, alarms, backups, checks, spareTable);
    }

    ClusterMetadata editInvitations(Consumer<List<Invitation>> edit) {
        List<Invitation> rows = new ArrayList<>(invitations);
        edit.accept(rows);
        return new ClusterMetadata(configuration, members, rows, alarms, backups, checks, spareTable).with(spareTable);
    }

    ClusterMetadata withAlarms(List<Alarm> rows) {
        return new ClusterMetadata(configuration, members, invitations, rows, backups, checks, spareTable);
    }

    ClusterMetadata with(BackupStatus status) {
        return new ClusterMetadata(
                configuration, members, invitations, alarms, status.applyTo(backups), checks, spareTable);
    }

    ClusterMetadata with(CheckStatus status) {
        return new ClusterMetadata(configuration, members, invitations, alarms, backups, status, spareTable);
    }

    /**
     * Returns the metadata with this spare table. Drops the table's spare marks and maintenance marks that no longer
     * apply, for example because the member has left.
     */
    ClusterMetadata with(SpareTable next) {
        return new ClusterMetadata(
                configuration, members, invitations, alarms, backups, checks, next.among(allMembers()));
    }

    /** Returns current and invited members, sorted by unsigned ID. */
    public List<Member> allMembers() {
        List<Member> rows = new ArrayList<>(
                members.stream().filter(m -> configuration.includes(m.id())).toList());
        for (Invitation invitation : pending()) {
            rows.add(new Member(invitation.id(), "", invitation.peerUrls(), List.of(), !invitation.learner()));
        }
        rows.sort(BY_ID);
        return rows;
    }

    /** Returns the invitations of members that are not yet in the configuration. */
    List<Invitation> pending() {
        return invitations.stream().filter(i -> !configuration.includes(i.id())).toList();
    }

    @Nullable
    Member member(long id) {
        return members.stream().filter(m -> m.id() == id).findFirst().orElse(null);
    }

    @Nullable
    Invitation invitation(long id) {
        return invitations.stream().filter(i -> i.id() == id).findFirst().orElse(null);
    }

    /** Returns the current or invited member with this ID. */
    Optional<Member> find(long id) {
        return allMembers().stream().filter(m -> m.id() == id).findFirst();
    }

    /** Returns why a command for a member is rejected, if the member is unknown or the command conflicts, or else null. */
    @Nullable
    Reason rejection(long id, boolean conflicts, Reason conflict) {
        if (find(id).isEmpty()) {
            return Reason.MEMBER_NOT_FOUND;
        }
        return conflicts ? conflict : null;
    }

    /** Returns whether the takeover in progress may promote this member. */
    boolean isTakeoverCandidate(long id) {
        return spareTable.vacancy() != 0
                && spareTable.spare(id).isPresent()
                && !spareTable.maintenance().contains(id);
    }

    /** Returns whether any member has an active alarm of this type. */
    public boolean alarmed(Alarm.Type type) {
        return !alarms.isEmpty() && alarms.stream().anyMatch(a -> a.type() == type);
    }
}
