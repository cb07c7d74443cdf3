package io.cairn.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.directory.PersistedSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Applies the rules for users' text to every setting in every source. */
@Tag("thorough")
final class SettingInputTest {
    private static final Map<String, String> DOUBTFUL = Map.of(
            "x # note", "a comment",
            "x ; note", "a comment",
            "\"x\"", "the quotes",
            "'x'", "the quotes",
            "~/x", "~ is not expanded",
            "$HOME/x", "variables are not expanded",
            "x-$(POD_NAME)", "variables are not expanded",
            "caf\uFFFD", "not valid text");

    /** The spellings that must give the same result, by the placeholder of a setting. */
    private static final Map<String, List<List<String>>> SYNONYMS = Map.of(
            "true|false", List.of(List.of("true", "TRUE", "1", "yes", "On"), List.of("false", "F", "0", "no", "off")),
            "SIZE", List.of(List.of("1610612736", "1.5GiB", "1536Mi"), List.of("1000000", "1 MB", "1000kB")),
            "DURATION", List.of(List.of("48h", "2d"), List.of("1500ms", "1.5s")),
            "URL", List.of(List.of("http://127.0.0.1:1", "HTTP://127.0.0.1:1/")),
            "URL,...", List.of(List.of("http://127.0.0.1:1", "HTTP://127.0.0.1:1/")));

    enum Source {
        FLAG,
        EMBEDDED,
        CAIRN_VARIABLE,
        ETCD_VARIABLE,
        PROPERTIES,
        YAML
    }

    @TempDir
    Path directory;

    private PeerConfig read(Source source, Setting setting, String value) throws IOException, ConfigException {
        String[] flag = {setting.flag() + "=" + value};
        return switch (source) {
            case FLAG -> read(Map.of(), flag);
            case EMBEDDED -> PeerConfigReader.readEmbedded(flag, warning -> {}, data -> Optional.empty());
            case CAIRN_VARIABLE -> read(Map.of(setting.variable(), value));
            case ETCD_VARIABLE -> read(Map.of("ETCD_" + setting.name(), value));
            case PROPERTIES -> readFile("peer.properties", utf8(setting.key() + "=" + value));
            case YAML -> readFile("etcd.yaml", utf8(setting.key() + ": '" + value.replace("'", "''") + "'"));
        };
    }

    private static PeerConfig read(Map<String, String> env, String... flags) throws ConfigException {
        return PeerConfigReader.read(flags, env, warning -> {});
    }

    private PeerConfig readFile(String name, byte[] content) throws IOException, ConfigException {
        return read(Map.of(), "--config-file=" + Files.write(directory.resolve(name), content));
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static void assertRejected(Executable reading, String... parts) {
        String message = String.valueOf(
                assertThrows(ConfigException.class, reading, parts[0]).getMessage());
        assertTrue(List.of(parts).stream().allMatch(message::contains), message);
    }

    @ParameterizedTest
    @EnumSource
    void shouldRejectValuesThatWereNotMeantLiterally(Source source) {
        for (Setting setting : Setting.values()) {
            if (setting.allowedInFile() || (source != Source.PROPERTIES && source != Source.YAML)) {
                DOUBTFUL.forEach(
                        (value, reason) -> assertRejected(() -> read(source, setting, value), setting.flag(), reason));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldAcceptTheSameSpellingsEverywhere(Source source) throws IOException {
        for (Setting setting : Setting.values()) {
            for (List<String> same : SYNONYMS.getOrDefault(setting.placeholder(), List.of())) {
                String expected = outcome(source, setting, same.get(0));
                for (String spelling : same) {
                    assertEquals(expected, outcome(source, setting, spelling + "\r"), setting + "=" + spelling);
                }
            }
        }
    }

    /** A value may be out of range for a setting, so the reason of a rejection also counts as a result. */
    private String outcome(Source source, Setting setting, String value) throws IOException {
        try {
            return read(source, setting, value).toString();
        } catch (ConfigException e) {
            String message = String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT);
            return message.replace("=" + value.strip().toLowerCase(Locale.ROOT), "=");
        }
    }

    @Test
    void shouldReadFilesAsEditorsSaveThem() throws Exception {
        for (String name : List.of("peer.properties", "etcd.yaml", "config")) {
            String text = "name: a\n# café\nsnapshot-keep: 3\n";
            assertEquals(
                    readFile(name, utf8(text)).toString(),
                    readFile(name, utf8("\uFEFF" + text.replace("\n", "\r\n"))).toString());
            assertRejected(() -> readFile(name, text.getBytes(StandardCharsets.ISO_8859_1)), "line 2", name, "UTF-8");
            assertRejected(() -> readFile(name, text.getBytes(StandardCharsets.UTF_16)), "line 1", name, "UTF-8");
            assertRejected(() -> readFile(name, "name: a".getBytes(StandardCharsets.UTF_16LE)), name, "UTF-8");
            assertRejected(() -> readFile(name, utf8(text + "name: b\n")), name, "name");
        }
    }

    @Test
    void shouldRejectAKeyThatASectionContradicts() {
        byte[] yaml = utf8("auto-tls: true\nclient-transport-security:\n  auto-tls: false\n");
        assertRejected(() -> readFile("etcd.yaml", yaml), "auto-tls is set twice");
    }

    @Test
    void shouldKeepADirectoryAndATokenThatAreInUse() throws Exception {
        Path data = Files.createDirectory(directory.resolve("disk #1")).resolve("n1");
        PeerConfig config = PeerConfigReader.read(
                new String[] {"--data-dir=" + data, "--initial-cluster-token=\"a\""},
                Map.of(),
                warning -> {},
                path -> Optional.of(new PersistedSettings("n1", "\"a\"", null)));
        assertEquals(data, config.consensus().dataDir());
        assertEquals("\"a\"", config.consensus().cluster().token());
    }

    @Test
    void shouldCheckTheParentOfTheDefaultDataDirectory() throws Exception {
        assertEquals(
                Path.of("data/n1"), read(Map.of("CAIRN_DATA", "")).consensus().dataDir());
        assertRejected(() -> read(Map.of("CAIRN_DATA", "~/data")), "~ is not expanded");
    }

    @Test
    void shouldEscapeControlCharactersInMessages() {
        assertRejected(() -> read(Map.of(), "--name=a\033[2J"), "a\\u001b[2J");
        assertRejected(() -> read(Map.of(), "--a\033[2J"), "a\\u001b[2J");
    }

    @Test
    void shouldNotLetABackslashSwallowAnySetting() throws Exception {
        for (Setting setting : Setting.values()) {
            byte[] text = utf8("# C:\\\ninitial-cluster-token=\\\r\n  " + setting.key() + " = x\r\n");
            assertRejected(() -> readFile("peer.properties", text), "line 2 ends with a backslash");
        }
        for (String next : List.of("# a comment", "log-level=info")) {
            assertRejected(
                    () -> readFile("peer.properties", utf8("data-dir=/srv\\\n" + next)),
                    "line 1 ends with a backslash");
        }
        String list =
                "initial-cluster=\\\n  n1=http://127.0.0.1:2380,\\\n  n2=http://127.0.0.1:2390\ndata-dir=a\\\\\nname=n1";
        assertEquals(
                readFile("peer.properties", utf8(list.replace("\\\n  ", ""))).toString(),
                readFile("peer.properties", utf8(list)).toString());
    }

    @Test
    void shouldKeepTheDigitsOfANumberInYaml() throws Exception {
        for (String token : List.of("1.10", "1e3", "007", "12345678901234567890.5")) {
            PeerConfig config = readFile("etcd.yaml", utf8("initial-cluster-token: " + token));
            assertEquals(token, config.consensus().cluster().token());
        }
        assertEquals(
                readFile("etcd.yaml", utf8("watch-progress-notify-interval: 5s"))
                        .toString(),
                readFile("etcd.yaml", utf8("watch-progress-notify-interval: 5e9"))
                        .toString());
        assertRejected(
                () -> readFile("etcd.yaml", utf8("watch-progress-notify-interval: 5")), "fraction of a millisecond");
    }

    @Test
    void shouldNameTheLineOfASecondByteOrderMark() {
        for (String name : List.of("peer.properties", "etcd.yaml")) {
            assertRejected(
                    () -> readFile(name, utf8("\uFEFFname: a\r\n\uFEFFsnapshot-keep: 3")),
                    "line 2 has a byte order mark");
        }
    }

    @Test
    void shouldSuggestTheKeyForTheNameOfAnyVariable() {
        for (Setting setting : Setting.values()) {
            for (String key :
                    setting.allowedInFile() ? List.of(setting.name(), setting.variable()) : List.<String>of()) {
                assertRejected(
                        () -> readFile("peer.properties", utf8(key + "=a")), "did you mean " + setting.key() + "?");
            }
        }
        assertRejected(() -> read(Map.of(), "--xyzzy=1"), "--help lists the settings");
    }

    @Test
    void shouldExplainHowToGiveAnySwitchAValue() {
        for (Setting setting : Setting.values()) {
            if (setting.isSwitch()) {
                assertRejected(() -> read(Map.of(), setting.flag(), "false"), "write " + setting.flag() + "=false");
            }
        }
    }
}
