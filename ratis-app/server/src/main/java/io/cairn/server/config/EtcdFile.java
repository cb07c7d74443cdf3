package io.cairn.server.config;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/** etcd's configuration file: YAML whose keys are flags without their dashes, some of them in sections. */
final class EtcdFile {
    private static final String PEER = "peer-";

    /** Maps each section to the prefix that turns its keys into flag names. */
    private static final Map<String, String> SECTIONS = Map.of(
            "client-transport-security",
            "",
            "peer-transport-security",
            PEER,
            "socket-options",
            "socket-",
            "discovery-config",
            "discovery-");

    /** Matches the keys whose values are in nanoseconds. etcd uses this unit only in its configuration file. */
    private static final String IN_NANOS =
            "(experimental-)?(watch-progress-notify-interval|warning-unary-request-duration|(corrupt|compact-hash)-check-time)";

    private static final String NUMBER = "\\d+(\\.\\d+)?([eE]\\+?\\d\\d?)?";
    private static final int NANO_DIGITS_OF_MILLI = 6;

    private EtcdFile() {}

    /** Returns the values by flag name (without dashes), omitting keys that have no value. */
    static List<Map.Entry<String, String>> entries(ConfigFile file) throws ConfigException {
        List<Map.Entry<String, String>> texts = new ArrayList<>();
        for (Map.Entry<?, ?> entry : mapping(file, parsed(file)).entrySet()) {
            String key = String.valueOf(entry.getKey());
            String section = SECTIONS.get(key);
            if (section == null) {
                put(texts, key, entry.getValue());
            } else if (entry.getValue() != null) {
                mapping(file, entry.getValue()).forEach((name, value) -> put(texts, flag(section, "" + name), value));
            }
        }
        return texts;
    }

    private static @Nullable Object parsed(ConfigFile file) throws ConfigException {
        try {
            return new Load(LoadSettings.builder()
                            .setLabel(file.path().toString())
                            // A name or a token such as 1.10 must not become 1.1.
                            .setTagConstructors(Map.of(Tag.FLOAT, node -> ((ScalarNode) node).getValue()))
                            .build())
                    .loadFromString(file.text());
        } catch (YamlEngineException e) {
            throw ConfigFile.unreadable(file.path(), e.getMessage());
        }
    }

    private static Map<?, ?> mapping(ConfigFile file, @Nullable Object value) throws ConfigException {
        if (value == null) {
            return Map.of();
        }
        if (value instanceof Map<?, ?> map) {
            return map;
        }
        throw ConfigFile.unreadable(file.path(), "'" + value + "' is not KEY: VALUE");
    }

    /**
     * Returns the flag name for a key in a section. The {@code allowed-} keys are irregular: for example,
     * {@code allowed-cn} in the peer section is {@code --peer-cert-allowed-cn}.
     */
    private static String flag(String section, String name) {
        if (name.startsWith("allowed-")) {
            return (section.equals(PEER) ? PEER : "client-") + "cert-" + name;
        }
        return section + name;
    }

    private static void put(List<Map.Entry<String, String>> texts, String key, @Nullable Object value) {
        if (value == null || value.equals("")) {
            return;
        }
        if (value instanceof List<?> list) {
            texts.add(Map.entry(key, list.stream().map(String::valueOf).collect(Collectors.joining(","))));
        } else if (key.matches(IN_NANOS) && value.toString().matches(NUMBER)) {
            BigDecimal millis = new BigDecimal(value.toString()).movePointLeft(NANO_DIGITS_OF_MILLI);
            texts.add(Map.entry(key, millis.stripTrailingZeros().toPlainString() + "ms"));
        } else {
            texts.add(Map.entry(key, String.valueOf(value)));
        }
    }
}
