package io.cairn.server.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cairn.api.admin.Finding;
import io.cairn.api.admin.Follower;
import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.admin.UserDataSize;
import io.cairn.consensus.metrics.MetricName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The tests of {@code cairn doctor} cover the rules for backups, checks, repairs and clocks. */
class HealthRulesTest {
    private final MetricRegistry metrics = new MetricRegistry();
    private final HealthRules rules = new HealthRules(metrics);
    private final PeerStatusResponse.Builder status = PeerStatusResponse.newBuilder();

    private List<String> problems() {
        return rules.evaluate(status.build()).getFindingsList().stream()
                .map(Finding::getProblem)
                .toList();
    }

    private void gauge(String name, double value) {
        metrics.remove(name);
        metrics.<Gauge<Double>>register(name, () -> value);
    }

    @Test
    void shouldFindAPeerThatLagsByMoreThanAThousandEntries() {
        status.setLag(1000);
        assertThat(problems()).isEmpty();
        status.setLag(1001);
        assertThat(problems()).containsExactly("is 1001 entries behind");
    }

    @Test
    void shouldBlameTheApplyThreadOnlyIfNeitherTheDiskNorTheStateMachineHoldsItUp() {
        status.setApplied(41).getStallsBuilder().setApplyMs(5000);
        assertThat(problems())
                .containsExactly("has been applying Raft log entry 42 for 5s, although its disk responds");
        status.getStallsBuilder().setDiskMs(3000);
        assertThat(problems()).containsExactly("has a disk that does not respond: a write has been pending for 3s");
        status.getStallsBuilder().clearDiskMs();
        status.getMachineBuilder().setStalledIndex(42);
        assertThat(problems()).singleElement().asString().contains("the state machine has stalled");
    }

    @Test
    void shouldNameTheMembersThatAreNotInSyncWithThisLeader() {
        status.addFollowers(Follower.newBuilder().setName("n2").setState(Follower.State.IN_SYNC))
                .addFollowers(Follower.newBuilder().setName("n3").setState(Follower.State.UNKNOWN));
        assertThat(problems()).isEmpty();
        status.addFollowers(Follower.newBuilder().setName("n4").setState(Follower.State.STALLED))
                .addFollowers(Follower.newBuilder().setName("n5").setState(Follower.State.NEEDS_SNAPSHOT));
        assertThat(problems())
                .containsExactly("leads members that are not in sync: n4 acknowledges no entries; n5 needs a snapshot");
    }

    @Test
    void shouldFindARaftLogAboveFourFifthsOfItsLimit() {
        status.setRaftLogMaxBytes(100).setRaftLogBytes(80);
        assertThat(problems()).isEmpty();
        status.setRaftLogBytes(81);
        assertThat(problems()).containsExactly("has a Raft log of 81 B; the limit is 100 B");
    }

    @Test
    void shouldFindDataAboveFourFifthsOfTheQuota() {
        gauge("etcd_server_quota_backend_bytes", 100);
        gauge("etcd_mvcc_db_total_size_in_use_in_bytes", 80);
        assertThat(problems()).isEmpty();
        gauge("etcd_mvcc_db_total_size_in_use_in_bytes", 81);
        assertThat(problems()).containsExactly("has 81 B of data, its quota is 100 B (keys and their history 81 B)");
    }

    @Test
    void shouldFindACertificateThatIsDueForRenewal() {
        gauge(MetricName.of("cairn_certificate_due", "port", "peer"), 1);
        gauge(MetricName.of("cairn_certificate_days_left", "port", "client"), 0.5);
        gauge(MetricName.of("cairn_certificate_days_left", "port", "peer"), 12.5);
        assertThat(problems())
                .containsExactly("has a certificate or a trusted CA that expires in 13 d, for its peer port");
    }

    @Test
    void shouldFindATlsFileThatWasNotReloaded() {
        gauge(MetricName.of("cairn_tls_reload_failed", "port", "client"), 1);
        gauge(MetricName.of("cairn_tls_reload_failed", "port", "peer"), 0);
        assertThat(problems()).containsExactly("cannot reload a TLS file of its client port");
    }

    @Test
    void shouldExportEachFindingAsAMetric() {
        StatusGauges.register(
                metrics, () -> rules.evaluate(status.setReady(true).setLag(1001).build()));

        assertThat(metrics.getGauges(
                        (name, metric) -> ((Gauge<?>) metric).getValue().equals(1.0)))
                .containsOnlyKeys("cairn_finding{rule=\"lagging\"}");
    }

    @Test
    void shouldAbstainWhileItIsNotReadyAndKnowsOfNoSchedule() {
        StatusGauges.register(metrics, () -> rules.evaluate(status.build()));

        assertThat(metrics.getGauges(
                        (name, metric) -> ((Gauge<?>) metric).getValue().equals(Double.NaN)))
                .containsOnlyKeys(
                        "cairn_finding{rule=\"backup_overdue\"}",
                        "cairn_finding{rule=\"archive_behind\"}",
                        "cairn_finding{rule=\"check_overdue\"}");
    }

    @Test
    void shouldJudgeAScheduleThatItKnowsEvenWhileItIsNotReady() {
        status.setBackupIntervalMs(1000).setBackupAgeMs(3000);

        assertThat(rules.evaluate(status.build()).getAbstentionsList()).doesNotContain("backup_overdue");
        assertThat(problems()).containsExactly("the last good backup is 3s old, and one is scheduled every 1s");
    }

    @Test
    void shouldHaveOneAlertForEachRule() throws IOException {
        String alerts = Files.readString(Path.of("../../conf/monitoring/alerts.yml"));

        assertThat(Pattern.compile("cairn_finding\\{rule=\"(\\w+)\"}")
                        .matcher(alerts)
                        .results()
                        .map(found -> found.group(1)))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.of(Rule.values()).map(Rule::label).toList());
    }

    @Test
    void shouldFindWhatIsWrongWithTheStateMachine() {
        status.getMachineBuilder()
                .setSuspensionAgeMs(5000)
                .setStalledIndex(7)
                .setNondeterministicIndex(6)
                .setDroppedTimerAgeMs(0);
        assertThat(rules.evaluate(status.build()).getFindingsList())
                .extracting(Finding::getRule)
                .containsExactly("machine_suspended", "machine_stalled", "machine_nondeterministic", "timer_dropped");
    }

    @Test
    void shouldForgetADroppedTimerAfterADay() {
        status.getMachineBuilder().setDroppedTimerAgeMs(Duration.ofDays(1).toMillis());
        assertThat(problems()).isEmpty();
    }

    @Test
    void shouldNameWhatUsesTheQuotaAndAdviseOnTheLargestShare() {
        UserDataSize data = UserDataSize.newBuilder()
                .setLogQuotaBytes(20)
                .setIdempotencyQuotaBytes(60)
                .setIdempotencyAgeMs(Duration.ofMinutes(21).toMillis())
                .build();
        Finding finding = QuotaUse.finding(90, 100, data);
        assertThat(finding.getProblem()).endsWith("(idempotency keys 60 B, logs 20 B, keys and their history 10 B)");
        assertThat(finding.getAdvice()).contains("cairn idempotency-keys --retention=10m");
    }

    @Test
    void shouldReportFailedTimersForAsLongAsTheyAreKept() {
        status.getMachineBuilder()
                .setFailedTimers(200)
                .setDroppedTimerAgeMs(Duration.ofDays(2).toMillis());
        assertThat(problems()).singleElement().asString().contains("wait for a retry: 200");
    }

    @Test
    void shouldReportTheLastSpareForADay() {
        status.getSparesBuilder().setLastUsedAgeMs(5000);
        assertThat(problems()).containsExactly("leads a cluster whose last spare replaced a voter 5s ago");
        status.getSparesBuilder().setLastUsedAgeMs(Duration.ofDays(1).toMillis());
        assertThat(problems()).isEmpty();
    }

    @Test
    void shouldFindAMaintenanceMarkAfterSixHours() {
        status.getSparesBuilder().putMaintenanceMs("n2", Duration.ofHours(5).toMillis());
        assertThat(problems()).isEmpty();
        status.getSparesBuilder().putMaintenanceMs("n3", Duration.ofHours(7).toMillis());
        assertThat(problems()).singleElement().asString().endsWith(": n3 for 7h0m0s");
    }

    @Test
    void shouldFindASmallRaftLogOnceItStopsWrites() {
        status.setRaftLogMaxBytes(64 << 20).setRaftLogBytes(48 << 20);
        assertThat(problems()).singleElement().asString().startsWith("has a Raft log of");
    }
}
