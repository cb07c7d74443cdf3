package io.cairn.cli.status;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.Peers;
import io.cairn.cli.command.Peers.Peer;
import io.cairn.cli.command.Peers.Response;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Table;
import io.cairn.cli.text.VersionText;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.PeerStatus;
import io.cairn.client.admin.PeerStatus.Disk;
import io.cairn.client.admin.PeerStatus.Transfer;
import io.cairn.common.ByteSize;
import io.cairn.common.GoDuration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "status",
        description = {
            "Shows the status of every member",
            "",
            "Shows each member's role, term, replication lag, snapshot and Raft log size. Exits with code"
                    + " 1 if a member is unreachable or not ready."
        })
public final class StatusCommand extends ClientCommand {
    /** The columns that are shown by default, which fit the width of a terminal. */
    private static final List<String> NARROW =
            List.of("name", "endpoint", "role", "term", "applied", "lag", "snapshot", "raft log", "ready");

    @Option(
            names = "--wide",
            description =
                    "also show IDs, revisions, disk space, versions, zones, priorities, and how each peer recovered at startup")
    private boolean wide;

    @Override
    protected int run(CairnClient client) {
        Survey survey = new Survey(client, globals(), false);
        List<Peer> peers = survey.members();
        List<Response<PeerStatus>> responses = survey.statuses(Peers.endpoints(peers));
        Table table = new Table(HEADINGS);
        List<Json> list = new ArrayList<>();
        boolean healthy = true;
        for (int i = 0; i < peers.size(); i++) {
            Peer peer = peers.get(i);
            Response<PeerStatus> response = ownResponse(peer, responses.get(i));
            if (response instanceof Response.Success<PeerStatus> given) {
                table.row(cells(peer, given.value()));
                list.add(json(peer, given.value()));
                healthy &= given.value().ready();
                warnIfNotReady(given.value());
            } else {
                String why = response.error();
                String role = response.isRejection() ? UNKNOWN : UNREACHABLE;
                table.row(unreachableCells(peer, role));
                list.add(unreachableJson(peer, role, why));
                console().error(peer.label() + ": " + response.errorWithAdvice());
                healthy = false;
            }
        }
        if (responses.stream().anyMatch(Response::isSuccess)
                && responses.stream()
                        .noneMatch(response -> response.either(status -> status.leaderId() != 0, error -> false))) {
            console().error("there is no leader; run cairn doctor");
        }
        if (responses.stream().anyMatch(Response::isSuccess) && !peers.stream().allMatch(Peer::isListed)) {
            console().error("cannot get the member list, so only the given endpoints are shown");
            healthy = false;
        }
        if (areOfSeveralClusters(survey.statuses(client.endpoints()))) {
            console().error("the endpoints belong to different clusters, and only one is shown; run cairn doctor");
            healthy = false;
        }
        output(list, wide ? table : table.only(NARROW));
        if (!wantsJson()) {
            Peers.successes(peers, responses).values().forEach(this::printRemarks);
        }
        return healthy ? ExitCode.OK : ExitCode.ERROR;
    }

    private static boolean areOfSeveralClusters(List<Response<PeerStatus>> responses) {
        Set<Long> clusters = responses.stream()
                .filter(Response::isSuccess)
                .map(response -> response.either(PeerStatus::clusterId, _ -> 0L))
                .collect(Collectors.toSet());
        return clusters.size() > 1;
    }

    private static Response<PeerStatus> ownResponse(Peer peer, Response<PeerStatus> response) {
        boolean ofAnother = peer.isListed() && response.either(status -> status.id() != peer.id(), error -> false);
        return ofAnother ? new Response.Failure<>(Peers.anotherMemberAt(peer)) : response;
    }

    private void warnIfNotReady(PeerStatus status) {
        if (!status.ready()) {
            console().error(status.name() + " is not ready: " + status.reason());
        }
    }

    private void printRemarks(PeerStatus status) {
        if (!wide) {
            status.transfers().forEach(transfer -> console().line(status.name() + " is " + transfer(transfer)));
        }
        status.learnerLag()
                .ifPresent(lag -> console()
                        .line(status.name() + " has all writes that are older than " + GoDuration.format(lag)));
        Stream.of(status.topology().preference(), status.topology().zoneRisk())
                .filter(remark -> !remark.isEmpty())
                .forEach(console()::line);
    }

    private static final String UNREACHABLE = "unreachable";

    /**
     * The role that is shown for a peer that runs but rejects the status call, for example because it requires a login.
     */
    private static final String UNKNOWN = "unknown";

    private static final String[] HEADINGS = {
        "name",
        "endpoint",
        "id",
        "role",
        "term",
        "index",
        "applied",
        "lag",
        "revision",
        "snapshot",
        "age",
        "raft log",
        "disk",
        "version",
        "tolerates",
        "ready",
        "startup",
        "transfer",
        "zone",
        "priority"
    };
    private static final int ROLE_COLUMN = 3;
    private static final long SECONDS_SHOWN = 1;

    private static Object[] cells(Peer peer, PeerStatus status) {
        return new Object[] {
            status.name(),
            peer.endpoint(),
            Long.toHexString(status.id()),
            status.role() == PeerStatus.Role.LISTENER ? "learner" : role(status),
            status.term(),
            status.index(),
            status.applied(),
            status.lag(),
            status.revision(),
            status.snapshotIndex() == 0 ? "" : Long.toString(status.snapshotIndex()),
            status.snapshotAge().map(StatusCommand::age).orElse(""),
            ByteSize.format(status.raftLog().bytes()),
            disk(status.disk()),
            VersionText.cell(status.activeVersions(), status.supportedVersions()),
            status.toleratedFailures().isPresent() ? status.toleratedFailures().getAsInt() : "",
            status.ready(),
            status.startup().map(StatusCommand::startup).orElse(""),
            transfers(status.transfers()),
            status.zone(),
            status.leaderPriority()
        };
    }

    private static Object[] unreachableCells(Peer peer, String role) {
        Object[] cells = new Object[HEADINGS.length];
        Arrays.fill(cells, "");
        cells[0] = peer.endpoint().isEmpty() ? peer.label() : peer.name();
        cells[1] = peer.endpoint();
        cells[2] = peer.id() == 0 ? "" : Long.toHexString(peer.id());
        cells[ROLE_COLUMN] = role;
        return cells;
    }

    private static Json json(Peer peer, PeerStatus status) {
        Json json = new Json()
                .put("name", status.name())
                .put("endpoint", peer.endpoint())
                .put("id", Long.toHexString(status.id()))
                .put("cluster_id", Long.toHexString(status.clusterId()))
                .put("role", role(status))
                .put("leader_id", Long.toHexString(status.leaderId()))
                .put("term", status.term())
                .put("index", status.index())
                .put("commit", status.commit())
                .put("applied", status.applied())
                .put("lag", status.lag())
                .put("revision", status.revision())
                .put("compact_revision", status.compactRevision())
                .put("snapshot_index", status.snapshotIndex())
                .put(
                        "snapshot_age_ms",
                        status.snapshotAge().map(Duration::toMillis).orElse(-1L))
                .put("raft_log_start_index", status.raftLog().firstIndex())
                .put("raft_log_bytes", status.raftLog().bytes())
                .put("raft_log_max_bytes", status.raftLogMaxBytes());
        status.toleratedFailures().ifPresent(failures -> json.put("tolerated_failures", failures));
        status.startup().ifPresent(startup -> json.put("startup", json(startup)));
        status.learnerLag().ifPresent(lag -> json.put("learner_lag_ms", lag.toMillis()));
        return json.put("ready", status.ready())
                .putUnlessEmpty("reason", status.reason())
                .put("zone", status.zone())
                .put("leader_priority", status.leaderPriority())
                .putUnlessEmpty("preference", status.topology().preference())
                .putUnlessEmpty("zone_risk", status.topology().zoneRisk())
                .put("db_bytes", status.dbBytes())
                .put("user_data", json(status.userData()))
                .put("disk_free_bytes", status.disk().freeBytes())
                .put("disk_total_bytes", status.disk().totalBytes())
                .put("disk_reserve_bytes", status.disk().reserveBytes())
                .put("disk_level", status.disk().level())
                .put(
                        "check_age_ms",
                        status.checks()
                                .flatMap(PeerStatus.Checks::age)
                                .map(Duration::toMillis)
                                .orElse(NOT_KNOWN))
                .put("backup_age_ms", status.backupAge().map(Duration::toMillis).orElse(NOT_KNOWN))
                .put("backup_interval_ms", status.backupInterval().toMillis())
                .put("backup_continuous", status.backupContinuous())
                .put(
                        "backup_archive_age_ms",
                        status.backupArchiveAge().map(Duration::toMillis).orElse(NOT_KNOWN))
                .put("cairn_version", status.cairnVersion())
                .put("etcd_version", status.etcdVersion())
                .put("active_versions", VersionText.json(status.activeVersions()))
                .put("supported_versions", VersionText.json(status.supportedVersions()))
                .put("clock_skew_ms", status.clockSkew().toMillis())
                .put(
                        "transfers",
                        status.transfers().stream().map(StatusCommand::json).toList());
    }

    private static Json json(PeerStatus.UserData data) {
        return new Json()
                .put("logs", data.logs())
                .put("records", data.records())
                .put("record_bytes", data.recordBytes())
                .put("machine_keys", data.machineKeys())
                .put("timers", data.timers())
                .put("machine_bytes", data.machineBytes());
    }

    private static Json json(PeerStatus.Startup startup) {
        Json phases = new Json();
        startup.phases().forEach((name, took) -> phases.put(name, took.toMillis()));
        return new Json()
                .put("snapshot_index", startup.snapshotIndex())
                .put("replayed_entries", startup.replayedEntries())
                .put("took_ms", startup.took().toMillis())
                .put("phases_ms", phases);
    }

    /** Formats a startup, for example as {@code snapshot 120 + 4 replayed in 310ms}. */
    private static String startup(PeerStatus.Startup startup) {
        String snapshot = startup.snapshotIndex() == 0 ? "" : "snapshot " + startup.snapshotIndex() + " + ";
        return snapshot + startup.replayedEntries() + " replayed in " + GoDuration.format(startup.took());
    }

    private static Json unreachableJson(Peer peer, String role, String why) {
        return new Json()
                .put("name", peer.name())
                .put("endpoint", peer.endpoint())
                .put("id", Long.toHexString(peer.id()))
                .put("role", role)
                .put("term", 0)
                .put("index", 0)
                .put("applied", 0)
                .put("revision", 0)
                .put("ready", false)
                .put("reason", why);
    }

    /** Formats the free space, followed by the disk level unless it is {@code ok}. */
    private static String disk(Disk disk) {
        String free = ByteSize.format(disk.freeBytes()) + " free";
        return disk.level().isEmpty() || disk.level().equals("ok") ? free : free + ", " + disk.level();
    }

    private static String role(PeerStatus status) {
        return status.role().name().toLowerCase(Locale.ROOT);
    }

    private static String age(Duration age) {
        return GoDuration.format(Duration.ofSeconds(Math.max(SECONDS_SHOWN, age.toSeconds())));
    }

    private static final double PERCENT = 100;
    private static final double BYTES_PER_MB = 1e6;
    private static final long NOT_KNOWN = -1;

    /** Formats transfers as a comma-separated list of items such as {@code receiving from n1 37% 12.0 MB/s eta 9s}. */
    private static String transfers(List<Transfer> transfers) {
        return transfers.stream().map(StatusCommand::transfer).collect(Collectors.joining(", "));
    }

    static String transfer(Transfer transfer) {
        String text = String.format(
                Locale.ROOT,
                "%s %s %d%% %.1f MB/s",
                transfer.sending() ? "sending to" : "receiving from",
                transfer.peerName(),
                percent(transfer),
                transfer.bytesPerSecond() / BYTES_PER_MB);
        return text
                + transfer.eta()
                        .map(eta -> " eta " + GoDuration.format(Duration.ofSeconds(eta.toSeconds() + 1)))
                        .orElse("");
    }

    private static long percent(Transfer transfer) {
        return transfer.totalBytes() == 0
                ? (long) PERCENT
                : (long) (transfer.bytes() * PERCENT / transfer.totalBytes());
    }

    private static Json json(Transfer transfer) {
        return new Json()
                .put("sending", transfer.sending())
                .put("peer_id", Long.toHexString(transfer.peerId()))
                .put("peer_name", transfer.peerName())
                .put("index", transfer.index())
                .put("bytes", transfer.bytes())
                .put("total_bytes", transfer.totalBytes())
                .put("reused_bytes", transfer.reusedBytes())
                .put("bytes_per_second", transfer.bytesPerSecond())
                .put("eta_ms", transfer.eta().map(Duration::toMillis).orElse(NOT_KNOWN));
    }
}
