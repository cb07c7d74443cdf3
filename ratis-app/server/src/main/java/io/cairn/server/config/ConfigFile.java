package io.cairn.server.config;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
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
            return new ConfigFile(path, Files.readString(path));
        } catch (NoSuchFileException e) {
            throw new ConfigException("the file " + path + " named by --config-file does not exist");
        } catch (IOException e) {
            throw unreadable(path, e instanceof AccessDeniedException ? "permission denied" : e.getMessage());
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

    /** Returns the values by flag name, without dashes. */
    Map<String, String> texts() throws ConfigException {
        return isEtcdFormat() ? EtcdFile.texts(this) : properties();
    }

    private Map<String, String> properties() throws ConfigException {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(text));
        } catch (IOException | IllegalArgumentException e) {
            throw unreadable(path, e.getMessage());
        }
        Map<String, String> texts = new TreeMap<>();
        properties.stringPropertyNames().forEach(key -> texts.put(key, properties.getProperty(key)));
        return texts;
    }

    static ConfigException unreadable(Path path, @Nullable String reason) {
        return new ConfigException("cannot read " + path + " named by --config-file: " + reason);
    }
}
