package io.cairn.store.command;

import io.cairn.store.model.Alarm;
import io.cairn.store.model.BackupStatus;
import io.cairn.store.model.CheckStatus;
import java.util.List;

/**
 * Changes cluster metadata, such as invitations, addresses, alarms, and the status of backups and corruption checks.
 * Never affects keys or the revision. An invitation is the record that {@code member add} creates, which allows a new
 * peer to join.
 */
public sealed interface ClusterCommand extends Command {
    /**
     * Invites a peer. Rejected if the ID or a URL is in use, or if the learner limit is reached.
     *
     * @param id the new member's ID, never 0
     * @param name the name that the operator gave the new member, which may be empty
     * @param learnersMax maximum number of learners, including this one
     */
    record AddMember(long id, String name, List<String> peerUrls, boolean learner, int learnersMax)
            implements ClusterCommand {
        public AddMember {
            peerUrls = List.copyOf(peerUrls);
        }
    }

    /**
     * Claims an invitation for a data directory. Until the ID is in the Raft configuration, a new claim replaces any
     * earlier claim. After that, a claim from a different directory is rejected.
     *
     * @param claim the random ID of the data directory, never 0
     */
    record ClaimMember(long id, long claim) implements ClusterCommand {}

    /** Changes a member's advertised peer URLs. */
    record UpdateMember(long id, List<String> peerUrls) implements ClusterCommand {
        public UpdateMember {
            peerUrls = List.copyOf(peerUrls);
        }
    }

    /** Withdraws a pending invitation. A member that has joined is removed by a configuration entry instead. */
    record RemoveMember(long id) implements ClusterCommand {}

    /**
     * Raises or clears an alarm. Idempotent.
     *
     * @param active false to clear. A peer's own monitoring cannot clear an alarm that an operator raised
     */
    record SetAlarm(Alarm alarm, boolean active) implements ClusterCommand {}

    /** Updates the backup status; see {@link BackupStatus#applyTo}. Idempotent. */
    record RecordBackup(BackupStatus status) implements ClusterCommand {}

    /** Makes every member verify its data and hash its state as of this entry; see {@link CheckStatus}. */
    record BeginCheck() implements ClusterCommand {}

    /**
     * Adds a member's report to a check. Ignored if the check is superseded or the member has reported.
     *
     * @param index the index of the entry that began the check
     */
    record ReportCheck(long index, CheckStatus.Report report) implements ClusterCommand {}

    /** Changes which learners are spares, and which voters they may replace. Idempotent. */
    sealed interface SpareCommand extends ClusterCommand {}

    /**
     * Makes a learner a spare. Rejected for a voter. While a voter is being replaced, a spare that could replace it
     * cannot become an ordinary learner again.
     *
     * @param afterMillis how long a voter must be down before the spare replaces it, or 0 to make the spare an ordinary
     *     learner again
     */
    record SetSpare(long id, long afterMillis) implements SpareCommand {}

    /**
     * Marks a member as under maintenance, so that no spare replaces it, or removes the mark. Marking is rejected for
     * the voter and the spares of a takeover in progress.
     */
    record SetMaintenance(long id, boolean active) implements SpareCommand {}

    /**
     * Begins a takeover, which is the replacement of a voter by a spare. Rejected if the voter is under maintenance, or
     * another takeover is in progress.
     *
     * @param voter the voter that a spare is to replace; 0 abandons the takeover in progress
     */
    record SetVacancy(long voter) implements SpareCommand {}
}
