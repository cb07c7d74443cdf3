package io.cairn.server.config;

import io.cairn.common.Utf8;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The file of {@code --config-file}: Java properties, or etcd's YAML. */
record ConfigFile(Path path, String text) {
    /** Matches the first line of a YAML or JSON document. */
    private static final Pattern YAML_START = Pattern.compile("---.*|\\{.*|[\\w-]+:(\\s.*)?");

    private static final Pattern ASSIGNMENT = Pattern.compile("([A-Za-z][\\w.-]*)\\s*(=|:\\s)");
    private static final Pattern BEFORE_ENTRY = Pattern.compile("[,=:]\\s*\\\\$");

    static ConfigFile read(Path path) throws ConfigException {
        try {
            return new ConfigFile(path, decoded(path, Files.readAllBytes(path)));
        } catch (NoSuchFileException e) {
            throw new ConfigException("the file " + path + " named by --config-file does not exist");
        } catch (IOException e) {
            throw unreadable(path, e instanceof AccessDeniedException ? "permission denied" : e.getMessage());
        }
    }

    private static String decoded(Path path, byte[] bytes) throws ConfigException {
        try {
            String text = Utf8.decode(bytes, path.toString());
            // UTF-16 without a byte order mark is valid UTF-8.
            if (text.contains("\0")) {
                throw unreadable(path, "it contains a zero byte; convert it to UTF-8");
            }
            int mark = text.indexOf('\uFEFF');
            if (mark >= 0) {
                long line = text.substring(0, mark + 1).lines().count();
                throw unreadable(
                        path, "line " + line + " has a byte order mark, as after joining two files; remove it");
            }
            return text;
        } catch (IllegalArgumentException e) {
            throw new ConfigException(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns whether the file is in etcd's YAML format. The name alone is not enough, because etcd accepts any file
     * name, and k3s uses {@code config}.
     */
    boolean isEtcdFormat() {
        String name = path.toString();
        return name.endsWith(".yml") || name.endsWith(".yaml") || !name.endsWith(".properties") && beginsAsYaml();
    }

    private boolean beginsAsYaml() {
        return text.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .limit(1)
                .anyMatch(YAML_START.asMatchPredicate());
    }

    /** Returns the values by flag name, without dashes. Fails if a key has several different values. */
    Map<String, String> texts() throws ConfigException {
        Map<String, String> texts = new TreeMap<>();
        for (Map.Entry<String, String> entry : isEtcdFormat() ? EtcdFile.entries(this) : properties()) {
            String value = entry.getValue().strip();
            String other = texts.put(entry.getKey(), value);
            if (other != null && !other.equals(value)) {
                throw unreadable(
                        path, entry.getKey() + " is set twice, to '" + other + "' and to '" + value + "'; remove one");
            }
        }
        return texts;
    }

    private List<Map.Entry<String, String>> properties() throws ConfigException {
        rejectSwallowedLines();
        List<Map.Entry<String, String>> entries = new ArrayList<>();
        // Properties itself keeps only the last value of a key.
        @SuppressWarnings("serial")
        Properties collector = new Properties() {
            @Override
            public synchronized @Nullable Object put(Object key, Object value) {
                entries.add(Map.entry(key.toString(), value.toString()));
                return null;
            }
        };
        try {
            collector.load(new StringReader(text));
        } catch (IOException | IllegalArgumentException e) {
            throw unreadable(path, e.getMessage());
        }
        return entries;
    }

    /** Rejects a backslash at the end of a line if the next line was not meant to continue the value. */
    private void rejectSwallowedLines() throws ConfigException {
        List<String> lines = text.lines().map(String::stripLeading).toList();
        for (int i = 1; i < lines.size(); i++) {
            String previous = lines.get(i - 1);
            if (isContinued(previous) && standsAlone(lines.get(i), previous)) {
                throw unreadable(
                        path,
                        "line " + i + " ends with a backslash, which makes the next line a part of its value; remove"
                                + " the backslash, or write it twice");
            }
        }
    }

    private static boolean isContinued(String line) {
        // Two backslashes stand for a literal one.
        return !isComment(line) && line.replace("\\\\", "").endsWith("\\");
    }

    private static boolean isComment(String line) {
        return line.startsWith("#") || line.startsWith("!");
    }

    private static boolean standsAlone(String line, String previous) {
        Matcher assignment = ASSIGNMENT.matcher(line);
        if (!assignment.lookingAt()) {
            return isComment(line);
        }
        // A list may continue with an entry such as n2=http://10.0.0.2:2380.
        return Setting.ofKey(assignment.group(1)).isPresent()
                || !BEFORE_ENTRY.matcher(previous).find();
    }

    static ConfigException unreadable(Path path, @Nullable String reason) {
        return new ConfigException("cannot read " + path + " named by --config-file: " + reason);
    }
}
