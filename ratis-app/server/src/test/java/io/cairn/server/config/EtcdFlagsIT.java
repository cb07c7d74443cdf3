package io.cairn.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.testkit.RequiresEtcd;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@RequiresEtcd
@Timeout(120)
class EtcdFlagsIT {
    private static final Pattern FLAG = Pattern.compile("(?m)^\\s+--([a-z][a-z0-9-]+)");

    @ParameterizedTest
    @MethodSource("io.cairn.testkit.RealEtcd#releases")
    void shouldRecognizeEveryFlagOfEtcd(Path etcd) throws Exception {
        Process help = new ProcessBuilder(etcd.toString(), "--help")
                .redirectErrorStream(true)
                .start();
        List<String> keys = FLAG.matcher(new String(help.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .results()
                .map(flag -> flag.group(1))
                .toList();
        assertTrue(keys.contains("data-dir"), keys::toString);
        assertEquals(List.of(), keys.stream().filter(key -> !isKnown(key)).toList());
    }

    private static boolean isKnown(String key) {
        try {
            SettingSources.flags(new String[] {"--" + key + "="}, new LayeredSettings(Map.of()));
            return true;
        } catch (ConfigException unknown) {
            return false;
        }
    }
}
