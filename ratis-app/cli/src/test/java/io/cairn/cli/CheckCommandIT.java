package io.cairn.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.admin.Checks;
import io.cairn.api.admin.DescribeCheckResponse;
import io.cairn.api.admin.MemberCheck;
import io.cairn.api.admin.MemberCheck.Result;
import io.cairn.api.admin.PeerStatusResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the output of a full check. CorruptionAdviceIT runs the check on real peers and follows its advice. */
class CheckCommandIT {
    private final FakeCairn cluster = new FakeCairn(new long[] {5, 5, 5}, 7, 7, 7);

    CheckCommandIT() throws IOException {}

    @AfterEach
    void stop() {
        cluster.close();
    }

    private CommandLineRun run(String command) {
        return CommandLineRun.of(
                (command + " --endpoints=" + cluster.endpoints().get(0)).split(" "));
    }

    private void describes(long index, Result... results) {
        DescribeCheckResponse.Builder check = DescribeCheckResponse.newBuilder()
                .setIndex(index)
                .setEnded(!List.of(results).contains(Result.WORKING))
                .setComplete(List.of(results).stream().allMatch(result -> result == Result.CONFIRMED));
        for (int i = 0; i < results.length; i++) {
            check.addMembers(MemberCheck.newBuilder()
                    .setName("n" + (i + 1))
                    .setResult(results[i])
                    .setHash(-1));
        }
        cluster.check.add(check.build());
    }

    private CommandLineRun check(Result... results) {
        cluster.check.clear();
        describes(40, results);
        return run("check");
    }

    @Test
    void shouldWaitForItsOwnCheckOrALaterOne() {
        describes(39, Result.DAMAGED);
        describes(40, Result.WORKING);
        describes(41, Result.CONFIRMED);
        CommandLineRun run = run("check -w json");
        assertEquals(0, run.exitCode(), run.err());
        assertTrue(run.out().startsWith("{\"index\":41,\"complete\":true"), run.out());
        assertTrue(run.out().contains("\"result\":\"confirmed\",\"hash\":\"ffffffff\""), run.out());
    }

    @Test
    void shouldDistinguishBadDataFromAnIncompleteCheck() {
        assertEquals(
                21, check(Result.CONFIRMED, Result.CONFIRMED, Result.ABSENT).exitCode());
        assertEquals(
                20, check(Result.UNCONFIRMED, Result.DAMAGED, Result.ABSENT).exitCode());
        assertEquals(
                20, check(Result.CONFIRMED, Result.CONFIRMED, Result.OUTVOTED).exitCode());
        CommandLineRun disputed = check(Result.DISPUTED, Result.DISPUTED, Result.ABSENT);
        assertEquals(20, disputed.exitCode());
        assertTrue(disputed.err().contains("start all members"), disputed.err());
    }

    @Test
    void shouldNotPromiseARepairToTheOnlyMember() {
        assertTrue(check(Result.DAMAGED).err().contains("Restore a backup"));
        assertTrue(check(Result.DAMAGED, Result.UNCONFIRMED).err().contains("It repairs itself automatically"));
        cluster.checks = Checks.newBuilder().setDamage("a bad block").build();
        assertTrue(run("doctor")
                .out()
                .contains("n1 has corrupt data, and no other member to repair it from: a bad block"));
    }

    private String doctor(long ageHours, long intervalHours, int incomplete) {
        cluster.checks = Checks.newBuilder()
                .setAgeMs(Duration.ofHours(ageHours).toMillis())
                .setIntervalMs(Duration.ofHours(intervalHours).toMillis())
                .setIncomplete(incomplete)
                .build();
        return run("doctor").out();
    }

    @Test
    void shouldReportARepair() {
        assertFalse(run("doctor").out().contains("repaired"));
        cluster.extraStatus = PeerStatusResponse.newBuilder()
                .setRepairAgeMs(Duration.ofHours(23).toMillis())
                .build();
        assertTrue(run("doctor").out().contains("n1 repaired corrupt data 23h0m0s ago"));
    }

    @Test
    void shouldReportAnOverdueCheck() {
        assertFalse(doctor(47, 24, 9).contains("complete check"));
        assertFalse(doctor(49, 0, 9).contains("complete check"), "none is scheduled");
        assertFalse(doctor(-1, 24, 1).contains("complete check"), "the first one is running");
        assertTrue(doctor(49, 24, 0).contains("the last complete check of all data was 49h0m0s ago"));
        assertTrue(doctor(-1, 24, 3).contains("there has been no complete check of all data"));
    }
}
