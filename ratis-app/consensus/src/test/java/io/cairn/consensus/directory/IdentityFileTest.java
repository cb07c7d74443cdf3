package io.cairn.consensus.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.directory.Identity.Phase;
import io.cairn.store.model.Configuration.Participant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class IdentityFileTest {
    private static final Identity SOMEBODY = new Identity(
            0x8000_0000_0000_0001L,
            "n1",
            "token",
            Phase.STARTED,
            77,
            List.of(new Participant(1, "127.0.0.1:2380", true), new Participant(-2, "host:1", false)),
            12,
            0);

    @TempDir
    Path directory;

    private IdentityFile file;
    private Path path;

    @BeforeEach
    void write() throws IOException {
        file = new IdentityFile(directory);
        file.write(SOMEBODY);
        path = directory.resolve("identity");
    }

    @Test
    void shouldReadWhatItWrote() throws Exception {
        assertEquals(SOMEBODY, file.read());
        file.write(SOMEBODY.nextIncarnation());
        assertEquals(13, file.read().incarnation());
    }

    /** Version 1.0.0 wrote this file. If the checksum changes, no existing peer can start. */
    @Test
    void shouldReadAFileOfTheFirstRelease() throws Exception {
        Files.writeString(path, """
                checksum=fa128cd
                cluster=000000000000004d
                format=4
                founder.0=0000000000000001 127.0.0.1\\:2380 voter
                founder.1=fffffffffffffffe host\\:1 listener
                founders=2
                id=8000000000000001
                incarnation=12
                name=n1
                phase=STARTED
                token=token
                """);
        assertEquals(SOMEBODY, file.read());
    }

    /** Only the trailing line break may be missing. */
    @Test
    void shouldRejectATruncatedFile() throws IOException {
        byte[] whole = Files.readAllBytes(path);
        for (int length = 0; length < whole.length; length++) {
            Files.write(path, Arrays.copyOf(whole, length));
            refusedOrSame("cut at " + length);
        }
        Files.write(path, new byte[0]);
        assertThrows(StartRefusedException.class, file::read);
        Files.write(path, new byte[whole.length]);
        assertThrows(StartRefusedException.class, file::read);
    }

    /** A flipped bit is either rejected or falls in a comment and changes nothing. */
    @Test
    @Tag("thorough")
    void shouldNeverBecomeSomebodyElseByACorruptByte() throws IOException {
        byte[] whole = Files.readAllBytes(path);
        for (int at = 0; at < whole.length; at++) {
            for (int bit = 0; bit < 8; bit++) {
                byte[] damaged = whole.clone();
                damaged[at] ^= (byte) (1 << bit);
                Files.write(path, damaged);
                refusedOrSame("bit " + bit + " at " + at);
            }
        }
    }

    @Test
    void shouldRejectAnUnknownFormat() throws IOException {
        Files.writeString(path, Files.readString(path).replace("format=4", "format=5"));
        StartRefusedException refused = assertThrows(StartRefusedException.class, file::read);
        assertEquals(true, refused.getMessage().contains("format '5'"), refused.getMessage());
    }

    private void refusedOrSame(String damage) {
        try {
            assertEquals(SOMEBODY, file.read(), damage);
        } catch (StartRefusedException refused) {
            assertTrue(refused.getMessage().contains(" is corrupt: ")
                    || refused.getMessage().contains(" has format "));
        } catch (IOException | RuntimeException e) {
            fail(damage + " gave " + e);
        }
    }
}
