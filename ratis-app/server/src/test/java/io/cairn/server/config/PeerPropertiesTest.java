package io.cairn.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** conf/peer.properties and docs/reference/settings.md document every setting correctly. */
final class PeerPropertiesTest {
    private static final Path ROOT = Path.of("..", "..");
    private static final Pattern COMMENTED_SETTING = Pattern.compile("#([a-z][a-z-]*)=(.*)");

    @TempDir
    Path directory;

    @Test
    void shouldDocumentEverySettingWithItsHelpAndDefault() throws IOException {
        List<String> lines = Files.readAllLines(ROOT.resolve("conf/peer.properties"));
        LayeredSettings defaults = new LayeredSettings(Map.of());
        List<String> documented = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            Matcher matcher = COMMENTED_SETTING.matcher(lines.get(i));
            if (matcher.matches()) {
                Setting setting = Setting.ofKey(matcher.group(1)).orElseThrow();
                documented.add(setting.key());
                assertEquals(defaults.get(setting).text(), matcher.group(2), setting.key());
                assertEquals("# " + setting.help(), lines.get(i - 1), setting.key());
            }
        }
        List<String> all = Arrays.stream(Setting.values())
                .filter(Setting::allowedInFile)
                .map(Setting::key)
                .toList();
        assertEquals(all, documented);
    }

    @Test
    void shouldMeanTheDefaultsWhenEveryLineIsUncommented() throws Exception {
        String text = Files.readString(ROOT.resolve("conf/peer.properties"));
        // Leave listen-metrics-urls commented out. Setting it, even to its default, disables the fallback that applies
        // when the default port is in use.
        // Likewise, a retention that is set also applies to a cluster from etcd.
        Path file = Files.writeString(
                directory.resolve("all.properties"),
                text.replaceAll("(?m)^#(?!listen-metrics-urls|auto-compaction-retention)(?=[a-z][a-z-]*=)", ""));

        assertEquals(
                PeerConfigReader.read(new String[0], Map.of(), warning -> {}),
                PeerConfigReader.read(new String[] {"--config-file=" + file}, Map.of(), warning -> {}));
    }

    @Test
    void shouldListEverySettingInTheOperatorsTable() throws IOException {
        String text = Files.readString(ROOT.resolve("docs/reference/settings.md"));
        LayeredSettings defaults = new LayeredSettings(Map.of());
        for (Setting setting : Setting.values()) {
            String value = defaults.get(setting).text();
            String meaning = setting.help().replace("|", "\\|").replace("<", "\\<");
            String row = "| `%s` | %s | %s |"
                    .formatted(setting.flag(), value.isEmpty() ? "none" : "`" + value + "`", meaning);
            assertTrue(text.contains(row), row);
        }
    }
}
