package io.cairn.explorer;

import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.common.concurrent.PooledScheduler;
import io.cairn.common.concurrent.Scheduler;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs scenarios, several at a time, and prints those that fail and the totals. Exits with 1 if any failed. */
public final class ExplorerMain {
    private static final int PROGRESS_EVERY = 50;

    /**
     * The time after which a scenario counts as stuck. A scenario takes about a minute at most, and none of its waits
     * lasts more than a minute.
     */
    private static final Duration SCENARIO_TIMEOUT = Duration.ofMinutes(4);

    private final Scheduler watchdog = new PooledScheduler("watchdog");
    private final Path saved;
    private final ExplorerOptions options;
    private final Iterator<Scenario> scenarios;
    private final long beganNanos = System.nanoTime();
    private final Observations totals = new Observations();
    private int finished;
    private int failed;

    private ExplorerMain(Path saved, ExplorerOptions options) {
        this.saved = saved;
        this.options = options;
        scenarios = options.scenarios();
    }

    /** @param arguments the directory for failed scenarios, and then the options */
    public static void main(String[] arguments) throws InterruptedException, ExecutionException {
        ExplorerMain explorer;
        try {
            explorer = new ExplorerMain(
                    Path.of(arguments[0]),
                    new ExplorerOptions(List.of(arguments).subList(1, arguments.length)));
        } catch (IOException | IllegalArgumentException | NoSuchElementException e) {
            System.err.println("explore.sh: " + e + "; see --help");
            System.exit(2);
            return;
        }
        if (explorer.options.listsOnly()) {
            explorer.scenarios.forEachRemaining(scenario -> System.out.println(scenario.text(Map.of())));
            return;
        }
        System.exit(explorer.explore() ? 0 : 1);
    }

    private boolean explore() throws InterruptedException, ExecutionException {
        System.out.println("seed " + options.seed() + ", " + options.parallel() + " scenarios at a time");
        ExecutorService threads = Executors.newCachedThreadPool(DaemonThreads.named("scenario"));
        for (Future<Void> done :
                threads.invokeAll(Collections.<Callable<Void>>nCopies(options.parallel(), this::work))) {
            done.get();
        }
        totals.counts().forEach((event, count) -> System.out.printf("%9d  %s%n", count, event));
        printProgress();
        return failed == 0;
    }

    private @Nullable Void work() throws IOException {
        PortBlock ports = new PortBlock();
        for (Scenario scenario = next(); scenario != null; scenario = next()) {
            String name = scenario.name();
            Future<?> deadline = watchdog.schedule(SCENARIO_TIMEOUT, () -> abort(name));
            ScenarioRun run = ScenarioRun.of(scenario, ports);
            deadline.cancel(false);
            report(run);
        }
        return null;
    }

    /**
     * Prints the blocked threads and exits. A peer that is deadlocked cannot be stopped, so no further scenario would
     * run either.
     */
    private static void abort(String scenario) {
        System.out.println("FAILED: " + scenario + " hangs. The threads that are blocked:");
        Stream.of(ManagementFactory.getThreadMXBean().dumpAllThreads(true, false))
                .filter(thread ->
                        thread.getThreadState() == Thread.State.BLOCKED || thread.getLockedMonitors().length > 0)
                .forEach(System.out::println);
        System.exit(1);
    }

    private synchronized @Nullable Scenario next() {
        boolean late =
                options.time().filter(time -> elapsed().compareTo(time) > 0).isPresent();
        return late || !scenarios.hasNext() ? null : scenarios.next();
    }

    private synchronized void report(ScenarioRun run) throws IOException {
        run.observations().counts().forEach(totals::count);
        Path file = saved.resolve(run.scenario().name() + ".txt");
        if (!run.passed() || options.keepsAll()) {
            Files.createDirectories(saved);
            Files.writeString(file, run.text());
            Files.writeString(saved.resolve(run.scenario().name() + ".log"), run.log());
        }
        if (!run.passed()) {
            failed++;
            System.out.println("FAILED: " + file + ", with its log in the same directory\n" + run.text());
        }
        if (++finished % PROGRESS_EVERY == 0) {
            printProgress();
        }
    }

    private synchronized void printProgress() {
        Duration cpu = ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
        System.out.printf(
                "%d scenarios, %d failed, in %d s with %d s of CPU; %d threads%n",
                finished, failed, elapsed().toSeconds(), cpu.toSeconds(), Thread.activeCount());
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - beganNanos);
    }
}
