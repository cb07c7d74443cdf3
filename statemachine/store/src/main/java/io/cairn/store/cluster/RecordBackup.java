package io.cairn.store.cluster;

import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.RequiredPermission.PEER_OR_ADMIN;
import static io.cairn.store.model.ClusterVersion.OLDEST;
import static io.cairn.store.model.ClusterVersion.V1_1;

import io.cairn.store.command.Command;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.model.BackupStatus;
import io.cairn.store.model.Outcome;

/** Updates the backup status; see {@link BackupStatus#applyTo}. Idempotent. */
public record RecordBackup(BackupStatus status) implements Command {
    static RecordBackup read(CommandReader in) {
        return new RecordBackup(BackupStatus.read(in));
    }

    @Override
    public void write(CommandWriter out) {
        status.write(out.tag(ClusterTags.RECORD_BACKUP));
    }

    @Override
    public Terms terms() {
        return new Terms(status.name().isEmpty() ? OLDEST : V1_1, PEER_OR_ADMIN, 0, RUNS);
    }

    @Override
    public String describe() {
        return "record-backup";
    }

    @Override
    public Outcome apply(Scope scope) {
        return ClusterOverlay.change(scope, before -> before.with(status));
    }
}
