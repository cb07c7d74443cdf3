package io.cairn.store.command;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A set of tags with distinct numbers. It is filled while a class is initialized, and only read afterwards. */
public final class Tags {
    private final Map<Integer, Tag> byNumber = new HashMap<>();

    /** Returns the tags of several features. */
    public static Tags union(Tags... features) {
        Tags all = new Tags();
        for (Tags feature : features) {
            feature.byNumber.forEach((number, tag) -> all.add(number, tag.reader));
        }
        return all;
    }

    /**
     * Adds a tag.
     *
     * @param number from 1 to 255
     * @throws IllegalArgumentException if the number is in use
     */
    public Tag add(int number, Tag.Reader reader) {
        Tag tag = new Tag(number, reader);
        if (byNumber.putIfAbsent(number, tag) != null) {
            throw new IllegalArgumentException("two commands have the tag " + number);
        }
        return tag;
    }

    public Set<Integer> numbers() {
        return Set.copyOf(byNumber.keySet());
    }

    @Nullable
    Tag get(int number) {
        return byNumber.get(number);
    }
}
