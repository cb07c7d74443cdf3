package io.cairn.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cairn.common.Bytes;
import io.cairn.store.Fixture;
import io.cairn.store.logs.Append;
import io.cairn.store.logs.Trim;
import io.cairn.store.model.Records;
import io.cairn.store.model.RewriteBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An embedded peer has the locale of its application, and RocksDB parses numbers in that locale. */
class DecimalCommaIT {
    private static final Path LOCALEDEF = Path.of("/usr/bin/localedef");

    @TempDir
    Path directory;

    /** Defragments a store in which a partly trimmed file precedes a clean one. */
    static final class Defragment {
        private Defragment() {}

        public static void main(String[] args) throws IOException {
            byte[] record = new byte[1 << 16];
            new Random(0).nextBytes(record);
            Records two = Records.of(List.of(Bytes.unsafeWrap(record), Bytes.unsafeWrap(record)));
            try (Fixture peer = new Fixture(Path.of(args[0], "store"))) {
                for (String log : List.of("trimmed", "kept")) {
                    peer.apply(new Append(log, two, 0));
                    peer.store.writeCheckpoint(Path.of(args[0], log));
                }
                peer.apply(new Trim("trimmed", 2));
                assertTrue(peer.store.tables().defragment(RewriteBudget.UNLIMITED));
                assertEquals(3, peer.store.tables().userDataBytesOnDisk() / record.length);
            }
        }
    }

    @Test
    void shouldFreeTrimmedRecords() throws Exception {
        assumeTrue(Files.exists(LOCALEDEF), "needs the GNU C library");
        Map<String, String> locale =
                Map.of("LOCPATH", directory.toString(), "LC_ALL", "", "LANG", "C", "LC_NUMERIC", commaLocale());
        ChildJvm.Result result = new ChildJvm(directory, directory).run(locale, Defragment.class, directory.toString());
        assertEquals(0, result.exitCode(), result.output());
    }

    /** Compiles a minimal locale, because few machines have the sources of real ones. */
    private String commaLocale() throws Exception {
        Path characters = Files.writeString(directory.resolve("characters"), """
                <code_set_name> ANSI_X3.4-1968
                <escape_char> /
                CHARMAP
                <U0000>..<U007F> /x00
                END CHARMAP
                """);
        Path source = Files.writeString(directory.resolve("source"), """
                LC_NUMERIC
                decimal_point "<U002C>"
                thousands_sep ""
                grouping -1
                END LC_NUMERIC
                """);
        Path locale = directory.resolve("comma");
        // The exit code reports the missing categories, so only the result is checked.
        Process compiler = new ProcessBuilder(
                        LOCALEDEF.toString(), "-c", "-f", "" + characters, "-i", "" + source, "" + locale)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        assertTrue(compiler.waitFor(60, TimeUnit.SECONDS) && Files.exists(locale.resolve("LC_NUMERIC")));
        return "comma";
    }
}
