package io.cairn.client;

import io.cairn.client.internal.engine.DeadLetters;
import io.cairn.common.Bytes;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * A record that a {@link CursorConsumer} could not process. Use {@link #of} to decode the records of a dead-letter log.
 *
 * <pre>{@code
 * client.log("dead-letter/billing").read(Start.OLDEST)
 *         .map(DeadLetter::of)
 *         .forEach(letter -> System.out.println(letter.error()));
 * }</pre>
 *
 * <p>A dead letter has the value, headers and tags of the original record. Its headers {@code cairn-origin-log},
 * {@code cairn-origin-position}, {@code cairn-origin-sequence}, {@code cairn-origin-time} and {@code cairn-error} describe
 * that record and the failure. A dead letter that fails again keeps its first origin. Dead letters from before cluster
 * version 9 instead have one line of text before the value. Redacting a record does not redact its dead letter.
 *
 * @param record the original record, which can be passed to the handler again
 * @param error the last failure with its causes, as one line of text
 * @param hasValue false if the dead letter lacks the value. Version 1.2 of the client omitted values that did not fit.
 */
public record DeadLetter(LogRecord record, String error, boolean hasValue) {
    private static final int FIELDS = 6;

    /**
     * Returns the original record.
     *
     * @throws IllegalStateException if the dead letter lacks the value
     */
    @Override
    public LogRecord record() {
        if (!hasValue) {
            throw new IllegalStateException("the dead letter lacks its value; read record " + record.position()
                    + " of the log " + record.log() + " instead");
        }
        return record;
    }

    /**
     * Decodes a record of a dead-letter log.
     *
     * @throws IllegalArgumentException if the record is not a dead letter
     */
    public static DeadLetter of(LogRecord stored) {
        try {
            return stored.headers().containsKey(DeadLetters.ERROR)
                    ? ofHeaders(stored)
                    : ofLine(stored.value().unsafeArray());
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "record " + stored.position() + " of " + stored.log() + " is not a dead letter", e);
        }
    }

    private static DeadLetter ofHeaders(LogRecord stored) {
        Map<String, String> headers = new HashMap<>(stored.headers());
        UnaryOperator<String> take = name -> Objects.requireNonNull(headers.remove(name), name);
        String error = take.apply(DeadLetters.ERROR);
        return new DeadLetter(
                new LogRecord(
                        take.apply(DeadLetters.LOG),
                        Long.parseLong(take.apply(DeadLetters.POSITION)),
                        Long.parseLong(take.apply(DeadLetters.SEQUENCE)),
                        Instant.parse(take.apply(DeadLetters.TIME)),
                        stored.value(),
                        headers,
                        stored.tags(),
                        false),
                error,
                true);
    }

    private static DeadLetter ofLine(byte[] bytes) {
        int end = IntStream.range(0, bytes.length)
                .filter(i -> bytes[i] == '\n')
                .findFirst()
                .orElse(0);
        String[] fields = new String(bytes, 0, end, StandardCharsets.UTF_8).split("\t", FIELDS);
        Bytes value = Bytes.unsafeWrap(Arrays.copyOfRange(bytes, end + 1, bytes.length));
        LogRecord record = new LogRecord(
                fields[0], Long.parseLong(fields[1]), Long.parseLong(fields[2]), Instant.parse(fields[3]), value);
        return new DeadLetter(record, fields[5], value.length() == Integer.parseInt(fields[4]));
    }
}
