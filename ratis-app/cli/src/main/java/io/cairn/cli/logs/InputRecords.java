package io.cairn.cli.logs;

import io.cairn.cli.text.CliException;
import io.cairn.cli.text.Console;
import io.cairn.cli.text.ExitCode;
import io.cairn.common.Bytes;
import io.cairn.common.Utf8;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Reads records from standard input, as bytes of any encoding. Not thread-safe. */
final class InputRecords {
    /** The largest request size that a peer can be configured to accept. */
    static final int RECORD_BYTES_MAX = 10 << 20;

    /**
     * The number of bytes per read. The lines of one read form one batch. A batch is large enough to amortize the round
     * trip, and small enough for the peers to accept even if every byte is a line feed and thus a record.
     */
    private static final int READ_BYTES = 32 << 10;

    /** A line end of UTF-16 has two bytes, so splitting at one of them would corrupt every record. */
    private static final List<Bytes> UTF_16_MARKS =
            List.of(Bytes.copyOf((byte) 0xff, (byte) 0xfe), Bytes.copyOf((byte) 0xfe, (byte) 0xff));

    private final Console console;
    private final byte[] buffer = new byte[READ_BYTES];
    private final ByteArrayOutputStream record = new ByteArrayOutputStream();
    private boolean ended;
    private boolean isFirstLine = true;

    InputRecords(Console console) {
        this.console = console;
    }

    /** Returns the rest of the stream as one record. */
    Bytes whole() {
        for (int length = console.read(buffer); length >= 0; length = console.read(buffer)) {
            add(0, length);
        }
        return take();
    }

    /**
     * Returns the lines that have arrived, without their LF or CRLF, and without a byte order mark at the beginning
     * of the stream. Waits for at least one line, and returns an empty
     * list at the end of the stream.
     */
    List<Bytes> nextLines() {
        List<Bytes> lines = new ArrayList<>();
        while (lines.isEmpty() && !ended) {
            int length = console.read(buffer);
            ended = length < 0;
            if (!ended) {
                split(length, lines);
            } else {
                Bytes last = takeLine();
                if (!last.isEmpty()) {
                    lines.add(last);
                }
            }
        }
        return lines;
    }

    private void split(int length, List<Bytes> lines) {
        int start = 0;
        for (int i = 0; i < length; i++) {
            if (buffer[i] == '\n') {
                add(start, i);
                lines.add(withoutCarriageReturn(takeLine()));
                start = i + 1;
            }
        }
        add(start, length);
    }

    private void add(int from, int to) {
        if (record.size() + to - from > RECORD_BYTES_MAX) {
            throw new CliException(ExitCode.INVALID_INPUT, "a record of the input is longer than 10 MiB");
        }
        record.write(buffer, from, to - from);
    }

    private Bytes takeLine() {
        Bytes line = take();
        if (!isFirstLine) {
            return line;
        }
        isFirstLine = false;
        if (UTF_16_MARKS.stream().anyMatch(line::startsWith)) {
            throw new CliException(
                    ExitCode.INVALID_INPUT,
                    "standard input begins with the byte order mark of UTF-16, so it cannot be split into lines;"
                            + " convert it to UTF-8, or append it as one record with --raw");
        }
        return Utf8.withoutByteOrderMark(line);
    }

    private static Bytes withoutCarriageReturn(Bytes line) {
        byte[] bytes = line.unsafeArray();
        return bytes.length > 0 && bytes[bytes.length - 1] == '\r'
                ? Bytes.unsafeWrap(Arrays.copyOf(bytes, bytes.length - 1))
                : line;
    }

    private Bytes take() {
        Bytes taken = Bytes.unsafeWrap(record.toByteArray());
        record.reset();
        return taken;
    }
}
