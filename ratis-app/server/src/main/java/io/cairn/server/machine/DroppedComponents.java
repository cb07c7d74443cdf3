package io.cairn.server.machine;

import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds a component of a stored JSON value that the running code reads, but that new code silently skips, as after a
 * rename. It only observes what the codecs do, so it works with any JSON library. A codec skips a component if changing
 * the component's name does not change what the codec writes back.
 */
final class DroppedComponents {
    /** The occurrences of one name that are tried, each of which decodes the whole value again. */
    private static final int OCCURRENCES_MAX = 8;

    private DroppedComponents() {}

    /** Returns the name of the component. The new codec must be able to decode the value. */
    static Optional<String> first(Bytes value, Codec<?> running, Codec<?> next) {
        Optional<Bytes> written = rewritten(next, value);
        if (written.isEmpty() || written.get().equals(value)) {
            return Optional.empty();
        }
        Map<String, List<Integer>> kept = names(written.get());
        return names(value).entrySet().stream()
                .filter(name -> name.getValue().size()
                        > kept.getOrDefault(name.getKey(), List.of()).size())
                .filter(name -> name.getValue().stream()
                        .limit(OCCURRENCES_MAX)
                        .map(end -> renamed(value, end))
                        .anyMatch(renamed -> rewritten(next, renamed).equals(written)
                                && reads(running, name.getKey(), value, renamed)))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    private static boolean reads(Codec<?> codec, String name, Bytes value, Bytes renamed) {
        Optional<Bytes> written = rewritten(codec, value);
        Optional<Bytes> without = rewritten(codec, renamed);
        // A strict codec rejects the changed name even if it has been told to ignore the original one.
        return written.isPresent()
                && (without.isPresent()
                        ? !without.equals(written)
                        : names(written.get()).containsKey(name));
    }

    /** Returns empty if the codec rejects the value. */
    private static <V> Optional<Bytes> rewritten(Codec<V> codec, Bytes value) {
        try {
            return Optional.of(codec.encode(codec.decode(value)));
        } catch (RuntimeException rejected) {
            return Optional.empty();
        }
    }

    /** Appends a character to the name that ends at this offset. */
    private static Bytes renamed(Bytes json, int end) {
        byte[] longer = new byte[json.length() + 1];
        System.arraycopy(json.unsafeArray(), 0, longer, 0, end);
        longer[end] = '~';
        System.arraycopy(json.unsafeArray(), end, longer, end + 1, json.length() - end);
        return Bytes.unsafeWrap(longer);
    }

    /** Returns the names in the objects of a JSON text, each with the offsets of its closing quotes. */
    private static Map<String, List<Integer>> names(Bytes json) {
        Map<String, List<Integer>> names = new LinkedHashMap<>();
        byte[] text = json.unsafeArray();
        int start = 0;
        int end = 0;
        for (int i = 0; i < text.length; i++) {
            if (text[i] == '"') {
                start = i + 1;
                end = endOfString(text, start);
                i = end;
            } else if (text[i] == ':' && start > 0) {
                String name = new String(text, start, end - start, StandardCharsets.UTF_8);
                names.computeIfAbsent(name, key -> new ArrayList<>()).add(end);
            }
        }
        return names;
    }

    private static int endOfString(byte[] text, int start) {
        int i = start;
        while (i < text.length && text[i] != '"') {
            i += text[i] == '\\' ? 2 : 1;
        }
        return i;
    }
}
