package io.cairn.simulation;

import io.cairn.store.model.Labels;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** What a reader sees of a record, apart from its place and time. */
record Content(String value, Map<String, String> headers, Set<String> tags, boolean isRedacted) {
    /** Each value has a unique word of this form, and so have the tags of persons. */
    static final char SECRET = '#';

    static final int SECRET_LENGTH = 9;

    static Content of(ByteBuffer value, Labels labels) {
        return new Content(
                StandardCharsets.UTF_8.decode(value.duplicate()).toString(),
                labels.headers(),
                new TreeSet<>(labels.tags()),
                labels.isRedacted());
    }

    /** Returns the secrets in any bytes. */
    static List<String> secretsIn(byte[] bytes) {
        List<String> found = new ArrayList<>();
        for (int i = 0; i + SECRET_LENGTH <= bytes.length; i++) {
            if (bytes[i] == SECRET) {
                found.add(new String(bytes, i, SECRET_LENGTH, StandardCharsets.ISO_8859_1));
            }
        }
        return found;
    }

    List<String> secrets() {
        return secretsIn((value + tags).getBytes(StandardCharsets.UTF_8));
    }

    Content redacted(Predicate<String> keepsTag) {
        return new Content(
                "", Map.of(), tags.stream().filter(keepsTag).collect(Collectors.toCollection(TreeSet::new)), true);
    }

    /** @param tag a tag, or an empty string for any record */
    boolean has(String tag) {
        return tag.isEmpty() || tags.contains(tag);
    }
}
