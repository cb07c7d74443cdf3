package io.cairn.server.config;

import io.cairn.common.Printable;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The raw values of all settings, merged by precedence: flags, environment, file, defaults. */
final class LayeredSettings {
    private static final String DATA_VARIABLE = "CAIRN_DATA";
    private static final String DATA_DEFAULT = "data";

    private final Map<Setting, SettingValue> given = new EnumMap<>(Setting.class);
    private final Map<Setting, SettingValue> replaced = new EnumMap<>(Setting.class);
    private final Set<String> warnings = new LinkedHashSet<>();
    private final String dataDirectory;
    private final @Nullable String cgroupMemory;
    private boolean etcds;

    LayeredSettings(Map<String, String> env) {
        String data = env.getOrDefault(DATA_VARIABLE, "").strip();
        this.dataDirectory = data.isEmpty() ? DATA_DEFAULT : data;
        this.cgroupMemory = env.get(MemoryLimit.CGROUP_VARIABLE);
    }

    /** Returns the memory limit of the cgroup, as text; null if there is none. */
    @Nullable
    String cgroupMemory() {
        return cgroupMemory;
    }

    /** Overrides any earlier value; call in order of increasing precedence. */
    void put(Setting setting, String text, String origin) {
        String value = setting.hasUrls() ? Addresses.withLowerCaseSchemes(text) : text;
        given.put(setting, new SettingValue(setting, value.strip(), origin));
    }

    /** Returns a copy of the values that have been set so far. */
    Map<Setting, SettingValue> given() {
        return new EnumMap<>(given);
    }

    /** Warns about each earlier value that has since been overridden, and records the overridden value. */
    void warnOfReplaced(Map<Setting, SettingValue> earlier) {
        earlier.forEach((setting, value) -> {
            if (!value.text().equals(get(setting).text())) {
                replaced.put(setting, value);
                warn(setting.flag() + " " + value.origin() + " is ignored: the value "
                        + get(setting).origin() + " wins");
            }
        });
    }

    Optional<SettingValue> replaced(Setting setting) {
        return Optional.ofNullable(replaced.get(setting));
    }

    void putIfAbsent(Setting setting, String text, String origin) {
        given.putIfAbsent(setting, new SettingValue(setting, text, origin));
    }

    /** Replaces a value, but keeps its origin for error messages. */
    void replace(Setting setting, String text) {
        given.put(setting, get(setting).with(text));
    }

    /** Records that some of the settings were written for etcd. */
    void markAsEtcds() {
        etcds = true;
    }

    /** Returns whether a setting came from etcd's file or variables, or is a flag that only etcd has. */
    boolean areEtcds() {
        return etcds;
    }

    /** Records a warning about a setting that is not honored. */
    void warn(String text) {
        warnings.add(Printable.word(text));
    }

    Set<String> warnings() {
        return warnings;
    }

    SettingValue get(Setting setting) {
        SettingValue found = given.get(setting);
        return found != null ? found : new SettingValue(setting, expanded(setting.defaultText()), SettingValue.DEFAULT);
    }

    /**
     * Expands the references in a default value. The recursion terminates because references between defaults are
     * acyclic.
     */
    private String expanded(String text) {
        String result = text.replace("${" + DATA_VARIABLE + "}", dataDirectory);
        for (Setting other : Setting.values()) {
            String reference = "${" + other.key() + "}";
            if (result.contains(reference)) {
                result = result.replace(reference, get(other).text());
            }
        }
        return result;
    }
}
