package io.cairn.cli.backup;

import io.cairn.cli.command.StoreProcess;
import io.cairn.cli.command.StoreReport;
import io.cairn.cli.text.Console;
import io.cairn.cli.text.Moment;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads keys out of a backup. */
public record BackupKeys(Console console, BackupStaging staging) {
    /**
     * Writes the keys with a prefix to a file, ascending, as etcd's KeyValue messages with their lengths. Says on standard
     * error which backup and revision they are from. Needs space for a copy of the backup beside the file.
     *
     * @param source one backup, a snapshot file, or a location of backups
     * @param moment null for the newest state
     */
    public void export(String source, @Nullable Moment moment, String prefix, Path file) throws IOException {
        List<String> args = new ArrayList<>(List.of(
                "keys",
                "--prefix=" + HexFormat.of().formatHex(prefix.getBytes(StandardCharsets.UTF_8)),
                "--out=" + file));
        if (moment != null) {
            args.add((moment instanceof Moment.Time ? "--time=" : "--revision=") + moment);
        }
        StoreReport read = staging.local(moment == null ? source : containing(source, moment), found -> {
            console.error("reading " + found.path().getFileName());
            args.add("--path=" + found.path());
            return StoreProcess.run(console, args).get(0);
        });
        String state = moment instanceof Moment.Time time ? time.describe() : "the old state";
        console.error(state + " is revision " + read.number("revision") + " of the backup");
    }

    private static String containing(String source, Moment moment) throws IOException {
        BackupAddress address = BackupAddress.parse(source).orElse(null);
        if (address == null || address.backup().isPresent()) {
            return source;
        }
        try (BackupStore store = BackupStore.open(source)) {
            return address.of(new BackupChoice(source, store.list()).firstAfter(moment));
        }
    }
}
