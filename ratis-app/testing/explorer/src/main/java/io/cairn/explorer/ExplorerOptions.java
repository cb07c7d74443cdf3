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
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/** The command line, which scripts/dev/explore.sh describes. */
final class ExplorerOptions {
    /** Scenarios mostly wait for timeouts. More than this many on a core cause unplanned elections. */
    private static final int PARALLEL_PER_CORE = 2;

    /** Each running scenario takes ports, a few hundred threads and, at times, 200 MB. */
    private static final int PARALLEL_MAX = 12;

    /** One in this many scenarios is generated at random instead of enumerated. */
    private static final int DRAWN_EVERY = 5;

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

    /** After this time, no further scenario begins. */
    Optional<Duration> time() {
        return time;
    }

    /** Whether scenarios that pass are saved too. */
    boolean keepsAll() {
        return keep;
    }

    boolean listsOnly() {
        return list;
    }

    Iterator<Scenario> scenarios() {
        List<Scenario> given = new ArrayList<>(files);
        if (files.isEmpty()) {
            Scenarios.enumerated().stream()
                    .filter(one -> match.map(names -> names.matcher(one.name()).matches())
                            .orElse(true))
                    .forEach(given::add);
            Collections.shuffle(given, new Random(seed));
        }
        if (given.isEmpty()) {
            throw new IllegalArgumentException("no scenario matches; see --all --list");
        }
        boolean draws = files.isEmpty() && match.isEmpty();
        long unlessCounted = time.isPresent() ? Integer.MAX_VALUE : draws ? SCENARIOS_DEFAULT : given.size();
        return LongStream.range(0, count.orElse(unlessCounted))
                .mapToObj(i -> draws && i % DRAWN_EVERY == DRAWN_EVERY - 1
                        ? Scenarios.drawn(seed + i)
                        : given.get((int) ((draws ? i - i / DRAWN_EVERY : i) % given.size())))
                .iterator();
    }
}
