package io.cairn.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.cairn.api.admin.Follower;
import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.admin.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Uses real gRPC servers to test the commands that etcdctl does not have. Field names are those of
 * docs/reference/cli.md.
 */
class ClusterCommandsIT {
    private FakeCairn cluster;

    @BeforeEach
    void start() throws IOException {
        cluster = new FakeCairn(new long[] {32, 31, 33}, -1, -1, -1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldReportProblemsWithAdvice() {
        cluster.stop(2);
        CommandLineRun run = at(0, "doctor");
        assertEquals(1, run.exitCode(), run.err());
        List<String> lines = run.out().lines().toList();
        assertEquals("n2 has 30 MB left on its disk (level: refusing)", lines.get(0));
        assertTrue(lines.get(1).startsWith("    free disk space"), lines.get(1));
        assertTrue(lines.get(2).startsWith("n3 does not respond: "), lines.get(2));
        assertTrue(lines.get(3).contains("with an empty data directory"), lines.get(3));
        assertEquals(4, lines.size());
    }

    @Test
    void shouldReportOverdueBackupsUntilUnscheduled() {
        cluster.noteBackup(Duration.ofHours(11), Duration.ofHours(6));
        assertFalse(at(0, "doctor").out().contains("backup"), "one may fail");
        cluster.noteBackup(Duration.ofHours(13), Duration.ofHours(6));
        String line = "the last good backup is 13h0m0s old, and one is scheduled every 6h0m0s";
        assertTrue(at(0, "doctor").out().contains("\n" + line + "\n"), line);
        cluster.noteArchive(Duration.ofSeconds(2));
        assertFalse(at(0, "doctor").out().contains("archived"), "one peer knows that it is recent");
        cluster.noteArchive(Duration.ofSeconds(90));
        assertTrue(at(0, "doctor").out().contains("\nthe archive is 1m30s behind\n"));
        assertEquals(0, at(0, "backup", "unschedule").exitCode());
        assertFalse(at(0, "doctor").out().contains("backup"));
    }

    @Test
    void shouldReportOverdueBackupsThatAStalledMemberDoesNotKnowOf() {
        cluster.stall();
        cluster.noteBackup(Duration.ofHours(13), Duration.ofHours(6));

        assertThat(at(0, "doctor").out()).contains("the last good backup is 13h0m0s old");
    }

    @Test
    void shouldGuideThroughAnUpgrade() {
        cluster.upgrade(1);
        assertTrue(at(0, "doctor").out().contains("(cluster version 5)=[n2, n3]"));
        cluster.upgrade(3);
        assertTrue(at(0, "status", "--wide").out().contains(" 5 -> 6 "));
        assertTrue(
                at(0, "doctor").out().contains("the upgrade is not finalized: the cluster runs at cluster version 5"));
    }

    @Test
    void shouldReportAWrongClock() {
        cluster.skewClock(Duration.ofSeconds(1));
        assertFalse(at(0, "doctor").out().contains("clock"));
        cluster.skewClock(Duration.ofMinutes(-5));
        assertTrue(at(0, "doctor").out().contains("n1 has a clock that is 5m0s behind the cluster's time"));
    }

    /** Ratis calls a learner a "listener". The JSON output keeps that word, because JSON values must remain stable. */
    @Test
    void shouldCallALearnerALearnerInTheTable() {
        cluster.thirdHasRole(Role.LISTENER);
        assertThat(at(0, "status").out()).contains("learner").doesNotContain("listener");
        assertThat(at(0, "status", "-w", "json").out()).contains("\"role\":\"listener\"");
    }

    @Test
    void shouldShowAllMembersWhenOneEndpointIsGiven() {
        CommandLineRun run = at(0, "status", "--wide");
        assertEquals(0, run.exitCode(), run.err());
        List<String> lines = run.out().lines().toList();
        assertEquals(4, lines.size());
        assertEquals(
                List.of(
                        "NAME",
                        "ENDPOINT",
                        "ID",
                        "ROLE",
                        "TERM",
                        "INDEX",
                        "APPLIED",
                        "LAG",
                        "REVISION",
                        "SNAPSHOT",
                        "AGE",
                        "RAFT",
                        "LOG",
                        "DISK",
                        "VERSION",
                        "TOLERATES",
                        "READY",
                        "STARTUP",
                        "TRANSFER",
                        "ZONE",
                        "PRIORITY"),
                List.of(lines.get(0).split(" +")));
        assertEquals(
                List.of(
                        "n2",
                        cluster.endpoints().get(1),
                        "f2",
                        "leader",
                        "3",
                        "50",
                        "49",
                        "1",
                        "31",
                        "40",
                        "1m30s",
                        "8.4",
                        "MB",
                        "30",
                        "MB",
                        "free,",
                        "refusing",
                        "5",
                        "1",
                        "true",
                        "-",
                        "sending",
                        "to",
                        "n3",
                        "37%",
                        "12.0",
                        "MB/s",
                        "eta",
                        "9s",
                        "-",
                        "0"),
                List.of(lines.get(2).split(" +")));
    }

    @Test
    void shouldShowAMemberThatIsDownAndExitWithOne() {
        cluster.stop(2);
        CommandLineRun run = at(0, "status", "-w", "json");
        assertEquals(1, run.exitCode());
        JsonArray members = JsonParser.parseString(run.out()).getAsJsonArray();
        assertEquals(3, members.size());
        JsonObject first = members.get(0).getAsJsonObject();
        for (String field : List.of("name", "id", "role", "term", "index", "applied", "revision")) {
            assertTrue(first.has(field), field);
        }
        assertEquals("f1", first.get("id").getAsString());
        assertEquals(30_000_000, first.get("disk_free_bytes").getAsLong());
        assertEquals(4_000_000_000L, first.get("disk_total_bytes").getAsLong());
        assertEquals(32_000_000, first.get("disk_reserve_bytes").getAsLong());
        assertEquals("ok", first.get("disk_level").getAsString());
        JsonObject transfer = members.get(1)
                .getAsJsonObject()
                .getAsJsonArray("transfers")
                .get(0)
                .getAsJsonObject();
        assertEquals("f3", transfer.get("peer_id").getAsString());
        assertEquals(8_500, transfer.get("eta_ms").getAsLong());
        assertEquals(0, first.getAsJsonArray("transfers").size());
        JsonObject last = members.get(2).getAsJsonObject();
        assertEquals("unreachable", last.get("role").getAsString());
        assertEquals("n3", last.get("name").getAsString());
        assertTrue(run.err().contains("cannot reach"), run.err());
    }

    @Test
    void shouldShowAMemberThatNeverStarted() {
        cluster.addUnstarted();
        CommandLineRun run = at(0, "status");
        assertEquals(1, run.exitCode());
        assertTrue(run.out().contains("\nff "), run.out());
        assertTrue(run.err().contains("it has never started"), run.err());
    }

    @Test
    void shouldPrintTheNameOfTheLeader() {
        assertEquals("n2\n", at(2, "leader").out());
        assertEquals(
                "{\"name\":\"n2\",\"id\":\"f2\"}\n",
                at(0, "leader", "-w", "json").out());
    }

    @Test
    void shouldTakeASnapshotOnTheNamedMemberOnly() {
        CommandLineRun run = at(0, "snapshot", "create", "n3");
        assertEquals(0, run.exitCode(), run.err());
        assertEquals(List.of("n3"), cluster.snapshotsTaken());
        assertTrue(
                run.out().matches("n3: snapshot at entry 40 \\(.*\\); freed 50 entries \\(17 MB\\) of the Raft log\n"),
                run.out());
        assertEquals(128, at(0, "snapshot", "create", "abc").exitCode());
    }

    @Test
    void shouldFitTheStatusIntoATerminal() {
        assertEquals(
                List.of(),
                at(0, "status", "-w", "table")
                        .out()
                        .lines()
                        .filter(line -> line.length() > 100)
                        .toList());
    }

    @Test
    void shouldTakeSnapshotsOnAllPeersWithTheLeaderLast() {
        CommandLineRun run = at(0, "snapshot", "create", "-w", "json");
        assertEquals(List.of("n1", "n3", "n2"), cluster.snapshotsTaken());
        JsonObject first =
                JsonParser.parseString(run.out()).getAsJsonArray().get(0).getAsJsonObject();
        assertEquals(40, first.get("index").getAsLong());
        assertEquals(30, first.get("max_apply_delay_micros").getAsLong());
        assertEquals(
                "[{\"up_to_micros\":100,\"count\":7},{\"count\":1}]",
                first.getAsJsonArray("apply_gaps").toString());
        assertEquals(
                41, first.getAsJsonObject("raft_log_after").get("first_index").getAsLong());
    }

    @Test
    void shouldListSnapshots() {
        CommandLineRun run = at(0, "snapshot", "list", "--cluster");
        assertEquals(4, run.out().lines().count());
        assertTrue(run.out().contains("1970-01-01T00:00:00Z"));
    }

    @Test
    void shouldExplainTheLog() {
        CommandLineRun run = at(0, "snapshot", "explain", "-w", "table");
        assertTrue(run.out().contains("│   41-50 │ 8.4 MB │    open │ it is being written │"), run.out());
    }

    @Test
    void shouldCompareHashesAtTheLowestCommonRevision() {
        CommandLineRun run = at(0, "hash", "-w", "json");
        assertEquals(0, run.exitCode(), run.err());
        JsonObject hash = JsonParser.parseString(run.out()).getAsJsonObject();
        assertTrue(hash.get("equal").getAsBoolean());
        assertEquals(31, hash.get("revision").getAsLong());
        JsonObject member = hash.getAsJsonArray("members").get(0).getAsJsonObject();
        assertEquals(4294967295L, member.get("hash").getAsLong());
    }

    @Test
    void shouldFailWhenHashesDiffer() throws IOException {
        try (FakeCairn differing = new FakeCairn(new long[] {5, 5}, 7, 8)) {
            CommandLineRun run = CommandLineRun.of(
                    "hash", "--endpoints", differing.endpoints().get(0));
            assertEquals(1, run.exitCode());
            assertEquals("Error: the hashes differ\n", run.err());
        }
    }

    @Test
    void shouldLeaveLearnersOutOfTheHashComparison() {
        cluster.makeLearner(2);
        CommandLineRun run = at(0, "hash");
        assertEquals(0, run.exitCode(), run.err());
        assertEquals("n3 is a learner, and is not compared\n", run.err());
    }

    @Test
    void shouldCompareHashesWhileALearnerIsDown() {
        cluster.makeLearner(2);
        cluster.stop(2);
        CommandLineRun run = at(0, "hash");
        assertEquals(0, run.exitCode(), run.err());
        assertEquals("n3 is a learner, and is not compared\n", run.err());
    }

    @Test
    void shouldFailToHashWhenAMemberIsDown() {
        cluster.stop(0);
        CommandLineRun run = at(1, "hash");
        assertEquals(1, run.exitCode());
        assertEquals("Error: not every member returned a hash\n", run.err());
    }

    @Test
    void shouldPlanWithoutChangingAnything() {
        CommandLineRun run = at(0, "member", "remove", "n3", "--plan");
        assertEquals(0, run.exitCode(), run.err());
        assertEquals("""
            remove n3
              1. it is removed
            STAGE   VOTERS  IN SYNC  TOLERATED FAILURES
            before  3       3        1
            during  2 to 3  2 to 3   0
            after   2       2        0
            """, run.out());
        JsonObject plan = JsonParser.parseString(
                        at(0, "member", "remove", "f3", "--plan", "-w", "json").out())
                .getAsJsonObject();
        assertTrue(plan.get("allowed").getAsBoolean());
        assertEquals(
                "{\"voters\":[3,2],\"responding\":[3,2],\"tolerated_failures\":0}",
                plan.get("during").toString());
    }

    @Test
    void shouldExplainARejectedChange() {
        cluster.stop(2);
        CommandLineRun run = at(0, "member", "remove", "n1");
        assertEquals(1, run.exitCode());
        assertEquals("""
            Error: etcdserver: unhealthy cluster
            n3 does not respond
            """, run.err());
        CommandLineRun plan = at(0, "member", "remove", "n1", "--plan", "-w", "json");
        assertEquals(1, plan.exitCode());
        assertEquals("Error: the change would be rejected: n3 does not respond\n", plan.err());
        JsonObject json = JsonParser.parseString(plan.out()).getAsJsonObject();
        assertEquals(Set.of("change", "steps", "before", "during", "after", "allowed", "refusal"), json.keySet());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "member remove n3",
                "member promote n3 --plan",
                "member update n3 --peer-urls=http://h:1",
                "member replace n3 --with n4=http://h:4 --plan",
                "snapshot create n3"
            })
    void shouldBlameTheEndpointWhenItCannotLookUpAName(String command) {
        cluster.stop(0);
        CommandLineRun run = at(0, (command + " --dial-timeout=200ms --command-timeout=500ms").split(" "));
        assertEquals(1, run.exitCode(), run.err());
        assertTrue(run.err().startsWith("Error: cannot look up the member n3: "), run.err());
        assertTrue(run.err().contains(cluster.endpoints().get(0)), run.err());
    }

    @Test
    void shouldNameTheMembersWhenOneIsNotKnown() {
        CommandLineRun run = at(0, "member", "remove", "n9");
        assertEquals(128, run.exitCode());
        assertTrue(run.err().endsWith("no member is named n9; there are n1, n2, n3\n"), run.err());
        assertEquals(
                "Error: no member is named n9; there are n1, n2, n3\n",
                at(0, "snapshot", "create", "n9").err());
    }

    @Test
    void shouldTransferLeadershipByNameAndAway() {
        assertEquals(
                "Leadership transferred from n2 to n1\n",
                at(2, "leader", "transfer", "n1").out());
        assertEquals(
                "Leadership transferred from n2 to n3\n",
                at(0, "leader", "transfer", "--away=n2").out());
        assertEquals(
                "n2 is the leader\n",
                at(0, "leader", "transfer", "--away", "n1").out());
        assertEquals(
                "Leadership transferred from f2 to f1\n",
                at(0, "move-leader", "f1").out());
        assertEquals(List.of("n2 f1", "n2 f3", "n2 f1"), cluster.leadersMade());
        assertEquals(128, at(0, "leader", "transfer").exitCode());
    }

    /** n3 has reported the highest commit index, but its disk is full, so leadership must go to n1. */
    @Test
    void shouldTransferLeadershipAwayToAVoterThatIsInSync() {
        cluster.describeThird(Follower.State.NO_SPACE, PeerStatusResponse.getDefaultInstance());
        assertEquals(
                "Leadership transferred from n2 to n1\n",
                at(0, "leader", "transfer", "--away=n2").out());
    }

    @Test
    void shouldTransferLeadershipAwayToTheNextVoterIfTheLeaderRejectsOne() {
        cluster.rejectTransfersTo(0xf3L);
        assertEquals(
                "Leadership transferred from n2 to n1\n",
                at(0, "leader", "transfer", "--away=n2").out());

        cluster.rejectTransfersTo(0xf1L, 0xf3L);
        CommandLineRun rejected = at(0, "leader", "transfer", "--away=n2");
        assertEquals(1, rejected.exitCode());
        assertTrue(rejected.err().contains("f1 has a slow disk"), rejected.err());
    }

    @ParameterizedTest
    @ValueSource(strings = {"n3", "f3", "n1", "n3 --plan"})
    void shouldRejectAReplacementWithTheNameOfAMember(String old) {
        String command = "member replace " + old + " --with=n3=http://h:4 --timeout=1ms";
        CommandLineRun run = at(0, command.split(" "));
        assertEquals(1, run.exitCode());
        assertThat(run.err()).contains("there is already a member named n3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"n3", "n4"})
    void shouldRejectAReplacementAtTheUrlOfTheOldMember(String name) {
        CommandLineRun run = at(0, "member", "replace", "n3", "--with=" + name + "=http://n3:2380");
        assertEquals(1, run.exitCode());
        assertThat(run.err()).contains("n3 already has that peer URL");
    }

    @Test
    void shouldReportAReplacementAsAppliedWhenTheMembersCannotBeListed() {
        cluster.makeLearner(2);
        String command = "member replace n1 --with=n3=http://n3:2380 --timeout=1ms --command-timeout=2s";
        CommandLineRun run = at(0, command.split(" "));
        assertEquals(1, run.exitCode());
        assertThat(run.err()).contains("n1 was replaced, but the members cannot be listed");
    }

    private CommandLineRun at(int peer, String... args) {
        String endpoint = "--endpoints=" + cluster.endpoints().get(peer);
        return CommandLineRun.of(
                Stream.concat(Stream.of(args), Stream.of(endpoint)).toArray(String[]::new));
    }
}
