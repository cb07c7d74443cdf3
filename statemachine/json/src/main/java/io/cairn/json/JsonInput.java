package io.cairn.json;

import io.cairn.common.Bytes;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/** Reads one value, and estimates the heap that the decoded objects take. Not thread-safe. */
final class JsonInput {
    /** The maximum length of a number, in characters. Parsing takes quadratic time. */
    static final int NUMBER_LENGTH_MAX = 1000;

    /** The maximum depth of a value. It bounds the stack, and ends the encoding of a value that contains itself. */
    private static final int DEPTH_MAX = 250;

    /**
     * The maximum number of pairs of elements in the hash tables of a request, which is that of 10,000 elements in one table.
     * Records with equal hash codes are compared pair by pair. The limit ignores the actual codes, which may differ between peers.
     */
    private static final long HASHED_PAIRS_MAX = 50_000_000;

    /** The heap that an object takes, apart from its fields. */
    static final int OBJECT_BYTES = 16;

    static final int FIELD_BYTES = 8;

    /** Strings and names have no limit of their own, because anything that was written must be readable. */
    static final JsonFactory FACTORY = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNumberLength(NUMBER_LENGTH_MAX)
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private final boolean ignoresUnknown;
    private final long heapBytesMax;
    private JsonParser json;
    private long heapBytes;
    private long hashedPairs;
    private int depth;

    private JsonInput(JsonParser json, boolean ignoresUnknown, long heapBytesMax) {
        this.json = json;
        this.ignoresUnknown = ignoresUnknown;
        this.heapBytesMax = heapBytesMax;
    }

    static @Nullable Object decode(Encoding encoding, Bytes bytes, boolean ignoresUnknown, long heapBytesMax) {
        try (JsonParser json = parser(bytes)) {
            return new JsonInput(json, ignoresUnknown, heapBytesMax).readAll(encoding);
        } catch (IllegalArgumentException e) {
            throw e.getCause() == null || isWellFormed(bytes) ? e : new IllegalArgumentException(e.getMessage());
        }
    }

    /**
     * Returns the cause that tells a consumer that newer code may have written the value. It is a class of the JDK, because
     * this library is stored with state machines, and then also runs on peers of older releases.
     */
    static TypeNotPresentException unknown(String name) {
        return new TypeNotPresentException(name, null);
    }

    private static boolean isWellFormed(Bytes bytes) {
        try (JsonParser json = parser(bytes)) {
            json.nextToken();
            return json.skipChildren().nextToken() == null;
        } catch (JacksonException malformed) {
            return false;
        }
    }

    static JsonParser parser(Bytes bytes) {
        return FACTORY.createParser(ObjectReadContext.empty(), bytes.unsafeArray());
    }

    private @Nullable Object readAll(Encoding encoding) {
        if (json.nextToken() == null) {
            throw new IllegalArgumentException("there is no value");
        }
        Object value = read(encoding);
        if (json.nextToken() != null) {
            throw new IllegalArgumentException("more text follows the value");
        }
        return value;
    }

    /** Reads a value whose JSON is the key of a map. */
    Object nested(Encoding encoding, String key) {
        JsonParser outer = json;
        try (JsonParser inner = parser(Bytes.utf8(key))) {
            json = inner;
            return Optional.ofNullable(readAll(encoding))
                    .orElseThrow(() -> new IllegalArgumentException("a key is null"));
        } finally {
            json = outer;
        }
    }

    /** Reads the value that begins at the current token. */
    @Nullable
    Object read(Encoding encoding) {
        if (json.currentToken() == JsonToken.VALUE_NULL) {
            return encoding.absent();
        }
        depth = deeper(depth);
        Object value = encoding.read(this);
        depth--;
        return value;
    }

    static int deeper(int depth) {
        if (depth >= DEPTH_MAX) {
            throw new IllegalArgumentException("the value is nested more than " + DEPTH_MAX + " levels deep");
        }
        return depth + 1;
    }

    void require(JsonToken token, String what) {
        if (json.currentToken() != token) {
            throw unexpected(what);
        }
    }

    IllegalArgumentException unexpected(String what) {
        String found = json.currentToken() == JsonToken.VALUE_STRING
                ? "the string \"" + json.getString() + '"'
                : json.getString();
        return new IllegalArgumentException("expected " + what + ", but found " + found);
    }

    /** Counts the heap that is about to be allocated. */
    void allocate(long bytes) {
        heapBytes += bytes;
        if (heapBytes > heapBytesMax) {
            throw Requests.tooLarge(heapBytesMax);
        }
    }

    /** Counts an element that is about to be added to a hash table of this size. Only requests are limited. */
    void hash(Encoding element, int size) {
        hashedPairs += element instanceof ScalarEncoding ? 0 : size;
        if (hashedPairs > HASHED_PAIRS_MAX && heapBytesMax != Long.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "the sets and maps have too many records; use a list, or split the request");
        }
    }

    boolean ignoresUnknown() {
        return ignoresUnknown;
    }

    JsonParser json() {
        return json;
    }
}
