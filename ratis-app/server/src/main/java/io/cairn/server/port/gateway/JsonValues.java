package io.cairn.server.port.gateway;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Splits text into consecutive JSON objects. Validation is left to the parser, except for what the parser would
 * silently lose: a field that occurs twice, and half of a surrogate pair. */
final class JsonValues {
    /**
     * Maximum objects, lists and fields per body: enough for a transaction of 5,000 operations. The parser allocates a
     * few hundred bytes for each, even for unauthenticated clients.
     */
    private static final int VALUES_MAX = 100_000;

    private static final Pattern SURROGATES =
            Pattern.compile("(?i)ud[89ab]\\p{XDigit}{2}\\\\ud[c-f]\\p{XDigit}{2}|(ud[89a-f]\\p{XDigit}{2})");

    private final String text;
    private int at;
    private int values;

    JsonValues(String text) {
        this.text = text;
    }

    /**
     * Returns the next object; null at the end of the text.
     *
     * @throws io.grpc.StatusRuntimeException INVALID_ARGUMENT if the next value is not an object or is unterminated
     */
    @Nullable
    String next() {
        while (at < text.length() && isSpace(text.charAt(at))) {
            at++;
        }
        if (at == text.length()) {
            return null;
        }
        if (text.charAt(at) != '{') {
            throw ProtoJson.malformed("the text at character " + at + " is not a JSON object");
        }
        int start = at;
        at = end(start);
        return text.substring(start, at);
    }

    private int end(int start) {
        Deque<Set<String>> fields = new ArrayDeque<>();
        int opening = start;
        int closing = start;
        for (int i = start; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"') {
                opening = i;
                closing = closingQuote(i + 1);
                i = closing;
            } else if (c == ':' && closing > opening && !fields.element().add(text.substring(opening, closing + 1))) {
                throw ProtoJson.malformed("an object has two fields " + text.substring(opening, closing + 1));
            } else if (c == '{' || c == '[') {
                fields.push(new HashSet<>());
                count();
            } else if (c == ',') {
                count();
            } else if (c == '}' || c == ']') {
                fields.pop();
                if (fields.isEmpty()) {
                    return i + 1;
                }
            }
            if (c == ':') {
                // The lenient parser also accepts names without quotes.
                opening = closing;
            }
        }
        throw ProtoJson.malformed("unexpected end");
    }

    private void count() {
        if (++values > VALUES_MAX) {
            throw ProtoJson.malformed("more than " + VALUES_MAX + " values");
        }
    }

    private int closingQuote(int from) {
        for (int i = from; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"') {
                return i;
            }
            if (c == '\\') {
                i = endOfEscape(i + 1);
            }
        }
        throw ProtoJson.malformed("unexpected end");
    }

    /** Returns the index up to which an escape need not be scanned. */
    private int endOfEscape(int from) {
        if (!text.startsWith("u", from)) {
            return from;
        }
        Matcher surrogates = SURROGATES.matcher(text).region(from, text.length());
        if (!surrogates.lookingAt()) {
            return from;
        }
        if (surrogates.group(1) != null) {
            throw ProtoJson.malformed("\\" + surrogates.group(1) + " is half of a surrogate pair");
        }
        return surrogates.end() - 1;
    }

    private static boolean isSpace(char c) {
        return c == ' ' || c == '\n' || c == '\r' || c == '\t';
    }
}
