package io.cairn.cli.backup;

import io.cairn.cli.text.Json;
import io.cairn.client.admin.Backups.BackupSaved;
import io.cairn.common.ByteSize;
import io.cairn.tools.backup.BackupSaver;
import java.util.List;

/** Formats the result of saving a backup, as text or as JSON. */
record SavedBackupText(BackupSaver.Result result) {
    List<String> lines() {
        BackupSaved saved = result.saved();
        return List.of(
                "saved " + result.verified().path()
                        + (result.stale() ? " (STALE: it may lack acknowledged writes)" : ""),
                "revision " + saved.revision() + " of " + saved.peer() + ", " + amount(saved.files(), saved.bytes())
                        + ", of which "
                        + amount(saved.receivedFiles(), saved.receivedBytes()) + " were new"
                        + (result.isRemote()
                                ? "; uploaded " + amount(result.uploadedFiles(), result.uploadedBytes())
                                : ""),
                "verified: opened, and its hash " + result.verified().hexHash() + " matches that of " + saved.peer()
                        + (result.isRemote() ? "; all its files were read back from the store" : ""));
    }

    private static String amount(int files, long bytes) {
        return files + " files, " + ByteSize.format(bytes);
    }

    Json json() {
        BackupSaved saved = result.saved();
        Json json = new Json()
                .put("path", result.verified().path())
                .put("peer", saved.peer())
                .put("revision", saved.revision())
                .put("files", saved.files())
                .put("bytes", saved.bytes())
                .put("received_files", saved.receivedFiles())
                .put("received_bytes", saved.receivedBytes());
        if (result.isRemote()) {
            json.put("uploaded_files", result.uploadedFiles()).put("uploaded_bytes", result.uploadedBytes());
        }
        return json.put("stale", result.stale())
                .put("hash", result.verified().hexHash())
                .put("verified", result.verified().time().toString());
    }
}
