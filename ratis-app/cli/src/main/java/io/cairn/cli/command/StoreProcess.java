package io.cairn.cli.command;

import io.cairn.cli.text.ByteSize;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.Console;
import io.cairn.cli.text.ProgressLine;
import io.cairn.common.concurrent.DaemonThreads;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Runs commands that need the store's code, in a JVM of their own: the command line itself starts faster without
 * RocksDB.
 */
public final class StoreProcess {
    private static final String MAIN = "io.cairn.server.offline.OfflineMain";

    /** Prefix of lines that report progress. */
    private static final String PROGRESS = "progress\t";

    private static final String WARNING = "warning\t";

    /** From this Java version on, native code needs permission. */
    private static final int NATIVE_ACCESS_FLAG = 24;

    private static final int PROGRESS_FIELDS = 4;
    private static final int PERCENT = 100;

    private StoreProcess() {}

    /** The standard input of a command. Runs on a thread of its own. */
    public interface Input {
        /**
         * Writes and flushes all of it, and leaves the stream open.
         *
         * @throws IOException only if the stream fails
         * @throws CliException if the source fails; the command fails with it
         */
        void writeTo(OutputStream out) throws IOException, InterruptedException;
    }

    /** Opens a scratch copy of a backup and checks its hash. */
    public static StoreReport verify(Console console, Path backup) {
        return run(console, List.of("verify", "--path=" + backup)).get(0);
    }

    /** Reports on each data directory of a stopped peer, and last on their cluster. */
    public static List<StoreReport> inspect(Console console, List<?> directories) {
        List<String> args = new ArrayList<>(List.of("inspect"));
        directories.forEach(directory -> args.add("--dir=" + directory));
        return run(console, args);
    }

    /** Makes the data directories of a new cluster, and returns its members. */
    public static List<StoreReport> restore(Console console, Path source, boolean checkHash, List<String> cluster) {
        List<String> args = new ArrayList<>(List.of("restore", "--path=" + source, "--check-hash=" + checkHash));
        args.addAll(cluster);
        return run(console, args);
    }

    /** Returns the objects in the output. If the process fails, its standard error becomes the error message. */
    public static List<StoreReport> run(Console console, List<String> args) {
        return run(console, args, out -> {});
    }

    /** Like {@link #run(Console, List)}, for a command that reads its standard input. */
    public static List<StoreReport> run(Console console, List<String> args, Input input) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xshare:auto"));
        if (Runtime.version().feature() >= NATIVE_ACCESS_FLAG) {
            command.add("--enable-native-access=ALL-UNNAMED");
        }
        String logging = System.getProperty("logback.configurationFile");
        if (logging != null) {
            command.add("-Dlogback.configurationFile=" + logging);
        }
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), MAIN));
        command.addAll(args);
        console.flush();
        try {
            return parse(output(console, new ProcessBuilder(command).start(), input));
        } catch (IOException e) {
            throw new CliException("cannot start " + command.get(0) + ": " + e.getMessage());
        }
    }

    /** Needs no deadline: the process works on local files and its input only, and ends with this one. */
    private static List<String> output(Console console, Process process, Input input) throws IOException {
        AtomicReference<Throwable> inputFailure = new AtomicReference<>();
        DaemonThreads.start("offline-input", () -> feed(process, input, inputFailure));
        Thread stopper = new Thread(process::destroy);
        Runtime.getRuntime().addShutdownHook(stopper);
        StringBuilder stderr = new StringBuilder();
        Thread errors = new Thread(() -> drain(process, stderr), "offline-errors");
        errors.start();
        try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
            List<String> lines = new ArrayList<>();
            ProgressLine progress = new ProgressLine(console, Duration.ZERO);
            for (String line = out.readLine(); line != null; line = out.readLine()) {
                if (line.startsWith(PROGRESS)) {
                    show(progress, line.split("\t"));
                } else if (line.startsWith(WARNING)) {
                    progress.end();
                    console.error("warning: " + line.substring(WARNING.length()));
                } else {
                    lines.add(line);
                }
            }
            progress.end();
            int exit = process.waitFor();
            errors.join();
            if (exit != 0) {
                throw failure(inputFailure.get(), stderr.toString().strip());
            }
            return lines;
        } catch (InterruptedException e) {
            process.destroy();
            Thread.currentThread().interrupt();
            throw new CliException("interrupted");
        }
    }

    /** Closes the standard input only after a failure: the process then undoes its work and exits. */
    private static void feed(Process process, Input input, AtomicReference<Throwable> failure) {
        try {
            try {
                input.writeTo(process.getOutputStream());
            } catch (InterruptedException | RuntimeException | Error e) {
                failure.set(e);
                process.getOutputStream().close();
            }
        } catch (IOException brokenPipe) {
            // The process has exited, and says why.
        }
    }

    private static CliException failure(@Nullable Throwable ofInput, String stderr) {
        if (ofInput instanceof CliException explained) {
            return explained;
        }
        return new CliException(ofInput == null ? stderr : ofInput.toString());
    }

    /** @param fields a marker, the current task, the amount done and the total, both in bytes or parts */
    private static void show(ProgressLine line, String[] fields) {
        if (fields.length < PROGRESS_FIELDS) {
            return;
        }
        line.update(() -> {
            long done = Long.parseLong(fields[2]);
            long total = Long.parseLong(fields[3]);
            return fields[1]
                    + (total <= 1 ? "" : ", " + done * PERCENT / total + "% of " + ByteSize.format(total) + " done");
        });
    }

    private static void drain(Process process, StringBuilder into) {
        try (BufferedReader err = process.errorReader(StandardCharsets.UTF_8)) {
            err.lines().forEach(line -> into.append(line).append('\n'));
        } catch (IOException e) {
            into.append(e.getMessage());
        }
    }

    /** Parses objects of tab-separated names and values, with an empty line between objects. */
    private static List<StoreReport> parse(List<String> lines) {
        List<StoreReport> objects = new ArrayList<>();
        Map<String, String> object = new LinkedHashMap<>();
        for (String line : lines) {
            int tab = line.indexOf('\t');
            if (line.isEmpty() && !object.isEmpty()) {
                objects.add(new StoreReport(object));
                object = new LinkedHashMap<>();
            } else if (tab > 0) {
                object.put(line.substring(0, tab), line.substring(tab + 1));
            }
        }
        if (!object.isEmpty()) {
            objects.add(new StoreReport(object));
        }
        return objects;
    }
}
