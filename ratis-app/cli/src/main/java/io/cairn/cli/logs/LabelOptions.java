package io.cairn.cli.logs;

import io.cairn.cli.text.CliException;
import io.cairn.client.Append;
import io.cairn.common.Bytes;
import io.cairn.common.NewRecord;
import io.cairn.common.ShellWord;
import io.cairn.common.TagCondition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that give records headers and tags, and that make their append depend on a tag. */
final class LabelOptions {
    private static final Pattern TAG_LIST = Pattern.compile("[^,:]+:[^,]*,[^,:]+:.*");

    @Option(names = "--header", paramLabel = "NAME=VALUE", description = "add this header to each record. Repeatable")
    private List<String> headers = new ArrayList<>();

    @Option(names = "--tag", paramLabel = "TAG", description = "add this tag to each record. Repeatable")
    private List<String> tags = new ArrayList<>();

    @Option(
            names = "--unless-tag",
            paramLabel = "TAG",
            description = "fail if a record with this tag exists, or follows --unless-after. Repeatable")
    private List<String> unlessTags = new ArrayList<>();

    @Option(
            names = "--unless-after",
            paramLabel = "SEQUENCE",
            description = "with --unless-tag, ignore the records up to this sequence number")
    private @Nullable Long unlessAfter;

    @Option(
            names = "--unless-prefix",
            paramLabel = "PREFIX",
            description = "with --unless-tag, look in all logs with this prefix (default: only in this log)")
    private @Nullable String unlessPrefix;

    boolean hasConditions() {
        return !unlessTags.isEmpty();
    }

    /** @throws CliException if the options are invalid */
    void check() {
        if (unlessTags.isEmpty() && (unlessAfter != null || unlessPrefix != null)) {
            throw CliException.badArguments("--unless-after and --unless-prefix need --unless-tag");
        }
        Stream.concat(tags.stream(), unlessTags.stream())
                .filter(TAG_LIST.asMatchPredicate())
                .findFirst()
                .ifPresent(list -> {
                    throw CliException.badArguments(
                            ShellWord.of(list) + " looks like several tags; repeat the option for each");
                });
        try {
            append("", List.of(Bytes.EMPTY));
        } catch (IllegalArgumentException e) {
            throw CliException.badArguments(e);
        }
    }

    Append append(String log, List<Bytes> values) {
        Map<String, String> named = headers();
        Set<String> distinct = Set.copyOf(tags);
        Append append = Append.of(values.stream()
                .map(value -> new NewRecord(value, named, distinct))
                .toList());
        for (String tag : unlessTags) {
            append = append.onlyIf(new TagCondition(
                    Objects.requireNonNullElse(unlessPrefix, log),
                    unlessPrefix != null,
                    tag,
                    Objects.requireNonNullElse(unlessAfter, 0L)));
        }
        return append;
    }

    private Map<String, String> headers() {
        Map<String, String> named = new HashMap<>();
        for (String header : headers) {
            int equals = header.indexOf('=');
            if (equals < 0 || header.substring(0, equals).contains(": ")) {
                throw CliException.badArguments("--header needs NAME=VALUE, and not " + ShellWord.of(header));
            }
            if (named.put(header.substring(0, equals), header.substring(equals + 1)) != null) {
                throw CliException.badArguments("the header " + header.substring(0, equals) + " is given twice");
            }
        }
        return named;
    }
}
