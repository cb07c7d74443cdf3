package io.cairn.common;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.IntStream;

/** Turns a user's bytes into text. Any other way to do so would replace invalid bytes, and could merge two names. */
public final class Utf8 {
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private Utf8() {}

    /**
     * Decodes UTF-8, and drops a byte order mark at the beginning.
     *
     * @param source what the bytes are, such as the name of a file, for the error message
     * @throws IllegalArgumentException if the bytes are not UTF-8, with a message that names the source and the line
     */
    public static String decode(byte[] bytes, String source) {
        return decode(bytes, source, 1);
    }

    /** Like {@link #decode(byte[], String)}, for bytes that begin in the given line of their source. */
    public static String decode(byte[] bytes, String source, long firstLine) {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            String text = StandardCharsets.UTF_8.newDecoder().decode(in).toString();
            return firstLine == 1 && text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
        } catch (CharacterCodingException e) {
            long line = firstLine
                    + IntStream.range(0, in.position())
                            .filter(i -> bytes[i] == '\n')
                            .count();
            throw new IllegalArgumentException(
                    "line " + line + " of " + source + " is not valid UTF-8; convert it to UTF-8", e);
        }
    }

    /** Returns the bytes without a byte order mark at the beginning, for input that need not be text. */
    public static Bytes withoutByteOrderMark(Bytes bytes) {
        Bytes mark = Bytes.utf8(BYTE_ORDER_MARK);
        return bytes.startsWith(mark)
                ? Bytes.unsafeWrap(Arrays.copyOfRange(bytes.unsafeArray(), mark.length(), bytes.length()))
                : bytes;
    }
}
