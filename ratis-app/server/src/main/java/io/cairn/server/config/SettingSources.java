package io.cairn.server.config;

import io.cairn.common.Booleans;
import io.cairn.common.ShellWord;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The sources of settings. Each source rejects an unknown name and suggests the closest known name, except that an
 * unknown ETCD_ variable only causes a warning.
 */
final class SettingSources {
    private static final String DASHES = "--";
    private static final String COMMAND_LINE = "from the command line";
    private static final String VARIABLE_PREFIX = "CAIRN_";
    private static final String ETCD_PREFIX = "ETCD_";

    /** Matches a flag with an optional value. As in etcd, a flag may begin with one or two dashes. */
    private static final Pattern FLAG = Pattern.compile("--?(?<key>[A-Za-z][^=]*)(=(?<value>.*))?", Pattern.DOTALL);

    /**
     * The CAIRN_ variables that are not settings of a peer. The scripts and the CLI use them, and the peers that they
     * start inherit them. Container images often set CAIRN_VERSION.
     */
    private static final Set<String> OTHER_VARIABLES = Set.of(
            "CAIRN_HOME",
            "CAIRN_DATA",
            "CAIRN_PID_FILE",
            "CAIRN_LOG_FILE",
            "CAIRN_GC",
            MemoryLimit.CGROUP_VARIABLE,
            "CAIRN_SAVE_CLASSES",
            "CAIRN_CLI_JAVA_OPTS",
            "CAIRN_JAVA_OPTS",
            "CAIRN_ETCD_BIN",
            "CAIRN_VERSION",
            "CAIRN_ENDPOINTS",
            "CAIRN_USER",
            "CAIRN_CACERT",
            "CAIRN_CERT",
            "CAIRN_KEY");

    /** Matches the variables that Kubernetes injects into every pod if there is a service named cairn or etcd. */
    private static final Pattern SERVICE_LINK =
            Pattern.compile("(CAIRN|ETCD)(_[A-Z0-9_]+)?_(SERVICE_(HOST|PORT)(_.*)?|PORT(_\\d+_(TCP|UDP)(_.*)?)?)");

    private SettingSources() {}

    static void flags(String[] args, LayeredSettings into) throws ConfigException {
        Deque<String> words = new ArrayDeque<>(Arrays.asList(args));
        while (!words.isEmpty()) {
            String word = words.remove();
            Matcher flag = FLAG.matcher(word);
            if (!flag.matches()) {
                throw new ConfigException(
                        "unexpected argument '" + word + "': settings are written --flag=value or --flag value");
            }
            String key = flag.group("key");
            Optional<Setting> setting = Setting.ofKey(key);
            String text = flag.group("value") == null ? following(key, setting, words) : flag.group("value");
            if (setting.isPresent()) {
                into.put(setting.get(), text, COMMAND_LINE);
            } else if (EtcdFlags.accept(key, text, COMMAND_LINE, into)) {
                into.markAsEtcds();
            } else {
                throw unknown("flag", DASHES + key, Setting::flag, true);
            }
        }
    }

    /**
     * Returns the value of a flag that was written without {@code =}. A flag that is not a Cairn setting takes the next
     * word as its value, unless that word looks like a flag.
     */
    private static String following(String key, Optional<Setting> setting, Deque<String> words) throws ConfigException {
        boolean isSwitch = setting.isEmpty()
                ? words.isEmpty() || FLAG.matcher(words.element()).matches()
                : setting.get().isSwitch();
        if (isSwitch) {
            if (!words.isEmpty() && Booleans.parse(words.element()).isPresent()) {
                throw new ConfigException("the value of a switch needs an equals sign; write "
                        + ShellWord.of(DASHES + key + "=" + words.element()));
            }
            return "true";
        }
        if (words.isEmpty()) {
            String flag = setting.orElseThrow().flag();
            throw new ConfigException(flag + " needs a value: " + flag + "="
                    + setting.orElseThrow().placeholder());
        }
        return words.remove();
    }

    /** Reads etcd's variables, which may be present on a machine set up for etcd. */
    static void etcdEnvironment(Map<String, String> env, LayeredSettings into) throws ConfigException {
        for (Map.Entry<String, String> entry : new TreeMap<>(env).entrySet()) {
            String variable = entry.getKey();
            String text = entry.getValue();
            // As in etcd, an empty variable counts as unset.
            if (!variable.startsWith(ETCD_PREFIX)
                    || SERVICE_LINK.matcher(variable).matches()
                    || text.isEmpty()) {
                continue;
            }
            String key = variable.substring(ETCD_PREFIX.length())
                    .toLowerCase(Locale.ROOT)
                    .replace('_', '-');
            Optional<Setting> setting = Setting.ofKey(key);
            if (setting.isPresent()) {
                into.put(setting.get(), text, "from " + variable);
            } else if (!EtcdFlags.accept(key, text, "from " + variable, into)) {
                into.warn(variable + " is not a setting of etcd or Cairn, and is ignored");
                continue;
            }
            into.markAsEtcds();
        }
    }

    static void environment(Map<String, String> env, LayeredSettings into) throws ConfigException {
        Map<String, Setting> byVariable = new TreeMap<>();
        for (Setting setting : Setting.values()) {
            byVariable.put(setting.variable(), setting);
        }
        for (Map.Entry<String, String> entry : new TreeMap<>(env).entrySet()) {
            String variable = entry.getKey();
            Setting setting = byVariable.get(variable);
            if (setting != null) {
                into.put(setting, entry.getValue(), "from " + variable);
            } else if (variable.startsWith(VARIABLE_PREFIX) && !belongsToOthers(variable)) {
                throw unknown("environment variable", variable, Setting::variable, true);
            }
        }
    }

    private static boolean belongsToOthers(String variable) {
        return OTHER_VARIABLES.contains(variable)
                || SERVICE_LINK.matcher(variable).matches();
    }

    static void file(ConfigFile file, LayeredSettings into) throws ConfigException {
        for (Map.Entry<String, String> entry : file.texts().entrySet()) {
            String key = entry.getKey();
            if (!EtcdFlags.accept(key, entry.getValue(), "from " + file.path(), into)) {
                throw unknown("key in " + file.path(), key, Setting::key, false);
            }
        }
    }

    private static ConfigException unknown(
            String what, String word, Function<Setting, String> spelling, boolean withFile) {
        Map<String, Setting> known = Arrays.stream(Setting.values())
                .filter(setting -> withFile || setting.allowedInFile())
                .collect(Collectors.toMap(Setting::key, setting -> setting));
        // The word may be written for another source, such as CAIRN_DATA_DIR in a file.
        String key = word.toLowerCase(Locale.ROOT).replace('_', '-').replaceFirst("^(--|cairn-|etcd-)", "");
        String closest = SpellingSuggestions.closest(key, known.keySet());
        String hint = SpellingSuggestions.distance(key, closest) <= closest.length() / 2
                ? "did you mean " + spelling.apply(Objects.requireNonNull(known.get(closest))) + "?"
                : "--help lists the settings";
        return new ConfigException("unknown " + what + ": " + word + "; " + hint);
    }
}
