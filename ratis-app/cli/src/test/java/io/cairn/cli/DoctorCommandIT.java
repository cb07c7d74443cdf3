package io.cairn.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.api.admin.Disk;
import io.cairn.api.admin.Follower;
import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.admin.Stalls;
import io.cairn.api.admin.Transfer;
import io.grpc.Status;
import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The leader, n2, finds that n3 cannot accept entries. The status that n3 reports determines the diagnosis. */
class DoctorCommandIT {
    private static final Pattern RULE_OF_N3 = Pattern.compile("\"member\": ?\"n3\",\\s*\"rule\": ?\"(\\w*)\"");

    private FakeCairn cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = new FakeCairn(new long[] {32, 32, 32}, -1, -1, -1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static PeerStatusResponse.Builder stalls(long diskMs, long syncMs, long applyMs) {
        return PeerStatusResponse.newBuilder()
                .setStalls(
                        Stalls.newBuilder().setDiskMs(diskMs).setSyncMs(syncMs).setApplyMs(applyMs));
    }

    private String doctor(String format) {
        return CommandLineRun.of("--endpoints=" + cluster.endpoints().get(0), "-w", format, "doctor")
                .out();
    }

    private List<String> rules(Follower.State state, PeerStatusResponse.Builder own) {
        cluster.describeThird(state, own.build());
        String json = doctor("json");
        assertThat(json).doesNotContain("member_out_of_sync");
        return RULE_OF_N3.matcher(json).results().map(found -> found.group(1)).toList();
    }

    @ParameterizedTest
    @CsvSource({
        "STALLED,        9000, 1,   9000, disk_stalled",
        "UNREACHABLE,    9000, 1,   0,    disk_stalled",
        "IN_SYNC,        9000, 1,   0,    disk_stalled",
        "LAGGING,        0,    700, 0,    disk_slow",
        "IN_SYNC,        0,    1,   9000, apply_stalled",
        "STALLED,        0,    1,   0,    network",
        "LAGGING,        0,    1,   0,    network",
        "UNREACHABLE,    0,    1,   0,    network",
        "NEEDS_SNAPSHOT, 0,    1,   0,    needs_snapshot",
        "NO_SPACE,       0,    1,   0,    disk_low"
    })
    void shouldNameOneCause(Follower.State state, long diskMs, long syncMs, long applyMs, String rule) {
        assertThat(rules(state, stalls(diskMs, syncMs, applyMs))).containsExactly(rule);
    }

    @Test
    void shouldFindNothingWrongWithAMemberThatIsInSyncOrNewToTheLeader() {
        assertThat(rules(Follower.State.IN_SYNC, stalls(2999, 249, 4999))).isEmpty();
        assertThat(rules(Follower.State.UNKNOWN, stalls(0, 1, 0))).isEmpty();
    }

    @Test
    void shouldRequestAMemberListThatItMissedAgain() {
        cluster.missOneMemberList();

        assertThat(rules(Follower.State.NO_SPACE, stalls(0, 1, 0))).containsExactly("disk_low");
    }

    @ParameterizedTest
    @CsvSource({"0, f2", "1, f3"})
    void shouldReportAMemberThatItCouldNotCheck(int endpoint, String unchecked) {
        cluster.forgetMembers();

        assertThat(CommandLineRun.of("--endpoints=" + cluster.endpoints().get(endpoint), "doctor")
                        .out())
                .contains("these members were not checked: " + unchecked);
        assertThat(CommandLineRun.of("--endpoints=" + String.join(",", cluster.endpoints()), "doctor")
                        .out())
                .doesNotContain("not checked");
    }

    @Test
    void shouldAdviseMoreVotersOnlyIfAllMembersAreInSync() {
        cluster.describeThird(Follower.State.IN_SYNC, stalls(0, 1, 0).build());
        cluster.tolerateNoFailure();
        assertThat(doctor("simple")).contains("needs three voters");

        cluster.describeThird(Follower.State.STALLED, stalls(0, 1, 0).build());
        assertThat(doctor("simple")).contains("fix the members listed below");
    }

    @Test
    void shouldNotBlameTheNetworkOfAMemberThatDoesNotMeasureItsDisk() {
        assertThat(rules(Follower.State.STALLED, PeerStatusResponse.newBuilder()))
                .containsExactly("out_of_sync");
    }

    @Test
    void shouldShowTheProgressOfATransferInsteadOfUnreadiness() {
        cluster.stall();
        Transfer.Builder transfer =
                Transfer.newBuilder().setPeerName("n1").setBytes(37).setTotalBytes(100);

        assertThat(rules(Follower.State.NEEDS_SNAPSHOT, stalls(0, 1, 0).addTransfers(transfer)))
                .containsExactly("needs_snapshot");
        assertThat(doctor("simple")).contains("until it has installed a snapshot: receiving from n1 37%");
    }

    @Test
    void shouldDiagnoseAMemberWhoseClientPortIsClosedThroughTheOthers() {
        cluster.closeClientPortOfThird();

        assertThat(rules(Follower.State.NEEDS_SNAPSHOT, stalls(0, 1, 0).setSnapshotNoSpace("has no space")))
                .containsExactly("snapshot_no_space");
        assertThat(rules(Follower.State.NEEDS_SNAPSHOT, stalls(0, 1, 0).setSnapshotFailure("has failed")))
                .containsExactly("snapshot_failed");
    }

    @Test
    void shouldReportThatItCouldNotCheckTheCursors() {
        cluster.describeThird(Follower.State.IN_SYNC, stalls(0, 1, 0).build());
        cluster.extraStatus = PeerStatusResponse.newBuilder()
                .setDisk(Disk.newBuilder().setLevel("ok"))
                .build();
        assertThat(doctor("simple")).contains("no problems found");
        cluster.cursorsFailure = Status.UNKNOWN.withDescription("cairn: unexpected failure");
        assertThat(doctor("simple")).contains("the cursors could not be checked: cairn: unexpected failure");
    }
}
