package io.cairn.server.admin;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.JsonFormat;
import io.cairn.api.admin.Checks;
import io.cairn.api.admin.MachineHealth;
import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.common.Version;
import io.cairn.consensus.UnavailableException;
import io.cairn.server.health.HealthRules;
import io.cairn.server.integrity.CheckControl;
import io.cairn.server.rpc.EtcdVersion;
import io.cairn.server.rpc.PeerInfo;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.server.space.StoreSize;
import io.cairn.store.View;
import io.cairn.store.model.BackupStatus;
import io.cairn.store.timer.RestorePause;
import java.util.function.Function;

/** Assembles this peer's status from all its parts, and adds the findings of the health rules. Thread-safe. */
public final class StatusReport {
    private final ServiceContext context;
    private final PeerInfo peer;
    private final StoreSize size;
    private final ArchiveProgress archives;
    private final UpgradeWarnings warnings;
    private final CheckControl checks;
    private final Function<View, MachineHealth> machine;
    private final HealthRules health;

    public StatusReport(
            ServiceContext context,
            StoreSize size,
            ArchiveProgress archives,
            UpgradeWarnings warnings,
            CheckControl checks,
            Function<View, MachineHealth> machine,
            HealthRules health) {
        this.context = context;
        this.peer = context.peer();
        this.size = size;
        this.archives = archives;
        this.warnings = warnings;
        this.checks = checks;
        this.machine = machine;
        this.health = health;
    }

    /** Returns the part of the status that needs no access to the disk. */
    PeerStatusResponse withoutStore() {
        return health.evaluate(ofPeer().build());
    }

    /** Returns this peer's status. Thread-safe; accesses the disk unless that is stalled. */
    public PeerStatusResponse get() {
        PeerStatusResponse.Builder response = ofPeer();
        if (!peer.isDiskStalled()) {
            addStore(response);
        }
        return health.evaluate(response.build());
    }

    private PeerStatusResponse.Builder ofPeer() {
        return peer.status().toBuilder()
                .setCairnVersion(Version.current())
                .setEtcdVersion(EtcdVersion.SERVER)
                .setBackupAgeMs(-1)
                .setBackupArchiveAgeMs(-1);
    }

    private void addStore(PeerStatusResponse.Builder response) {
        response.setDbBytes(size.bytesOnDisk());
        try (View view = context.reads().local()) {
            BackupStatus schedule = BackupStatus.mostUrgent(view.backups());
            response.setRevision(view.revision())
                    .setBackupArchiveAgeMs(archives.worstAgeMillis(view))
                    .addAllBackupSchedules(BackupSchedules.describe(view, archives).stream()
                            .map(warnings::withRelease)
                            .toList())
                    .setCompactRevision(view.compactedRevision())
                    .setUserData(AdminMessages.userData(view))
                    .setMachine(machine.apply(view))
                    .setHoldsOverdue(!OverdueCalls.pause(peer, view).equals(RestorePause.NONE))
                    .setBackupAgeMs(schedule.ageMillis(System.currentTimeMillis()))
                    .setBackupContinuous(schedule.continuous())
                    .setBackupIntervalMs(schedule.intervalMillis());
            response.setChecks(Checks.newBuilder()
                    .setAgeMs(view.checks().ageMillis(System.currentTimeMillis()))
                    .setIntervalMs(checks.interval().toMillis())
                    .setIncomplete(view.checks().incomplete())
                    .setDamage(checks.corruption()));
        } catch (UnavailableException e) {
            response.setRevision(0).setCompactRevision(0).setBackupAgeMs(-1);
        }
    }

    /**
     * Returns the {@link #get()} as JSON for the HTTP port, where it is available even while the client port is
     * closed.
     */
    public String json() {
        JsonFormat.Printer printer =
                JsonFormat.printer().preservingProtoFieldNames().alwaysPrintFieldsWithNoPresence();
        try {
            return printer.print(get()) + "\n";
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
