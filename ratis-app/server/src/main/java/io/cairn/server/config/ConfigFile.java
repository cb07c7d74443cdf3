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
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The file of {@code --config-file}: Java properties, or etcd's YAML. */
record ConfigFile(Path path, String text) {
    /** Matches the first line of a YAML or JSON document. */
    private static final Pattern YAML_START = Pattern.compile("---.*|\\{.*|[\\w-]+:(\\s.*)?");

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

    static ConfigException unreadable(Path path, @Nullable String reason) {
        return new ConfigException("cannot read " + path + " named by --config-file: " + reason);
    }
}
