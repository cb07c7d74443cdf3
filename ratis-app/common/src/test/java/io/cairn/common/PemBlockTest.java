package io.cairn.common;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PemBlockTest {
    private final Random random = new Random(Long.getLong("cairn.seed", 1));

    private String any(String... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private static List<String> bodies(String file) throws IOException {
        List<String> bodies = new ArrayList<>();
        for (PemBlock block : PemBlock.all(file.getBytes(StandardCharsets.UTF_8))) {
            bodies.add(HexFormat.of().formatHex(block.der()));
        }
        return bodies;
    }

    @Test
    void shouldReadEveryBlockOfJoinedFilesOrNoneIfOneIsCut() throws IOException {
        for (int i = 0; i < 1000; i++) {
            StringBuilder file = new StringBuilder();
            List<String> expected = new ArrayList<>();
            for (int parts = random.nextInt(4); parts >= 0; parts--) {
                byte[] body = new byte[1 + random.nextInt(200)];
                random.nextBytes(body);
                expected.add(HexFormat.of().formatHex(body));
                String end = any("\n", "\r\n");
                file.append(any("", "\uFEFF"))
                        .append(any("", "subject=M\u00fcller" + end))
                        .append("-----BEGIN CERTIFICATE-----" + end)
                        .append(Base64.getMimeEncoder().encodeToString(body) + end)
                        .append("-----END CERTIFICATE-----" + any("", end));
            }
            assertEquals(expected, bodies(file.toString()), file.toString());
            String cut = file.substring(0, file.lastIndexOf("-----") - random.nextInt(20));
            assertThrows(IOException.class, () -> bodies(cut), cut);
        }
    }
}
