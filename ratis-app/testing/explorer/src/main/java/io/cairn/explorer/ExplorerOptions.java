package io.cairn.explorer;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The command-line options, which scripts/dev/explore.sh describes. */
final class ExplorerOptions {
    /**
     * The default number of concurrent scenarios per core. Scenarios mostly wait for timeouts, but a higher number
     * causes unplanned elections.
     */
    private static final int PARALLEL_PER_CORE = 2;

    /**
     * The upper limit for the default number of concurrent scenarios. Each running scenario uses ports, a few hundred
     * threads and, at times, 200 MB.
     */
    private static final int PARALLEL_MAX = 12;

    private static final int SCENARIOS_DEFAULT = 20;

    private final List<Scenario> files = new ArrayList<>();
    private long seed = ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE);
    private int parallel =
            Math.min(PARALLEL_MAX, PARALLEL_PER_CORE * Runtime.getRuntime().availableProcessors());
    private OptionalLong count = OptionalLong.empty();
    private Optional<Duration> time = Optional.empty();
    private Optional<Pattern> match = Optional.empty();
    private boolean list;
    private boolean keep;

    ExplorerOptions(List<String> arguments) throws IOException {
        for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
            String argument = rest.next();
            switch (argument) {
                case "--seed" -> seed = Long.parseLong(rest.next());
                case "--parallel" -> parallel = Integer.parseInt(rest.next());
                case "--scenarios" -> count = OptionalLong.of(Long.parseLong(rest.next()));
                case "--minutes" -> time = Optional.of(Duration.ofMinutes(Long.parseLong(rest.next())));
                case "--match" -> match = Optional.of(Pattern.compile(rest.next()));
                case "--all" -> match = Optional.of(Pattern.compile(".*"));
                case "--list" -> list = true;
                case "--keep" -> keep = true;
                default -> files.add(Scenario.read(Path.of(argument)));
            }
        }
    }

    long seed() {
        return seed;
    }

    int parallel() {
        return parallel;
    }

    /** Returns the time after which no further scenario begins. */
    Optional<Duration> time() {
        return time;
    }

    /** Returns whether scenarios that pass are saved too. */
    boolean keepsAll() {
        return keep;
    }

    boolean listsOnly() {
        return list;
    }

    Iterator<Scenario> scenarios() {
        return files.isEmpty() && match.isEmpty() ? mixed() : selected();
    }

    /**
     * Returns a mix of scenarios. It alternates between the kinds, because there are far fewer scenarios with a lasting
     * fault than without one.
     */
    private Iterator<Scenario> mixed() {
        Supplier<Scenario> absence = inTurn(shuffled(Scenarios.withAbsences()));
        Supplier<Scenario> lasting = inTurn(shuffled(Scenarios.withLastingFaults()));
        AtomicLong seeds = new AtomicLong(seed);
        Supplier<Scenario> drawn = () -> Scenarios.drawn(seeds.getAndIncrement());
        Supplier<Supplier<Scenario>> kinds = inTurn(List.of(absence, lasting, absence, lasting, drawn));
        return limited(() -> kinds.get().get(), SCENARIOS_DEFAULT);
    }

    private Iterator<Scenario> selected() {
        List<Scenario> given = files.isEmpty() ? shuffled(matching(match.orElseThrow())) : files;
        if (given.isEmpty()) {
            throw new IllegalArgumentException("no scenario matches; see --all --list");
        }
        return limited(inTurn(given), given.size());
    }

    private static List<Scenario> matching(Pattern names) {
        return Scenarios.enumerated().stream()
                .filter(scenario -> names.matcher(scenario.name()).matches())
                .toList();
    }

    private List<Scenario> shuffled(List<Scenario> scenarios) {
        List<Scenario> shuffled = new ArrayList<>(scenarios);
        Collections.shuffle(shuffled, new Random(seed));
        return shuffled;
    }

    /** Supplies the items in order, and then starts over. */
    private static <T> Supplier<T> inTurn(List<T> items) {
        AtomicInteger next = new AtomicInteger();
        return () -> items.get(next.getAndIncrement() % items.size());
    }

    private Iterator<Scenario> limited(Supplier<Scenario> scenarios, long defaultCount) {
        return Stream.generate(scenarios)
                .limit(count.orElse(time.isPresent() ? Long.MAX_VALUE : defaultCount))
                .iterator();
    }
}
