package io.cairn.server.port.gateway;

import org.jspecify.annotations.Nullable;

/** Splits text into consecutive JSON objects. Only finds where each one ends; validation is left to the parser. */
final class JsonValues {
    /**
     * Maximum objects, lists and fields per body: enough for a transaction of 5,000 operations. The parser allocates a
     * few hundred bytes for each, even for unauthenticated clients.
     */
    private static final int VALUES_MAX = 100_000;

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
            throw ProtoJson.malformed("an object must begin at character " + at);
        }
        int start = at;
        at = end(start);
        return text.substring(start, at);
    }

    private int end(int start) {
        int depth = 0;
        for (int i = start; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"') {
                i = closingQuote(i + 1);
            } else if (c == '{' || c == '[') {
                depth++;
                count();
            } else if (c == ',') {
                count();
            } else if ((c == '}' || c == ']') && --depth == 0) {
                return i + 1;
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
                i++;
            }
        }
        throw ProtoJson.malformed("unexpected end");
    }

    private static boolean isSpace(char c) {
        return c == ' ' || c == '\n' || c == '\r' || c == '\t';
    }
}
