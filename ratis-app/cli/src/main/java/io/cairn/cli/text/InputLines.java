package io.cairn.cli.text;

import io.cairn.common.Utf8;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** Reads the lines of standard input as text. It does not read ahead, so that later input remains. Not thread-safe. */
public final class InputLines {
    /** The largest request that a peer can be configured to accept, which no useful line exceeds. */
    private static final int LINE_BYTES_MAX = 10 << 20;

    private final InputStream in;
    private long number;

    public InputLines(InputStream in) {
        this.in = in;
    }

    /** Returns the number of the last line that was returned, beginning at 1. */
    public long number() {
        return number;
    }

    /**
     * Returns the next line without the white space around it, or empty at the end of the input.
     *
     * @throws CliException if the line cannot be read, is too long, or is not UTF-8
     */
    public Optional<String> next() {
        return nextVerbatim().map(String::strip);
    }

    Optional<String> nextVerbatim() {
        try {
            ByteArrayOutputStream line = new ByteArrayOutputStream();
            int next = in.read();
            if (next < 0) {
                return Optional.empty();
            }
            for (number++; next >= 0 && next != '\n'; next = in.read()) {
                if (line.size() == LINE_BYTES_MAX) {
                    throw new CliException(
                            ExitCode.INVALID_INPUT, "line " + number + " of standard input is longer than 10 MiB");
                }
                line.write(next);
            }
            return Optional.of(Utf8.decode(line.toByteArray(), "standard input", number));
        } catch (IOException e) {
            throw new CliException(ExitCode.INVALID_INPUT, "cannot read standard input: " + e.getMessage());
        } catch (IllegalArgumentException e) {
            throw new CliException(ExitCode.INVALID_INPUT, String.valueOf(e.getMessage()));
        }
    }
}
