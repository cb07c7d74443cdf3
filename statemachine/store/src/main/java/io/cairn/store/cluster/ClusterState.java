package io.cairn.store.cluster;

import io.cairn.store.model.Alarm;
import io.cairn.store.model.BackupStatus;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.DedupEntry;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Invitation;
import io.cairn.store.model.Member;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.SpareTable;
import io.cairn.store.model.Versions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The cluster metadata in the replicated state after one entry. Immutable, and does not need to be closed. */
public interface ClusterState {
    /** Returns the last entry that was applied, whether it changed anything or not. */
    EntryId lastEntry();

    /** Returns the revision of the keys. */
    long revision();

    /** Returns the oldest revision that can be read, or -1 before the first compaction. */
    long compactedRevision();

    /**
     * Returns the latest time of any entry, in milliseconds since the epoch, or 0 before the first entry with commands.
     */
    long timeMillis();

    Versions versions();

    /** Returns the Raft configuration. */
    Configuration configuration();

    /** Returns the members, including members that were added but have not started yet. */
    List<Member> members();

    List<Invitation> invitations();

    /**
     * Returns why a command that adds, claims, updates or removes a member would be rejected if it were applied next,
     * or null if it would succeed.
     */
    Outcome.@Nullable Reason rejection(MemberCommand command);

    List<Alarm> alarms();

    /** Returns the last report of each backup schedule. */
    List<BackupStatus> backups();

    SpareTable spareTable();

    /**
     * Returns the deduplication state of a member, which identifies its last executed batch, or null if it is not a
     * member.
     */
    @Nullable
    DedupEntry dedupEntry(long id);
}
