package io.cairn.simulation;

import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/** Random choices. */
final class Dice {
    private SplittableRandom random;

    Dice(long seed) {
        reseed(seed);
    }

    void reseed(long seed) {
        random = new SplittableRandom(seed);
    }

    static String secret(long number) {
        return Content.SECRET + Long.toString(new SplittableRandom(number).nextLong(1L << 37, 1L << 41), 36);
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    long between(long first, long last) {
        return random.nextLong(first, last + 1);
    }

    boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    <T> T of(List<T> choices) {
        return choices.get(below(choices.size()));
    }

    int of(int... choices) {
        return choices[below(choices.length)];
    }

    String word(String... choices) {
        return of(List.of(choices));
    }

    <T> Optional<T> any(Stream<T> choices) {
        List<T> all = choices.toList();
        return all.isEmpty() ? Optional.empty() : Optional.of(of(all));
    }
}
