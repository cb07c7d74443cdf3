package io.cairn.server.recover;

import io.cairn.log.StartRefusedException;
import io.cairn.log.bootstrap.DataDirectory;
import io.cairn.log.bootstrap.DirectoryReset;
import io.cairn.server.offline.Failure;
import io.cairn.server.offline.Flags;
import io.cairn.server.offline.ParentProcess;
import io.cairn.server.offline.Report;
import io.cairn.statemachine.FaultException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The offline part of {@code cairn recover}, launched by the CLI with validated arguments. Writes a {@link Report} to
 * standard output; on failure, writes one line to standard error and exits with 1.
 *
 * <pre>
 * inspect --dir=DIR …
 * reset   --dir=DIR --cluster=ID
 * commit  --dir=DIR … [--from=DIR] [--lose-entries=N] --plan=true|false
 *         --member=NAME=DATA-DIR … --peer=NAME=HOST:PORT … --token=… [--bump=N] --compact=true|false
 * </pre>
 */
public final class RecoverMain {
    private RecoverMain() {}

    public static void main(String[] args) {
        ParentProcess.follow();
        try {
            run(args, new Report(System.out));
        } catch (Failure | IOException | FaultException | IllegalArgumentException | ArithmeticException e) {
            System.out.flush();
            System.err.println(Optional.ofNullable(e.getMessage()).orElse(e.toString()));
            System.exit(1);
        }
        System.out.flush();
    }

    static void run(String[] args, Report report) throws IOException, Failure {
        Flags flags = new Flags(args);
        if (flags.all("dir").isEmpty()) {
            throw new Failure("no directory is given");
        }
        switch (args[0]) {
            case "inspect" -> Inspect.run(flags.all("dir"), report);
            case "commit" ->
                ForceNewCluster.run(
                        new ForceNewCluster.Order(
                                flags.all("dir"),
                                flags.all("from").stream().findFirst(),
                                flags.all("lose-entries").stream()
                                        .mapToLong(Long::parseLong)
                                        .sum(),
                                Boolean.parseBoolean(flags.one("plan")),
                                flags.wanted()),
                        report);
            case "reset" -> reset(flags, report);
            default -> throw new Failure("unknown verb");
        }
    }

    private static void reset(Flags flags, Report report) throws IOException, Failure {
        Path directory = Path.of(flags.one("dir")).toAbsolutePath();
        try {
            Path aside = DirectoryReset.run(directory, Long.parseLong(flags.one("cluster")));
            report.put("moved_to", aside);
            DataDirectory.earlierStart(aside).ifPresent(start -> report.put("token", start.token()));
        } catch (StartRefusedException e) {
            throw new Failure(String.valueOf(e.getMessage()));
        } catch (AccessDeniedException e) {
            throw new Failure("no access to " + e.getMessage() + "; run this as the peer's user");
        }
    }
}
