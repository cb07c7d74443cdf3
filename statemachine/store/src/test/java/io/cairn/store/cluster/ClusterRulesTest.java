package io.cairn.store.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.cairn.store.Fixture;
import io.cairn.store.View;
import io.cairn.store.command.Command;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.BackupStatus;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.Invitation;
import io.cairn.store.model.Member;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Outcome.Reason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterRulesTest {
    private static final long NEW = 0xB2;
    private static final List<String> URLS = List.of("http://b:2380", "http://b2:2380");
    private static final Participant OLD = new Participant(Fixture.ORIGIN, "host161:2380", true);

    @TempDir
    Path directory;

    private Fixture fixture;

    @BeforeEach
    void open() throws IOException {
        fixture = new Fixture(directory);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private void accept(Command command) {
        assertInstanceOf(Outcome.Published.class, fixture.applyOne(command));
    }

    private void reject(Reason reason, MemberCommand command) {
        try (View before = fixture.store.view()) {
            Outcome outcome = fixture.applyOne(command);
            assertEquals(new Outcome.Rejected(before.revision(), reason), outcome);
            try (View after = fixture.store.view()) {
                assertEquals(before.members(), after.members());
                assertEquals(before.invitations(), after.invitations());
            }
        }
    }

    private void configure(Participant... participants) {
        fixture.store.applyConfiguration(fixture.next(), new Configuration(List.of(participants), List.of()));
    }

    private Member member(long id) {
        try (View view = fixture.store.view()) {
            return view.members().stream().filter(m -> m.id() == id).findFirst().orElseThrow();
        }
    }

    private List<Invitation> invitations() {
        try (View view = fixture.store.view()) {
            return view.invitations();
        }
    }

    private static AddMember add(long id, boolean learner, String... urls) {
        return new AddMember(id, "", List.of(urls), learner, 1);
    }

    @Test
    void shouldListInvitedMembersAndKeepTheInvitationAfterTheJoin() {
        accept(new AddMember(NEW, "n4", URLS, false, 1));
        assertEquals(new Member(NEW, "", URLS, List.of(), true), member(NEW));
        accept(new ClaimMember(NEW, 5));
        configure(OLD, new Participant(NEW, "b:2380", false));
        assertEquals(new Member(NEW, "", URLS, List.of(), false), member(NEW));
        configure(OLD, new Participant(NEW, "b:2380", true));
        fixture.applyOne(new PublishMember(NEW, "n2", List.of("http://b:2380"), List.of("http://c:1")));
        assertEquals(new Member(NEW, "n2", List.of("http://b:2380"), List.of("http://c:1"), true), member(NEW));
        assertEquals(List.of(new Invitation(NEW, "n4", URLS, false, 5)), invitations());
        configure(OLD);
        assertEquals(List.of(), invitations(), "ends with the membership");
    }

    @Test
    void shouldRejectWhatIsInUse() {
        accept(add(NEW, true, "http://b:2380"));
        reject(Reason.MEMBER_ID_EXISTS, add(NEW, false, "http://x:1"));
        reject(Reason.MEMBER_ID_EXISTS, add(Fixture.ORIGIN, false, "http://x:1"));
        reject(Reason.PEER_URL_EXISTS, add(7, false, "http://x:1", "http://b:2380"));
        reject(Reason.PEER_URL_EXISTS, add(7, false, "http://host161:2380"));
        reject(Reason.TOO_MANY_LEARNERS, add(7, true, "http://x:1"));
        accept(new AddMember(7, "", List.of("http://x:1"), true, 2));
        accept(add(8, false, "http://y:1"));
    }

    @Test
    void shouldNotCountAPromotedLearner() {
        accept(add(NEW, true, "http://b:2380"));
        configure(OLD, new Participant(NEW, "b:2380", false));
        reject(Reason.TOO_MANY_LEARNERS, add(7, true, "http://x:1"));
        configure(OLD, new Participant(NEW, "b:2380", true));
        accept(add(7, true, "http://x:1"));
    }

    @Test
    void shouldAdmitOnlyOneDirectoryPerMember() {
        reject(Reason.MEMBER_NOT_FOUND, new ClaimMember(NEW, 5));
        accept(add(NEW, false, "http://b:2380"));
        accept(new ClaimMember(NEW, 5));
        accept(new ClaimMember(NEW, 6));
        configure(OLD, new Participant(NEW, "b:2380", false));
        reject(Reason.MEMBER_JOINED, new ClaimMember(NEW, 5));
        accept(new ClaimMember(NEW, 6));
    }

    @Test
    void shouldWithdrawOnlyPendingInvitations() {
        reject(Reason.MEMBER_NOT_FOUND, new RemoveMember(NEW));
        reject(Reason.MEMBER_JOINED, new RemoveMember(Fixture.ORIGIN));
        accept(add(NEW, false, "http://b:2380"));
        accept(new RemoveMember(NEW));
        reject(Reason.MEMBER_NOT_FOUND, new RemoveMember(NEW));
    }

    @Test
    void shouldUpdateAddresses() {
        reject(Reason.MEMBER_NOT_FOUND, new UpdateMember(NEW, URLS));
        accept(add(NEW, true, "http://b:2380"));
        reject(Reason.PEER_URL_EXISTS, new UpdateMember(NEW, List.of("http://host161:2380")));
        accept(new UpdateMember(NEW, List.of("http://b:2380", "http://z:1")));
        assertEquals(List.of("http://b:2380", "http://z:1"), member(NEW).peerUrls());
        assertFalse(member(NEW).voter(), "an update promotes nobody");
        accept(new UpdateMember(Fixture.ORIGIN, List.of("garbage")));
        assertEquals(List.of("garbage"), member(Fixture.ORIGIN).peerUrls());
    }

    @Test
    void shouldKeepAllRowsOnDisk() throws IOException {
        accept(add(NEW, true, "http://b:2380"));
        accept(new ClaimMember(NEW, -5));
        Alarm alarm = new Alarm(NEW, Alarm.Type.CORRUPT, true);
        fixture.applyOne(new SetAlarm(alarm, true));
        List<Invitation> before = invitations();
        fixture.close();
        fixture = new Fixture(directory);
        assertEquals(before, invitations());
        assertEquals(List.of(alarm), fixture.store.status().alarms());
    }

    private BackupStatus backups() {
        try (View view = fixture.store.view()) {
            return BackupStatus.mostUrgent(view.backups());
        }
    }

    @Test
    void shouldNotLetOneScheduleHideAnotherThatIsOverdue() {
        BackupStatus stopped = new BackupStatus(1, 1000, 60, true);
        accept(new RecordBackup(stopped));
        accept(new RecordBackup(new BackupStatus(2, 9000, 60, false)));
        assertEquals(stopped, backups());

        accept(new RecordBackup(new BackupStatus(1, 0, 0, false)));
        assertEquals(new BackupStatus(2, 9000, 60, false), backups());

        accept(new RecordBackup(BackupStatus.NONE));
        assertEquals(new BackupStatus(BackupStatus.ALL, 9000, 0, false), backups());
    }

    @Test
    void shouldRecordContinuousBackups() {
        BackupStatus status = new BackupStatus(0, 2000, 60, true);
        ClusterMetadata clusterMetadata = ClusterMetadata.NONE.with(status);
        assertEquals(
                clusterMetadata,
                ClusterMetadataCodec.decode(new ByteReader(ClusterMetadataCodec.encode(clusterMetadata))));
    }

    @Test
    void shouldKeepTheBackupStatusAcrossARestart() throws IOException {
        assertEquals(BackupStatus.NONE, backups());
        accept(new RecordBackup(new BackupStatus(0, 2000, 60, false)));
        // After the clock is set back, the most recently recorded status still wins.
        accept(new RecordBackup(new BackupStatus(0, 1000, 60, false)));
        accept(new RecordBackup(new BackupStatus(0, 0, 90, false)));
        accept(add(NEW, true, "http://b:2380"));
        fixture.close();
        fixture = new Fixture(directory);
        assertEquals(
                new BackupStatus(0, 1000, 90, false),
                backups(),
                "a new interval does not make the last backup forgotten");
    }
}
