package io.cairn.server.backup;

import io.cairn.etcd.snapshotfile.SnapshotReader.Options;
import io.cairn.server.offline.Failure;
import io.cairn.server.offline.Flags;
import io.cairn.server.offline.NewMembers;
import io.cairn.server.offline.ParentProcess;
import io.cairn.server.offline.Report;
import io.cairn.statemachine.FaultException;
import io.cairn.statemachine.snapshot.CorruptSnapshotException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The offline part of {@code cairn backup}, launched by the CLI with validated arguments. Writes a {@link Report} to
 * standard output; on failure, writes one line to standard error and exits with 1.
 *
 * <pre>
 * verify --path=BACKUP
 * restore --path=BACKUP --check-hash=true|false --member=NAME=DATA-DIR … --peer=NAME=HOST:PORT … --token=… [--bump=N] [--highest=N] --compact=true|false
 * </pre>
 */
public final class BackupMain {
    private BackupMain() {}

    public static void main(String[] args) {
        ParentProcess.follow();
        try {
            run(args, new Report(System.out));
        } catch (CorruptSnapshotException e) {
            fail("the backup is corrupt: " + e.getMessage());
        } catch (Failure | IOException | FaultException | IllegalArgumentException | ArithmeticException e) {
            fail(Optional.ofNullable(e.getMessage()).orElse(e.toString()));
        }
        System.out.flush();
    }

    private static void fail(String line) {
        System.err.println(line);
        System.exit(1);
    }

    static void run(String[] args, Report report) throws IOException, Failure {
        Flags flags = new Flags(args);
        Path path = Path.of(flags.one("path"));
        switch (args.length == 0 ? "" : args[0]) {
            case "verify" -> verify(path, report);
            case "restore" -> restore(path, flags, report);
            default -> throw new Failure("unknown verb");
        }
    }

    private static void verify(Path path, Report report) throws IOException, Failure {
        try (Source source = Source.open(path, path, new Options(true, false), report)) {
            source.verify(report);
        }
    }

    /** Creates the data directories of a new cluster. */
    private static void restore(Path path, Flags flags, Report report) throws IOException, Failure {
        boolean checkHash = Boolean.parseBoolean(flags.one("check-hash"));
        boolean migration =
                flags.all("bump").contains("0") && flags.all("compact").contains("false");
        try (NewMembers members = NewMembers.open(flags.wanted(), report);
                Source source = Source.open(path, members.workspace(), new Options(checkHash, migration), report)) {
            members.make(source);
        }
    }
}
