package io.cairn.client;

import io.cairn.common.Bytes;
import io.cairn.common.Preview;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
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
 * <p>A dead letter is stored as one line of text, followed by the original value. The line has six tab-separated
 * fields: the log, the position, the sequence number, the time, the length of the value, and the error.
 *
 * @param record the original record, which can be passed to the handler again
 * @param error the last failure with its causes, as one line of text
 * @param hasValue false if the dead letter lacks the value. Version 1.2 of the client omitted values that did not fit.
 */
@Preview
public record DeadLetter(LogRecord record, String error, boolean hasValue) {
    private static final int FIELDS = 6;
    private static final int ERROR_LENGTH_MAX = 1000;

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
        byte[] bytes = stored.value().unsafeArray();
        int end = IntStream.range(0, bytes.length)
                .filter(i -> bytes[i] == '\n')
                .findFirst()
                .orElse(0);
        String[] fields = new String(bytes, 0, end, StandardCharsets.UTF_8).split("\t", FIELDS);
        try {
            Bytes value = Bytes.unsafeWrap(Arrays.copyOfRange(bytes, end + 1, bytes.length));
            LogRecord record = new LogRecord(
                    fields[0], Long.parseLong(fields[1]), Long.parseLong(fields[2]), Instant.parse(fields[3]), value);
            return new DeadLetter(record, fields[5], value.length() == Integer.parseInt(fields[4]));
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "record " + stored.position() + " of " + stored.log() + " is not a dead letter", e);
        }
    }

    Bytes encode() {
        String reason =
                error.substring(0, Math.min(error.length(), ERROR_LENGTH_MAX)).replaceAll("\\p{Cntrl}", " ");
        byte[] line = (record.log() + "\t" + record.position() + "\t" + record.sequence() + "\t" + record.time() + "\t"
                        + record.value().length() + "\t" + reason + "\n")
                .getBytes(StandardCharsets.UTF_8);
        byte[] value = record().value().unsafeArray();
        return Bytes.unsafeWrap(ByteBuffer.allocate(line.length + value.length)
                .put(line)
                .put(value)
                .array());
    }
}
