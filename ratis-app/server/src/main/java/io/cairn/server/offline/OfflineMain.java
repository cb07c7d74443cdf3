package io.cairn.server.offline;

import io.cairn.common.DurableFiles;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.etcd.snapshotfile.SnapshotReader.Options;
import io.cairn.log.StartRefusedException;
import io.cairn.log.application.MachineFile;
import io.cairn.log.application.Supervisor;
import io.cairn.log.bootstrap.DataDirectory;
import io.cairn.log.bootstrap.DirectoryReset;
import io.cairn.statemachine.CallId;
import io.cairn.statemachine.FaultException;
import io.cairn.statemachine.snapshot.CorruptSnapshotException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The commands that work on directories without a running peer, launched by the CLI with validated arguments. Writes a
 * {@link Report} to standard output; on failure, writes one line to standard error and exits with 1.
 *
 * <pre>
 * verify  --path=BACKUP
 * restore --path=BACKUP --check-hash=true|false CLUSTER
 * replay  --path=BACKUP --check-hash=true|false --files=N [--until-revision=N | --until-millis=N] MACHINE CLUSTER
 * keys    --path=BACKUP --prefix=HEX [--revision=N | --time=INSTANT] --out=FILE
 * inspect --dir=DIR …
 * commit  --dir=DIR … [--from=DIR] [--lose-entries=N] --plan=true|false MACHINE CLUSTER
 * reset   --dir=DIR --cluster=ID
 *
 * MACHINE = [--state-machine=FILE] [--skip-command=ID …]
 * CLUSTER = --member=NAME=DATA-DIR … --peer=NAME=HOST:PORT … --token=… [--bump=N] [--highest=N] --compact=true|false
 * </pre>
 */
public final class OfflineMain {
    private OfflineMain() {}

    public static void main(String[] args) {
        if (!List.of(args).contains("replay")) {
            DaemonThreads.start("parent", OfflineMain::exitWithParent);
        }
        try {
            run(args, new Report(System.out));
        } catch (OfflineException | IOException | FaultException | IllegalArgumentException | ArithmeticException e) {
            System.out.flush();
            boolean corruptBackup =
                    e instanceof CorruptSnapshotException && args[0].matches("verify|restore|replay|keys");
            System.err.println((corruptBackup ? "the backup is corrupt: " : "")
                    + Objects.requireNonNullElse(e.getMessage(), e.toString()));
            System.exit(1);
        }
        System.out.flush();
    }

    /**
     * The CLI keeps this process's standard input open for as long as it lives. If it gets SIGKILL, it cannot stop this
     * process, which would go on writing unseen.
     */
    private static void exitWithParent() {
        try {
            System.in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            System.err.println("lost the parent process: " + e.getMessage());
        }
        System.exit(1);
    }

    static void run(String[] args, Report report) throws IOException, OfflineException {
        OfflineArguments flags = new OfflineArguments(args);
        switch (args.length == 0 ? "" : args[0]) {
            case "verify" -> verify(Path.of(flags.one("path")), report);
            case "restore" -> restore(Path.of(flags.one("path")), flags, report);
            case "replay" -> replay(Path.of(flags.one("path")), flags, report);
            case "keys" -> KeyExport.run(flags, report);
            case "inspect" -> RecoveryInspection.run(directories(flags), report);
            case "commit" -> ForceNewCluster.run(recovery(flags), report);
            case "reset" -> reset(flags, report);
            default -> throw new OfflineException("unknown command");
        }
    }

    private static void verify(Path path, Report report) throws IOException, OfflineException {
        try (RestoreInput source = RestoreInput.open(path, path, new Options(true, false), report)) {
            source.verify(report);
        }
    }

    /** Creates the data directories of a new cluster. */
    private static void restore(Path path, OfflineArguments flags, Report report) throws IOException, OfflineException {
        boolean checkHash = Boolean.parseBoolean(flags.one("check-hash"));
        boolean migration =
                flags.all("bump").contains("0") && flags.all("compact").contains("false");
        try (NewDataDirectories members = NewDataDirectories.open(flags.spec(), report);
                RestoreInput source =
                        RestoreInput.open(path, members.workspace(), new Options(checkHash, migration), report)) {
            members.fill(source);
        }
    }

    /** Like a restore, with the shipped log from standard input. Until that is read, its reader notices the parent's end. */
    private static void replay(Path path, OfflineArguments flags, Report report) throws IOException, OfflineException {
        Supervisor machine = machine(flags);
        ShippedLog log = new ShippedLog(
                System.in,
                Long.parseLong(flags.one("files")),
                flags.number("until-revision").orElse(ShippedLog.NO_LIMIT),
                flags.number("until-millis").orElse(ShippedLog.NO_LIMIT),
                Boolean.parseBoolean(flags.one("check-hash")));
        try (NewDataDirectories members = NewDataDirectories.open(flags.spec(), report);
                SavedBackup backup = SavedBackup.of(path)) {
            Path scratch = members.workspace().resolveSibling("replay");
            ReplayedState replayed = ReplayedState.of(backup, log, machine, scratch, report);
            DaemonThreads.start("parent", OfflineMain::exitWithParent);
            members.fill(replayed);
            DurableFiles.delete(scratch);
        }
    }

    private static List<String> directories(OfflineArguments flags) throws OfflineException {
        if (flags.all("dir").isEmpty()) {
            throw new OfflineException("no directory is given");
        }
        return flags.all("dir");
    }

    private static ForceNewCluster.Request recovery(OfflineArguments flags) throws OfflineException {
        return new ForceNewCluster.Request(
                directories(flags),
                flags.all("from").stream().findFirst(),
                flags.number("lose-entries").orElse(0),
                Boolean.parseBoolean(flags.one("plan")),
                flags.spec(),
                machine(flags));
    }

    private static @Nullable Supervisor machine(OfflineArguments flags) throws OfflineException {
        if (flags.all("state-machine").isEmpty()) {
            return null;
        }
        try {
            return new Supervisor(
                    MachineFile.load(Path.of(flags.one("state-machine"))).code(),
                    flags.all("skip-command").stream().map(CallId::parse).collect(Collectors.toSet()));
        } catch (StartRefusedException | IllegalArgumentException e) {
            throw new OfflineException(String.valueOf(e.getMessage()));
        }
    }

    private static void reset(OfflineArguments flags, Report report) throws IOException, OfflineException {
        Path directory = Path.of(flags.one("dir")).toAbsolutePath();
        try {
            Path aside = DirectoryReset.run(directory, Long.parseLong(flags.one("cluster")));
            report.put("moved_to", aside);
            DataDirectory.persistedSettings(aside).ifPresent(start -> report.put("token", start.token()));
        } catch (StartRefusedException e) {
            throw new OfflineException(String.valueOf(e.getMessage()));
        } catch (AccessDeniedException e) {
            throw new OfflineException("no access to " + e.getMessage() + "; run this as the peer's user");
        }
    }
}
