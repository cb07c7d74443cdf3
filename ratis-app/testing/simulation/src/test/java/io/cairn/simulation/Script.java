package io.cairn.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The steps of a run. Each has a seed of its own, so that it does nearly the same when other steps are left out.
 *
 * @param seed decides the {@link Setup}
 */
record Script(long seed, List<Step> steps) {
    record Step(StepKind kind, int seed) {
        @Override
        public String toString() {
            return kind + ":" + seed;
        }
    }

    static Script generate(long seed) {
        Dice dice = new Dice(~seed);
        List<StepKind> kinds = Stream.of(StepKind.values())
                .filter(kind -> dice.chance(kind.share()))
                .flatMap(kind -> Collections.nCopies(kind.weight, kind).stream())
                .toList();
        return new Script(
                seed,
                Stream.generate(() -> new Step(dice.of(kinds), dice.below(100_000)))
                        .limit(dice.of(15, 30, 30, 70))
                        .toList());
    }

    /** Reads the result of {@link #toString}. */
    static Script parse(String text) {
        List<String> words = List.of(text.split(" "));
        return new Script(
                Long.parseLong(words.getFirst()),
                words.stream()
                        .skip(1)
                        .map(word -> word.split(":", 2))
                        .map(parts -> new Step(StepKind.valueOf(parts[0]), Integer.parseInt(parts[1])))
                        .toList());
    }

    /** Returns the scripts that once failed. */
    static List<Script> regressions() {
        try {
            return Files.readAllLines(Path.of("src/test/resources/regressions.txt")).stream()
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .map(Script::parse)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a part of this script that still fails, and from which no single step can be removed. */
    Script shrink(Predicate<Script> fails) {
        Script shortest = this;
        for (int size = Math.max(1, steps.size() / 2); size > 0; ) {
            int before = shortest.steps.size();
            for (int from = before - size; from >= 0; from -= size) {
                List<Step> rest = new ArrayList<>(shortest.steps);
                rest.subList(from, from + size).clear();
                shortest = fails.test(new Script(seed, rest)) ? new Script(seed, rest) : shortest;
            }
            size = size == 1 && shortest.steps.size() < before ? 1 : size / 2;
        }
        return shortest;
    }

    @Override
    public String toString() {
        return seed + steps.stream().map(step -> " " + step).collect(Collectors.joining());
    }
}
