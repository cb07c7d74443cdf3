import io.cairn.common.DurableFiles;
import io.cairn.consensus.ratis.Race;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.TreeMap;
import kotlin.Unit;
import org.pastalab.fray.core.TestRunner;
import org.pastalab.fray.core.command.Configuration;
import org.pastalab.fray.core.command.ExecutionInfo;
import org.pastalab.fray.core.command.LambdaExecutor;
import org.pastalab.fray.core.command.NetworkDelegateType;
import org.pastalab.fray.core.command.SystemTimeDelegateType;
import org.pastalab.fray.core.randomness.ControlledRandom;
import org.pastalab.fray.core.randomness.ControlledRandomProvider;

/**
 * Runs one {@link Race} for each seed under Fray, a concurrency testing tool that controls thread scheduling. Fails if
 * any race reports a violation. Usage: {@code Races DIRECTORY FIRST_SEED COUNT}.
 */
public final class Races {
    /**
     * The time by which Fray's clock advances on each read and each operation. It is too short to trigger a timeout.
     */
    private static final long NANOS_PER_OPERATION = 4000;

    private static final int SECONDS_PER_RACE_MAX = 600;
    private static final PrintStream OUT = System.out;

    public static void main(String[] arguments) throws IOException {
        Path directory = Path.of(arguments[0]);
        long first = Long.parseLong(arguments[1]);
        int count = Integer.parseInt(arguments[2]);
        // Fray clears the screen to report its progress.
        System.setOut(new PrintStream(OutputStream.nullOutputStream()));
        Map<String, Integer> counts = new TreeMap<>();
        boolean passed = true;
        for (long seed = first; seed < first + count; seed++) {
            passed &= passes(seed, directory, counts);
        }
        OUT.println("of " + count + " races, from seed " + first + ":");
        counts.forEach((what, races) -> OUT.printf("%6d %s%n", races, what));
        Runtime.getRuntime().halt(passed ? 0 : 1);
    }

    private static boolean passes(long seed, Path directory, Map<String, Integer> counts) throws IOException {
        SplittableRandom random = new SplittableRandom(seed);
        Race race = new Race(random);
        ControlledRandom frays = new ControlledRandom(new ArrayList<>(), new ArrayList<>(), new Random(seed));
        StallingScheduler scheduler = new StallingScheduler(frays, random, race::step);
        Path data = directory.resolve("peer-" + seed);
        Throwable failure = new TestRunner(configuration(race, data, scheduler, directory.resolve("fray"))).run();
        if (failure != null) {
            throw new IllegalStateException("seed " + seed + " did not run: " + race, failure);
        }
        DurableFiles.delete(data);
        race.observations().forEach(what -> counts.merge(what, 1, Integer::sum));
        List<String> violations = race.violations();
        violations.stream().distinct().forEach(what -> counts.merge("FAILED: " + what, 1, Integer::sum));
        if (!violations.isEmpty() || race.observations().stream().anyMatch(what -> what.matches("(stopped|asked).*"))) {
            OUT.println("seed " + seed + (violations.isEmpty() ? " passed: " + race.observations() : " FAILED: " + violations));
            OUT.println("  " + race);
            scheduler.stalls().forEach(stall -> OUT.println("  " + stall));
        }
        return violations.isEmpty();
    }

    private static Configuration configuration(Race race, Path data, StallingScheduler scheduler, Path report) {
        LambdaExecutor test = new LambdaExecutor(() -> {
            try {
                race.run(data);
                return Unit.INSTANCE;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        return new Configuration(
                new ExecutionInfo(
                        test, /* ignoreUnhandledExceptions= */ false, /* interleaveMemoryOps= */ false, /* maxScheduledStep= */ -1),
                report,
                /* iter= */ 1,
                SECONDS_PER_RACE_MAX,
                scheduler,
                new ControlledRandomProvider(),
                /* fullSchedule= */ false,
                /* exploreMode= */ false,
                /* noExitWhenBugFound= */ true,
                /* isReplay= */ false,
                /* noFray= */ false,
                /* dummyRun= */ false,
                NetworkDelegateType.NONE,
                SystemTimeDelegateType.MOCK,
                NANOS_PER_OPERATION,
                /* ignoreTimedBlock= */ false,
                /* sleepAsYield= */ false,
                /* resetClassLoader= */ false,
                /* redirectStdout= */ false,
                /* abortThreadExecutionAfterMainExit= */ true,
                /* resolveRacingOperationStackTraceHash= */ false,
                /* timelineCoverageType= */ null);
    }
}
