package io.cairn.store.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.store.model.ByteReader;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.Outcome.Reason;
import io.cairn.store.model.SpareTable;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SpareRulesTest {
    private static final Participant N1 = new Participant(1, "h:1", true);
    private static final Participant N2 = new Participant(2, "h:2", true);
    private static final Participant N3 = new Participant(3, "h:3", true);
    private static final Participant SPARE = new Participant(4, "h:4", false);
    private static final Participant PROMOTED = new Participant(4, "h:4", true);

    private ClusterMetadata metadata = ClusterMetadata.NONE;

    @BeforeEach
    void haveASpare() {
        configure(N1, N2, N3, SPARE);
        accept(new SetSpare(4, 1000));
    }

    private void configure(Participant... participants) {
        metadata = metadata.with(new Configuration(List.of(participants), List.of()));
    }

    private void accept(MemberCommand command) {
        assertEquals(null, command.rejection(metadata));
        ClusterMetadata changed = command.change(metadata);
        metadata = ClusterMetadataCodec.decode(new ByteReader(ClusterMetadataCodec.encode(changed)));
        assertEquals(changed, metadata);
    }

    private void assertRejected(Reason reason, MemberCommand command) {
        assertEquals(reason, command.rejection(metadata));
    }

    @Test
    void shouldMarkOnlyLearnersAsSpares() {
        assertRejected(Reason.MEMBER_VOTES, new SetSpare(1, 1000));
        assertRejected(Reason.MEMBER_NOT_FOUND, new SetSpare(9, 1000));
        accept(new SetSpare(4, 0));
        assertEquals(SpareTable.NONE, metadata.spareTable());
    }

    @Test
    void shouldLetTheEarlierOfMaintenanceAndTakeoverWin() {
        accept(new SetMaintenance(2, true));
        assertRejected(Reason.TAKEOVER_CONFLICT, new SetVacancy(2));
        accept(new SetVacancy(3));
        assertRejected(Reason.TAKEOVER_CONFLICT, new SetMaintenance(3, true));
        assertRejected(Reason.TAKEOVER_CONFLICT, new SetVacancy(1));
        assertRejected(Reason.TAKEOVER_CONFLICT, new SetMaintenance(4, true));
        assertRejected(Reason.TAKEOVER_CONFLICT, new SetSpare(4, 0));
        accept(new SetVacancy(0));
        accept(new SetMaintenance(3, true));
    }

    @Test
    void shouldKeepTheVacancyUntilAVoterFillsIt() {
        accept(new SetVacancy(3));
        metadata = metadata.with(new Configuration(List.of(N1, N2, SPARE), List.of(N1, N2, N3, SPARE)));
        assertEquals(List.of(), metadata.spareTable().replaced(), "a joint configuration can still be rolled back");
        configure(N1, N2, SPARE);
        configure(N1, N2, SPARE, new Participant(5, "h:5", false));
        // Another voter rejoins with a new disk.
        configure(N1, SPARE);
        configure(N1, new Participant(22, "h:2", true), SPARE);
        assertEquals(3, metadata.spareTable().vacancy());
        configure(N1, new Participant(22, "h:2", true), PROMOTED);
        assertEquals(new SpareTable(List.of(), List.of(), 0, 0, List.of(3L)), metadata.spareTable());
    }

    @Test
    void shouldCloseTheVacancyWhenNoSpareIsLeft() {
        accept(new SetVacancy(3));
        configure(N1, N2, SPARE);
        configure(N1, N2);
        assertEquals(0, metadata.spareTable().vacancy());
    }

    @Test
    void shouldDropTheMarksOfMembersThatLeave() {
        accept(new AddMember(5, "n5", List.of("http://h:5"), true, 2));
        accept(new SetSpare(5, 1000));
        accept(new SetMaintenance(3, true));
        accept(new RemoveMember(5));
        configure(N1, N2);
        assertEquals(SpareTable.NONE, metadata.spareTable());
    }
}
