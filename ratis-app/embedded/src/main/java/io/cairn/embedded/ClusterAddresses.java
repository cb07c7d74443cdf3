package io.cairn.embedded;

import io.cairn.common.DurableFiles;
import io.cairn.common.Utf8;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeSet;

/**
 * The peers' listen addresses, persisted next to their data. Peers know each other by address, so a restarted cluster
 * must reuse them.
 */
final class ClusterAddresses {
    private static final String FILE = "addresses.properties";

    private ClusterAddresses() {}

    /**
     * Loads the addresses saved in the directory, or allocates new ones.
     *
     * @return the listen settings by peer name
     */
    static Map<String, Map<String, String>> in(Path directory, List<String> names, LoopbackPorts ports) {
        try {
            Path file = directory.resolve(FILE);
            return Files.exists(file) ? read(file, names) : choose(file, names, ports);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Map<String, Map<String, String>> read(Path file, List<String> names) throws IOException {
        Properties known = new Properties();
        known.load(new StringReader(Utf8.decode(Files.readAllBytes(file), file.toString())));
        Map<String, Map<String, String>> addresses = new LinkedHashMap<>();
        for (String key : new TreeSet<>(known.stringPropertyNames())) {
            int dot = key.indexOf('.');
            if (dot < 0) {
                throw new IllegalStateException("the key " + key + " in " + file + " is not PEER.SETTING");
            }
            addresses
                    .computeIfAbsent(key.substring(0, dot), name -> new LinkedHashMap<>())
                    .put(key.substring(dot + 1), known.getProperty(key));
        }
        if (!addresses.keySet().equals(new TreeSet<>(names))) {
            throw new IllegalStateException(
                    "the cluster in " + file.getParent() + " has the peers " + addresses.keySet() + ", not " + names);
        }
        return addresses;
    }

    private static Map<String, Map<String, String>> choose(Path file, List<String> names, LoopbackPorts ports)
            throws IOException {
        Map<String, Map<String, String>> addresses = ports.addresses(names);
        Properties chosen = new Properties();
        addresses.forEach((name, urls) -> urls.forEach((setting, url) -> chosen.put(name + "." + setting, url)));
        Files.createDirectories(file.toAbsolutePath().getParent());
        Path unfinished = file.resolveSibling(FILE + ".new");
        try (Writer writer = Files.newBufferedWriter(unfinished)) {
            chosen.store(writer, null);
        }
        DurableFiles.rename(unfinished, file);
        return addresses;
    }
}
