package io.cairn.tools.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.tools.ToolException;
import io.cairn.tools.storage.BackupAddress;
import io.cairn.tools.storage.BackupStore;
import io.cairn.tools.storage.S3Address;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LocationsTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "", "gs://bucket/prod", "S3://bucket", "s3:/bucket", "s3:bucket", "https://host/bucket", "file:///srv",
                "host:/srv", "user@host:backups", "~/backups", "$HOME/backups", "\"backups\"", "backups\r",
                        " s3://bucket"
            })
    void shouldRejectWhatIsNeitherABucketNorADirectory(String location) {
        Staging staging = new Staging(directory);
        assertThrows(ToolException.class, () -> BackupStore.open(location));
        assertThrows(ToolException.class, () -> BackupAddress.parse(location));
        assertThrows(ToolException.class, () -> staging.open(location));
        assertThrows(ToolException.class, () -> staging.local(location, found -> found));
    }

    @ParameterizedTest
    @ValueSource(strings = {".", "backups", "./gs://bucket", "/srv/a:/b", "before-10:30", "my backups", "me@work/x"})
    void shouldAcceptDirectories(String location) {
        assertFalse(S3Address.is(location));
    }

    @Test
    void shouldRejectAStagingDirectoryThatTheShellDidNotExpand() {
        assertThrows(ToolException.class, () -> new Staging(Path.of("~/staging")));
    }

    @Test
    void shouldAcceptAnUnderscoreInTheNameOfABucket() {
        assertEquals("my_bucket", S3Address.parse("s3://my_bucket/prod").bucket());
    }
}
