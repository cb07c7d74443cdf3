package io.cairn.store.offline;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.store.model.ByteReader;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class UserDataExportTest {
    @Test
    void shouldRejectTheExportOfAnUnreleasedBuild() {
        ByteReader header = new ByteReader(new byte[] {5, 0, 0});

        String message = assertThrows(IOException.class, () -> UserDataExport.readHeader(header))
                .getMessage();

        assertTrue(message.contains("has format 5, this build knows from 6"), message);
    }
}
